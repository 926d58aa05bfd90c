{{- if .Values.admin.enabled -}}
# A pod for running commands as the user `admin`: kubectl exec -it deploy/{{ .Release.Name }}-admin -- cadastre quorum info
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-admin
spec:
  replicas: 1
  selector:
    matchLabels:
      app: {{ .Release.Name }}-admin
  template:
    metadata:
      labels:
        {{- merge (dict "app" (print .Release.Name "-admin")) .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      terminationGracePeriodSeconds: 0
      {{- include "cadastre.pod" . | nindent 6 }}
      containers:
        - name: shell
          {{- include "cadastre.image" . | nindent 10 }}
          command: [sleep, infinity]
          resources:
            {{- toYaml .Values.admin.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          {{- with .Values.envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            {{- include "cadastre.volumeMounts" . | nindent 12 }}
      volumes:
        {{- include "cadastre.volumes" (list . "admin") | nindent 8 }}
{{- end }}
