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
