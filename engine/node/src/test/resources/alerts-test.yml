# For promtool test rules: alpha dies after a minute. Its standby takes ETH over, and has no right to take BTC.
rule_files:
  - ../../../../../scripts/package/monitoring/belay-alerts.yml
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x4 0x20 }
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="BTC"}', values: 1x4 stale }
      - { series: 'belay_market_info{job="belay",instance="a",node="alpha",market="BTC",role="owner"}', values: 1x4 stale }
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="ETH"}', values: 1x4 stale }
      - { series: 'belay_market_info{job="belay",instance="a",node="alpha",market="ETH",role="owner"}', values: 1x4 stale }
      - { series: 'belay_market_well{job="belay",instance="b",node="beta",market="BTC"}', values: 1x4 0x20 }
      - { series: 'belay_market_info{job="belay",instance="b",node="beta",market="BTC",role="standby"}', values: 1x25 }
      - { series: 'belay_market_well{job="belay",instance="b",node="beta",market="ETH"}', values: 1x25 }
      - { series: 'belay_market_info{job="belay",instance="b",node="beta",market="ETH",role="standby"}', values: 1x4 stale }
      - { series: 'belay_market_info{job="belay",instance="b",node="beta",market="ETH",role="owner"}', values: _x5 1x20 }
      - { series: 'belay_market_short_of_disks{job="belay",instance="b",node="beta",market="ETH"}', values: _x5 1x20 }
      - { series: 'belay_failovers_total{job="belay",instance="b",node="beta"}', values: 0x4 1x20 }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 1m
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="BelayNodeDown",severity="page"}', value: 1 }
          - { labels: '{alertname="BelayMarketsDown",severity="page"}', value: 1 }
          - { labels: '{alertname="BelayMarketsOnOneDisk",severity="page"}', value: 1 }
          - { labels: '{alertname="BelayFailover",severity="ticket"}', value: 1 }
    alert_rule_test:
      - alertname: BelayMarketsDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { job: belay, severity: page }
            exp_annotations:
              summary: "Markets that take no appends: 1."
              runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayMarketsDown"
  # No node is left to speak of markets.
  - interval: 15s
    input_series:
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x4 0x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x4 0x20 }
    alert_rule_test:
      - alertname: BelayMarketsDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { job: belay, severity: page }
            exp_annotations:
              summary: "Markets that take no appends: all."
              runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayMarketsDown"
  # Backups: one healthy process suffices, whatever the other one lacks.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OK"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="BTC",state="UNKNOWN"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="ETH",state="OLD"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="ETH",state="OK"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
  # A healthy process hides no corruption and no conflict that the other one has found.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OK"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="BTC",state="BROKEN"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="ETH",state="CONFLICT"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="ETH",state="OK"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="BelayBackupBroken"}', value: 1 }
          - { labels: '{alertname="BelayBackupConflict"}', value: 1 }
  # A healthy market hides no other market, and a restart of a few minutes raises nothing.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OK"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="ETH",state="UNKNOWN"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="ETH",state="UNKNOWN"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="BelayBackupUnknown"}', value: 1 }
  # Uploads fail, and the process keeps restarting. The alert fires, and clears when they succeed.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="FAILING"}', values: 1 1 stale _ _ _ _ _ _ _ }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="UNKNOWN"}', values: _ _ 1 stale _ 1 stale _ _ _ }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OLD"}', values: _ _ _ 1 1 stale 1 1 stale _ }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OK"}', values: _x8 1x5 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="BelayBackupOld"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
  # A restart does not clear the alert of a broken backup; a repair does at once.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="BROKEN"}', values: 1 1 1 stale _ 1 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="UNKNOWN"}', values: _ _ _ 1 1 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OK"}', values: _x6 1x5 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="BelayBackupBroken"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="BelayBackupBroken"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
  # The cold tier is removed, so its series end.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="BROKEN"}', values: 1x6 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="ETH",state="OLD"}', values: 1x6 stale }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="BelayBackupBroken"}', value: 1 }
          - { labels: '{alertname="BelayBackupOld"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
