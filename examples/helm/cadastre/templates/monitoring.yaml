{{- $name := .Release.Name }}
{{- with .Values.monitoring }}
{{- if .podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  {{- with .labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    matchLabels:
      app: {{ $name }}
  podMetricsEndpoints:
    - port: http
      scheme: https
      interval: {{ .interval }}
      tlsConfig:
        # Prometheus connects to a pod's IP address. All masters share one certificate, so any of their names verifies it.
        serverName: {{ $name }}-0.{{ $name }}
        ca:
          secret:
            name: {{ $name }}-masters
            key: ca.crt
        {{- if $.Values.tls.certManager }}
        # Without credentials, labels have aliases in place of paths.
        cert:
          secret:
            name: {{ $name }}-prometheus
            key: tls.crt
        keySecret:
          name: {{ $name }}-prometheus
          key: tls.key
        {{- end }}
      relabelings:
        # The alert rules and the dashboard need one job for each cluster, named cadastre-NAME.
        - action: replace
          targetLabel: job
          replacement: cadastre-{{ $.Release.Namespace }}.{{ $name }}
        # Unlike its address, the name of a pod survives a restart.
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
{{- if ($.Values.gateway).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-gateway
  {{- with .labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    matchLabels:
      app: {{ $name }}-gateway
  podMetricsEndpoints:
    - port: s3
      path: /_metrics
      scheme: https
      interval: {{ .interval }}
      tlsConfig:
        serverName: {{ $name }}-gateway
        ca:
          secret:
            name: {{ $name }}-gateway
            key: ca.crt
      relabelings:
        - action: replace
          targetLabel: job
          replacement: gateway-cadastre-{{ $.Release.Namespace }}.{{ $name }}
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
{{- end }}
{{- end }}
{{- if .prometheusRule }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  {{- with .labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- $.Files.Get "files/alerts.yml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- end }}
