# Scrapes a secure cluster on three machines, and tries its pages; docs/operators/monitoring.md has
# the steps. A second cluster gets a job of its own: the rules and the dashboard tell clusters apart
# by `job`.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - gaia.rules.yml

# Without an Alertmanager the rules fire, but nobody is told.
alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]

scrape_configs:
  - job_name: gaia
    scheme: https
    tls_config:
      ca_file: gaia-ca.pem
      server_name: cluster.gaia # each peer's certificate has this name
    authorization:
      credentials_file: gaia-token
    static_configs:
      - targets: ["10.0.0.11:9464", "10.0.0.12:9464", "10.0.0.13:9464"]

  # The blackbox exporter asks as a browser does. The rules take a job with `gaia` in its name for peers.
  - job_name: pages
    metrics_path: /probe
    params:
      module: [http_2xx]
    static_configs:
      - targets: ["https://gaia.example/sdk/v1/gaia.js"]
        labels:
          app: gaia-web
    relabel_configs:
      - source_labels: [__address__]
        target_label: __param_target
      - source_labels: [__address__]
        target_label: instance
      - target_label: __address__
        replacement: 127.0.0.1:9115
