# As incidents.yaml, for what lasts for days: a sample every four minutes.
rule_files:
  - rules.yaml
evaluation_interval: 4m

tests:
  - name: all members die, for three days, and come back
    interval: 4m
    input_series:
      - {series: 'up{job="kv", instance="n1"}', values: '1x29 0x1079 1x29'}
      - {series: 'ratiskv_member_info{job="kv", instance="n1"}', values: '1x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n1"}', values: '1x29 stale _x1079 0x29'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n1"}', values: '1x29 stale _x1079 0x29'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n1"}', values: '1x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n1"}', values: '3x29 stale _x1079 stale _x29'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n1"}', values: '3x29 stale _x1079 3x29'}
      - {series: 'up{job="kv", instance="n2"}', values: '1x29 0x1079 1x29'}
      - {series: 'ratiskv_member_info{job="kv", instance="n2"}', values: '1x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n2"}', values: '0x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n2"}', values: '0x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n2"}', values: '1x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n2"}', values: 'stale _x29 stale _x1079 3x29'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n2"}', values: '3x29 stale _x1079 3x29'}
      - {series: 'up{job="kv", instance="n3"}', values: '1x29 0x1079 1x29'}
      - {series: 'ratiskv_member_info{job="kv", instance="n3"}', values: '1x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n3"}', values: '0x29 stale _x1079 0x29'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n3"}', values: '0x29 stale _x1079 0x29'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n3"}', values: '1x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n3"}', values: 'stale _x29 stale _x1079 stale _x29'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n3"}', values: '3x29 stale _x1079 3x29'}
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples: []
      - expr: *firing
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="RatisKvMemberDown"}', value: 3}
          - {labels: '{alertname="RatisKvNoLeader"}', value: 1}
      - expr: *firing
        eval_time: 73h
        exp_samples:
          - {labels: '{alertname="RatisKvMemberDown"}', value: 3}
          - {labels: '{alertname="RatisKvNoLeader"}', value: 1}
      - expr: *firing
        eval_time: 75h
        exp_samples: []
  - name: one member is dead for days
    interval: 4m
    input_series:
      - {series: 'up{job="kv", instance="n1"}', values: '1x29 1x1079 1x29'}
      - {series: 'ratiskv_member_info{job="kv", instance="n1"}', values: '1x29 1x1079 1x29'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n1"}', values: '1x29 1x1079 1x29'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n1"}', values: '1x29 1x1079 1x29'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n1"}', values: '1x29 1x1079 1x29'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n1"}', values: '3x29 2x1079 3x29'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n1"}', values: '3x29 3x1079 3x29'}
      - {series: 'up{job="kv", instance="n2"}', values: '1x29 1x1079 1x29'}
      - {series: 'ratiskv_member_info{job="kv", instance="n2"}', values: '1x29 1x1079 1x29'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n2"}', values: '0x29 0x1079 0x29'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n2"}', values: '0x29 0x1079 0x29'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n2"}', values: '1x29 1x1079 1x29'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n2"}', values: 'stale _x29 stale _x1079 stale _x29'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n2"}', values: '3x29 3x1079 3x29'}
      - {series: 'up{job="kv", instance="n3"}', values: '1x29 0x1079 1x29'}
      - {series: 'ratiskv_member_info{job="kv", instance="n3"}', values: '1x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n3"}', values: '0x29 stale _x1079 0x29'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n3"}', values: '0x29 stale _x1079 0x29'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n3"}', values: '1x29 stale _x1079 1x29'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n3"}', values: 'stale _x29 stale _x1079 stale _x29'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n3"}', values: '3x29 stale _x1079 3x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 1h
        exp_samples: []
      - expr: *firing
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="RatisKvMemberDown"}', value: 1}
          - {labels: '{alertname="RatisKvNoQuorumMargin"}', value: 1}
      - expr: *firing
        eval_time: 73h
        exp_samples:
          - {labels: '{alertname="RatisKvMemberDown"}', value: 1}
          - {labels: '{alertname="RatisKvNoQuorumMargin"}', value: 1}
      - expr: *firing
        eval_time: 75h
        exp_samples: []
  - name: backups stop, and one is made again
    interval: 4m
    input_series:
      - {series: 'ratiskv_backup_last_streamed_seconds{job="kv", instance="n1"}', values: '60x449 108000x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 25h
        exp_samples: []
      - expr: *firing
        eval_time: 28h
        exp_samples:
          - {labels: '{alertname="RatisKvBackupTooOld"}', value: 1}
      - expr: *firing
        eval_time: 31h
        exp_samples: []
  - name: nobody ever made a backup
    interval: 4m
    input_series:
      - {series: 'ratiskv_backup_last_streamed_seconds{job="kv", instance="n1"}', values: '0x449'}
    promql_expr_test:
      - expr: *firing
        eval_time: 29h
        exp_samples: []
  - name: a backup job fails from the start, and then succeeds
    interval: 4m
    input_series:
      - {series: 'ratiskv_backup_last_streamed_seconds{job="kv", instance="n1"}', values: '0x449 108000x29'}
      - {series: 'ratiskv_backup_last_success_timestamp_seconds{job="node", instance="b"}', values: '0x449 108000x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 25h
        exp_samples: []
      - expr: *firing
        eval_time: 28h
        exp_samples:
          - {labels: '{alertname="RatisKvBackupTooOld"}', value: 1}
      - expr: *firing
        eval_time: 31h
        exp_samples: []
    alert_rule_test:
      - alertname: RatisKvBackupTooOld
        eval_time: 28h
        exp_alerts:
          - exp_labels: {job: node, instance: b, severity: warning}
            exp_annotations:
              summary: The backup job on b has not succeeded for 26 hours.
              runbook_url: docs/alerts.md#ratiskvbackuptooold
  - name: a revocation list is not replaced in time
    interval: 4m
    input_series:
      - {series: 'ratiskv_certificate_revocation_list_remaining_seconds{job="kv", instance="n1"}', values: '3600-240x60'}
    promql_expr_test:
      - expr: *firing
        eval_time: 90m
        exp_samples: []
      - expr: *firing
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="RatisKvRevocationListStale"}', value: 1}
  - name: a certificate comes to its end, and is replaced
    interval: 4m
    input_series:
      - {series: 'ratiskv_certificate_remaining_seconds{job="kv", instance="n1", file="tls.crt"}', values: '1296000-240x5039 7776000x29'}
      - {series: 'ratiskv_certificate_remaining_seconds{job="kv", instance="n1", file="ca.crt"}', values: '31536000-240x5039 31536000x29'}
      - {series: 'ratiskv_certificate_remaining_seconds{job="kv", instance="n2", file="tls.crt"}', values: '_x5069'}
    promql_expr_test:
      - expr: *firing
        eval_time: 23h
        exp_samples: []
      - expr: *firing
        eval_time: 26h
        exp_samples:
          - {labels: '{alertname="RatisKvCertificateEnds"}', value: 1}
      - expr: *firing
        eval_time: 314h
        exp_samples:
          - {labels: '{alertname="RatisKvCertificateEnds"}', value: 1}
          - {labels: '{alertname="RatisKvCertificateEndsSoon"}', value: 1}
      - expr: *firing
        eval_time: 337h
        exp_samples: []
  - name: certificates that live for a day are renewed at two thirds, until the renewal of a user's fails
    interval: 4m
    input_series:
      - {series: 'ratiskv_certificate_remaining_seconds{job="kv", instance="n1", file="tls.crt"}', values: '86400-240x239 86400-240x239 86400-240x239'}
      - {series: 'ratiskv_certificate_lifetime_seconds{job="kv", instance="n1", file="tls.crt"}', values: '86400x719'}
      - {series: 'ratiskv_certificate_user_remaining_seconds{job="kv", instance="n1", user="shop"}', values: '86400-240x239 86400-240x349 86400-240x129'}
      - {series: 'ratiskv_certificate_user_lifetime_seconds{job="kv", instance="n1", user="shop"}', values: '86400x719'}
    promql_expr_test:
      - expr: *firing
        eval_time: 15h55m
        exp_samples: []
      - expr: *firing
        eval_time: 35h
        exp_samples:
          - {labels: '{alertname="RatisKvUserCertificateEnds"}', value: 1}
      - expr: *firing
        eval_time: 39h
        exp_samples:
          - {labels: '{alertname="RatisKvUserCertificateEnds"}', value: 1}
          - {labels: '{alertname="RatisKvUserCertificateEndsSoon"}', value: 1}
      - expr: *firing
        eval_time: 40h
        exp_samples: []
  - name: a daily read-back is late, and then finds damage that is later pruned
    interval: 4m
    input_series:
      - {series: 'ratiskv_archive_verify_interval_seconds{job="archiver", instance="a1", cluster="shop"}', values: '86400x809'}
      - {series: 'ratiskv_archive_verified_timestamp_seconds{job="archiver", instance="a1", cluster="shop"}', values: '60x749 180000x59'}
      - {series: 'ratiskv_archive_damaged_objects{job="archiver", instance="a1", cluster="shop"}', values: '0x749 2x29 0x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 47h
        exp_samples: []
      - expr: *firing
        eval_time: 49h
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveNotVerified"}', value: 1}
      - expr: *firing
        eval_time: 51h
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveDamaged"}', value: 1}
      - expr: *firing
        eval_time: 53h
        exp_samples: []
  - name: a gap becomes old, and bases stop until one is made again
    interval: 4m
    input_series:
      - {series: 'ratiskv_archive_gap_timestamp_seconds{job="archiver", instance="a1", cluster="shop"}', values: '60x599'}
      - {series: 'ratiskv_archive_base_timestamp_seconds{job="archiver", instance="a1", cluster="shop"}', values: '120x569 136800x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 23h
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveGap"}', value: 1}
      - expr: *firing
        eval_time: 35h
        exp_samples: []
      - expr: *firing
        eval_time: 37h
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveBaseTooOld"}', value: 1}
      - expr: *firing
        eval_time: 39h
        exp_samples: []
