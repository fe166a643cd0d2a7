# Alerts for Prometheus. "page" wakes somebody, "ticket" can wait for the morning. MONITORING.md says what to do for each.
# Use one job for each cluster, and call the first one "belay". Nodes, markets and readers are identified by job and name.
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
      # A node whose exporter cannot be scraped is left to BelayMetricsDown.
      - alert: BelayNodeMissing
        expr: |-
          max by (job, node) (belay_expected_node)
          unless on (job, node) belay_node_up
          unless on (job, node) (max_over_time(belay_node_up[1d]) and on (job, instance) up == 0)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} is configured, but no exporter reports it."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayNodeMissing"
      # The subquery follows a node from one instance to the next, as when its pod gets a new address.
      - alert: BelayNodeCrashLoop
        expr: changes((max by (job, node) (belay_node_start_time_seconds))[15m:15s]) >= 3
        for: 0s
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} has restarted {{ $value }} times in 15 minutes."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayNodeCrashLoop"
      - alert: BelayMetricsDown
        expr: up == 0 and on (job) (up{job="belay"} or max_over_time(belay_node_up[1d]))
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} does not answer: its machine or its belay metrics is down."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayMetricsDown"
      # A target that service discovery has dropped has no series, not even up == 0.
      - alert: BelayTargetsMissing
        expr: |-
          absent(up{job="belay"}) unless on () belay_node_up
          or count by (job) (max_over_time(belay_node_up[1d])) unless on (job) up
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Job {{ $labels.job }} has no targets: nothing of this cluster is monitored."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayTargetsMissing"
      # The best evidence for each market counts: its owner, else a standby that follows the owner, else a standby that has lost
      # it. A stalled node's last report is no evidence. With no evidence the market is down, unless some node cannot be seen:
      # then BelayMetricsDown or BelayNodeMissing fires instead.
      - alert: BelayMarketsDown
        expr: |-
          count by (job) ((
            max by (job, market) (belay_market_well and on (job, instance, node, market) belay_market_info{role="owner"}
              unless on (job, instance, node) belay_node_stalled == 1)
            or max by (job, market) (belay_market_info{role="standby",state="FOLLOWING"}
              unless on (job, instance, node) belay_node_stalled == 1)
            or 0 * max by (job, market) (belay_market_info{role="standby",state=~"OWNER_SILENT|WAITING"})
            or 0 * max by (job, market) (belay_expected_market or belay_market_info)
              unless on (job) (up == 0 or belay_expected_node unless on (job, node) belay_node_up)
          ) == 0)
          or max by (job) (belay_node_up) == 0
            unless on (job) (up == 0 or belay_expected_node unless on (job, node) belay_node_up)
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
        expr: |-
          max by (job) (belay_coordinators_away) > 0
          or count by (job) (max by (job, coordinator) (belay_coordinator_active or belay_coordinator_up) == 0)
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
      - alert: BelaySharedMemoryLow
        expr: belay_shared_memory_free_bytes < 0.1 * belay_shared_memory_size_bytes
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The media driver of {{ $labels.node }} has {{ $value | humanize1024 }}B of shared memory left."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelaySharedMemoryLow"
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
      # A reader that has moved leaves an old record on the first machine. One that was running when its exporter went down is
      # left to BelayMetricsDown for an hour.
      - alert: BelayReaderBehind
        expr: |-
          max by (job, reader) (belay_reader_lag_seconds > 60 and belay_reader_up == 1)
          or max by (job, reader) (belay_expected_reader or belay_reader_up)
            unless on (job, reader) belay_reader_up == 1
            unless on (job, reader) (last_over_time(belay_reader_up[1h]) == 1 and on (job, instance) up == 0)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Reader {{ $labels.reader }} is more than a minute behind, or is not running on any machine."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayReaderBehind"
      - alert: BelayDatagramsRefused
        expr: |-
          rate(belay_link_refused_foreign_total[5m]) > 0 or rate(belay_link_refused_plain_total[5m]) > 0
          or rate(belay_link_refused_stale_total[5m]) > 0 or rate(belay_link_refused_forbidden_total[5m]) > 0
          or belay_link_file_refused == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The driver of {{ $labels.node }} refuses datagrams, or its secret file."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayDatagramsRefused"
      - alert: BelayPlaintextAccepted
        expr: belay_link_takes_plain == 1 and (belay_link_secrets > 0 or belay_link_encryption_required == 1)
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "The driver of {{ $labels.node }} accepts unencrypted datagrams although encryption is configured."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayPlaintextAccepted"
      - alert: BelayErrors
        expr: increase(belay_errors_total[10m]) > 0
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.node }} keeps seeing errors."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayErrors"
      - alert: BelayDriverErrors
        expr: increase(belay_driver_errors_total[10m]) > 0
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "The {{ $labels.driver }} media driver of {{ $labels.node }} keeps logging errors."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayDriverErrors"
      # Five failures in 15 minutes, each of which may be too short for its own alert.
      - alert: BelayFlapping
        expr: |-
          label_replace(changes(up[15m]) >= 10 and on (job) max_over_time(belay_node_up[15m]), "what", "scrapes", "", "")
          or label_replace(changes(belay_node_stalled[15m]) >= 10, "what", "threads", "", "")
          or label_replace(changes(belay_journal_waits_for_disk[15m]) >= 10, "what", "disk", "", "")
          or label_replace(changes(belay_coordinators_silent[15m]) >= 10, "what", "quorum", "", "")
          or label_replace(changes(belay_coordinators_away[15m]) >= 10, "what", "coordinators", "", "")
          or label_replace(changes(belay_coordinator_start_time_seconds[15m]) >= 5, "what", "coordinator", "", "")
          or label_replace(changes(belay_reader_up[15m]) >= 10, "what", "reader", "", "")
        for: 0s
        labels:
          severity: ticket
        annotations:
          summary: "Short repeated failures at {{ $labels.instance }}: {{ $labels.what }}."
          runbook: "/usr/share/doc/belay/MONITORING.md, Alerts: BelayFlapping"
