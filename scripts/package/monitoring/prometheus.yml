# A complete configuration for trying out the metrics and alerts: prometheus --config.file=prometheus.yml.
# For an existing Prometheus, copy the scrape job and the rule file into its configuration.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files:
  - belay-alerts.yml
scrape_configs:
  - job_name: belay
    static_configs:
      - targets: ["localhost:9464"] # One target per machine.
