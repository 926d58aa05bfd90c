# Generated from the chart examples/helm/cadastre. You can edit your copy; see docs/operating/kubernetes.md.
# Each master records here that it has been formatted, so that its lost disk never looks like a first start. Only the masters write its
# data, and it stays as long as their volumes do. Its uid is the id of a new cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: cadastre-formats
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false,Replace=false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cadastre-formats
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [cadastre-formats], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cadastre-formats
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: cadastre-formats}
subjects:
  - kind: ServiceAccount
    name: "default"
