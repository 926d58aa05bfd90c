{{- $members := list }}
{{- $masters := list }}
{{- range splitList " " (include "cadastre.hosts" .) }}
  {{- $members = append $members (printf "%s=%s:19870:19871:19872" (splitList "." . | first) .) }}
  {{- $masters = append $masters (printf "%s:19871" .) }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-conf
data:
  cadastre-site.properties: |
    # All pods share this file. A master overrides the name with that of its pod; the admin pod's `journal` commands need any valid one.
    cadastre.master.name={{ .Release.Name }}-0
    cadastre.cluster.members={{ join "," $members }}
    cadastre.masters={{ join "," $masters }}
    cadastre.master.storage.dir=/var/lib/cadastre/master
    cadastre.master.bind.address=0.0.0.0

    cadastre.tls.ca=/etc/cadastre/tls/ca.crt
    cadastre.tls.certificate=/etc/cadastre/tls/tls.crt
    cadastre.tls.key=/etc/cadastre/tls/tls.key
    cadastre.security.authentication={{ join "," .Values.authentication }}

    # The common name of the certificate {{ .Release.Name }}-admin.
    cadastre.security.superuser=admin
    {{- with .Values.backup }}
    {{- if eq .repository "none" }}

    # Backups are off until you set cadastre.master.backup.repository; see docs/operating/backup.md.
    {{- else }}

    cadastre.master.backup.repository={{ include "cadastre.property" (.repository | default "/backups") }}
    cadastre.master.backup.interval={{ .interval }}
    cadastre.master.backup.keep={{ .keep }}
    {{- $options := list }}
    {{- range $key, $value := .options }}
      {{- $options = append $options (printf "%s=%s" $key (include "cadastre.property" $value)) }}
    {{- end }}
    {{- with $options }}
    cadastre.master.backup.options={{ join "," . }}
    {{- end }}
    {{- end }}
    {{- end }}
    {{- range $key, $value := .Values.config }}
    {{ $key }}={{ include "cadastre.property" $value }}
    {{- end }}
