# Scrapes the three masters of `cadastre local start`, without TLS. See docs/operating/alerts.md.
# Run Prometheus as the user of the masters, or labels have aliases in place of paths.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: cadastre-local
    static_configs:
      - targets: [127.0.0.1:19872, 127.0.0.1:19875, 127.0.0.1:19878]
