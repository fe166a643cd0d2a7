# Alerts for Prometheus. "page" wakes somebody, "ticket" can wait for the morning. MONITORING.md says what to do for each.
# One job for each cluster: markets are told apart by their names.
groups:
  - name: belay-page
    rules:
      - alert: BelayNodeDown
        expr: belay_node_up == 0
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} does not run, or waits for its media driver."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayNodeDown"
      - alert: BelayMetricsDown
        expr: up{job="belay"} == 0
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} does not answer: its machine is dead, or its belay metrics."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayMetricsDown"
      - alert: BelayMarketsDown
        expr: |-
          count(max by (job, market) (belay_market_well * on (job, instance, node, market) group_left
          belay_market_info{role="owner"}
          or 0 * belay_market_well) == 0) by (job)
          or max by (job) (belay_node_up) == 0
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "Markets that take no appends: {{ or $value `all` }}."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayMarketsDown"
      - alert: BelayMarketsOnOneDisk
        expr: sum by (job, instance, node) (belay_market_short_of_disks) > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Markets that are on the disk of {{ $labels.node }} alone: {{ $value }}."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayMarketsOnOneDisk"
      - alert: BelayNodeStalled
        expr: belay_node_stalled == 1
        for: 10s
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} stands still."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayNodeStalled"
      - alert: BelayDiskFull
        expr: belay_journal_waits_for_disk == 1 or belay_journal_failed == 1
        for: 10s
        labels:
          severity: page
        annotations:
          summary: "The journal of {{ $labels.node }} cannot write."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayDiskFull"
      - alert: BelayCoordinatorsSilent
        expr: max by (job) (belay_coordinators_silent) == 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "No coordinator leads: no market survives the loss of a node."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayCoordinatorsSilent"
      # Either node's report counts. The range keeps the alert firing while a restarted process reports UNKNOWN.
      - alert: BelayBackupBroken
        expr: |-
          count by (job) (max by (job, market) (max_over_time(belay_market_backup_info{state="BROKEN"}[5m])
          unless ignoring (state) belay_market_backup_info{state!~"BROKEN|UNKNOWN"}))
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Markets that cannot be rebuilt from the cold tier: {{ $value }}."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayBackupBroken"
      - alert: BelayBackupConflict
        expr: |-
          count by (job) (max by (job, market) (max_over_time(belay_market_backup_info{state="CONFLICT"}[5m])
          unless ignoring (state) belay_market_backup_info{state!~"CONFLICT|UNKNOWN"}))
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Markets with two histories in the cold tier: {{ $value }}."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayBackupConflict"
  - name: belay-ticket
    rules:
      # One healthy process suffices for a market. The range keeps restarts of a failing process from resetting the delay.
      - alert: BelayBackupOld
        expr: |-
          count by (job) (max by (job, market) (max_over_time(belay_market_backup_info{state=~"FAILING|OLD"}[3m]))
          unless on (job, market) belay_market_backup_info{state="OK"})
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Markets whose uploads to the cold tier fail or are late: {{ $value }}."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayBackupOld"
      - alert: BelayBackupUnknown
        expr: |-
          count by (job) (max by (job, market) (belay_market_backup_info{state="UNKNOWN"})
          unless on (job, market) belay_market_backup_info{state!="UNKNOWN"})
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Markets whose recovery point no node knows: {{ $value }}."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayBackupUnknown"
      - alert: BelayFailover
        expr: increase(belay_failovers_total[15m]) > 0
        for: 0s
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.node }} has taken markets over from a silent owner."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayFailover"
      - alert: BelayCoordinatorAway
        expr: max by (job) (belay_coordinators_away) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Coordinators that take no part: {{ $value }}."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayCoordinatorAway"
      - alert: BelayDiskFillsUp
        expr: |-
          belay_disk_free_bytes < 0.1 * belay_disk_size_bytes
          or (belay_disk_free_bytes < 0.5 * belay_disk_size_bytes and predict_linear(belay_disk_free_bytes[6h], 86400) < 0)
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "The disk of {{ $labels.node }} is nearly full, or will be within a day."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayDiskFillsUp"
      - alert: BelayStandbyLags
        expr: max by (job, instance, node) (belay_market_standby_lag_seconds) > 1
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: "A standby of {{ $labels.node }} is {{ $value | humanizeDuration }} behind."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayStandbyLags"
      - alert: BelaySlowSyncs
        expr: histogram_quantile(0.99, rate(belay_sync_duration_seconds_bucket[5m])) > 0.05
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Syncs at {{ $labels.node }} take {{ $value | humanizeDuration }} (p99)."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelaySlowSyncs"
      - alert: BelayRefusals
        expr: rate(belay_refusals_total{code!~"NOT_OWNER|WINDOW_FULL|OUT_OF_TURN|CLOSING"}[5m]) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.node }} keeps refusing appends: {{ $labels.code }}."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayRefusals"
      - alert: BelayReaderBehind
        expr: belay_reader_lag_seconds > 60 or belay_reader_up == 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Reader {{ $labels.reader }} of {{ $labels.node }} is behind, or gone."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayReaderBehind"
      - alert: BelayDatagramsRefused
        expr: |-
          rate(belay_link_refused_foreign_total[5m]) > 0 or rate(belay_link_refused_plain_total[5m]) > 0
          or rate(belay_link_refused_stale_total[5m]) > 0 or belay_link_file_refused == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The driver of {{ $labels.node }} refuses datagrams, or its secret file."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayDatagramsRefused"
      - alert: BelayErrors
        expr: increase(belay_errors_total[10m]) > 0
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.node }} keeps seeing errors."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayErrors"
