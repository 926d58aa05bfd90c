# Generated from the chart examples/helm/cadastre. You can edit your copy; see docs/operating/kubernetes.md.
# Voluntary evictions take down at most one master at a time, so that a majority keeps running.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: cadastre
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: cadastre
---
# Gives each master a DNS name, such as cadastre-0.cadastre. The names must resolve before the pods are ready, because the
# masters need them to elect a leader.
apiVersion: v1
kind: Service
metadata:
  name: cadastre
  labels:
    app: cadastre
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: cadastre
  ports:
    - name: raft
      port: 19870
    - name: rpc
      port: 19871
    - name: http
      port: 19872
