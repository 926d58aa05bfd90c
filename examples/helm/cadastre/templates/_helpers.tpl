{{/* The image of all containers. */}}
{{- define "cadastre.image" -}}
{{- with .Values.image -}}
image: {{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- with .pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The masters' host names, separated by spaces. */}}
{{- define "cadastre.hosts" -}}
{{- range $i := until (int .Values.replicas) }}{{ if $i }} {{ end }}{{ $.Release.Name }}-{{ $i }}.{{ $.Release.Name }}{{ end }}
{{- end }}

{{/* A value in a properties file. Without toJson, Helm would print 2000000 as 2e+06. */}}
{{- define "cadastre.property" -}}
{{- if kindIs "string" . }}{{ replace "\\" "\\\\" . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{/* The fields of a pod's spec that the masters and the admin pod share. */}}
{{- define "cadastre.pod" -}}
{{- with .Values.serviceAccount }}
{{- if or .create .name -}}
serviceAccountName: {{ .name | default $.Release.Name | quote }}
{{ end }}
{{- end -}}
securityContext:
  runAsNonRoot: true
  {{- range $key, $id := .Values.securityContext }}
  {{ $key }}: {{ int64 $id }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $key, $value := pick .Values "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ toYaml (dict $key $value) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The configuration and the certificates, and the volumes from the values. Takes the root and the name of the Secret. */}}
{{- define "cadastre.volumes" -}}
{{- $root := first . -}}
- name: conf
  projected:
    defaultMode: 0440
    sources:
      - configMap:
          name: {{ $root.Release.Name }}-conf
      - secret:
          name: {{ $root.Release.Name }}-{{ last . }}
          items:
            - key: tls.crt
              path: tls/tls.crt
            - key: tls.key
              path: tls/tls.key
            - key: ca.crt
              path: tls/ca.crt
{{- with $root.Values.backup.existingClaim }}
- name: backups
  persistentVolumeClaim:
    claimName: {{ quote . }}
{{- end }}
{{- with $root.Values.volumes }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The mounts of those volumes. */}}
{{- define "cadastre.volumeMounts" -}}
- name: conf
  mountPath: /etc/cadastre
{{- if .Values.backup.existingClaim }}
- name: backups
  mountPath: /backups
{{- end }}
{{- with .Values.volumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The fields that both containers of a master share, because offline commands run in the init container. */}}
{{- define "cadastre.masterContainer" -}}
{{ include "cadastre.image" . }}
resources:
  {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- with .Values.envFrom }}
envFrom:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
