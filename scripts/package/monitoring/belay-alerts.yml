# Prometheus alerting rules. Severity "page" needs an immediate response; "ticket" can wait for working hours.
# The annotation "runbook" names the page of the installed manual that describes the response.
# Use one job per cluster, and name the first job "belay". Nodes, markets, readers and stores are identified by job and name.
groups:
  - name: belay-page
    rules:
      - alert: BelayNodeDown
        expr: belay_node_up == 0
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} is not running, or is waiting for its media driver."
          runbook: "/usr/share/doc/belay/manual/runbooks/owner-down.md"
      # If the node's exporter cannot be scraped, BelayMetricsDown fires instead.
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
          runbook: "/usr/share/doc/belay/manual/runbooks/monitoring-gaps.md#a-node-is-not-reported"
      # The subquery tracks a node across changes of its instance label, for example when its pod gets a new address.
      - alert: BelayNodeCrashLoop
        expr: changes((max by (job, node) (belay_node_start_time_seconds))[15m:15s]) >= 3
        for: 0s
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} has restarted {{ $value }} times in 15 minutes."
          runbook: "/usr/share/doc/belay/manual/runbooks/node-errors.md#a-node-keeps-restarting"
      - alert: BelayMetricsDown
        expr: up == 0 and on (job) (up{job="belay"} or max_over_time(belay_node_up[1d]))
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "Cannot scrape {{ $labels.instance }}: the machine or its 'belay metrics' exporter is down."
          runbook: "/usr/share/doc/belay/manual/runbooks/monitoring-gaps.md#an-exporter-is-down"
      # A target that service discovery has dropped has no series, not even up == 0.
      - alert: BelayTargetsMissing
        expr: |-
          absent(up{job="belay"}) unless on () belay_node_up
          or count by (job) (max_over_time(belay_node_up[1d])) unless on (job) up
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Job {{ $labels.job }} has no targets: this cluster is not monitored."
          runbook: "/usr/share/doc/belay/manual/runbooks/monitoring-gaps.md#the-job-has-no-targets"
      # Each market is judged by the best available report: from its owner, else from a standby that follows the owner, else
      # from a standby that has lost contact with the owner, else likewise from a follower. A stalled node's last report does
      # not show that a market is up.
      # A market without any report is down, unless a node's metrics are unavailable: then BelayMetricsDown or
      # BelayNodeMissing fires instead.
      - alert: BelayMarketsDown
        expr: |-
          count by (job) ((
            max by (job, market) (belay_market_well and on (job, instance, node, market) belay_market_info{role="owner"}
              unless on (job, instance, node) belay_node_stalled == 1)
            or max by (job, market) (belay_market_info{role="standby",state="FOLLOWING"}
              unless on (job, instance, node) belay_node_stalled == 1)
            or 0 * max by (job, market) (belay_market_info{role="standby",state=~"OWNER_SILENT|WAITING"})
            or max by (job, market) (belay_market_info{role="follower",state="FOLLOWING"}
              unless on (job, instance, node) belay_node_stalled == 1)
            or 0 * max by (job, market) (belay_market_info{role="follower",state="OWNER_SILENT"})
            or 0 * max by (job, market) (belay_expected_market or belay_market_info)
              unless on (job) (up == 0 or belay_expected_node unless on (job, node) belay_node_up)
          ) == 0 unless on (job, market) belay_deleted_market)
          or max by (job) (belay_node_up) == 0
            unless on (job) (up == 0 or belay_expected_node unless on (job, node) belay_node_up)
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "Markets not accepting appends: {{ or $value `all` }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/owner-down.md"
      - alert: BelayMarketsOnOneDisk
        expr: sum by (job, instance, node) (belay_market_short_of_disks) > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Markets running degraded (W=1) with their only replica on {{ $labels.node }}: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/standby-down.md"
      - alert: BelayMarketsBelowMinimumW
        expr: sum by (job, instance, node) (belay_market_below_minimum_w) > 0
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "Markets of {{ $labels.node }} that accept no appends until they have a second replica: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/follower-problems.md#a-market-is-below-its-minimum-w"
      - alert: BelayMarketsConflicting
        expr: count by (job) (max by (job, market) (belay_market_conflicting) == 1)
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "Markets that were closed because they were created twice: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/diverged-logs.md#a-market-was-created-twice"
      - alert: BelayNodeStalled
        expr: belay_node_stalled == 1
        for: 10s
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} is stalled: one of its threads is making no progress."
          runbook: "/usr/share/doc/belay/manual/runbooks/disk-stalled.md"
      - alert: BelayDiskFull
        expr: belay_journal_waits_for_disk == 1 or belay_journal_failed == 1
        for: 10s
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} cannot write its journal: the disk is full or has failed."
          runbook: "/usr/share/doc/belay/manual/runbooks/disk-full.md#the-journal-cannot-be-written"
      - alert: BelayFileDamaged
        expr: belay_damaged_files > 0
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} cannot repair a damaged file; 'belay status' says why."
          runbook: "/usr/share/doc/belay/manual/runbooks/disk-corrupt.md"
      - alert: BelayCoordinatorsSilent
        expr: max by (job) (belay_coordinators_silent) == 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The coordinators have no leader: markets that depend on them stop if a node fails."
          runbook: "/usr/share/doc/belay/manual/runbooks/coordinators-down.md#the-coordinators-have-no-leader"
      # A report from either node is enough. The range keeps the alert firing while a restarted process reports UNKNOWN.
      - alert: BelayBackupBroken
        expr: |-
          count by (job) (max by (job, market) (max_over_time(belay_market_backup_info{state="BROKEN"}[5m])
          unless ignoring (state) belay_market_backup_info{state!~"BROKEN|UNKNOWN"}))
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Markets that cannot be rebuilt from the cold tier: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/backup-failing.md#a-market-cannot-be-rebuilt"
      - alert: BelayBackupConflict
        expr: |-
          count by (job) (max by (job, market) (max_over_time(belay_market_backup_info{state="CONFLICT"}[5m])
          unless ignoring (state) belay_market_backup_info{state!~"CONFLICT|UNKNOWN"}))
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Markets with diverged logs in the cold tier: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/backup-failing.md#two-clusters-write-to-one-cold-tier"
      # Only the owner's replica serves all clients at full speed. If a node's metrics are unavailable, BelayMetricsDown or
      # BelayNodeMissing fires instead. A store with one market has no label "shard". While further markets are being added to the
      # configuration, only some machines have that label.
      - alert: BelayStoreDown
        expr: |-
          (max by (job, store, shard) (belay_expected_shard) or on (job, store) max by (job, store) (belay_expected_store))
          unless on (job, store, shard) belay_kv_owner == 1
          unless on (job, store) belay_kv_owner{shard=""} == 1
          unless on (job) (up == 0 or belay_expected_node unless on (job, node) belay_node_up)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            has no ready replica on the node that owns its market."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#a-store-process-is-down"
      # The other reasons for a refusal are results that applications handle, such as an add that is out of bounds.
      - alert: BelayStoreFull
        expr: max by (job, store, shard) (increase(belay_kv_refusals_total{reason="FULL"}[5m])) > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }} is full, and refuses writes."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#the-store-is-full"
      # A replica of version 0.2 does not know that it is outdated. The range covers an outage of the upgraded replica.
      - alert: BelayStoreReplicaOutdated
        expr: |-
          belay_kv_newest_format
          < on (job, store) group_left max by (job, store) (max_over_time(belay_kv_format[1h]))
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The replica of store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            on {{ $labels.node }} does not support the store's format."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#a-replica-does-not-support-the-stores-format"
      # The lock resolver finishes a transaction after a few seconds. A standby that is behind may show locks that are gone.
      - alert: BelayStoreLockOld
        expr: max by (job, store, shard) (belay_kv_oldest_lock_age_seconds > 30 and belay_kv_owner == 1)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "A lock has blocked keys of store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            for {{ $value | humanizeDuration }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-lock-old.md"
      # If no exporter reports the owner of the market, BelayMarketsDown or BelayMetricsDown fires instead.
      - alert: BelayStateMachineDown
        expr: |-
          max by (job, market) (belay_expected_state_machine)
          and on (job, market) belay_market_info{role="owner"}
          unless on (job, market) belay_runner_primary == 1
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "The state machine of market {{ $labels.market }} has no primary."
          runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#there-is-no-primary"
      # count_values turns the first txid of the range into a label, for the summary.
      - alert: BelayStateMachineDiverged
        expr: |-
          max by (job, node, market, replica) (belay_runner_diverged_to_txid > 0)
          * on (job, node, market, replica) group_left (from_txid) count_values without () ("from_txid",
            max by (job, node, market, replica) (belay_runner_diverged_from_txid))
        for: 0s
        labels:
          severity: page
        annotations:
          summary: "Replica {{ $labels.replica }} has diverged from the primary
            between txid {{ $labels.from_txid }} and txid {{ $value | printf \"%.0f\" }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#a-replica-has-diverged"
      # A busy primary always has some pending outputs. One that cannot store them also reports a problem, and their number
      # never falls. The second condition covers an output market that is only too slow.
      - alert: BelayStateMachineOutputsStuck
        expr: |-
          max by (job, market) (
            (belay_runner_pending_outputs > 0 and resets(belay_runner_pending_outputs[1m]) == 0 and belay_runner_healthy == 0
              or belay_runner_pending_outputs > 500000
            ) and belay_runner_primary == 1)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The state machine of market {{ $labels.market }} has {{ $value | printf \"%.0f\" }} outputs
            that are not yet in its output market."
          runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#outputs-are-stuck"
      # The range keeps a gateway that fails soon after each start from resetting "for".
      - alert: BelayRedisGatewayDown
        expr: belay_redis_up == 0 or avg_over_time(belay_redis_up[1m]) < 0.5 and belay_redis_up
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The Redis gateway at {{ $labels.address }} on {{ $labels.instance }} is not running, or does not respond."
          runbook: "/usr/share/doc/belay/manual/runbooks/redis-gateway.md#a-gateway-is-down"
  - name: belay-ticket
    rules:
      # One healthy uploader per market is enough. The range prevents restarts of a failing uploader from resetting "for".
      # It must not count a market that has been deleted since.
      - alert: BelayBackupOld
        expr: |-
          count by (job) (max by (job, market) (max_over_time(belay_market_backup_info{state=~"FAILING|OLD"}[3m]))
          and on (job, market) belay_market_backup_info
          unless on (job, market) belay_market_backup_info{state="OK"})
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Markets whose backups in the cold tier are failing or late: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/backup-failing.md#uploads-fail-or-are-late"
      - alert: BelayBackupUnknown
        expr: |-
          count by (job) (max by (job, market) (belay_market_backup_info{state="UNKNOWN"})
          unless on (job, market) belay_market_backup_info{state!="UNKNOWN"})
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Markets whose recovery point is unknown to all nodes: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/backup-failing.md#the-recovery-point-is-unknown"
      - alert: BelayFailover
        expr: increase(belay_failovers_total[15m]) > 0
        for: 0s
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.node }} has taken over markets from an unresponsive owner."
          runbook: "/usr/share/doc/belay/manual/runbooks/owner-down.md#after-a-failover"
      - alert: BelayCoordinatorAway
        expr: |-
          max by (job) (belay_coordinators_away) > 0
          or count by (job) (max by (job, coordinator) (belay_coordinator_active or belay_coordinator_up) == 0)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Coordinators that are unreachable or behind: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/coordinators-down.md#one-coordinator-is-down"
      - alert: BelayDamageFound
        expr: increase(belay_damage_found_total[1h]) > 0
        for: 0s
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.node }} has found a damaged file; check its disk."
          runbook: "/usr/share/doc/belay/manual/runbooks/disk-corrupt.md"
      - alert: BelayTaskBlocked
        expr: belay_task_blocked{task!="path-mtu"} == 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The background task {{ $labels.task }} of {{ $labels.node }} is blocked; 'belay status' says why."
          runbook: "/usr/share/doc/belay/manual/runbooks/task-blocked.md"
      - alert: BelayServiceDown
        expr: avg_over_time(belay_service_up{name!~"kv|redis|metrics"}[2m]) < 0.5 or belay_service_unknown == 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The service {{ $labels.name }} on the machine of {{ $labels.node }} is not running, or cannot be checked."
          runbook: "/usr/share/doc/belay/manual/runbooks/service-down.md"
      - alert: BelayDiskFillsUp
        expr: |-
          belay_disk_free_bytes < 0.1 * belay_disk_size_bytes
          or (belay_disk_free_bytes < 0.5 * belay_disk_size_bytes and predict_linear(belay_disk_free_bytes[6h], 86400) < 0)
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "The disk of {{ $labels.node }} is nearly full, or will be within a day."
          runbook: "/usr/share/doc/belay/manual/runbooks/disk-full.md#the-disk-is-filling-up"
      - alert: BelaySharedMemoryLow
        expr: belay_shared_memory_free_bytes < 0.1 * belay_shared_memory_size_bytes
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The media driver of {{ $labels.node }} has {{ $value | humanize1024 }}B of shared memory left."
          runbook: "/usr/share/doc/belay/manual/runbooks/driver-or-network-down.md#shared-memory-is-low"
      - alert: BelayStandbyLags
        expr: max by (job, instance, node) (belay_market_standby_lag_seconds) > 1
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: "A standby of {{ $labels.node }} is {{ $value | humanizeDuration }} behind."
          runbook: "/usr/share/doc/belay/manual/runbooks/slow-or-refused-appends.md#the-standby-lags"
      - alert: BelayStandbySlow
        expr: max by (job, instance, node) (max_over_time(belay_market_standby_slow[1m])) == 1
        for: 3m
        labels:
          severity: ticket
        annotations:
          summary: "A slow standby delays appends on {{ $labels.node }}, or keeps a market degraded."
          runbook: "/usr/share/doc/belay/manual/runbooks/slow-or-refused-appends.md#the-standby-lags"
      # The owner and the follower both report, and either is enough. Without a live owner, BelayMarketsDown fires instead.
      - alert: BelayFollowerDown
        expr: |-
          count by (job, follower) (max by (job, follower, market) (
            belay_follower_info{state=~"NO_REPORT|WAITING|OWNER_SILENT|AWAITING_SNAPSHOT|FAILED|UNKNOWN"})
            and on (job, market) belay_market_info{role="owner",state="LIVE"})
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Markets that follower {{ $labels.follower }} does not receive: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/follower-problems.md#a-follower-is-down"
      - alert: BelayFollowerLags
        expr: |-
          max by (job, follower) (belay_follower_lag_seconds > 10
            and on (job, node, market, follower) belay_follower_info{state="BEHIND"})
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Follower {{ $labels.follower }} is {{ $value | humanizeDuration }} behind."
          runbook: "/usr/share/doc/belay/manual/runbooks/follower-problems.md#a-follower-lags"
      - alert: BelayFollowerDiverged
        expr: count by (job, follower) (max by (job, follower, market) (belay_follower_info{state=~"DIVERGED|FOREIGN"}))
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "Markets in which follower {{ $labels.follower }} has another history than the owner: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/follower-problems.md#a-follower-has-diverged"
      # The time allows for a rolling restart that adds the setting.
      - alert: BelayFollowersNotConfigured
        expr: max by (job, follower) (belay_follower_info{state="NOT_CONFIGURED"})
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.follower }} runs version 0.3, or lacks the market or its followers; it may ignore w.min."
          runbook: "/usr/share/doc/belay/manual/runbooks/follower-problems.md#a-node-lacks-the-settings"
      # Planned restarts do not count. The threshold allows for the extrapolation of increase().
      - alert: BelayRepeatedSwaps
        expr: count by (job) (sum by (job, market) (increase(belay_market_unplanned_swaps_total[1h])) > 2.5)
        for: 0s
        labels:
          severity: ticket
        annotations:
          summary: "Markets that have lost a replica three or more times in an hour: {{ $value }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/follower-problems.md#the-standby-keeps-changing"
      - alert: BelayPacketLoss
        expr: rate(belay_link_naks_total[5m]) + rate(belay_link_retransmits_total[5m]) > 0.1
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "The links of {{ $labels.node }} keep losing packets."
          runbook: "/usr/share/doc/belay/manual/runbooks/slow-or-refused-appends.md#packets-are-lost"
      - alert: BelaySlowSyncs
        expr: histogram_quantile(0.99, rate(belay_sync_duration_seconds_bucket[5m])) > 0.05
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The p99 fsync latency on {{ $labels.node }} is {{ $value | humanizeDuration }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/slow-or-refused-appends.md#fsyncs-are-slow"
      - alert: BelayRefusals
        expr: rate(belay_refusals_total{code!~"NOT_OWNER|WINDOW_FULL|OUT_OF_TURN|CLOSING"}[5m]) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.node }} keeps refusing appends: {{ $labels.code }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/slow-or-refused-appends.md#appends-are-refused"
      # A reader that has moved leaves a stale record on its previous machine. If a reader was running when its exporter went
      # down, only BelayMetricsDown fires during the first hour. The reader of a state machine's replica has the replica's alerts.
      # last_over_time keeps the labels node and instance of a reader whose series a driver restart has erased.
      - alert: BelayReaderBehind
        expr: |-
          (belay_reader_lag_seconds > 60 and belay_reader_up == 1
          or (last_over_time(belay_reader_up[1d]) or on (job, reader) max by (job, reader) (belay_expected_reader))
            and on (job, reader) (belay_expected_reader or belay_reader_up)
            unless on (job, reader) belay_reader_up == 1
            unless on (job, reader) (last_over_time(belay_reader_up[1h]) == 1 and on (job, instance) up == 0)
          ) unless on (job, reader) label_replace(belay_runner_up, "reader", "$1", "replica", "(.+)")
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Reader {{ $labels.reader }} is more than a minute behind, or is not running on any machine."
          runbook: "/usr/share/doc/belay/manual/runbooks/reader-lagging.md"
      # The range keeps a replica that fails soon after each start from resetting "for".
      - alert: BelayStoreReplicaDown
        expr: belay_kv_ready == 0 or avg_over_time(belay_kv_ready[2m]) < 0.8 and belay_kv_ready
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The replica of store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            on {{ $labels.node }} is down or not ready."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#a-store-process-is-down"
      - alert: BelayStoreNearlyFull
        expr: max by (job, store, shard) (belay_kv_live_bytes / (belay_kv_capacity_bytes > 0)) >= 0.8
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            is {{ $value | humanizePercentage }} full."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#the-store-is-full"
      - alert: BelayStoreHistoryShortened
        expr: min by (job, store, shard) (belay_kv_effective_history_seconds < belay_kv_history_seconds)
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "Store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            has shortened its history to {{ $value | humanizeDuration }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#the-history-is-shortened"
      # Machines are scraped at different times, so a replica is compared with the owner's replica of a minute ago.
      - alert: BelayStoreReplicaLags
        expr: |-
          (belay_kv_lag_seconds > 10
            or belay_kv_applied_txid
              < on (job, store, shard) group_left
                max by (job, store, shard) (belay_kv_applied_txid offset 1m and belay_kv_owner offset 1m == 1)
          ) and belay_kv_ready == 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The replica of store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            on {{ $labels.node }} is behind."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#a-replica-lags"
      # The range is shorter than "for", so the failures of a single failover do not fire the alert.
      - alert: BelayStoreAppendsFailing
        expr: increase(belay_kv_failed_appends_total[5m]) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The replica of store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            on {{ $labels.node }} keeps failing to append."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#a-replica-cannot-append"
      # Timestamps are up to 3 s ahead after every failover. Shards keep working together however far ahead they are.
      - alert: BelayStoreClockAhead
        expr: belay_kv_clock_ahead_seconds > 10
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            is {{ $value | humanizeDuration }} ahead of the clock of {{ $labels.node }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#the-stores-clock-is-ahead"
      # A pin within the configured history holds nothing back.
      - alert: BelayStorePinOld
        expr: max by (job, store, shard) (belay_kv_oldest_pin_age_seconds > belay_kv_history_seconds)
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: "A pin holds back the compaction of store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}:
            its age is {{ $value | humanizeDuration }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#a-pin-is-very-old"
      # Covers the problems that have no alert of their own, such as snapshots that cannot be stored.
      # A replica reports its fill level as a problem only from 90 %.
      - alert: BelayStoreReplicaUnhealthy
        expr: |-
          belay_kv_healthy == 0 and belay_kv_ready == 1
          unless belay_kv_live_bytes >= 0.9 * belay_kv_capacity_bytes
          unless belay_kv_clock_ahead_seconds > 10
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "The replica of store {{ $labels.store }}{{ with $labels.shard }} (shard {{ . }}){{ end }}
            on {{ $labels.node }} reports a problem: see 'belay kv status'."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-unavailable.md#a-replica-reports-another-problem"
      # A move reports its progress twice a second, so a long one that makes progress does not fire the alert.
      - alert: BelayStoreMoveStuck
        expr: |-
          max by (job, store) (belay_kv_shards_changing == 1
            unless changes(belay_kv_move_copied_keys[2m]) > 0
            unless changes(belay_kv_pending_moves[2m]) > 0)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "A change of the shards of store {{ $labels.store }} makes no progress."
          runbook: "/usr/share/doc/belay/manual/runbooks/store-move-stuck.md"
      # The range keeps a replica that fails soon after each start from resetting "for".
      - alert: BelayStateMachineReplicaDown
        expr: belay_runner_ready == 0 or avg_over_time(belay_runner_ready[2m]) < 0.8 and belay_runner_ready
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Replica {{ $labels.replica }} on {{ $labels.node }} has stopped, hangs, or is still recovering."
          runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#a-replica-is-down"
      # A replica that has run and stopped fires BelayStateMachineReplicaDown instead. Read-only ones have no "@" in their name.
      - alert: BelayStateMachineStandbyMissing
        expr: |-
          max by (job, node, market) (belay_market_info{role="standby",state="FOLLOWING"})
          and on (job, market) belay_expected_state_machine
          unless on (job, node, market) belay_runner_up{replica=~".+@.+"}
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The state machine of market {{ $labels.market }} has no replica beside the standby node {{ $labels.node }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#the-standby-is-missing"
      # A replica whose node is down cannot read; BelayNodeDown covers that.
      - alert: BelayStateMachineReplicaLags
        expr: belay_runner_lag_seconds > 10 and belay_runner_ready == 1 and on (job, node) belay_node_up == 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Replica {{ $labels.replica }} on {{ $labels.node }} has been behind for {{ $value | humanizeDuration }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#a-replica-lags"
      # A standby that is behind has not yet read about the newest snapshot, so only the primary counts.
      - alert: BelayStateMachineSnapshotOld
        expr: |-
          max by (job, market) (belay_runner_snapshot_age_seconds > 3 * belay_runner_snapshot_interval_seconds
            and belay_runner_snapshot_age_seconds > 300 and belay_runner_primary == 1)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The state machine of market {{ $labels.market }} has stored no snapshot for {{ $value | humanizeDuration }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#the-snapshot-is-old"
      # Other alerts cover a node or market that is down, divergence, lag, and a primary whose outputs are stuck.
      - alert: BelayStateMachineUnhealthy
        expr: |-
          belay_runner_healthy == 0 and belay_runner_ready == 1
          and on (job, node) belay_node_up == 1
          and on (job, market) belay_market_info{role="owner",state="LIVE"}
          unless belay_runner_diverged_to_txid > 0
          unless belay_runner_lag_seconds > 10
          unless (belay_runner_primary == 1
            and on (job, market) ALERTS{alertname="BelayStateMachineOutputsStuck",alertstate="firing"})
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Replica {{ $labels.replica }} on {{ $labels.node }} reports a problem, which 'belay cluster status' shows."
          runbook: "/usr/share/doc/belay/manual/runbooks/state-machine.md#a-replica-reports-another-problem"
      # A failover that ends within belay.redis.timeout fails no command.
      - alert: BelayRedisCommandsFailing
        expr: |-
          label_replace(increase(belay_redis_unavailable_replies_total[15m]) > 0, "what", "unavailable", "", "")
          or label_replace(increase(belay_redis_unknown_outcomes_total[15m]) > 0, "what", "unknown outcome", "", "")
        for: 0s
        labels:
          severity: ticket
        annotations:
          summary: "Commands fail at the Redis gateway at {{ $labels.address }} on {{ $labels.instance }}: {{ $labels.what }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/redis-gateway.md#commands-fail"
      # The counters show a limit that was reached between two scrapes.
      - alert: BelayRedisNearLimit
        expr: |-
          label_replace(belay_redis_connections > 0.8 * belay_redis_connections_max
            or increase(belay_redis_rejected_connections_total[15m]) > 0, "what", "connections", "", "")
          or label_replace(belay_redis_memory_bytes > 0.8 * belay_redis_memory_max_bytes
            or increase(belay_redis_evicted_connections_total[15m]) > 0, "what", "memory", "", "")
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The Redis gateway at {{ $labels.address }} on {{ $labels.instance }} is near its limit of {{ $labels.what }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/redis-gateway.md#a-limit-is-near"
      - alert: BelayLargeDatagramsDropped
        expr: belay_paths_dropping_large > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The network carries small datagrams from {{ $labels.node }} to another node, but drops large ones."
          runbook: "/usr/share/doc/belay/manual/runbooks/driver-or-network-down.md#large-datagrams-are-dropped"
      - alert: BelayDatagramsRefused
        expr: |-
          rate(belay_link_refused_foreign_total[5m]) > 0 or rate(belay_link_refused_plain_total[5m]) > 0
          or rate(belay_link_refused_stale_total[5m]) > 0 or rate(belay_link_refused_forbidden_total[5m]) > 0
          or belay_link_file_refused == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The media driver of {{ $labels.node }} is rejecting datagrams, or has rejected its secret file."
          runbook: "/usr/share/doc/belay/manual/runbooks/rejected-datagrams.md#datagrams-or-the-secret-file-are-rejected"
      - alert: BelayPlaintextAccepted
        expr: belay_link_takes_plain == 1 and (belay_link_secrets > 0 or belay_link_encryption_required == 1)
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "The media driver of {{ $labels.node }} accepts unencrypted datagrams although encryption is configured."
          runbook: "/usr/share/doc/belay/manual/runbooks/rejected-datagrams.md#plaintext-is-accepted"
      - alert: BelayErrors
        expr: increase(belay_errors_total[10m]) > 0
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.node }} keeps logging errors."
          runbook: "/usr/share/doc/belay/manual/runbooks/node-errors.md#a-node-keeps-logging-errors"
      - alert: BelayDriverErrors
        expr: increase(belay_driver_errors_total[10m]) > 0
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "The {{ $labels.driver }} media driver of {{ $labels.node }} keeps logging errors."
          runbook: "/usr/share/doc/belay/manual/runbooks/driver-or-network-down.md#the-media-driver-logs-errors"
      # Fires after five failures in 15 minutes, each of which may be too short to trigger its own alert.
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
          summary: "Repeated brief failures on {{ $labels.instance }}: {{ $labels.what }}."
          runbook: "/usr/share/doc/belay/manual/runbooks/node-errors.md#repeated-brief-failures"
