{{- if (.Values.gateway).enabled }}
{{- $name := print .Release.Name "-gateway" -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
spec:
  replicas: {{ .Values.gateway.replicas }}
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels:
        {{- merge (dict "app" $name) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        {{- $checksum := include (print .Template.BasePath "/config.yaml") . | sha256sum }}
        {{- merge (dict "checksum/config" $checksum) .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- include "cadastre.pod" . | nindent 6 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: {{ $name }}
      containers:
        - name: gateway
          {{- include "cadastre.image" . | nindent 10 }}
          args:
            - gateway
            - start
            - -Dcadastre.gateway.bind.address=0.0.0.0
            - -Dcadastre.gateway.keys.file=/etc/cadastre-gateway/keys
            - -Dcadastre.gateway.tls.certificate=/etc/cadastre/tls/tls.crt
            - -Dcadastre.gateway.tls.key=/etc/cadastre/tls/tls.key
          ports:
            - {name: s3, containerPort: 19890}
          readinessProbe:
            httpGet: {scheme: HTTPS, port: s3, path: /_health/ready}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {scheme: HTTPS, port: s3, path: /_health/live}
            failureThreshold: 12
            timeoutSeconds: 5
          lifecycle:
            # Keeps the port open until the Service has stopped sending new connections.
            preStop:
              exec:
                command: [sleep, "5"]
          resources:
            {{- toYaml .Values.gateway.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          {{- pick .Values "env" "envFrom" | toYaml | nindent 10 }}
          volumeMounts:
            - {name: gateway-keys, mountPath: /etc/cadastre-gateway}
            - {name: logs, mountPath: /var/log/cadastre}
            - {name: tmp, mountPath: /tmp}
            {{- /* A gateway must not see the backups' volume. */}}
            {{- $root := dict "Release" .Release "Values" (set (omit .Values "backup") "backup" dict) }}
            {{- include "cadastre.volumeMounts" $root | nindent 12 }}
      volumes:
        - name: gateway-keys
          secret:
            secretName: {{ quote .Values.gateway.keysSecret }}
            defaultMode: 0440
        - {name: logs, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
        {{- include "cadastre.volumes" (list $root "gateway") | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    app: {{ $name }}
spec:
  selector:
    app: {{ $name }}
  ports:
    - {name: s3, port: 19890}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  # Gateways keep no state, and none is ready while the masters are down.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: {{ $name }}
{{- if .Values.tls.certManager }}
---
# Identifies the gateways to S3 clients by their DNS names, and to the masters by the common name.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
spec:
  secretName: {{ $name }}
  commonName: gateway
  dnsNames:
    {{- concat (list $name (printf "%s.%s.svc" $name .Release.Namespace)) .Values.gateway.extraDnsNames | toYaml | nindent 4 }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256}
  issuerRef:
    {{- .Values.tls.issuerRef | default (dict "name" .Release.Name) | toYaml | nindent 4 }}
{{- end }}
{{- end }}
