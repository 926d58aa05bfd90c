# Scrapes the cluster of docs/operating/install.md over TLS. See docs/operating/alerts.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: [localhost:9093]

scrape_configs:
  # One job for each cluster, named `cadastre` or `cadastre-NAME`. List every master, including the readers.
  - job_name: cadastre
    scheme: https
    tls_config:
      # A copy of the cluster's ca.pem.
      ca_file: /etc/prometheus/cadastre-ca.pem
      # From `cadastre security user ~/cadastre-ca prometheus`. Without credentials, labels have aliases in place of paths.
      cert_file: /etc/prometheus/cadastre-user/certificate.pem
      key_file: /etc/prometheus/cadastre-user/key.pem
    static_configs:
      # The HTTP ports. Each host must be named as in the master's certificate.
      - targets: [a.example.com:19872, b.example.com:19872, c.example.com:19872]

  # The S3 gateways of the job NAME belong in the job gateway-NAME.
  # - job_name: gateway-cadastre
  #   scheme: https
  #   metrics_path: /_metrics
  #   tls_config: {ca_file: /etc/prometheus/cadastre-ca.pem}
  #   static_configs:
  #     - targets: [s3.example.com:19890]
