# Scrapes three peers on this machine: those of `gaia up --metrics-port 9464`, or of Docker Compose.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - gaia.rules.yml

scrape_configs:
  - job_name: gaia
    static_configs:
      - targets: ["127.0.0.1:9464", "127.0.0.1:9465", "127.0.0.1:9466"]
