{{- $name := .Release.Name -}}
# Gives each master a DNS name, such as {{ $name }}-0.{{ $name }}. The names must resolve before the pods are ready, because the
# masters need them to elect a leader.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    app: {{ $name }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: {{ $name }}
  ports:
    - name: raft
      port: 19870
    - name: rpc
      port: 19871
    - name: http
      port: 19872
---
# Voluntary evictions take down at most one master at a time, so that a majority keeps running.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: {{ $name }}
