# Uses most features of the chart. The tests render and install it.
image:
  repository: registry.example.com/data/cadastre
  tag: custom
  pullPolicy: Always
  pullSecrets: [registry]
replicas: 5
resources:
  requests: {cpu: 2, memory: 8Gi}
  limits: {cpu: 4, memory: 8Gi}
storage:
  size: 200Gi
  className: fast
zoneSpread: required
tls:
  issuerRef: {name: private-ca, kind: ClusterIssuer}
  extraDnsNames: [lake.example.com]
authentication: [certificate, token, oidc]
backup:
  repository: s3://ops/backups
  options:
    s3.endpoint: https://minio.example.com:9000
    s3.access.key.id: env:BACKUP_KEY_ID
    s3.secret.key: env:BACKUP_KEY
    s3.retries.max: 3
  interval: 1h
  keep: 30d
monitoring:
  podMonitor: true
  prometheusRule: true
  labels: {release: prometheus}
config:
  cadastre.security.oidc.issuer: https://login.example.com
  cadastre.security.oidc.audience: cadastre
  cadastre.master.metadata.sync.deletes.in.memory: 2000000
  cadastre.master.metadata.sync.rest: 0.25
  cadastre.master.journal.format.raise: false
serviceAccount:
  annotations:
    eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/cadastre
nodeSelector: {pool: metadata}
tolerations:
  - {key: dedicated, operator: Equal, value: metadata, effect: NoSchedule}
priorityClassName: metadata
podLabels: {team: data}
podAnnotations: {example.com/owner: data}
env:
  - {name: AWS_REGION, value: eu-central-1}
envFrom:
  - secretRef: {name: backup-keys}
volumes:
  - name: keytab
    secret: {secretName: keytab, defaultMode: 0440}
volumeMounts:
  - {name: keytab, mountPath: /etc/keytab, readOnly: true}
