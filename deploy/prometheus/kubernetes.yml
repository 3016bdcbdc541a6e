# Scrapes the peers of deploy/kubernetes/gaia.yaml, for a Prometheus in the same Kubernetes cluster.
# Its service account must be allowed to get, list and watch pods.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - gaia.rules.yml

scrape_configs:
  # Each cluster has its own CA and token, so it needs its own job.
  - job_name: gaia-school
    scheme: https
    tls_config:
      ca_file: gaia-ca.pem
      server_name: cluster.gaia # each peer's certificate has this name
    authorization:
      credentials_file: gaia-token
    kubernetes_sd_configs:
      - role: pod
        namespaces:
          names: [school]
        selectors:
          - role: pod
            label: app=gaia
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_container_port_name]
        regex: metrics
        action: keep
      # A pod keeps its name, but not its address.
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: instance
