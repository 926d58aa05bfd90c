{{- /* The rules that values.schema.json cannot express, or not with a useful message. This file renders no object. */ -}}

{{- if or (gt (len .Release.Name) 52) (not (regexMatch "^[a-z][a-z0-9-]*$" .Release.Name)) }}
  {{- fail "The release name becomes part of host names. Start it with a letter, and use at most 52 letters, digits and hyphens." }}
{{- end }}

{{- if regexMatch "[:@][^/]*$" .Values.image.repository }}
  {{- fail "image.repository must not include a tag or a digest. Set image.tag or image.digest." }}
{{- end }}

{{- $known := .Files.Lines "files/keys.txt" }}
{{- $managed := dict
  "cadastre.cluster.members" "replicas" "cadastre.masters" "replicas" "cadastre.master.name" "replicas"
  "cadastre.master.bind.address" "replicas" "cadastre.master.storage.dir" "storage"
  "cadastre.tls.ca" "tls" "cadastre.tls.certificate" "tls" "cadastre.tls.key" "tls"
  "cadastre.security.authentication" "authentication" "cadastre.security.superuser" "admin"
  "cadastre.gateway.bind.address" "gateway" "cadastre.gateway.port" "gateway" "cadastre.gateway.keys.file" "gateway.keysSecret"
  "cadastre.gateway.tls.certificate" "tls" "cadastre.gateway.tls.key" "tls"
  "cadastre.master.backup.repository" "backup.repository" "cadastre.master.backup.options" "backup.options"
  "cadastre.master.backup.interval" "backup.interval" "cadastre.master.backup.keep" "backup.keep" }}
{{- range $key, $value := .Values.config }}
  {{- if kindIs "map" $value }}
    {{- fail (printf "config.%s is a map. Write each key in full on one line. With --set, put a backslash before each dot of the key." $key) }}
  {{- else if not (has $key $known) }}
    {{- fail (printf "config has the unknown key %s. See docs/reference/configuration.md." $key) }}
  {{- else if hasKey $managed $key }}
    {{- fail (printf "The chart sets %s itself. Remove it from config, and see the value %s." $key (get $managed $key)) }}
  {{- end }}
{{- end }}

{{- if not (has "certificate" .Values.authentication) }}
  {{- fail "authentication must include certificate, which the administrator uses." }}
{{- end }}
{{- if has "oidc" .Values.authentication }}
  {{- range list "cadastre.security.oidc.issuer" "cadastre.security.oidc.audience" }}
    {{- if not (get $.Values.config .) }}
      {{- fail (printf "authentication includes oidc, so set %s in config." .) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- with .Values.tls }}
  {{- if and (not .certManager) (or .issuerRef .extraDnsNames) }}
    {{- fail "tls.issuerRef and tls.extraDnsNames need tls.certManager. Remove them, or set it to true." }}
  {{- end }}
{{- end }}

{{- with .Values.backup }}
  {{- if and .repository .existingClaim }}
    {{- fail "Set either backup.repository or backup.existingClaim, not both." }}
  {{- else if not (or .repository .existingClaim) }}
    {{- fail "Set backup.repository to a URI, such as s3://ops/backups, or set backup.existingClaim. To run without backups, set backup.repository to none." }}
  {{- else if and .repository (ne .repository "none") (not (contains "://" .repository)) }}
    {{- fail "backup.repository must be a URI, such as s3://ops/backups. For a directory, set backup.existingClaim." }}
  {{- else if and .options (not (contains "://" .repository)) }}
    {{- fail "backup.options needs backup.repository." }}
  {{- end }}
  {{- range $key, $value := pick .options "s3.access.key.id" "s3.secret.key" "s3.session.token" }}
    {{- if not (regexMatch "^(env|file):" (toString $value)) }}
      {{- fail (printf "backup.options would put %s into a ConfigMap. Write env:NAME, and provide NAME with env or envFrom." $key) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if (.Values.gateway).enabled }}
  {{- if not .Values.gateway.keysSecret }}
    {{- fail "gateway.enabled needs gateway.keysSecret, a Secret whose entry keys has the lines from `cadastre gateway key`." }}
  {{- else if not (regexMatch "(^|[,; ])gateway *=" (get .Values.config "cadastre.security.impersonation.rules" | toString)) }}
    {{- fail "Gateways act for the users of their keys. In config, add gateway=USER or gateway=* to cadastre.security.impersonation.rules." }}
  {{- end }}
{{- end }}
{{- range $key, $value := pick .Values.config "cadastre.gateway.s3.access.key.id" "cadastre.gateway.s3.secret.key" }}
  {{- if not (regexMatch "^(env|file):" (toString $value)) }}
    {{- fail (printf "config would put %s into a ConfigMap. Write env:NAME, and provide NAME with env or envFrom." $key) }}
  {{- end }}
{{- end }}

{{- if and .Values.serviceAccount.annotations (not .Values.serviceAccount.create) }}
  {{- fail "serviceAccount.annotations needs serviceAccount.create. Annotate an existing account with kubectl." }}
{{- end }}

{{- /* With fsGroup, the kubelet changes the group and mode of every file on a writable volume of most CSI drivers. */}}
{{- if (.Values.securityContext).fsGroup }}
  {{- range .Values.volumes }}
    {{- $source := .persistentVolumeClaim | default .csi | default .iscsi | default .fc | default .rbd | default .flexVolume }}
    {{- if and $source (not $source.readOnly) (not (has .name ($.Values.allowOwnershipChange | default list))) }}
      {{- fail (printf "Kubernetes may change the group and mode of every file on the volume %s. Use an nfs: volume, or set readOnly in its source. If it holds no store, or its CSI driver has fsGroupPolicy: None, add its name to allowOwnershipChange." .name) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if hasKey .Values.podLabels "app" }}
  {{- fail "podLabels must not set app, by which the chart selects its pods." }}
{{- end }}

{{- /* Helm can look up the running StatefulSet during an installation or upgrade, but not in `helm template`. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
  {{- $change := sub (int $.Values.replicas) .spec.replicas }}
  {{- if and .spec.replicas (or (gt $change 1) (lt $change -1)) }}
    {{- fail (printf "replicas would change from %v to %v. Add or remove one master at a time; see docs/operating/kubernetes.md." .spec.replicas $.Values.replicas) }}
  {{- end }}
{{- end }}
