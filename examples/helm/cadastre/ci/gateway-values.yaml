# Two S3 gateways in front of MinIO. The Secret store-key has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
gateway:
  enabled: true
  keysSecret: gateway-keys
config:
  cadastre.gateway.s3.endpoint: https://minio.example.com:9000
  cadastre.security.impersonation.rules: gateway=*
envFrom:
  - secretRef: {name: store-key}
backup:
  repository: s3://ops/backups
