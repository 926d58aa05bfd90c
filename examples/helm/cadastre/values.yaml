# The values of the chart, with their defaults. See docs/operating/kubernetes.md.

image:
  # Build the image from examples/container/Dockerfile, and push it to your registry.
  repository: cadastre
  # Default: the version of the chart.
  tag: ""
  # sha256:...; takes precedence over the tag.
  digest: ""
  # Always, IfNotPresent or Never. Default: that of Kubernetes.
  pullPolicy: ""
  # Names of Secrets.
  pullSecrets: []

# The number of masters. After the first installation, a change also needs `cadastre quorum add` or `remove`.
replicas: 3

# For each master. It sizes its heap and caches for the memory limit, which should be at least 1Gi.
resources:
  requests:
    cpu: "1"
    memory: 1536Mi
  limits:
    memory: 1536Mi

# The volume of each master. Kubernetes refuses to change these values in an existing StatefulSet.
storage:
  size: 20Gi
  # Default: the cluster's default storage class.
  className: ""

# required: one master per node. preferred: masters can share a node, as in a test cluster.
nodeSpread: required
# required: the masters need three zones. preferred: the scheduler spreads them where it can. none: it ignores zones.
zoneSpread: preferred

# Holds an upgrade or a restart back while a master is not ready. It needs Kubernetes 1.30, and the right to create admission policies.
rolloutGuard: true
# The user of the StatefulSet controller, whose deletes the guard checks. Default: Kubernetes' standard names, or any user if Helm finds
# no service account statefulset-controller in kube-system.
rolloutGuardUser: ""

tls:
  # With false, create the Secrets RELEASE-masters and RELEASE-admin yourself, each with tls.crt, tls.key and ca.crt.
  certManager: true
  # Your cert-manager issuer, as {name, kind, group}. It must provide ca.crt. Default: the chart creates a private CA.
  issuerRef: {}
  # More names under which clients reach the masters.
  extraDnsNames: []

# certificate, and optionally token and oidc. The Hadoop and Python clients need token or oidc.
authentication: [certificate, token]

# Set either `repository` or `existingClaim`.
backup:
  # A URI, such as s3://ops/backups, or `none` to run without backups.
  repository: ""
  # The options of that store. Give secrets as references, such as `s3.secret.key: env:BACKUP_KEY`.
  options: {}
  # A ReadWriteMany PersistentVolumeClaim. The pods mount it at /backups.
  existingClaim: ""
  interval: 6h
  keep: 7d

# These objects need the Prometheus Operator.
monitoring:
  # With tls.certManager, Prometheus scrapes as the user `prometheus`. Otherwise labels have aliases in place of paths.
  podMonitor: false
  # The rules cover every cluster that Prometheus scrapes, so enable them in only one release.
  prometheusRule: false
  # The labels by which your Prometheus selects both objects.
  labels: {}
  interval: 15s

# More lines of cadastre-site.properties, such as `cadastre.user.file.metadata.sync.interval: 1m`.
config: {}

# A pod for running commands as the superuser `admin`.
admin:
  enabled: true
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      memory: 1Gi

# S3 gateways at https://RELEASE-gateway:19890. See ci/gateway-values.yaml, and docs/clients/gateway.md.
# Without cert-manager, also create the Secret RELEASE-gateway, with a certificate whose common name is `gateway`.
gateway:
  enabled: false
  replicas: 2
  # A Secret whose entry `keys` is the key file.
  keysSecret: ""
  # More names under which clients reach the gateways.
  extraDnsNames: []
  resources:
    requests:
      cpu: "1"
      memory: 512Mi
    limits:
      memory: 2Gi

# The remaining values apply to the masters, the gateways and the admin pod, which reads the backup repository directly.

serviceAccount:
  create: true
  # Default: the name of the release, or `default` if `create` is false.
  name: ""
  # For example, eks.amazonaws.com/role-arn.
  annotations: {}

# Set these to null on a platform that assigns the ids, such as OpenShift.
securityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001

# These have the same form as in a pod. Use `env` and `volumes` for credentials, keytabs and NFS mounts.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
env: []
envFrom: []
volumes: []
volumeMounts: []
# The names of writable claims in `volumes` on which Kubernetes may change the group and mode of every file. Never name a store here.
allowOwnershipChange: []
