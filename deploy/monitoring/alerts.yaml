# Alerts for ratis-kv, as a PrometheusRule of the Prometheus operator; the groups below 'spec' are also what a plain Prometheus
# reads as a rule file. Metrics are described in docs/metrics.md, what to do in docs/alerts.md.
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
        # 1 for each job that is a cluster, for as long as it has targets: members that are dead report nothing.
        - record: job:ratiskv_member_info:known
          expr: |
            group by (job) (ratiskv_member_info)
            or group by (job) (last_over_time(job:ratiskv_member_info:known[1d])) and on (job) up
        # Silent while members that answer follow a leader that only Prometheus does not reach.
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
            summary: "Nobody leads {{ $labels.job }}: no writes, no linearizable reads."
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
            summary: "{{ $labels.job }} has {{ $value }} members left that the leader reaches: the loss of one more stops it."
            runbook_url: docs/alerts.md#ratiskvnoquorummargin
        - alert: RatisKvMemberDown
          expr: up == 0 and on (job) job:ratiskv_member_info:known
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} of {{ $labels.job }} does not answer."
            runbook_url: docs/alerts.md#ratiskvmemberdown
        - alert: RatisKvMemberNotReady
          expr: ratiskv_member_ready_state == 0 and ratiskv_member_draining_state == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} has not been ready for ten minutes; its /readyz says why."
            runbook_url: docs/alerts.md#ratiskvmembernotready
        - alert: RatisKvLeaderChangesOften
          expr: max by (job) (increase(ratiskv_raft_leader_changes_total[15m])) >= 4
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.job }} has changed its leader {{ $value | humanize }} times in 15 minutes."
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
            summary: "{{ $labels.instance }} cannot take snapshots: its log grows."
            runbook_url: docs/alerts.md#ratiskvsnapshotsfail
        - alert: RatisKvLeasesLate
          expr: ratiskv_lease_lateness_seconds > 10 and increase(ratiskv_lease_expired_leases_total[5m]) > 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "Leases of {{ $labels.job }} end {{ $value | humanizeDuration }} late."
            runbook_url: docs/alerts.md#ratiskvleaseslate
    - name: ratis-kv-load
      rules:
        - alert: RatisKvOverload
          expr: sum by (job, instance) (rate(ratiskv_transport_refused_requests_total{code="OVERLOADED"}[5m])) > 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} refuses {{ $value | humanize }} requests a second."
            runbook_url: docs/alerts.md#ratiskvoverload
        # The quantile is of fsyncs that ended, and stays what it was while there are none.
        - alert: RatisKvFsyncSlow
          expr: |
            max by (job, instance) (ratis_log_sync_seconds{quantile="0.99"}) > 0.1
            and on (job, instance) rate(ratis_log_syncs_total[5m]) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for an fsync (99th percentile)."
            runbook_url: docs/alerts.md#ratiskvfsyncslow
        - alert: RatisKvLogWriteHangs
          expr: ratiskv_raft_unfinished_log_write_seconds > 5
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: "The disk of {{ $labels.instance }} has not finished a write of the log for {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvlogwritehangs
        - alert: RatisKvWritesSlow
          expr: histogram_quantile(0.99, sum by (job, le) (rate(ratiskv_transport_request_seconds_bucket{kind="write"}[5m]))) > 0.5
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "Writes to {{ $labels.job }} take {{ $value | humanizeDuration }} (99th percentile)."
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
        # Dead letters wait for people.
        - alert: RatisKvQueueUnattended
          expr: |
            max by (job, queue) (ratiskv_queue_oldest_ready_seconds) > 300
            and on (job, queue) max by (job, queue) (ratiskv_queue_open_consumers) == 0
            unless on (job, queue) max by (job, queue) (ratiskv_queue_dead_messages) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "Nobody consumes queue {{ $labels.queue }} of {{ $labels.job }}; its oldest message has waited for {{ $value | humanizeDuration }}."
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
            summary: "Queue {{ $labels.queue }} of {{ $labels.job }} has consumers and waiting messages, but no message was done for 15 minutes."
            runbook_url: docs/alerts.md#ratiskvqueuestalled
        - alert: RatisKvDeadLettersNearlyFull
          expr: max by (job, queue) (ratiskv_queue_dead_letters_used_ratio) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The dead letters of queue {{ $labels.queue }} of {{ $labels.job }} are at {{ $value | humanizePercentage }} of their bound; at the bound, sends are refused."
            runbook_url: docs/alerts.md#ratiskvdeadlettersnearlyfull
        - alert: RatisKvQueueNearlyFull
          expr: max by (job, queue) (ratiskv_queue_used_ratio) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "Queue {{ $labels.queue }} of {{ $labels.job }} is full to {{ $value | humanizePercentage }}."
            runbook_url: docs/alerts.md#ratiskvqueuenearlyfull
        - alert: RatisKvQueuesNearlyFull
          expr: max by (job) (ratiskv_queue_all_messages / ratiskv_queue_allowed_messages) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The queues of {{ $labels.job }} together are full to {{ $value | humanizePercentage }}: then nobody can send."
            runbook_url: docs/alerts.md#ratiskvqueuesnearlyfull
    - name: ratis-kv-transactions
      rules:
        - alert: RatisKvTransactionDamaged
          expr: max by (job) (ratiskv_transaction_damaged_keys) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $value }} databases that use {{ $labels.job }} have a part of a transaction that somebody has ended by hand, against the decision."
            runbook_url: docs/alerts.md#ratiskvtransactiondamaged
        - alert: RatisKvTransactionUnfinished
          expr: max by (job) (ratiskv_transaction_oldest_unfinished_seconds) > 60
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "A database that uses {{ $labels.job }} has not done for {{ $value | humanizeDuration }} what was decided; it holds locks."
            runbook_url: docs/alerts.md#ratiskvtransactionunfinished
        - alert: RatisKvSagaStuck
          expr: max by (job) (ratiskv_transaction_stuck_saga_keys) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} sagas of {{ $labels.job }} wait for people."
            runbook_url: docs/alerts.md#ratiskvsagastuck
    - name: ratis-kv-disk
      rules:
        - alert: RatisKvDiskNearlyFull
          expr: ratiskv_storage_free_disk_bytes < 2 * ratiskv_storage_required_disk_bytes or ratiskv_storage_free_disk_bytes < 0.1 * ratiskv_storage_total_disk_bytes
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk left."
            runbook_url: docs/alerts.md#ratiskvdisknearlyfull
        - alert: RatisKvDiskFull
          expr: ratiskv_storage_free_disk_bytes < ratiskv_storage_required_disk_bytes
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} refuses writes that grow the data: {{ $value | humanize1024 }}B of disk left."
            runbook_url: docs/alerts.md#ratiskvdiskfull
        - alert: RatisKvDiskCritical
          expr: ratiskv_storage_critical_state == 1
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: "The disk of {{ $labels.instance }} is down to its reserve: the whole cluster takes no writes that grow the data."
            runbook_url: docs/alerts.md#ratiskvdiskcritical
        - alert: RatisKvQuotaNearlyReached
          expr: ratiskv_storage_used_bytes >= 0.85 * ratiskv_storage_quota_bytes and ratiskv_storage_quota_bytes > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The database of {{ $labels.instance }} takes {{ $value | humanize1024 }}B, near storage.quota-bytes."
            runbook_url: docs/alerts.md#ratiskvquotanearlyreached
        - alert: RatisKvQuotaReached
          expr: ratiskv_storage_used_bytes >= ratiskv_storage_quota_bytes and ratiskv_storage_quota_bytes > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "The database of {{ $labels.instance }} has reached storage.quota-bytes: if it leads, writes that grow the data are refused."
            runbook_url: docs/alerts.md#ratiskvquotareached
        - alert: RatisKvStoreStalls
          expr: ratiskv_storage_stalled_state == 1
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "RocksDB holds up writes on {{ $labels.instance }}: compaction does not keep up."
            runbook_url: docs/alerts.md#ratiskvstorestalls
    - name: ratis-kv-backup
      rules:
        # Only where backups were ever made: a member reports 0 until a complete one was fetched from it. A member that is down for a
        # while is not forgotten at once. For backups that are made less often than daily, raise the bound.
        - alert: RatisKvBackupTooOld
          expr: time() - (max by (job) (max_over_time(ratiskv_backup_last_streamed_seconds[7d])) > 0) > 26 * 3600
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "The newest backup of {{ $labels.job }} was fetched {{ $value | humanizeDuration }} ago."
            runbook_url: docs/alerts.md#ratiskvbackuptooold
    - name: ratis-kv-cluster
      rules:
        - alert: RatisKvCertificateEnds
          expr: ratiskv_certificate_remaining_seconds < 14 * 86400
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.file }} of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvcertificateends
        - alert: RatisKvCertificateEndsSoon
          expr: ratiskv_certificate_remaining_seconds < 2 * 86400
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.file }} of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}: then nobody trusts it any more."
            runbook_url: docs/alerts.md#ratiskvcertificateendssoon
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
            summary: "{{ $value | humanize }} events are missing in the audit log of {{ $labels.instance }}."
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
            summary: "On {{ $labels.job }}, the {{ $labels.resource }} quota of {{ $labels.holder }} refuses {{ $value | humanize }} requests per second."
            runbook_url: docs/alerts.md#ratiskvquotaexceeded
        - alert: RatisKvClockSkew
          expr: max by (job) (ratiskv_member_wall_clock_seconds - timestamp(ratiskv_member_wall_clock_seconds)) - min by (job) (ratiskv_member_wall_clock_seconds - timestamp(ratiskv_member_wall_clock_seconds)) > 5
          for: 10m
          labels:
            severity: info
          annotations:
            summary: "Clocks of {{ $labels.job }} differ by {{ $value | humanizeDuration }}."
            runbook_url: docs/alerts.md#ratiskvclockskew
        - alert: RatisKvVersionsMixed
          expr: count by (job) (count by (job, version) (ratiskv_member_info)) > 1
          for: 1h
          labels:
            severity: info
          annotations:
            summary: "{{ $labels.job }} runs {{ $value }} versions."
            runbook_url: docs/alerts.md#ratiskvversionsmixed
