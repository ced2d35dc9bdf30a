# Alerting rules for ratis-kv, as a PrometheusRule for the Prometheus operator. The part below 'spec' is also a plain
# Prometheus rule file. docs/reference/metrics.md describes the metrics, and docs/alerts.md what to do when an alert fires.
#
# Members are distinguished by 'instance', clusters by the label 'job' that the scrape configuration sets.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: ratis-kv
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  groups:
    - name: ratis-kv-availability
      rules:
        # 1 for each job that is a cluster, as long as it has targets. Needed because dead members report no metrics.
        - record: job:ratiskv_member_info:known
          expr: |
            group by (job) (ratiskv_member_info)
            or group by (job) (last_over_time(job:ratiskv_member_info:known[1d])) and on (job) up
        # Does not fire while the responding members follow a leader that only Prometheus cannot reach.
        - alert: RatisKvNoLeader
          expr: |
            job:ratiskv_member_info:known
            unless on (job) ratiskv_raft_ready_leader_state == 1
            unless on (job) (
              max by (job) (ratiskv_raft_known_leader_state) == 1
              and on (job) max by (job) (ratiskv_raft_leader_state) == 0
              and on (job) up == 0
            )
          for: 30s
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.job }} has no leader: writes and linearizable reads are unavailable."
            runbook_url: docs/alerts.md#ratiskvnoleader
        - alert: RatisKvNoQuorumMargin
          expr: |
            max by (job) (ratiskv_raft_reachable_members and ratiskv_raft_leader_state == 1)
              <= floor(max by (job) (ratiskv_raft_voting_members) / 2) + 1
            and max by (job) (ratiskv_raft_voting_members) > 1
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: "The leader of {{ $labels.job }} reaches only {{ $value }} members: one more failure will stop the cluster."
            runbook_url: docs/alerts.md#ratiskvnoquorummargin
        - alert: RatisKvMemberDown
          expr: up == 0 and on (job) job:ratiskv_member_info:known
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} of {{ $labels.job }} is not responding."
            runbook_url: docs/alerts.md#ratiskvmemberdown
        - alert: RatisKvMemberNotReady
          expr: ratiskv_member_ready_state == 0 and ratiskv_member_draining_state == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} has not been ready for ten minutes; see its /readyz for the reason."
            runbook_url: docs/alerts.md#ratiskvmembernotready
        - alert: RatisKvLeaderChangesOften
          expr: max by (job) (increase(ratiskv_raft_leader_changes_total[15m])) >= 4
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "The leader of {{ $labels.job }} has changed {{ $value | humanize }} times in 15 minutes."
            runbook_url: docs/alerts.md#ratiskvleaderchangesoften
    - name: ratis-kv-progress
      rules:
        - alert: RatisKvApplyLag
          expr: ratiskv_raft_apply_lag_entries > 1000
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} is {{ $value | humanize }} entries behind."
            runbook_url: docs/alerts.md#ratiskvapplylag
        - alert: RatisKvSnapshotTooOld
          expr: ratiskv_raft_unsnapshotted_entries > 2000000
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} would replay {{ $value | humanize }} entries after a restart."
            runbook_url: docs/alerts.md#ratiskvsnapshottooold
        - alert: RatisKvSnapshotsFail
          expr: increase(ratiskv_raft_failed_snapshots_total[15m]) >= 4
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} cannot take snapshots, so its log keeps growing."
            runbook_url: docs/alerts.md#ratiskvsnapshotsfail
        - alert: RatisKvDamagedFile
          expr: increase(ratiskv_raft_damaged_snapshots_total[1d]) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} has found a damaged file on its disk."
            runbook_url: docs/alerts.md#ratiskvdamagedfile
        - alert: RatisKvStoreDamaged
          expr: ratiskv_member_damaged_store_state == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} runs with a damaged store, and must be replaced."
            runbook_url: docs/alerts.md#ratiskvstoredamaged
        - alert: RatisKvLostWritesKept
          expr: ratiskv_member_kept_writes_state == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} keeps old data that may have the only copy of acknowledged writes."
            runbook_url: docs/alerts.md#ratiskvlostwriteskept
        # A member that does not know its history reports NaN, which is not equal to itself.
        - alert: RatisKvTwoClusters
          expr: max by (job) (ratiskv_member_other_histories_members) > 0 or max by (job) (ratiskv_member_history_id == ratiskv_member_history_id) != min by (job) (ratiskv_member_history_id == ratiskv_member_history_id)
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "Two clusters have the name of {{ $labels.job }}, and clients may use both."
            runbook_url: docs/alerts.md#ratiskvtwoclusters
        # A member that lags behind may not yet know of the acceptance.
        - alert: RatisKvRestoreNotAccepted
          expr: min by (job) (ratiskv_member_unaccepted_restore_state) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.job }} was restored, and no operator has accepted the effects."
            runbook_url: docs/alerts.md#ratiskvrestorenotaccepted
        - alert: RatisKvMemberDiffers
          expr: max by (job, peer) (ratiskv_compare_outvoted_state) == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "Member {{ $labels.peer }} of {{ $labels.job }} differs from the majority of the members."
            runbook_url: docs/alerts.md#ratiskvmemberdiffers
        - alert: RatisKvNoMajorityAgrees
          expr: max by (job) (ratiskv_compare_undecided_state) == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "The members of {{ $labels.job }} differ, and no majority agrees."
            runbook_url: docs/alerts.md#ratiskvnomajorityagrees
        - alert: RatisKvMemberNotCompared
          expr: min by (job, peer) (ratiskv_compare_hash_age_seconds) > 3600
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The state hash of member {{ $labels.peer }} of {{ $labels.job }} has not been compared for {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvmembernotcompared
        - alert: RatisKvRowsNotCompared
          expr: min by (job, peer) (ratiskv_compare_rows_age_seconds) > 7 * 86400
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The stored rows of member {{ $labels.peer }} of {{ $labels.job }} have not been compared for {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvrowsnotcompared
        - alert: RatisKvLeasesLate
          expr: ratiskv_lease_lateness_seconds > 10 and increase(ratiskv_lease_expired_leases_total[5m]) > 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "Leases in {{ $labels.job }} expire {{ $value | humanizeDuration }} late."
            runbook_url: docs/alerts.md#ratiskvleaseslate
    - name: ratis-kv-load
      rules:
        - alert: RatisKvOverload
          expr: sum by (job, instance) (rate(ratiskv_transport_refused_requests_total{code="OVERLOADED"}[5m])) > 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} is overloaded and rejects {{ $value | humanize }} requests per second."
            runbook_url: docs/alerts.md#ratiskvoverload
        # The quantile covers completed fsyncs, and keeps its last value while there are none.
        - alert: RatisKvFsyncSlow
          expr: |
            max by (job, instance) (ratis_log_sync_seconds{quantile="0.99"}) > 0.1
            and on (job, instance) rate(ratis_log_syncs_total[5m]) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The p99 fsync latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvfsyncslow
        - alert: RatisKvLogWriteHangs
          expr: ratiskv_raft_unfinished_log_write_seconds > 5
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: "A log write on {{ $labels.instance }} has been pending for {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvlogwritehangs
        - alert: RatisKvWritesSlow
          expr: histogram_quantile(0.99, sum by (job, le) (rate(ratiskv_transport_request_seconds_bucket{kind="write"}[5m]))) > 0.5
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The p99 write latency of {{ $labels.job }} is {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvwritesslow
    - name: ratis-kv-queues
      rules:
        - alert: RatisKvDeadLetters
          expr: max by (job, queue) (ratiskv_queue_dead_messages) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "Queue {{ $labels.queue }} of {{ $labels.job }} has {{ $value }} dead letters: messages that failed too often."
            runbook_url: docs/alerts.md#ratiskvdeadletters
        - alert: RatisKvGroupsHeld
          expr: max by (job, queue) (ratiskv_queue_dead_held_groups) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "Message groups of queue {{ $labels.queue }} of {{ $labels.job }} wait for dead letters; 'kvctl queue show {{ $labels.queue }}' names them."
            runbook_url: docs/alerts.md#ratiskvgroupsheld
        - alert: RatisKvTopicDiscards
          expr: min by (job, topic) (ratiskv_queue_unrouted_age_seconds) < 900
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "Topic {{ $labels.topic }} of {{ $labels.job }} discards messages that match no binding."
            runbook_url: docs/alerts.md#ratiskvtopicdiscards
        - alert: RatisKvQueueWithheld
          expr: max by (job, queue, topic) (ratiskv_queue_withheld_messages)
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "Queue {{ $labels.queue }} of {{ $labels.job }} is withheld from the readers who lack receive over topic {{ $labels.topic }}."
            runbook_url: docs/alerts.md#ratiskvqueuewithheld
        # Dead-letter queues are excluded, because they normally have no consumers.
        - alert: RatisKvQueueUnattended
          expr: |
            max by (job, queue) (ratiskv_queue_oldest_ready_seconds) > 300
            and on (job, queue) max by (job, queue) (ratiskv_queue_open_consumers) == 0
            unless on (job, queue) max by (job, queue) (ratiskv_queue_dead_messages) > 0
            unless on (job, queue) max by (job, queue) (increase(ratiskv_queue_delivered_messages_total[5m])) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "Queue {{ $labels.queue }} of {{ $labels.job }} has no consumers; its oldest message has waited for {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvqueueunattended
        - alert: RatisKvQueueStalled
          expr: |
            max by (job, queue) (ratiskv_queue_oldest_ready_seconds) > 300
            and on (job, queue) max by (job, queue) (ratiskv_queue_open_consumers) > 0
            and on (job, queue) max by (job, queue) (increase(ratiskv_queue_settled_messages_total{outcome="done"}[15m])) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "Queue {{ $labels.queue }} of {{ $labels.job }} has consumers and waiting messages, but no message has been acknowledged for 15 minutes."
            runbook_url: docs/alerts.md#ratiskvqueuestalled
        - alert: RatisKvDeadLettersNearlyFull
          expr: max by (job, queue) (ratiskv_queue_dead_letters_used_ratio) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The dead letters of queue {{ $labels.queue }} of {{ $labels.job }} are at {{ $value | humanizePercentage }} of their limit; at the limit, sends are rejected."
            runbook_url: docs/alerts.md#ratiskvdeadlettersnearlyfull
        - alert: RatisKvQueueNearlyFull
          expr: max by (job, queue) (ratiskv_queue_used_ratio) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "Queue {{ $labels.queue }} of {{ $labels.job }} is {{ $value | humanizePercentage }} full."
            runbook_url: docs/alerts.md#ratiskvqueuenearlyfull
        - alert: RatisKvQueuesNearlyFull
          expr: max by (job) (ratiskv_queue_all_messages / ratiskv_queue_allowed_messages) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The queues of {{ $labels.job }} are at {{ $value | humanizePercentage }} of queue.max-messages; at the limit, sends are rejected."
            runbook_url: docs/alerts.md#ratiskvqueuesnearlyfull
        # Messages and storage have their own alerts, and nothing is rejected at the limits on prefetch and tokens.
        - alert: RatisKvLimitNearlyReached
          expr: max by (job, limit) (ratiskv_limit_used_ratio{limit!~"messages|storage|prefetch|tokens"}) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The shared limit {{ $labels.limit }} of {{ $labels.job }} is {{ $value | humanizePercentage }} used."
            runbook_url: docs/alerts.md#ratiskvlimitnearlyreached
    - name: ratis-kv-transactions
      rules:
        - alert: RatisKvTransactionDamaged
          expr: max by (job) (ratiskv_transaction_damaged_keys) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "In {{ $value }} databases that use {{ $labels.job }}, a transaction was committed or rolled back manually, contrary to the decision."
            runbook_url: docs/alerts.md#ratiskvtransactiondamaged
        - alert: RatisKvTransactionUnfinished
          expr: max by (job) (ratiskv_transaction_oldest_unfinished_seconds) > 60
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "A database that uses {{ $labels.job }} has not applied a transaction's decision for {{ $value | humanizeDuration }} and still holds its locks."
            runbook_url: docs/alerts.md#ratiskvtransactionunfinished
        - alert: RatisKvSagaStuck
          expr: max by (job) (ratiskv_transaction_stuck_saga_keys) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} sagas in {{ $labels.job }} are stuck and need an operator."
            runbook_url: docs/alerts.md#ratiskvsagastuck
    # These metrics come from the processes that run outboxes, captures and followers
    # (docs/reference/process-metrics.md). 'job' is the scrape job of such a process, and 'name' the name of what it
    # runs.
    - name: ratis-kv-sync
      rules:
        - alert: RatisKvSyncLag
          expr: max by (job, name) (ratis_kv_sync_lag_seconds) > 60
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "Sync job {{ $labels.name }} of {{ $labels.job }} is {{ $value | humanizeDuration }} behind."
            runbook_url: docs/alerts.md#ratiskvsynclag
        - alert: RatisKvSyncCopyOld
          expr: max by (job, name) (ratis_kv_sync_consistent_age_seconds) > 60
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "The consistent state of sync job {{ $labels.name }} of {{ $labels.job }} is {{ $value | humanizeDuration }} old."
            runbook_url: docs/alerts.md#ratiskvsynccopyold
        - alert: RatisKvSyncRowsHeld
          expr: max by (job, name) (ratis_kv_sync_held) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "Sync job {{ $labels.name }} of {{ $labels.job }} holds {{ $value }} rows that it cannot move."
            runbook_url: docs/alerts.md#ratiskvsyncrowsheld
        - alert: RatisKvSyncBlocked
          expr: max by (job, name) (ratis_kv_sync_blocked) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "Sync job {{ $labels.name }} of {{ $labels.job }} is blocked and needs an operator."
            runbook_url: docs/alerts.md#ratiskvsyncblocked
        - alert: RatisKvSyncDifferences
          expr: max by (job, name) (ratis_kv_sync_differences) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "Sync job {{ $labels.name }} of {{ $labels.job }} had {{ $value }} differences at its latest comparison."
            runbook_url: docs/alerts.md#ratiskvsyncdifferences
        # The count is kept in the database, and a process reports 0 until it has read it. increase() would therefore
        # fire after every restart.
        - alert: RatisKvSyncRewind
          expr: max by (job, name) (ratis_kv_sync_rewinds) > max by (job, name) (max_over_time(ratis_kv_sync_rewinds[1d] offset 30m))
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "Sync job {{ $labels.name }} of {{ $labels.job }} found that its database or the store has lost commits."
            runbook_url: docs/alerts.md#ratiskvsyncrewind
        - alert: RatisKvSyncLoss
          expr: max by (job, name) (ratis_kv_sync_loss) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "Outbox {{ $labels.name }} of {{ $labels.job }} has relayed messages that a restore of the store may have lost."
            runbook_url: docs/alerts.md#ratiskvsyncloss
    - name: ratis-kv-disk
      rules:
        - alert: RatisKvDiskNearlyFull
          expr: ratiskv_storage_free_disk_bytes < 2 * ratiskv_storage_required_disk_bytes or ratiskv_storage_free_disk_bytes < 0.1 * ratiskv_storage_total_disk_bytes
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk space left."
            runbook_url: docs/alerts.md#ratiskvdisknearlyfull
        - alert: RatisKvDiskFull
          expr: ratiskv_storage_free_disk_bytes < ratiskv_storage_required_disk_bytes
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} rejects writes that add data: {{ $value | humanize1024 }}B of disk space left."
            runbook_url: docs/alerts.md#ratiskvdiskfull
        - alert: RatisKvDiskCritical
          expr: ratiskv_storage_critical_state == 1
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: "Only the reserve is left on the disk of {{ $labels.instance }}: the whole cluster rejects writes that add data."
            runbook_url: docs/alerts.md#ratiskvdiskcritical
        - alert: RatisKvQuotaNearlyReached
          expr: ratiskv_storage_used_bytes >= 0.85 * ratiskv_storage_quota_bytes and ratiskv_storage_quota_bytes > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The store of {{ $labels.instance }} uses {{ $value | humanize1024 }}B and is approaching storage.quota-bytes."
            runbook_url: docs/alerts.md#ratiskvquotanearlyreached
        - alert: RatisKvQuotaReached
          expr: ratiskv_storage_used_bytes >= ratiskv_storage_quota_bytes and ratiskv_storage_quota_bytes > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "The store of {{ $labels.instance }} has reached storage.quota-bytes: while it is the leader, writes that add data are rejected."
            runbook_url: docs/alerts.md#ratiskvquotareached
        - alert: RatisKvStoreStalls
          expr: ratiskv_storage_stalled_state == 1
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "RocksDB is stalling writes on {{ $labels.instance }} because compaction cannot keep up."
            runbook_url: docs/alerts.md#ratiskvstorestalls
    - name: ratis-kv-backup
      rules:
        # A member reports 0 until one of its backups is complete, so only a job's --metrics file shows that it has
        # never succeeded. The range of 7d covers members that are down for a while. If you back up less often than
        # daily, raise the thresholds.
        - alert: RatisKvBackupTooOld
          expr: |
            time() - (max by (job) (max_over_time(ratiskv_backup_last_streamed_seconds[7d])) > 0) > 26 * 3600
            or (max_over_time(ratiskv_backup_last_success_timestamp_seconds[26h]) == 0
              and ratiskv_backup_last_success_timestamp_seconds
              and ratiskv_backup_last_success_timestamp_seconds offset 26h)
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "{{ if $value }}The last backup of {{ $labels.job }} was completed {{ $value | humanizeDuration }} ago{{ else }}The backup job on {{ $labels.instance }} has not succeeded for 26 hours{{ end }}."
            runbook_url: docs/alerts.md#ratiskvbackuptooold
    # Archivers and standbys report these metrics, so the rules are silent where none has run.
    - name: ratis-kv-archive
      rules:
        # The range covers an archiver that has died. One that has never archived anything reports 0. Until it has
        # connected, it has no cluster name; such past samples count only if no archiver of the job has had one.
        - alert: RatisKvArchiveStale
          expr: |
            time() - max by (job, cluster) (
              max_over_time(ratiskv_archive_complete_timestamp_seconds{cluster!=""}[7d])
              or on (job) max_over_time(ratiskv_archive_complete_timestamp_seconds[7d])
              or ratiskv_archive_complete_timestamp_seconds
            ) > 300
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "The archive of {{ $labels.cluster }} has not been up to date for more than ten minutes."
            runbook_url: docs/alerts.md#ratiskvarchivestale
        - alert: RatisKvArchiveGap
          expr: time() - (max by (job, cluster) (max_over_time(ratiskv_archive_gap_timestamp_seconds[1d])) > 0) < 86400
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "The archive of {{ $labels.cluster }} has a gap from {{ $value | humanizeDuration }} ago."
            runbook_url: docs/alerts.md#ratiskvarchivegap
        # The range keeps a restart of the archiver from resetting the alert.
        - alert: RatisKvArchiveNotRestorable
          expr: max by (job, cluster) (max_over_time(ratiskv_archive_restorable{cluster!=""}[15m])) == 0
          for: 1h
          labels:
            severity: critical
          annotations:
            summary: "The newest writes in the archive of {{ $labels.cluster }} cannot be restored."
            runbook_url: docs/alerts.md#ratiskvarchivenotrestorable
        - alert: RatisKvArchiveDamaged
          expr: max by (job, cluster) (ratiskv_archive_damaged_objects) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The archive of {{ $labels.cluster }} has {{ $value }} missing or damaged objects."
            runbook_url: docs/alerts.md#ratiskvarchivedamaged
        # A read-back has a day from when it is due. The ranges keep a restart of the archiver from resetting the alert.
        - alert: RatisKvArchiveNotVerified
          expr: |
            time() - max by (job, cluster) (max_over_time(ratiskv_archive_verified_timestamp_seconds{cluster!=""}[1h]))
            > min by (job, cluster) (min_over_time(ratiskv_archive_verify_interval_seconds[1h]))
          for: 24h
          labels:
            severity: warning
          annotations:
            summary: "The read-back of the archive of {{ $labels.cluster }} is more than a day overdue."
            runbook_url: docs/alerts.md#ratiskvarchivenotverified
        - alert: RatisKvArchiveBaseTooOld
          expr: time() - (max by (job, cluster) (ratiskv_archive_base_timestamp_seconds) > 0) > 36 * 3600
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "The newest base in the archive of {{ $labels.cluster }} is {{ $value | humanizeDuration }} old."
            runbook_url: docs/alerts.md#ratiskvarchivebasetooold
        # The lag beyond the configured delay. Unlike ratiskv_standby_lag_seconds, it grows after a standby has died.
        - record: instance:ratiskv_standby_overdue:seconds
          expr: |
            time()
            - max by (job, instance, cluster) (max_over_time(ratiskv_standby_complete_timestamp_seconds[7d]))
            - max by (job, instance, cluster) (last_over_time(ratiskv_standby_delay_seconds[7d]))
        # Ignores a standby that is no longer a target while another one reports, as after a change of address.
        - alert: RatisKvStandbyLag
          expr: |
            instance:ratiskv_standby_overdue:seconds > 600
            unless (
              instance:ratiskv_standby_overdue:seconds
              unless on (job, instance) up
              and on (job, cluster) ratiskv_standby_delay_seconds
            )
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "The standby {{ $labels.instance }} of {{ $labels.cluster }} is more than ten minutes behind its schedule."
            runbook_url: docs/alerts.md#ratiskvstandbylag
    # Links report these metrics. Of several processes that carry a route, one that works is enough.
    - name: ratis-kv-links
      rules:
        # The range covers a link that has died or has exited after a restore. One that has never run reports 0.
        - alert: RatisKvLinkLag
          expr: time() - max by (job, link, source, target) (max_over_time(ratiskv_link_complete_timestamp_seconds[7d])) > 600
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "The link from {{ $labels.source }} to {{ $labels.target }} is more than ten minutes behind."
            runbook_url: docs/alerts.md#ratiskvlinklag
        - alert: RatisKvLinkBlocked
          expr: max by (job, link, source, target) (ratiskv_link_running) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The link from {{ $labels.source }} to {{ $labels.target }} is blocked or has stopped."
            runbook_url: docs/alerts.md#ratiskvlinkblocked
    - name: ratis-kv-cluster
      rules:
        - alert: RatisKvCertificateEnds
          expr: |
            ratiskv_certificate_remaining_seconds < 14 * 86400
              unless ratiskv_certificate_remaining_seconds >= ratiskv_certificate_lifetime_seconds / 4
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvcertificateends
        - alert: RatisKvCertificateEndsSoon
          expr: |
            ratiskv_certificate_remaining_seconds < 2 * 86400
              unless ratiskv_certificate_remaining_seconds >= ratiskv_certificate_lifetime_seconds / 12
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}; after that, connections that depend on it will fail."
            runbook_url: docs/alerts.md#ratiskvcertificateendssoon
        - alert: RatisKvUserCertificateEnds
          expr: |
            min by (job, user) (
              ratiskv_certificate_user_remaining_seconds < 14 * 86400
                and ratiskv_certificate_user_remaining_seconds < ratiskv_certificate_user_lifetime_seconds / 4
            )
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "A certificate of user {{ $labels.user }} that is in use expires in {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvusercertificateends
        - alert: RatisKvUserCertificateEndsSoon
          expr: |
            min by (job, user) (
              ratiskv_certificate_user_remaining_seconds < 2 * 86400
                and ratiskv_certificate_user_remaining_seconds < ratiskv_certificate_user_lifetime_seconds / 12
            )
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "A certificate of user {{ $labels.user }} that is in use expires in {{ $value | humanizeDuration }}; after that, its client cannot connect."
            runbook_url: docs/alerts.md#ratiskvusercertificateendssoon
        - alert: RatisKvRevocationListStale
          expr: ratiskv_certificate_revocation_list_remaining_seconds < 0
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: "A certificate revocation list of {{ $labels.instance }} is past its next update."
            runbook_url: docs/alerts.md#ratiskvrevocationliststale
        - alert: RatisKvAuditIncomplete
          expr: increase(ratiskv_audit_lost_events_total[15m]) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value | humanize }} events are missing from the audit log of {{ $labels.instance }}."
            runbook_url: docs/alerts.md#ratiskvauditincomplete
        - alert: RatisKvQuotaNearlyFull
          expr: max by (job, holder, resource) (ratiskv_quota_used_ratio) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "On {{ $labels.job }}, {{ $labels.holder }} uses {{ $value | humanizePercentage }} of its quota of {{ $labels.resource }}."
            runbook_url: docs/alerts.md#ratiskvquotanearlyfull
        - alert: RatisKvQuotaExceeded
          expr: sum by (job, holder, resource) (rate(ratiskv_quota_refused_requests_total[5m])) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "On {{ $labels.job }}, the {{ $labels.resource }} quota of {{ $labels.holder }} rejects {{ $value | humanize }} requests per second."
            runbook_url: docs/alerts.md#ratiskvquotaexceeded
        - alert: RatisKvClockSkew
          expr: max by (job) (ratiskv_member_wall_clock_seconds - timestamp(ratiskv_member_wall_clock_seconds)) - min by (job) (ratiskv_member_wall_clock_seconds - timestamp(ratiskv_member_wall_clock_seconds)) > 5
          for: 10m
          labels:
            severity: info
          annotations:
            summary: "The clocks of the members of {{ $labels.job }} differ by {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvclockskew
        - alert: RatisKvVersionsMixed
          expr: count by (job) (count by (job, version) (ratiskv_member_info)) > 1
          for: 1h
          labels:
            severity: info
          annotations:
            summary: "The members of {{ $labels.job }} run {{ $value }} different versions."
            runbook_url: docs/alerts.md#ratiskvversionsmixed
        # Needs kube-state-metrics: a member cannot know that its pod is outdated.
        - alert: RatisKvRollOutPending
          expr: |
            kube_statefulset_status_replicas - kube_statefulset_status_replicas_updated > 0
            and on (namespace, statefulset) label_replace(ratiskv_member_info, "statefulset", "$1", "pod", "(.+)-[0-9]+")
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: "A change of {{ $labels.namespace }}/{{ $labels.statefulset }} has not reached {{ $value }} of its members."
            runbook_url: docs/alerts.md#ratiskvrolloutpending
