# A whole configuration for a look: prometheus --config.file=prometheus.yml. For your own, take the job and the rules.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files:
  - belay-alerts.yml
scrape_configs:
  - job_name: belay
    static_configs:
      - targets: ["localhost:9464"] # One for each machine.
