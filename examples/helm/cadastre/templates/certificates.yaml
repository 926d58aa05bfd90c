{{- $name := .Release.Name }}
{{- $hosts := splitList " " (include "cadastre.hosts" .) }}
{{- $issuer := .Values.tls.issuerRef | default (dict "name" $name) }}
{{- if .Values.tls.certManager }}
{{- if not .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
spec:
  selfSigned: {}
---
# A private CA.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
spec:
  secretName: {{ $name }}-ca
  isCA: true
  commonName: {{ $name }}-ca
  duration: 87600h
  privateKey:
    # cert-manager does not reissue certificates when it renews their CA. Keeping the key keeps them valid.
    rotationPolicy: Never
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: {{ $name }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}
spec:
  ca:
    secretName: {{ $name }}-ca
{{- end }}
---
# One certificate for all masters. Do not use its issuer for anything else: any certificate that it signs for a master's host name
# authenticates as that master.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-masters
spec:
  secretName: {{ $name }}-masters
  dnsNames:
    {{- range $hosts }}
    - {{ . }}
    {{- end }}
    # For clients in other namespaces. These names must contain the namespace of the masters.
    {{- range $hosts }}
    - {{ . }}.{{ $.Release.Namespace }}.svc
    {{- end }}
    {{- range .Values.tls.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
  usages:
    - digital signature
    - server auth
    - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    {{- toYaml $issuer | nindent 4 }}
{{- range $user := ternary (list "admin" "prometheus") (list "admin") .Values.monitoring.podMonitor }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ $user }}
spec:
  secretName: {{ $name }}-{{ $user }}
  commonName: {{ $user }}
  usages:
    - digital signature
    - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    {{- toYaml $issuer | nindent 4 }}
{{- end }}
{{- end }}
