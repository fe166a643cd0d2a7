# For "promtool test rules". AlertRulesTest requires two cases for every alert: one that expects a sample of
# count(ALERTS{alertname="NAME",alertstate="firing"}), and one that supplies the alert's metrics and expects none.
rule_files:
  - ../../../../../scripts/package/monitoring/belay-alerts.yml
evaluation_interval: 1m
tests:
  # Alpha dies after a minute. Its standby takes over ETH, but is not permitted to take over BTC.
  - interval: 15s
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x25 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x4 0x20 }
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="BTC"}', values: 1x4 stale }
      - { series: 'belay_market_info{job="belay",instance="a",node="alpha",market="BTC",role="owner"}', values: 1x4 stale }
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="ETH"}', values: 1x4 stale }
      - { series: 'belay_market_info{job="belay",instance="a",node="alpha",market="ETH",role="owner"}', values: 1x4 stale }
      - { series: 'belay_market_well{job="belay",instance="b",node="beta",market="BTC"}', values: 1x4 0x20 }
      - series: belay_market_info{job="belay",instance="b",node="beta",market="BTC",role="standby",state="OWNER_SILENT"}
        values: _x5 1x20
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
              summary: "Markets not accepting appends: 1."
              runbook: "/usr/share/doc/belay/manual/runbooks/owner-down.md"
  # No node is left to report on the markets.
  - interval: 15s
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x25 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x4 0x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x4 0x20 }
    alert_rule_test:
      - alertname: BelayMarketsDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { job: belay, severity: page }
            exp_annotations:
              summary: "Markets not accepting appends: all."
              runbook: "/usr/share/doc/belay/manual/runbooks/owner-down.md"
  # Backups: one healthy uploader is enough, whatever the state of the other.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OK"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="BTC",state="UNKNOWN"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="ETH",state="OLD"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="ETH",state="OK"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 10m
  # A healthy uploader does not hide corruption or a conflict that the other has found.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OK"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="BTC",state="BROKEN"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="ETH",state="CONFLICT"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="ETH",state="OK"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="BelayBackupBroken"}', value: 1 }
          - { labels: '{alertname="BelayBackupConflict"}', value: 1 }
  # A healthy market does not hide another market, and a restart of a few minutes fires no alert.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OK"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="ETH",state="UNKNOWN"}', values: 1x20 }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="ETH",state="UNKNOWN"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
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
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="BelayBackupOld"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 8m
  # A restart does not clear the alert of a broken backup; a repair does at once.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="BROKEN"}', values: 1 1 1 stale _ 1 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="UNKNOWN"}', values: _ _ _ 1 1 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="OK"}', values: _x6 1x5 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="BelayBackupBroken"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="BelayBackupBroken"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 6m
  # The cold tier is removed, so its series end.
  - interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="BTC",state="BROKEN"}', values: 1x6 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="ETH",state="OLD"}', values: 1x6 stale }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="BelayBackupBroken"}', value: 1 }
          - { labels: '{alertname="BelayBackupOld"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertname=~"BelayBackup.*",alertstate="firing"})
        eval_time: 12m
  - name: A node dies
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x2 0x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayNodeDown",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayNodeDown",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayNodeMissing",alertstate="firing"})
        eval_time: 9m
  - name: A node restarts within one scrape
    interval: 15s
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x3 0 1x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayNodeDown",alertstate="firing"})
        eval_time: 1m
      - expr: count(ALERTS{alertname="BelayNodeDown",alertstate="firing"})
        eval_time: 2m
  - name: After a reboot the exporter finds no node
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="a",node="alpha"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayNodeMissing",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ value: 1 }]
  - name: Service discovery drops one of two targets
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x2 stale }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x2 stale }
      - { series: 'up{job="belay",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="b",node="alpha"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="b",node="beta"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayNodeMissing",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayNodeMissing",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayTargetsMissing",alertstate="firing"})
        eval_time: 5m
  - name: Service discovery drops all targets
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x2 stale }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x2 stale }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayTargetsMissing",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayTargetsMissing",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ value: 1 }]
  - name: The job has never had a target
    interval: 1m
    input_series:
      - { series: 'up{job="other",instance="x"}', values: 0x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayTargetsMissing",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayMetricsDown",alertstate="firing"})
        eval_time: 2m
  - name: A cluster has another job name
    interval: 1m
    input_series:
      - { series: 'up{job="paris",instance="a"}', values: 1x2 0x3 stale }
      - { series: 'belay_node_up{job="paris",instance="a",node="alpha"}', values: 1x2 stale }
      - { series: 'up{job="rome",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="rome",instance="b",node="beta"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayTargetsMissing",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayMetricsDown",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayTargetsMissing",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ value: 1 }]
  - name: A node restarts every two minutes
    interval: 1m
    input_series:
      - { series: 'belay_node_start_time_seconds{job="belay",instance="a",node="alpha"}', values: 0 0 120 120 240 240 360x30 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayNodeCrashLoop",alertstate="firing"})
        eval_time: 5m
      - expr: count(ALERTS{alertname="BelayNodeCrashLoop",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayNodeCrashLoop",alertstate="firing"})
        eval_time: 25m
  - name: A node gets a new address at each restart
    interval: 1m
    input_series:
      - { series: 'belay_node_start_time_seconds{job="belay",instance="0",node="alpha"}', values: 0x1 stale }
      - { series: 'belay_node_start_time_seconds{job="belay",instance="1",node="alpha"}', values: _x2 120x1 stale }
      - { series: 'belay_node_start_time_seconds{job="belay",instance="2",node="alpha"}', values: _x4 240x1 stale }
      - { series: 'belay_node_start_time_seconds{job="belay",instance="3",node="alpha"}', values: _x6 360x1 stale }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayNodeCrashLoop",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{ value: 1 }]
  - name: An upgrade restarts each node twice
    interval: 1m
    input_series:
      - { series: 'belay_node_start_time_seconds{job="belay",instance="a",node="alpha"}', values: 0 60 120x9 }
      - { series: 'belay_node_start_time_seconds{job="belay",instance="b",node="beta"}', values: 0x2 180 240x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayNodeCrashLoop",alertstate="firing"})
        eval_time: 6m
  - name: Only the owner's exporter stops
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x2 0x9 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x2 stale }
      - series: belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="LIVE"}
        values: 1x2 stale
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="M"}', values: 1x2 stale }
      - { series: 'up{job="belay",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="b",node="alpha"}', values: 1x20 }
      - { series: 'belay_expected_market{job="belay",instance="b",market="M"}', values: 1x20 }
      - series: belay_market_info{job="belay",instance="b",node="beta",market="M",role="standby",state="FOLLOWING"}
        values: 1x20
      - { series: 'belay_market_well{job="belay",instance="b",node="beta",market="M"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMetricsDown",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayMetricsDown",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayNodeMissing",alertstate="firing"})
        eval_time: 9m
  - name: The owner's exporter stops while the standby catches up
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x2 0x9 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x2 stale }
      - series: belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="LIVE"}
        values: 1x2 stale
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="M"}', values: 1x2 stale }
      - { series: 'up{job="belay",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="b",node="alpha"}', values: 1x20 }
      - { series: 'belay_expected_market{job="belay",instance="b",market="M"}', values: 1x20 }
      - series: belay_market_info{job="belay",instance="b",node="beta",market="M",role="standby",state="BEHIND"}
        values: 1x20
      - { series: 'belay_market_well{job="belay",instance="b",node="beta",market="M"}', values: 0x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 9m
  - name: The owner's exporter stops while the standby is down
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x2 0x9 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x2 stale }
      - series: belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="LIVE"}
        values: 1x2 stale
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="M"}', values: 1x2 stale }
      - { series: 'up{job="belay",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 0x20 }
      - { series: 'belay_expected_market{job="belay",instance="b",market="M"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayNodeDown",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayMetricsDown",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ value: 1 }]
  - name: The owner's machine dies
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x2 0x9 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x2 stale }
      - series: belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="LIVE"}
        values: 1x2 stale
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="M"}', values: 1x2 stale }
      - { series: 'up{job="belay",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="b",node="alpha"}', values: 1x20 }
      - { series: 'belay_expected_market{job="belay",instance="b",market="M"}', values: 1x20 }
      - series: belay_market_info{job="belay",instance="b",node="beta",market="M",role="standby",state="OWNER_SILENT"}
        values: _x3 1x9
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{ value: 1 }]
  - name: The owner takes no appends although its standby follows
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x20 }
      - series: belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="REPAIRING"}
        values: 1x20
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="M"}', values: 0x20 }
      - { series: 'up{job="belay",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="b",node="alpha"}', values: 1x20 }
      - { series: 'belay_expected_market{job="belay",instance="b",market="M"}', values: 1x20 }
      - series: belay_market_info{job="belay",instance="b",node="beta",market="M",role="standby",state="FOLLOWING"}
        values: 1x20
      - { series: 'belay_market_well{job="belay",instance="b",node="beta",market="M"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ value: 1 }]
  - name: A stalled owner still reports LIVE
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x20 }
      - { series: 'belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="LIVE"}', values: 1x20 }
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="M"}', values: 1x20 }
      - { series: 'belay_node_stalled{job="belay",instance="a",node="alpha"}', values: 0x2 1x9 }
      - { series: 'up{job="belay",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="b",node="alpha"}', values: 1x20 }
      - { series: 'belay_expected_market{job="belay",instance="b",market="M"}', values: 1x20 }
      - series: belay_market_info{job="belay",instance="b",node="beta",market="M",role="standby",state="OWNER_SILENT"}
        values: _x3 1x9
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayNodeStalled",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayNodeStalled",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{ value: 1 }]
  - name: A former owner does not know its successor yet
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x20 }
      - series: belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="REPAIRING"}
        values: 1x20
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="M"}', values: 0x20 }
      - { series: 'up{job="belay",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="b",node="alpha"}', values: 1x20 }
      - { series: 'belay_expected_market{job="belay",instance="b",market="M"}', values: 1x20 }
      - { series: 'belay_market_info{job="belay",instance="b",node="beta",market="M",role="owner",state="LIVE"}', values: 1x20 }
      - { series: 'belay_market_well{job="belay",instance="b",node="beta",market="M"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 2m
  - name: Only a spare is left
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 0x20 }
      - { series: 'up{job="belay",instance="b"}', values: 1x20 }
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x20 }
      - { series: 'belay_expected_node{job="belay",instance="b",node="alpha"}', values: 1x20 }
      - { series: 'belay_expected_market{job="belay",instance="b",market="M"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ value: 1 }]
  - name: A market runs at W=1 briefly, then for long
    interval: 1m
    input_series:
      - { series: 'belay_market_short_of_disks{job="belay",instance="a",node="alpha",market="M"}', values: 0 1 0 1x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMarketsOnOneDisk",alertstate="firing"})
        eval_time: 105s
      - expr: count(ALERTS{alertname="BelayMarketsOnOneDisk",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ value: 1 }]
  - name: A disk fills, and another journal fails
    interval: 1m
    input_series:
      - { series: 'belay_journal_waits_for_disk{job="belay",instance="a",node="alpha"}', values: 0x2 1x9 }
      - { series: 'belay_journal_failed{job="belay",instance="b",node="beta"}', values: 0x2 1x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayDiskFull",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayDiskFull",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{ value: 2 }]
  - name: An election, then no quorum
    interval: 1m
    input_series:
      - { series: 'belay_coordinators_silent{job="belay",instance="a",node="alpha"}', values: 0 1 0 1x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayCoordinatorsSilent",alertstate="firing"})
        eval_time: 105s
      - expr: count(ALERTS{alertname="BelayCoordinatorsSilent",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ value: 1 }]
  - name: A healthy backup becomes BROKEN
    interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="M",state="OK"}', values: 1x6 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="M",state="BROKEN"}', values: _x7 1x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayBackupBroken",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayBackupBroken",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ value: 1 }]
  - name: A healthy backup becomes CONFLICT
    interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="M",state="OK"}', values: 1x6 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="M",state="CONFLICT"}', values: _x7 1x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayBackupConflict",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayBackupConflict",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ value: 1 }]
  - name: A healthy backup becomes OLD
    interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="M",state="OK"}', values: 1x6 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="M",state="OLD"}', values: _x7 1x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayBackupOld",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayBackupOld",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ value: 1 }]
  - name: Markets that only one node was late to back up are deleted one after the other
    interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="A",state="OLD"}', values: 1 1 stale }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="A",state="OK"}', values: 1 1 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="B",state="OLD"}', values: 1x3 stale }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="B",state="OK"}', values: 1x3 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="C",state="OLD"}', values: 1x5 stale }
      - { series: 'belay_market_backup_info{job="belay",node="beta",market="C",state="OK"}', values: 1x5 stale }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayBackupOld",alertstate="firing"})
        eval_time: 7m
  - name: A healthy backup becomes UNKNOWN
    interval: 1m
    input_series:
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="M",state="OK"}', values: 1x6 stale }
      - { series: 'belay_market_backup_info{job="belay",node="alpha",market="M",state="UNKNOWN"}', values: _x7 1x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayBackupUnknown",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayBackupUnknown",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ value: 1 }]
  - name: A hand-over, then a failover
    interval: 1m
    input_series:
      - { series: 'belay_takeovers_total{job="belay",instance="b",node="beta"}', values: 0 1x3 2x20 }
      - { series: 'belay_failovers_total{job="belay",instance="b",node="beta"}', values: 0x4 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayFailover",alertstate="firing"})
        eval_time: 4m
      - expr: count(ALERTS{alertname="BelayFailover",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayFailover",alertstate="firing"})
        eval_time: 22m
  - name: A coordinator restarts, then stays away
    interval: 1m
    input_series:
      - { series: 'belay_coordinators_away{job="belay",instance="a",node="alpha"}', values: 0 1 1 0 1x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayCoordinatorAway",alertstate="firing"})
        eval_time: 8m
      - expr: count(ALERTS{alertname="BelayCoordinatorAway",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ value: 1 }]
  - name: A standalone coordinator dies
    interval: 1m
    input_series:
      - { series: 'belay_coordinator_up{job="belay",instance="c",coordinator="c1"}', values: 1x6 0x9 }
      - { series: 'belay_coordinator_active{job="belay",instance="c",coordinator="c1"}', values: 1x6 stale }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayCoordinatorAway",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayCoordinatorAway",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ value: 1 }]
  - name: A standalone coordinator runs but finds no leader
    interval: 1m
    input_series:
      - { series: 'belay_coordinator_up{job="belay",instance="c",coordinator="c1"}', values: 1x20 }
      - { series: 'belay_coordinator_active{job="belay",instance="c",coordinator="c1"}', values: 1x6 0x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayCoordinatorAway",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayCoordinatorAway",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ value: 1 }]
  - name: A disk has 40 % free, then 5 %
    interval: 1m
    input_series:
      - { series: 'belay_disk_size_bytes{job="belay",instance="a",node="alpha"}', values: 100x40 }
      - { series: 'belay_disk_free_bytes{job="belay",instance="a",node="alpha"}', values: 40x19 5x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayDiskFillsUp",alertstate="firing"})
        eval_time: 19m
      - expr: count(ALERTS{alertname="BelayDiskFillsUp",alertstate="firing"})
        eval_time: 36m
        exp_samples: [{ value: 1 }]
  - name: A disk will be full within a day
    interval: 1m
    input_series:
      - { series: 'belay_disk_size_bytes{job="belay",instance="a",node="alpha"}', values: 1000x20 }
      - { series: 'belay_disk_free_bytes{job="belay",instance="a",node="alpha"}', values: 400-1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayDiskFillsUp",alertstate="firing"})
        eval_time: 19m
        exp_samples: [{ value: 1 }]
  - name: Shared memory has 20 % free, then 5 %
    interval: 1m
    input_series:
      - { series: 'belay_shared_memory_size_bytes{job="belay",instance="a",node="alpha"}', values: 100x20 }
      - { series: 'belay_shared_memory_free_bytes{job="belay",instance="a",node="alpha"}', values: 20x6 5x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelaySharedMemoryLow",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelaySharedMemoryLow",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ value: 1 }]
  - name: A standby falls behind
    interval: 1m
    input_series:
      - { series: 'belay_market_standby_lag_seconds{job="belay",instance="a",node="alpha",market="M"}', values: 0.5x4 3x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStandbyLags",alertstate="firing"})
        eval_time: 4m
      - expr: count(ALERTS{alertname="BelayStandbyLags",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
  - name: A standby is slow for a moment, and later for good
    interval: 30s
    input_series:
      - { series: 'belay_market_standby_slow{job="belay",instance="a",node="alpha",market="M"}', values: 1 1 0x8 1x12 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStandbySlow",alertstate="firing"})
        eval_time: 3m
      - expr: count(ALERTS{alertname="BelayStandbySlow",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ value: 1 }]
  - name: One burst of packets is lost, and later a few all the time
    interval: 1m
    input_series:
      - { series: 'belay_link_naks_total{job="belay",instance="a",node="alpha"}', values: 0 5000x50 }
      - { series: 'belay_link_retransmits_total{job="belay",instance="a",node="alpha"}', values: 0x20 0+30x30 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayPacketLoss",alertstate="firing"})
        eval_time: 17m
      - expr: count(ALERTS{alertname="BelayPacketLoss",alertstate="firing"})
        eval_time: 45m
        exp_samples: [{ value: 1 }]
  - name: Fsyncs become slow
    interval: 1m
    input_series:
      - { series: 'belay_sync_duration_seconds_bucket{job="belay",instance="a",node="alpha",le="0.03"}', values: 0+60x12 720x20 }
      - { series: 'belay_sync_duration_seconds_bucket{job="belay",instance="a",node="alpha",le="0.13"}', values: 0+60x32 }
      - { series: 'belay_sync_duration_seconds_bucket{job="belay",instance="a",node="alpha",le="+Inf"}', values: 0+60x32 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelaySlowSyncs",alertstate="firing"})
        eval_time: 12m
      - expr: count(ALERTS{alertname="BelaySlowSyncs",alertstate="firing"})
        eval_time: 28m
        exp_samples: [{ value: 1 }]
  - name: Clients are redirected, then refused
    interval: 1m
    input_series:
      - { series: 'belay_refusals_total{job="belay",instance="a",node="alpha",code="NOT_OWNER"}', values: 0+5x30 }
      - { series: 'belay_refusals_total{job="belay",instance="a",node="alpha",code="NO_QUORUM"}', values: 0x12 1+5x18 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayRefusals",alertstate="firing"})
        eval_time: 12m
      - expr: count(ALERTS{alertname="BelayRefusals",alertstate="firing"})
        eval_time: 25m
        exp_samples: [{ value: 1 }]
  - name: A reader falls behind
    interval: 1m
    input_series:
      - { series: 'belay_reader_up{job="belay",instance="a",node="alpha",reader="risk"}', values: 1x20 }
      - { series: 'belay_reader_lag_seconds{job="belay",instance="a",node="alpha",reader="risk"}', values: 30x6 90x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ value: 1 }]
      - expr: count by (node, instance) (ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ labels: '{node="alpha",instance="a"}', value: 1 }]
  - name: A reader has moved to the other machine
    interval: 1m
    input_series:
      - { series: 'belay_expected_reader{job="belay",instance="a",reader="risk"}', values: 1x90 }
      - { series: 'belay_reader_up{job="belay",instance="a",node="alpha",reader="risk"}', values: 0x20 }
      - { series: 'belay_reader_lag_seconds{job="belay",instance="a",node="alpha",reader="risk"}', values: 900x20 }
      - { series: 'belay_reader_up{job="belay",instance="b",node="beta",reader="risk"}', values: 1x20 }
      - { series: 'belay_reader_lag_seconds{job="belay",instance="b",node="beta",reader="risk"}', values: 0x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 9m
  - name: A driver restart erases the series of a dead reader
    interval: 1m
    input_series:
      - { series: 'belay_expected_reader{job="belay",instance="a",reader="risk"}', values: 1x90 }
      - { series: 'belay_reader_up{job="belay",instance="a",node="alpha",reader="risk"}', values: 0x6 stale }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ value: 1 }]
      - expr: count by (node, instance) (ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{node="alpha",instance="a"}', value: 1 }]
  - name: A configured reader has never started
    interval: 1m
    input_series:
      - { series: 'belay_expected_reader{job="belay",instance="a",reader="risk"}', values: 1x90 }
      - { series: 'belay_expected_reader{job="belay",instance="b",reader="risk"}', values: 1x90 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
  - name: A dead reader is forgotten
    interval: 1m
    input_series:
      - { series: 'belay_expected_reader{job="belay",instance="a",reader="risk"}', values: 1x6 stale }
      - { series: 'belay_reader_up{job="belay",instance="a",node="alpha",reader="risk"}', values: 0x6 stale }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 7m
  - name: A running reader's exporter stops
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x2 0x80 }
      - { series: 'belay_reader_up{job="belay",instance="a",node="alpha",reader="risk"}', values: 1x2 stale }
      - { series: 'belay_expected_reader{job="belay",instance="b",reader="risk"}', values: 1x90 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 30m
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 70m
        exp_samples: [{ value: 1 }]
  - name: One stray datagram, then a stream of them
    interval: 1m
    input_series:
      - { series: 'belay_link_refused_foreign_total{job="belay",instance="a",node="alpha"}', values: 0 1x11 2+1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayDatagramsRefused",alertstate="firing"})
        eval_time: 12m
      - expr: count(ALERTS{alertname="BelayDatagramsRefused",alertstate="firing"})
        eval_time: 25m
        exp_samples: [{ value: 1 }]
  - name: A client keeps sending what its role does not permit
    interval: 1m
    input_series:
      - { series: 'belay_link_refused_forbidden_total{job="belay",instance="a",node="alpha"}', values: 0+1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayDatagramsRefused",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ value: 1 }]
  - name: A secret file stays invalid
    interval: 1m
    input_series:
      - { series: 'belay_link_file_refused{job="belay",instance="a",node="alpha"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayDatagramsRefused",alertstate="firing"})
        eval_time: 11m
        exp_samples: [{ value: 1 }]
  - name: The secret file keeps its line "plain"
    interval: 1m
    input_series:
      - { series: 'belay_link_takes_plain{job="belay",instance="a",node="alpha"}', values: 1x20 }
      - { series: 'belay_link_secrets{job="belay",instance="a",node="alpha"}', values: 1x20 }
      - { series: 'belay_link_encryption_required{job="belay",instance="a",node="alpha"}', values: 0x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayPlaintextAccepted",alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertname="BelayPlaintextAccepted",alertstate="firing"})
        eval_time: 16m
        exp_samples: [{ value: 1 }]
  - name: Encryption is required, but the driver has no secret
    interval: 1m
    input_series:
      - { series: 'belay_link_takes_plain{job="belay",instance="a",node="alpha"}', values: 1x20 }
      - { series: 'belay_link_secrets{job="belay",instance="a",node="alpha"}', values: 0x20 }
      - { series: 'belay_link_encryption_required{job="belay",instance="a",node="alpha"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayPlaintextAccepted",alertstate="firing"})
        eval_time: 16m
        exp_samples: [{ value: 1 }]
  - name: A cluster does not use encryption
    interval: 1m
    input_series:
      - { series: 'belay_link_takes_plain{job="belay",instance="a",node="alpha"}', values: 1x20 }
      - { series: 'belay_link_secrets{job="belay",instance="a",node="alpha"}', values: 0x20 }
      - { series: 'belay_link_encryption_required{job="belay",instance="a",node="alpha"}', values: 0x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayPlaintextAccepted",alertstate="firing"})
        eval_time: 16m
  - name: A cluster accepts only encrypted datagrams
    interval: 1m
    input_series:
      - { series: 'belay_link_takes_plain{job="belay",instance="a",node="alpha"}', values: 0x20 }
      - { series: 'belay_link_secrets{job="belay",instance="a",node="alpha"}', values: 1x20 }
      - { series: 'belay_link_encryption_required{job="belay",instance="a",node="alpha"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayPlaintextAccepted",alertstate="firing"})
        eval_time: 16m
  - name: Errors recur at alpha, and occur once at beta
    interval: 1m
    input_series:
      - { series: 'belay_errors_total{job="belay",instance="a",node="alpha"}', values: 0+1x40 }
      - { series: 'belay_errors_total{job="belay",instance="b",node="beta"}', values: 0 1x40 }
      - { series: 'belay_driver_errors_total{job="belay",instance="a",node="alpha",driver="shared"}', values: 0+1x40 }
      - { series: 'belay_driver_errors_total{job="belay",instance="b",node="beta",driver="shared"}', values: 0 1x40 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayErrors",alertstate="firing"})
        eval_time: 20m
      - expr: count(ALERTS{alertname="BelayDriverErrors",alertstate="firing"})
        eval_time: 20m
      - expr: count(ALERTS{alertname="BelayErrors",alertstate="firing"})
        eval_time: 35m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayDriverErrors",alertstate="firing"})
        eval_time: 35m
        exp_samples: [{ value: 1 }]
  - name: Everything fails every other minute
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 0 1 0 1 0 1 0 1 0 1 0 1 }
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x20 }
      - { series: 'belay_node_stalled{job="belay",instance="a",node="alpha"}', values: 0 1 0 1 0 1 0 1 0 1 0 1 }
      - { series: 'belay_journal_waits_for_disk{job="belay",instance="a",node="alpha"}', values: 0 1 0 1 0 1 0 1 0 1 0 1 }
      - { series: 'belay_coordinators_silent{job="belay",instance="a",node="alpha"}', values: 0 1 0 1 0 1 0 1 0 1 0 1 }
      - { series: 'belay_coordinators_away{job="belay",instance="a",node="alpha"}', values: 0 1 0 1 0 1 0 1 0 1 0 1 }
      - { series: 'belay_coordinator_start_time_seconds{job="belay",instance="c",coordinator="c1"}', values: 0+60x11 }
      - { series: 'belay_reader_up{job="belay",instance="a",node="alpha",reader="risk"}', values: 0 1 0 1 0 1 0 1 0 1 0 1 }
      - { series: 'up{job="other",instance="x"}', values: 0 1 0 1 0 1 0 1 0 1 0 1 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayFlapping",alertstate="firing"})
        eval_time: 11m
        exp_samples: [{ value: 7 }]
  - name: Three coordinators are restarted in turn
    interval: 1m
    input_series:
      - { series: 'belay_coordinators_away{job="belay",instance="a",node="alpha"}', values: 0 1 0 1 0 1 0x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayFlapping",alertstate="firing"})
        eval_time: 9m
  - name: The owner's store replica dies
    interval: 1m
    input_series:
      - { series: 'belay_expected_store{job="belay",instance="b",store="risk"}', values: 1x20 }
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk"}', values: 1 1 0x18 }
      - { series: 'belay_kv_ready{job="belay",instance="a",node="alpha",store="risk"}', values: 1 1 0x18 }
      - { series: 'belay_kv_owner{job="belay",instance="b",node="beta",store="risk"}', values: 0x20 }
      - { series: 'belay_kv_ready{job="belay",instance="b",node="beta",store="risk"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 1m
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 3m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStoreReplicaDown",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayStoreReplicaDown",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{ value: 1 }]
  - name: A store is configured, but no replica has ever reported
    interval: 1m
    input_series:
      - { series: 'belay_expected_store{job="belay",instance="b",store="risk"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ value: 1 }]
  - name: A store replica restarts, and its market is handed over
    interval: 1m
    input_series:
      - { series: 'belay_expected_store{job="belay",instance="b",store="risk"}', values: 1x20 }
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk"}', values: 1 1 0x18 }
      - { series: 'belay_kv_ready{job="belay",instance="a",node="alpha",store="risk"}', values: 1 1 0 1x17 }
      - { series: 'belay_kv_owner{job="belay",instance="b",node="beta",store="risk"}', values: 0 0 0 1x17 }
      - { series: 'belay_kv_ready{job="belay",instance="b",node="beta",store="risk"}', values: 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 3m
      - expr: count(ALERTS{alertname="BelayStoreReplicaDown",alertstate="firing"})
        eval_time: 7m
      - expr: count(ALERTS{alertname="BelayStoreReplicaDown",alertstate="firing"})
        eval_time: 8m
  - name: A store replica fails soon after each start
    interval: 1m
    input_series:
      - { series: 'belay_kv_ready{job="belay",instance="b",node="beta",store="risk"}', values: 1 0 1 0 1 0 1 0 1 0 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreReplicaDown",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
  - name: The exporter beside the owner's store replica dies
    interval: 1m
    input_series:
      - { series: 'belay_expected_store{job="belay",instance="b",store="risk"}', values: 1x20 }
      - { series: 'up{job="belay",instance="a"}', values: 1 1 0x18 }
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk"}', values: 1 1 stale }
      - { series: 'belay_kv_owner{job="belay",instance="b",node="beta",store="risk"}', values: 0x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 10m
  - name: A store fills up with live data
    interval: 1m
    input_series:
      - { series: 'belay_kv_live_bytes{job="belay",instance="a",node="alpha",store="risk"}', values: 79 79 95x25 }
      - { series: 'belay_kv_capacity_bytes{job="belay",instance="a",node="alpha",store="risk"}', values: 100x27 }
      - { series: 'belay_kv_refusals_total{job="belay",instance="a",node="alpha",store="risk",reason="FULL"}', values: 0x10 3x16 }
      - { series: 'belay_kv_live_bytes{job="belay",instance="b",node="beta",store="risk"}', values: 79 79 95x25 }
      - { series: 'belay_kv_capacity_bytes{job="belay",instance="b",node="beta",store="risk"}', values: 100x27 }
      - { series: 'belay_kv_refusals_total{job="belay",instance="b",node="beta",store="risk",reason="FULL"}', values: 0x10 3x16 }
      - { series: 'belay_kv_ready{job="belay",instance="a",node="alpha",store="risk"}', values: 1x27 }
      - { series: 'belay_kv_healthy{job="belay",instance="a",node="alpha",store="risk"}', values: 1 1 0x25 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreNearlyFull",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayStoreNearlyFull",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStoreFull",alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertname="BelayStoreFull",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStoreFull",alertstate="firing"})
        eval_time: 20m
      - expr: count(ALERTS{alertname="BelayStoreReplicaUnhealthy",alertstate="firing"})
        eval_time: 25m
  - name: History fills a store, adds are out of bounds, and a restart resets the counters
    interval: 1m
    input_series:
      - { series: 'belay_kv_live_bytes{job="belay",instance="a",node="alpha",store="risk"}', values: 3x20 }
      - { series: 'belay_kv_used_bytes{job="belay",instance="a",node="alpha",store="risk"}', values: 99x20 }
      - { series: 'belay_kv_capacity_bytes{job="belay",instance="a",node="alpha",store="risk"}', values: 100x20 }
      - { series: 'belay_kv_refusals_total{job="belay",instance="a",node="alpha",store="risk",reason="FULL"}', values: 7x5 0x14 }
      - { series: 'belay_kv_refusals_total{job="belay",instance="a",node="alpha",store="risk",reason="OUT_OF_BOUNDS"}', values: 0+50x20 }
      - { series: 'belay_kv_history_seconds{job="belay",instance="a",node="alpha",store="risk"}', values: 1800x20 }
      - { series: 'belay_kv_effective_history_seconds{job="belay",instance="a",node="alpha",store="risk"}', values: 1800 100x19 }
      - { series: 'belay_kv_live_bytes{job="belay",instance="b",node="beta",store="risk"}', values: 3x20 }
      - { series: 'belay_kv_capacity_bytes{job="belay",instance="b",node="beta",store="risk"}', values: 0x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreNearlyFull",alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertname="BelayStoreFull",alertstate="firing"})
        eval_time: 8m
      - expr: count(ALERTS{alertname="BelayStoreHistoryShortened",alertstate="firing"})
        eval_time: 15m
      - expr: count(ALERTS{alertname="BelayStoreHistoryShortened",alertstate="firing"})
        eval_time: 16m
        exp_samples: [{ value: 1 }]
  - name: A store is upgraded without a replica of version 0.2, and then its other replica stops
    interval: 1m
    input_series:
      - { series: 'belay_kv_format{job="belay",instance="a",node="alpha",store="risk"}', values: 3x4 4x3 stale }
      - { series: 'belay_kv_newest_format{job="belay",instance="a",node="alpha",store="risk"}', values: 4x8 stale }
      - { series: 'belay_kv_format{job="belay",instance="b",node="beta",store="risk"}', values: 3x20 }
      - { series: 'belay_kv_newest_format{job="belay",instance="b",node="beta",store="risk"}', values: 3x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreReplicaOutdated",alertstate="firing"})
        eval_time: 4m
      - expr: count(ALERTS{alertname="BelayStoreReplicaOutdated",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStoreReplicaOutdated",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ value: 1 }]
  - name: A store replica catches up across an upgrade
    interval: 1m
    input_series:
      - { series: 'belay_kv_format{job="belay",instance="a",node="alpha",store="risk"}', values: 4x20 }
      - { series: 'belay_kv_newest_format{job="belay",instance="a",node="alpha",store="risk"}', values: 4x20 }
      - { series: 'belay_kv_format{job="belay",instance="b",node="beta",store="risk"}', values: 3x20 }
      - { series: 'belay_kv_newest_format{job="belay",instance="b",node="beta",store="risk"}', values: 4x20 }
      - { series: 'belay_kv_ready{job="belay",instance="b",node="beta",store="risk"}', values: 0x20 }
      - { series: 'belay_kv_lag_seconds{job="belay",instance="b",node="beta",store="risk"}', values: 0+60x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreReplicaOutdated",alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertname="BelayStoreReplicaLags",alertstate="firing"})
        eval_time: 10m
  - name: Store replicas are scraped at different times, and then the store is idle
    interval: 1m
    input_series:
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk"}', values: 1x30 }
      - { series: 'belay_kv_applied_txid{job="belay",instance="a",node="alpha",store="risk"}', values: 1000+600x10 7000x19 }
      - { series: 'belay_kv_ready{job="belay",instance="b",node="beta",store="risk"}', values: 1x30 }
      - { series: 'belay_kv_applied_txid{job="belay",instance="b",node="beta",store="risk"}', values: 900+600x10 7000x19 }
      - { series: 'belay_kv_lag_seconds{job="belay",instance="b",node="beta",store="risk"}', values: 0x30 }
      - { series: 'belay_kv_history_seconds{job="belay",instance="a",node="alpha",store="risk"}', values: 1800x30 }
      - { series: 'belay_kv_effective_history_seconds{job="belay",instance="a",node="alpha",store="risk"}', values: 1800x30 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreReplicaLags",alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertname="BelayStoreReplicaLags",alertstate="firing"})
        eval_time: 30m
      - expr: count(ALERTS{alertname="BelayStoreHistoryShortened",alertstate="firing"})
        eval_time: 30m
  - name: One store replica is too slow, and the node of the other receives nothing
    interval: 1m
    input_series:
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk"}', values: 1x10 }
      - { series: 'belay_kv_ready{job="belay",instance="a",node="alpha",store="risk"}', values: 1x10 }
      - { series: 'belay_kv_applied_txid{job="belay",instance="a",node="alpha",store="risk"}', values: 1000+600x10 }
      - { series: 'belay_kv_lag_seconds{job="belay",instance="a",node="alpha",store="risk"}', values: 0+60x10 }
      - { series: 'belay_kv_ready{job="belay",instance="b",node="beta",store="risk"}', values: 1x10 }
      - { series: 'belay_kv_applied_txid{job="belay",instance="b",node="beta",store="risk"}', values: 1000x10 }
      - { series: 'belay_kv_lag_seconds{job="belay",instance="b",node="beta",store="risk"}', values: 0x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreReplicaLags",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 2 }]
  - name: Appends fail at one store replica during a failover, and at the other all the time
    interval: 1m
    input_series:
      - { series: 'belay_kv_failed_appends_total{job="belay",instance="a",node="alpha",store="risk"}', values: 0 0 9x18 }
      - { series: 'belay_kv_clock_ahead_seconds{job="belay",instance="a",node="alpha",store="risk"}', values: 3x20 }
      - { series: 'belay_kv_failed_appends_total{job="belay",instance="b",node="beta",store="risk"}', values: 0x3 1+5x16 }
      - { series: 'belay_kv_clock_ahead_seconds{job="belay",instance="b",node="beta",store="risk"}', values: 0x10 3600x9 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreAppendsFailing",alertstate="firing"})
        eval_time: 12m
      - expr: count(ALERTS{alertname="BelayStoreAppendsFailing",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStoreClockAhead",alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertname="BelayStoreClockAhead",alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ value: 1 }]
  - name: A pin is never released
    interval: 1m
    input_series:
      - { series: 'belay_kv_history_seconds{job="belay",instance="a",node="alpha",store="risk"}', values: 1800x95 }
      - { series: 'belay_kv_oldest_pin_age_seconds{job="belay",instance="a",node="alpha",store="risk"}', values: 0+60x95 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStorePinOld",alertstate="firing"})
        eval_time: 80m
      - expr: count(ALERTS{alertname="BelayStorePinOld",alertstate="firing"})
        eval_time: 92m
        exp_samples: [{ value: 1 }]
  - name: A store replica cannot store snapshots
    interval: 1m
    input_series:
      - { series: 'belay_kv_ready{job="belay",instance="a",node="alpha",store="risk"}', values: 1x20 }
      - { series: 'belay_kv_healthy{job="belay",instance="a",node="alpha",store="risk"}', values: 1 0x19 }
      - { series: 'belay_kv_live_bytes{job="belay",instance="a",node="alpha",store="risk"}', values: 3x20 }
      - { series: 'belay_kv_capacity_bytes{job="belay",instance="a",node="alpha",store="risk"}', values: 100x20 }
      - { series: 'belay_kv_ready{job="belay",instance="b",node="beta",store="risk"}', values: 0x20 }
      - { series: 'belay_kv_healthy{job="belay",instance="b",node="beta",store="risk"}', values: 0x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreReplicaUnhealthy",alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertname="BelayStoreReplicaUnhealthy",alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ value: 1 }]
  - name: A replica of a store that is 85 % full cannot store snapshots
    interval: 1m
    input_series:
      - { series: 'belay_kv_ready{job="belay",instance="a",node="alpha",store="risk"}', values: 1x20 }
      - { series: 'belay_kv_healthy{job="belay",instance="a",node="alpha",store="risk"}', values: 1 0x19 }
      - { series: 'belay_kv_live_bytes{job="belay",instance="a",node="alpha",store="risk"}', values: 85x20 }
      - { series: 'belay_kv_capacity_bytes{job="belay",instance="a",node="alpha",store="risk"}', values: 100x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreReplicaUnhealthy",alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ value: 1 }]
  - name: The owner's replica of one shard fails, and a standby's process with a spare market is dead
    interval: 1m
    input_series:
      - { series: 'belay_expected_store{job="belay",instance="a",store="risk"}', values: 1x20 }
      - { series: 'belay_expected_shard{job="belay",instance="a",store="risk",shard="r1"}', values: 1x20 }
      - { series: 'belay_expected_shard{job="belay",instance="a",store="risk",shard="r2"}', values: 1x20 }
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk",shard="r1"}', values: 1x20 }
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk",shard="r2"}', values: 1x4 0x15 }
      - { series: 'belay_kv_absent{job="belay",instance="a",node="alpha",store="risk",shard="spare"}', values: 1x20 }
      - { series: 'belay_kv_owner{job="belay",instance="b",node="beta",store="risk",shard="spare"}', values: 0x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 4m
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{ value: 1 }]
    alert_rule_test:
      - alertname: BelayStoreDown
        eval_time: 7m
        exp_alerts:
          - exp_labels: { job: belay, store: risk, shard: r2, severity: page }
            exp_annotations:
              summary: "Store risk (shard r2) has no ready replica on the node that owns its market."
              runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#a-store-process-is-down"
  - name: Only the standby's machine has been configured with a second market
    interval: 1m
    input_series:
      - { series: 'belay_expected_store{job="belay",instance="b",store="risk"}', values: 1x20 }
      - { series: 'belay_expected_shard{job="belay",instance="b",store="risk",shard="r1"}', values: 1x20 }
      - { series: 'belay_kv_owner{job="belay",instance="b",node="beta",store="risk",shard="r1"}', values: 0x20 }
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk"}', values: 1x4 0x15 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 4m
      - expr: count(ALERTS{alertname="BelayStoreDown",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{ value: 1 }]
  - name: Shards have different txids, and one of them is nearly full
    interval: 1m
    input_series:
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk",shard="r1"}', values: 1x10 }
      - { series: 'belay_kv_ready{job="belay",instance="a",node="alpha",store="risk",shard="r1"}', values: 1x10 }
      - { series: 'belay_kv_applied_txid{job="belay",instance="a",node="alpha",store="risk",shard="r1"}', values: 9000x10 }
      - { series: 'belay_kv_live_bytes{job="belay",instance="a",node="alpha",store="risk",shard="r1"}', values: 10x10 }
      - { series: 'belay_kv_capacity_bytes{job="belay",instance="a",node="alpha",store="risk",shard="r1"}', values: 100x10 }
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk",shard="r2"}', values: 1x10 }
      - { series: 'belay_kv_ready{job="belay",instance="a",node="alpha",store="risk",shard="r2"}', values: 1x10 }
      - { series: 'belay_kv_applied_txid{job="belay",instance="a",node="alpha",store="risk",shard="r2"}', values: 5x10 }
      - { series: 'belay_kv_live_bytes{job="belay",instance="a",node="alpha",store="risk",shard="r2"}', values: 90x10 }
      - { series: 'belay_kv_capacity_bytes{job="belay",instance="a",node="alpha",store="risk",shard="r2"}', values: 100x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreReplicaLags",alertstate="firing"})
        eval_time: 9m
    alert_rule_test:
      - alertname: BelayStoreNearlyFull
        eval_time: 9m
        exp_alerts:
          - exp_labels: { job: belay, store: risk, shard: r2, severity: ticket }
            exp_annotations:
              summary: "Store risk (shard r2) is 90% full."
              runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#the-store-is-full"
  - name: Locks come and go, a standby that is behind shows an old one, and then one stays
    interval: 1m
    input_series:
      - { series: 'belay_kv_owner{job="belay",instance="a",node="alpha",store="risk",shard="r2"}', values: 1x12 }
      - { series: 'belay_kv_oldest_lock_age_seconds{job="belay",instance="a",node="alpha",store="risk",shard="r2"}', values: 0 1 0 3 0 0 20+60x6 }
      - { series: 'belay_kv_owner{job="belay",instance="b",node="beta",store="risk",shard="r2"}', values: 0x12 }
      - { series: 'belay_kv_oldest_lock_age_seconds{job="belay",instance="b",node="beta",store="risk",shard="r2"}', values: 40+60x12 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreLockOld",alertstate="firing"})
        eval_time: 7m
      - expr: count(ALERTS{alertname="BelayStoreLockOld",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
    alert_rule_test:
      - alertname: BelayStoreLockOld
        eval_time: 8m
        exp_alerts:
          - exp_labels: { job: belay, store: risk, shard: r2, severity: page }
            exp_annotations:
              summary: "A lock has blocked keys of store risk (shard r2) for 2m 20s."
              runbook: "/usr/share/doc/belay/manual/runbooks/store-lock-old.md"
  - name: A long move makes progress, empty ranges follow, and then a move is stuck until it is cancelled
    interval: 1m
    input_series:
      - { series: 'belay_kv_shards_changing{job="belay",instance="a",store="risk"}', values: 1x32 0x5 }
      - { series: 'belay_kv_move_copied_keys{job="belay",instance="a",store="risk"}', values: 0+1000x10 0x27 }
      - { series: 'belay_kv_pending_moves{job="belay",instance="a",store="risk"}', values: 11x10 10-1x9 1x11 0x5 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStoreMoveStuck",alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertname="BelayStoreMoveStuck",alertstate="firing"})
        eval_time: 20m
      - expr: count(ALERTS{alertname="BelayStoreMoveStuck",alertstate="firing"})
        eval_time: 25m
      - expr: count(ALERTS{alertname="BelayStoreMoveStuck",alertstate="firing"})
        eval_time: 29m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStoreMoveStuck",alertstate="firing"})
        eval_time: 34m
  - name: The primary fails and the standby takes over; then that fails too, and later its node is no longer reported
    interval: 15s
    input_series:
      - { series: 'belay_expected_state_machine{job="belay",instance="a",market="ORDERS"}', values: 1x56 }
      - { series: 'belay_market_info{job="belay",instance="a",node="alpha",market="ORDERS",role="owner"}', values: 1x7 stale }
      - { series: 'belay_market_info{job="belay",instance="b",node="beta",market="ORDERS",role="owner"}', values: _x8 1x31 stale }
      - series: belay_runner_primary{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 1x7 0x48
      - series: belay_runner_primary{job="belay",instance="b",node="beta",market="ORDERS",replica="ORDERS@beta"}
        values: 0x8 1x18 0x11 stale
      - series: belay_runner_up{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 1x7 0x48
      - series: belay_runner_ready{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 1x7 0x48
      - { series: 'belay_reader_up{job="belay",instance="a",node="alpha",reader="ORDERS@alpha"}', values: 1x7 0x48 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStateMachineDown",alertstate="firing"})
        eval_time: 3m
      - expr: count(ALERTS{alertname="BelayStateMachineDown",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayStateMachineDown",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStateMachineDown",alertstate="firing"})
        eval_time: 11m
      - expr: count(ALERTS{alertname="BelayStateMachineReplicaDown",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayStateMachineReplicaDown",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayReaderBehind",alertstate="firing"})
        eval_time: 9m
  - name: A standby diverges, and is restarted
    interval: 15s
    input_series:
      - series: belay_runner_diverged_from_txid{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 0x20
      - series: belay_runner_diverged_to_txid{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 0x20
      - series: belay_runner_diverged_from_txid{job="belay",instance="b",node="beta",market="ORDERS",replica="ORDERS@beta"}
        values: 0x7 12345678901x7 0x4
      - series: belay_runner_diverged_to_txid{job="belay",instance="b",node="beta",market="ORDERS",replica="ORDERS@beta"}
        values: 0x7 12345679000x7 0x4
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStateMachineDiverged",alertstate="firing"})
        eval_time: 1m
      - expr: count(ALERTS{alertname="BelayStateMachineDiverged",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStateMachineDiverged",alertstate="firing"})
        eval_time: 4m
    alert_rule_test:
      - alertname: BelayStateMachineDiverged
        eval_time: 2m
        exp_alerts:
          - exp_labels: { job: belay, node: beta, market: ORDERS, replica: ORDERS@beta, from_txid: "12345678901", severity: page }
            exp_annotations:
              summary: "Replica ORDERS@beta has diverged from the primary between txid 12345678901 and txid 12345679000."
              runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#a-replica-has-diverged"
  - name: A healthy primary has pending outputs, then cannot store them, recovers, and then outruns its output market
    interval: 15s
    input_series:
      - series: belay_runner_primary{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 1x56
      - series: belay_runner_healthy{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 1x15 0x15 1x24
      - series: belay_runner_pending_outputs{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 3x15 100+100x15 0x7 600000x16
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStateMachineOutputsStuck",alertstate="firing"})
        eval_time: 3m
      - expr: count(ALERTS{alertname="BelayStateMachineOutputsStuck",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStateMachineOutputsStuck",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayStateMachineOutputsStuck",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ value: 1 }]
    alert_rule_test:
      - alertname: BelayStateMachineOutputsStuck
        eval_time: 6m
        exp_alerts:
          - exp_labels: { job: belay, market: ORDERS, severity: page }
            exp_annotations:
              summary: "The state machine of market ORDERS has 900 outputs that are not yet in its output market."
              runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#outputs-are-stuck"
  - name: A ready primary reports a problem, which is then resolved
    interval: 1m
    input_series:
      - { series: 'belay_node_up{job="belay",node="alpha"}', values: 1x10 }
      - { series: 'belay_market_info{job="belay",market="ORDERS",role="owner",state="LIVE"}', values: 1x10 }
      - { series: 'belay_runner_healthy{job="belay",node="alpha",market="ORDERS",replica="ORDERS@alpha"}', values: 1 0x7 1x1 }
      - { series: 'belay_runner_ready{job="belay",node="alpha",market="ORDERS",replica="ORDERS@alpha"}', values: 1x10 }
      - { series: 'belay_runner_primary{job="belay",node="alpha",market="ORDERS",replica="ORDERS@alpha"}', values: 1x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStateMachineUnhealthy",alertstate="firing"})
        eval_time: 5m
      - expr: count(ALERTS{alertname="BelayStateMachineUnhealthy",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStateMachineUnhealthy",alertstate="firing"})
        eval_time: 10m
  - name: Replicas have problems that other alerts cover
    interval: 1m
    input_series:
      - { series: 'belay_node_up{job="belay",node="alpha"}', values: 1x10 }
      - { series: 'belay_node_up{job="belay",node="beta"}', values: 0x10 }
      - { series: 'belay_market_info{job="belay",market="A",role="owner",state="LIVE"}', values: 1x10 }
      - { series: 'belay_runner_healthy{job="belay",node="alpha",market="A",replica="A@alpha"}', values: 0x10 }
      - { series: 'belay_runner_ready{job="belay",node="alpha",market="A",replica="A@alpha"}', values: 0x10 }
      - { series: 'belay_market_info{job="belay",market="B",role="owner",state="LIVE"}', values: 1x10 }
      - { series: 'belay_runner_healthy{job="belay",node="alpha",market="B",replica="B@alpha"}', values: 0x10 }
      - { series: 'belay_runner_ready{job="belay",node="alpha",market="B",replica="B@alpha"}', values: 1x10 }
      - { series: 'belay_runner_diverged_to_txid{job="belay",node="alpha",market="B",replica="B@alpha"}', values: 9x10 }
      - { series: 'belay_market_info{job="belay",market="C",role="owner",state="LIVE"}', values: 1x10 }
      - { series: 'belay_runner_healthy{job="belay",node="alpha",market="C",replica="C@alpha"}', values: 0x10 }
      - { series: 'belay_runner_ready{job="belay",node="alpha",market="C",replica="C@alpha"}', values: 1x10 }
      - { series: 'belay_runner_lag_seconds{job="belay",node="alpha",market="C",replica="C@alpha"}', values: 20x10 }
      - { series: 'belay_market_info{job="belay",market="D",role="owner",state="LIVE"}', values: 1x10 }
      - { series: 'belay_runner_healthy{job="belay",node="alpha",market="D",replica="D@alpha"}', values: 0x10 }
      - { series: 'belay_runner_ready{job="belay",node="alpha",market="D",replica="D@alpha"}', values: 1x10 }
      - { series: 'belay_runner_primary{job="belay",node="alpha",market="D",replica="D@alpha"}', values: 1x10 }
      - { series: 'belay_runner_pending_outputs{job="belay",node="alpha",market="D",replica="D@alpha"}', values: 5x10 }
      - { series: 'belay_market_info{job="belay",market="E",role="owner",state="LIVE"}', values: 1x10 }
      - { series: 'belay_runner_healthy{job="belay",node="beta",market="E",replica="E@beta"}', values: 0x10 }
      - { series: 'belay_runner_ready{job="belay",node="beta",market="E",replica="E@beta"}', values: 1x10 }
      - { series: 'belay_market_info{job="belay",market="F",role="owner",state="WAITING"}', values: 1x10 }
      - { series: 'belay_runner_healthy{job="belay",node="alpha",market="F",replica="F@alpha"}', values: 0x10 }
      - { series: 'belay_runner_ready{job="belay",node="alpha",market="F",replica="F@alpha"}', values: 1x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStateMachineUnhealthy",alertstate="firing"})
        eval_time: 8m
  - name: A primary that has another problem stores its outputs
    interval: 15s
    input_series:
      - series: belay_runner_primary{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 1x16
      - series: belay_runner_healthy{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 0x16
      - series: belay_runner_pending_outputs{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 9 5 8 4 9 5 8 4 9 5 8 4 9 5 8 4 9
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStateMachineOutputsStuck",alertstate="firing"})
        eval_time: 4m
  - name: The standby node has only a read-only replica at first, and another market has no state machine
    interval: 15s
    input_series:
      - { series: 'belay_expected_state_machine{job="belay",instance="a",market="ORDERS"}', values: 1x32 }
      - series: belay_market_info{job="belay",instance="b",node="beta",market="ORDERS",role="standby",state="FOLLOWING"}
        values: 1x32
      - series: belay_market_info{job="belay",instance="b",node="beta",market="BTC",role="standby",state="FOLLOWING"}
        values: 1x32
      - { series: 'belay_runner_up{job="belay",instance="b",node="beta",market="ORDERS",replica="view"}', values: 1x32 }
      - series: belay_runner_up{job="belay",instance="b",node="beta",market="ORDERS",replica="ORDERS@beta"}
        values: _x26 1x6
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStateMachineStandbyMissing",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayStateMachineStandbyMissing",alertstate="firing"})
        eval_time: 7m
  - name: A standby falls behind, while another replica waits for its node
    interval: 15s
    input_series:
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 0x36 }
      - series: belay_runner_ready{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 1x36
      - series: belay_runner_lag_seconds{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 15+15x36
      - { series: 'belay_node_up{job="belay",instance="b",node="beta"}', values: 1x36 }
      - { series: 'belay_runner_ready{job="belay",instance="b",node="beta",market="ORDERS",replica="ORDERS@beta"}', values: 1x36 }
      - series: belay_runner_lag_seconds{job="belay",instance="b",node="beta",market="ORDERS",replica="ORDERS@beta"}
        values: 0x7 15+15x28
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStateMachineReplicaLags",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayStateMachineReplicaLags",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
  - name: Snapshots stop; only the market with the shorter interval is overdue
    interval: 15s
    input_series:
      - series: belay_runner_primary{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 1x36
      - series: belay_runner_snapshot_interval_seconds{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 600x36
      - series: belay_runner_snapshot_age_seconds{job="belay",instance="a",node="alpha",market="ORDERS",replica="ORDERS@alpha"}
        values: 1700+15x36
      - series: belay_runner_primary{job="belay",instance="b",node="beta",market="ORDERS",replica="ORDERS@beta"}
        values: 0x36
      - series: belay_runner_snapshot_interval_seconds{job="belay",instance="b",node="beta",market="ORDERS",replica="ORDERS@beta"}
        values: 600x36
      - series: belay_runner_snapshot_age_seconds{job="belay",instance="b",node="beta",market="ORDERS",replica="ORDERS@beta"}
        values: 9000x36
      - { series: 'belay_runner_primary{job="belay",instance="a",node="alpha",market="RISK",replica="RISK@alpha"}', values: 1x36 }
      - series: belay_runner_snapshot_interval_seconds{job="belay",instance="a",node="alpha",market="RISK",replica="RISK@alpha"}
        values: 3600x36
      - series: belay_runner_snapshot_age_seconds{job="belay",instance="a",node="alpha",market="RISK",replica="RISK@alpha"}
        values: 4000x36
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayStateMachineSnapshotOld",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayStateMachineSnapshotOld",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
  - name: A damaged file is repaired, and later another stays damaged
    interval: 1m
    input_series:
      - { series: 'belay_damaged_files{job="belay",instance="a",node="alpha"}', values: 0x2 1 0x3 1x10 }
      - { series: 'belay_damage_found_total{job="belay",instance="a",node="alpha"}', values: 0x2 1x4 2x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayDamageFound",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayDamageFound",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayFileDamaged",alertstate="firing"})
        eval_time: 6m
      - expr: count(ALERTS{alertname="BelayFileDamaged",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ value: 1 }]
  - name: A background task is blocked briefly, and later another stays blocked
    interval: 1m
    input_series:
      - { series: 'belay_task_blocked{job="belay",instance="a",node="alpha",task="sealing"}', values: 1x2 stale }
      - { series: 'belay_task_blocked{job="belay",instance="a",node="alpha",task="retention"}', values: _x5 1x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayTaskBlocked",alertstate="firing"})
        eval_time: 7m
      - expr: count(ALERTS{alertname="BelayTaskBlocked",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ value: 1 }]
  - name: One service restarts, and later another keeps crashing
    interval: 30s
    input_series:
      - { series: 'belay_service_up{job="belay",instance="a",node="alpha",name="serve"}', values: 0x3 1x30 }
      - { series: 'belay_service_up{job="belay",instance="a",node="alpha",name="files"}', values: 1x12 0x5 1 0x5 1 0x8 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayServiceDown",alertstate="firing"})
        eval_time: 7m
      - expr: count(ALERTS{alertname="BelayServiceDown",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ value: 1 }]
  - name: One service cannot be checked
    interval: 1m
    input_series:
      - { series: 'belay_service_unknown{job="belay",instance="a",node="alpha",name="serve"}', values: 0x10 }
      - { series: 'belay_service_unknown{job="belay",instance="a",node="alpha",name="files"}', values: 1x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayServiceDown",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{ value: 1 }]
  - name: One Redis gateway restarts, and later another stays down
    interval: 15s
    input_series:
      - { series: 'belay_redis_up{job="belay",instance="a",address="0.0.0.0:6379"}', values: 1x3 0 1x20 }
      - { series: 'belay_redis_up{job="belay",instance="b",address="0.0.0.0:6379"}', values: 1x12 0x12 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayRedisGatewayDown",alertstate="firing"})
        eval_time: 2m
      - expr: count(ALERTS{alertname="BelayRedisGatewayDown",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
  - name: A path drops large datagrams for ten minutes, which raises only its own alert
    interval: 1m
    input_series:
      - { series: 'belay_paths_dropping_large{job="belay",instance="a",node="alpha"}', values: 1x10 0x5 }
      - { series: 'belay_task_blocked{job="belay",instance="a",node="alpha",task="path-mtu"}', values: 1x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayLargeDatagramsDropped",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayTaskBlocked",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayLargeDatagramsDropped",alertstate="firing"})
        eval_time: 12m
  - name: A Redis gateway restarts with counters of 0, and later fails commands in both ways
    interval: 1m
    input_series:
      - { series: 'belay_redis_unavailable_replies_total{job="belay",instance="a",address="0.0.0.0:6379"}', values: 7x2 0x2 40x20 }
      - { series: 'belay_redis_unknown_outcomes_total{job="belay",instance="a",address="0.0.0.0:6379"}', values: 2x2 0x2 1x20 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayRedisCommandsFailing",alertstate="firing"})
        eval_time: 5m
      - expr: count(ALERTS{alertname="BelayRedisCommandsFailing",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{ value: 2 }]
      - expr: count(ALERTS{alertname="BelayRedisCommandsFailing",alertstate="firing"})
        eval_time: 25m
  - name: One Redis gateway approaches both limits, and another reaches both between two scrapes
    interval: 1m
    input_series:
      - { series: 'belay_redis_connections{job="belay",instance="a",address="0.0.0.0:6379"}', values: 700x9 900x10 }
      - { series: 'belay_redis_connections_max{job="belay",instance="a",address="0.0.0.0:6379"}', values: 1000x20 }
      - { series: 'belay_redis_memory_bytes{job="belay",instance="a",address="0.0.0.0:6379"}', values: 10 95 10x7 90x10 }
      - { series: 'belay_redis_memory_max_bytes{job="belay",instance="a",address="0.0.0.0:6379"}', values: 100x20 }
      - { series: 'belay_redis_rejected_connections_total{job="belay",instance="b",address="0.0.0.0:6379"}', values: 0x9 3x10 }
      - { series: 'belay_redis_evicted_connections_total{job="belay",instance="b",address="0.0.0.0:6379"}', values: 0x9 1x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayRedisNearLimit",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayRedisNearLimit",alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ value: 4 }]
  - name: Follower gamma replaces the standby, which returns as a follower and catches up
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x9 }
      - series: belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="LIVE"}
        values: 1 1 stale 1x6
      - series: belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="REPAIRING"}
        values: _ _ 1 stale
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="M"}', values: 1 1 0 1x6 }
      - { series: 'belay_market_short_of_disks{job="belay",instance="a",node="alpha",market="M"}', values: 0x9 }
      - { series: 'belay_market_below_minimum_w{job="belay",instance="a",node="alpha",market="M"}', values: 0 0 1 0x6 }
      - { series: 'belay_market_unplanned_swaps_total{job="belay",instance="a",node="alpha",market="M"}', values: 0x2 1x6 }
      - series: belay_market_info{job="belay",instance="c",node="gamma",market="M",role="follower",state="FOLLOWING"}
        values: 1x2 stale
      - series: belay_market_info{job="belay",instance="c",node="gamma",market="M",role="standby",state="FOLLOWING"}
        values: _x3 1x6
      - { series: 'belay_market_well{job="belay",instance="c",node="gamma",market="M"}', values: 1x9 }
      - series: belay_follower_info{job="belay",instance="a",node="alpha",market="M",follower="gamma",state="FOLLOWING"}
        values: 1 1 stale
      - series: belay_follower_info{job="belay",instance="a",node="alpha",market="M",follower="beta",state="NO_REPORT"}
        values: _x2 1 1 stale
      - series: belay_follower_info{job="belay",instance="a",node="alpha",market="M",follower="beta",state="BEHIND"}
        values: _x4 1 1 stale
      - series: belay_follower_info{job="belay",instance="a",node="alpha",market="M",follower="beta",state="FOLLOWING"}
        values: _x6 1x3
      - series: belay_follower_lag_seconds{job="belay",instance="a",node="alpha",market="M",follower="beta"}
        values: _x2 0 60 120 40 0x3
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertstate="firing"}[9m])
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayFollowerDown",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayFollowerLags",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayFollowerDiverged",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayFollowersNotConfigured",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayRepeatedSwaps",alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="BelayMarketsBelowMinimumW",alertstate="firing"})
        eval_time: 9m
  - name: One follower does not report, one lags, one has diverged, and the standby runs 0.3.0
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x31 }
      - { series: 'belay_market_info{job="belay",instance="a",node="alpha",market="M",role="owner",state="LIVE"}', values: 1x31 }
      - { series: 'belay_market_well{job="belay",instance="a",node="alpha",market="M"}', values: 1x31 }
      - series: belay_follower_info{job="belay",instance="a",node="alpha",market="M",follower="down",state="NO_REPORT"}
        values: 1x31
      - series: belay_follower_lag_seconds{job="belay",instance="a",node="alpha",market="M",follower="down"}
        values: 0+60x31
      - series: belay_follower_info{job="belay",instance="a",node="alpha",market="M",follower="gamma",state="BEHIND"}
        values: 1x31
      - { series: 'belay_follower_lag_seconds{job="belay",instance="a",node="alpha",market="M",follower="gamma"}', values: 30x31 }
      - series: belay_follower_info{job="belay",instance="c",node="gamma",market="M",follower="gamma",state="BEHIND"}
        values: 1x31
      - { series: 'belay_follower_lag_seconds{job="belay",instance="c",node="gamma",market="M",follower="gamma"}', values: 29x31 }
      - series: belay_follower_info{job="belay",instance="a",node="alpha",market="M",follower="old",state="DIVERGED"}
        values: 1x31
      - series: belay_follower_info{job="belay",instance="a",node="alpha",market="M",follower="beta",state="NOT_CONFIGURED"}
        values: 1x31
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="BelayFollowerDiverged"}', value: 1 }
      - expr: count(ALERTS{alertname="BelayFollowerDown",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayFollowerLags",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayFollowerDiverged",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayFollowersNotConfigured",alertstate="firing"})
        eval_time: 29m
      - expr: count(ALERTS{alertname="BelayFollowersNotConfigured",alertstate="firing"})
        eval_time: 31m
        exp_samples: [{ value: 1 }]
  - name: Three swaps under two owners, and then no standby is left
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 1x8 }
      - { series: 'belay_market_unplanned_swaps_total{job="belay",instance="a",node="alpha",market="M"}', values: 0 1 1 2x5 }
      - { series: 'belay_market_unplanned_swaps_total{job="belay",instance="b",node="beta",market="M"}', values: 0x4 1x3 }
      - series: belay_market_info{job="belay",instance="b",node="beta",market="M",role="owner",state="REPAIRING"}
        values: _x6 1x2
      - { series: 'belay_market_well{job="belay",instance="b",node="beta",market="M"}', values: _x6 0x2 }
      - { series: 'belay_market_short_of_disks{job="belay",instance="b",node="beta",market="M"}', values: 0x8 }
      - { series: 'belay_market_below_minimum_w{job="belay",instance="b",node="beta",market="M"}', values: 0x5 1x2 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayRepeatedSwaps",alertstate="firing"})
        eval_time: 4m
      - expr: count(ALERTS{alertname="BelayRepeatedSwaps",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayMarketsBelowMinimumW",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="BelayRepeatedSwaps"}', value: 1 }
          - { labels: '{alertname="BelayMarketsBelowMinimumW"}', value: 1 }
          - { labels: '{alertname="BelayMarketsDown"}', value: 1 }
  - name: Only the exporter of a follower is reachable, and then the follower loses its owner
    interval: 1m
    input_series:
      - { series: 'up{job="belay",instance="a"}', values: 0x9 }
      - series: belay_market_info{job="belay",instance="c",node="gamma",market="M",role="follower",state="FOLLOWING"}
        values: 1x2 stale
      - series: belay_market_info{job="belay",instance="c",node="gamma",market="M",role="follower",state="OWNER_SILENT"}
        values: _x3 1x6
      - series: belay_follower_info{job="belay",instance="c",node="gamma",market="M",follower="gamma",state="OWNER_SILENT"}
        values: _x3 1x6
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="BelayMetricsDown"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="BelayMetricsDown"}', value: 1 }
          - { labels: '{alertname="BelayMarketsDown"}', value: 1 }
  - name: A machine without a running node still expects a deleted market, and later a market is created twice
    interval: 1m
    input_series:
      - { series: 'belay_node_up{job="belay",instance="a",node="alpha"}', values: 1x9 }
      - { series: 'belay_deleted_market{job="belay",instance="a",market="OLD"}', values: 1x9 }
      - { series: 'belay_expected_market{job="belay",instance="c",market="OLD"}', values: 1x9 }
      - { series: 'belay_expected_market{job="belay",instance="c",market="LOST"}', values: _x5 1x4 }
      - { series: 'belay_market_conflicting{job="belay",instance="a",node="alpha",market="M"}', values: 0x4 1x4 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 4m
      - expr: count(ALERTS{alertname="BelayMarketsDown",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
      - expr: count(ALERTS{alertname="BelayMarketsConflicting",alertstate="firing"})
        eval_time: 4m
      - expr: count(ALERTS{alertname="BelayMarketsConflicting",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ value: 1 }]
