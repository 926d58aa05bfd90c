# The values of examples/kubernetes. They keep what existing deployments of those manifests rely on.
# A cloud role or a pull secret may be attached to the service account `default`.
serviceAccount:
  create: false
backup:
  repository: none
