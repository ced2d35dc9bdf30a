# Which alerts of alerts.yaml fire in which incident, for 'promtool test rules'. AlertRulesIT runs it where promtool is installed.
#
# A sample a minute: '1x9' is ten samples of 1, 'stale _x9' ten minutes without any. Each test lists all alerts that fire.
rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: all members die and come back
    interval: 1m
    input_series:
      - {series: 'up{job="kv", instance="n1"}', values: '1x9 0x29 1x9'}
      - {series: 'ratiskv_member_info{job="kv", instance="n1"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x29 0x9'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x29 0x9'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n1"}', values: '3x9 stale _x29 stale _x9'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n1"}', values: '3x9 stale _x29 3x9'}
      - {series: 'up{job="kv", instance="n2"}', values: '1x9 0x29 1x9'}
      - {series: 'ratiskv_member_info{job="kv", instance="n2"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n2"}', values: '0x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n2"}', values: '0x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n2"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n2"}', values: 'stale _x9 stale _x29 3x9'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n2"}', values: '3x9 stale _x29 3x9'}
      - {series: 'up{job="kv", instance="n3"}', values: '1x9 0x29 1x9'}
      - {series: 'ratiskv_member_info{job="kv", instance="n3"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n3"}', values: '0x9 stale _x29 0x9'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n3"}', values: '0x9 stale _x29 0x9'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n3"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n3"}', values: 'stale _x9 stale _x29 stale _x9'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n3"}', values: '3x9 stale _x29 3x9'}
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="RatisKvNoLeader"}', value: 1}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvMemberDown"}', value: 3}
          - {labels: '{alertname="RatisKvNoLeader"}', value: 1}
      - expr: *firing
        eval_time: 39m
        exp_samples:
          - {labels: '{alertname="RatisKvMemberDown"}', value: 3}
          - {labels: '{alertname="RatisKvNoLeader"}', value: 1}
      - expr: *firing
        eval_time: 42m
        exp_samples: []
  - name: two of three members die, the leader among them
    interval: 1m
    input_series:
      - {series: 'up{job="kv", instance="n1"}', values: '1x9 0x19 1x9'}
      - {series: 'ratiskv_member_info{job="kv", instance="n1"}', values: '1x9 stale _x19 1x9'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x19 0x9'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x19 0x9'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x19 1x9'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n1"}', values: '3x9 stale _x19 stale _x9'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n1"}', values: '3x9 stale _x19 3x9'}
      - {series: 'up{job="kv", instance="n2"}', values: '1x9 0x19 1x9'}
      - {series: 'ratiskv_member_info{job="kv", instance="n2"}', values: '1x9 stale _x19 1x9'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n2"}', values: '0x9 stale _x19 0x9'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n2"}', values: '0x9 stale _x19 0x9'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n2"}', values: '1x9 stale _x19 1x9'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n2"}', values: 'stale _x9 stale _x19 stale _x9'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n2"}', values: '3x9 stale _x19 3x9'}
      - {series: 'up{job="kv", instance="n3"}', values: '1x9 1x19 1x9'}
      - {series: 'ratiskv_member_info{job="kv", instance="n3"}', values: '1x9 1x19 1x9'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n3"}', values: '0x9 0x19 1x9'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n3"}', values: '0x9 0x19 1x9'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n3"}', values: '1x9 0x19 1x9'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n3"}', values: 'stale _x9 stale _x19 3x9'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n3"}', values: '3x9 3x19 3x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="RatisKvNoLeader"}', value: 1}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvMemberDown"}', value: 2}
          - {labels: '{alertname="RatisKvNoLeader"}', value: 1}
      - expr: *firing
        eval_time: 32m
        exp_samples: []
  - name: only Prometheus does not reach the leader
    interval: 1m
    input_series:
      - {series: 'up{job="kv", instance="n1"}', values: '1x9 0x29 1x9'}
      - {series: 'ratiskv_member_info{job="kv", instance="n1"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x29 1x9'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n1"}', values: '3x9 stale _x29 3x9'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n1"}', values: '3x9 stale _x29 3x9'}
      - {series: 'up{job="kv", instance="n2"}', values: '1x9 1x29 1x9'}
      - {series: 'ratiskv_member_info{job="kv", instance="n2"}', values: '1x9 1x29 1x9'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n2"}', values: '0x9 0x29 0x9'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n2"}', values: '0x9 0x29 0x9'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n2"}', values: '1x9 1x29 1x9'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n2"}', values: 'stale _x9 stale _x29 stale _x9'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n2"}', values: '3x9 3x29 3x9'}
      - {series: 'up{job="kv", instance="n3"}', values: '1x9 1x29 1x9'}
      - {series: 'ratiskv_member_info{job="kv", instance="n3"}', values: '1x9 1x29 1x9'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n3"}', values: '0x9 0x29 0x9'}
      - {series: 'ratiskv_raft_leader_state{job="kv", instance="n3"}', values: '0x9 0x29 0x9'}
      - {series: 'ratiskv_raft_known_leader_state{job="kv", instance="n3"}', values: '1x9 1x29 1x9'}
      - {series: 'ratiskv_raft_reachable_members{job="kv", instance="n3"}', values: 'stale _x9 stale _x29 stale _x9'}
      - {series: 'ratiskv_raft_voting_members{job="kv", instance="n3"}', values: '3x9 3x29 3x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="RatisKvMemberDown"}', value: 1}
      - expr: *firing
        eval_time: 42m
        exp_samples: []
  - name: a cluster that is taken out of service is forgotten
    interval: 1m
    input_series:
      - {series: 'up{job="kv", instance="n1"}', values: '1x9 stale _x19'}
      - {series: 'ratiskv_member_info{job="kv", instance="n1"}', values: '1x9 stale _x19'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n1"}', values: '1x9 stale _x19'}
      - {series: 'up{job="other", instance="x"}', values: '0x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples: []
      - expr: *firing
        eval_time: 29m
        exp_samples: []
  - name: the leader changes four times in a few minutes
    interval: 1m
    input_series:
      - {series: 'ratiskv_raft_leader_changes_total{job="kv", instance="n1"}', values: '5x19 5+1x4 9x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 19m
        exp_samples: []
      - expr: *firing
        eval_time: 27m
        exp_samples:
          - {labels: '{alertname="RatisKvLeaderChangesOften"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
  - name: three changes of the leader are a rolling restart
    interval: 50s
    input_series:
      - {series: 'ratiskv_raft_leader_changes_total{job="kv", instance="n1"}', values: '5x19 5+1x3 8x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 24m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples: []
      - expr: *firing
        eval_time: 26m
        exp_samples: []
      - expr: *firing
        eval_time: 27m
        exp_samples: []
  - name: a member catches up for long
    interval: 1m
    input_series:
      - {series: 'ratiskv_member_ready_state{job="kv", instance="n1"}', values: '1x9 0x29 1x29'}
      - {series: 'ratiskv_member_draining_state{job="kv", instance="n1"}', values: '0x69'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvMemberNotReady"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
  - name: a member that stops is not ready on purpose
    interval: 1m
    input_series:
      - {series: 'ratiskv_member_ready_state{job="kv", instance="n1"}', values: '1x9 0x29 1x29'}
      - {series: 'ratiskv_member_draining_state{job="kv", instance="n1"}', values: '0x9 1x29 0x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 25m
        exp_samples: []
  - name: a member does not come nearer
    interval: 1m
    input_series:
      - {series: 'ratiskv_raft_apply_lag_entries{job="kv", instance="n1"}', values: '3x9 5000x29 3x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvApplyLag"}', value: 1}
      - expr: *firing
        eval_time: 41m
        exp_samples: []
  - name: no snapshot is taken
    interval: 1m
    input_series:
      - {series: 'ratiskv_raft_unsnapshotted_entries{job="kv", instance="n1"}', values: '100x9 3000000x29 100x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvSnapshotTooOld"}', value: 1}
      - expr: *firing
        eval_time: 41m
        exp_samples: []
  - name: snapshots fail
    interval: 1m
    input_series:
      - {series: 'ratiskv_raft_failed_snapshots_total{job="kv", instance="n1"}', values: '0x19 0+1x6 6x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 19m
        exp_samples: []
      - expr: *firing
        eval_time: 27m
        exp_samples:
          - {labels: '{alertname="RatisKvSnapshotsFail"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
  - name: a file is damaged
    interval: 1m
    input_series:
      - {series: 'ratiskv_raft_damaged_snapshots_total{job="kv", instance="n1"}', values: '0x9 1x20'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="RatisKvDamagedFile"}', value: 1}
  - name: a damaged store and kept writes are reported until the operator has acted
    interval: 1m
    input_series:
      - {series: 'ratiskv_member_damaged_store_state{job="kv", instance="n1"}', values: '0x9 1x19 0x9'}
      - {series: 'ratiskv_member_kept_writes_state{job="kv", instance="n2"}', values: '0x9 1x19 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 28m
        exp_samples:
          - {labels: '{alertname="RatisKvStoreDamaged"}', value: 1}
          - {labels: '{alertname="RatisKvLostWritesKept"}', value: 1}
      - expr: *firing
        eval_time: 35m
        exp_samples: []
  - name: two members differ, a third decides, and the outvoted member is replaced
    interval: 1m
    input_series:
      - {series: 'ratiskv_compare_undecided_state{job="kv", instance="n1"}', values: '0x9 1x9 0x29'}
      - {series: 'ratiskv_compare_outvoted_state{job="kv", instance="n1", peer="n1"}', values: '0x49'}
      - {series: 'ratiskv_compare_outvoted_state{job="kv", instance="n1", peer="n2"}', values: '0x19 1x9 0x19'}
      - {series: 'ratiskv_compare_undecided_state{job="kv", instance="n2"}', values: '0x9 1x9 0x29'}
      - {series: 'ratiskv_compare_outvoted_state{job="kv", instance="n2", peer="n1"}', values: '0x49'}
      - {series: 'ratiskv_compare_outvoted_state{job="kv", instance="n2", peer="n2"}', values: '0x19 1x9 0x19'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvNoMajorityAgrees"}', value: 1}
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvMemberDiffers"}', value: 1}
      - expr: count by (peer) (ALERTS{alertname="RatisKvMemberDiffers"})
        eval_time: 25m
        exp_samples:
          - {labels: '{peer="n2"}', value: 1}
      - expr: *firing
        eval_time: 35m
        exp_samples: []
  - name: a member has another history, first unknown to the others and then beyond the reach of Prometheus
    interval: 1m
    input_series:
      - {series: 'ratiskv_member_history_id{job="kv", instance="n1"}', values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN 7x9 stale _x28'}
      - {series: 'ratiskv_member_history_id{job="kv", instance="n2"}', values: '42x49'}
      - {series: 'ratiskv_member_other_histories_members{job="kv", instance="n2"}', values: '0x29 1x9 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvTwoClusters"}', value: 1}
      - expr: *firing
        eval_time: 25m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="RatisKvTwoClusters"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
  - name: a restore is accepted after twenty minutes, which a member that is cut off does not learn
    interval: 1m
    input_series:
      - {series: 'ratiskv_member_unaccepted_restore_state{job="kv", instance="n1"}', values: '1x19 0x19'}
      - {series: 'ratiskv_member_unaccepted_restore_state{job="kv", instance="n2"}', values: '1x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvRestoreNotAccepted"}', value: 1}
      - expr: *firing
        eval_time: 25m
        exp_samples: []
  - name: a member is cut off, so it is not compared and its own findings are outdated
    interval: 1m
    input_series:
      - {series: 'ratiskv_compare_hash_age_seconds{job="kv", instance="n1", peer="n1"}', values: '1x49'}
      - {series: 'ratiskv_compare_hash_age_seconds{job="kv", instance="n1", peer="n3"}', values: '3000+60x29 1x19'}
      - {series: 'ratiskv_compare_hash_age_seconds{job="kv", instance="n3", peer="n1"}', values: '3000+60x29 1x19'}
      - {series: 'ratiskv_compare_rows_age_seconds{job="kv", instance="n1", peer="n1"}', values: '600x49'}
      - {series: 'ratiskv_compare_rows_age_seconds{job="kv", instance="n1", peer="n3"}', values: '603600+60x39 1x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="RatisKvMemberNotCompared"}', value: 1}
      - expr: *firing
        eval_time: 28m
        exp_samples:
          - {labels: '{alertname="RatisKvMemberNotCompared"}', value: 1}
          - {labels: '{alertname="RatisKvRowsNotCompared"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
  - name: leases end late
    interval: 1m
    input_series:
      - {series: 'ratiskv_lease_lateness_seconds{job="kv", instance="n1"}', values: '0x9 40x29 0x29'}
      - {series: 'ratiskv_lease_expired_leases_total{job="kv", instance="n1"}', values: '0+1x70'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="RatisKvLeasesLate"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
  - name: more comes than a member takes
    interval: 1m
    input_series:
      - {series: 'ratiskv_transport_refused_requests_total{job="kv", instance="n1", code="OVERLOADED"}', values: '0x9 0+600x29 17400x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvOverload"}', value: 1}
      - expr: *firing
        eval_time: 50m
        exp_samples: []
  - name: a disk syncs slowly, then nobody writes
    interval: 1m
    input_series:
      - {series: 'ratis_log_sync_seconds{job="kv", instance="n1", quantile="0.99"}', values: '0.3x9 0.3x29 0.3x29'}
      - {series: 'ratis_log_syncs_total{job="kv", instance="n1"}', values: '5x9 5+600x29 17405x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvFsyncSlow"}', value: 1}
      - expr: *firing
        eval_time: 50m
        exp_samples: []
  - name: a disk hangs
    interval: 1m
    input_series:
      - {series: 'ratiskv_raft_unfinished_log_write_seconds{job="kv", instance="n1"}', values: '0x9 0+60x9 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="RatisKvLogWriteHangs"}', value: 1}
      - expr: *firing
        eval_time: 22m
        exp_samples: []
  - name: writes take long
    interval: 1m
    input_series:
      - {series: 'ratiskv_transport_request_seconds_bucket{job="kv", instance="n1", kind="write", le="0.5"}', values: '0+60x10 600+0x29 600+60x30'}
      - {series: 'ratiskv_transport_request_seconds_bucket{job="kv", instance="n1", kind="write", le="1"}', values: '0+60x10 600+60x29 2340+60x30'}
      - {series: 'ratiskv_transport_request_seconds_bucket{job="kv", instance="n1", kind="write", le="+Inf"}', values: '0+60x10 600+60x29 2340+60x30'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RatisKvWritesSlow"}', value: 1}
      - expr: *firing
        eval_time: 55m
        exp_samples: []
  - name: a disk fills up, step by step
    interval: 1m
    input_series:
      - {series: 'ratiskv_storage_free_disk_bytes{job="kv", instance="n1"}', values: '524288000x9 157286400x9 83886080x9 524288000x9'}
      - {series: 'ratiskv_storage_required_disk_bytes{job="kv", instance="n1"}', values: '104857600x39'}
      - {series: 'ratiskv_storage_total_disk_bytes{job="kv", instance="n1"}', values: '1048576000x39'}
      - {series: 'ratiskv_storage_critical_state{job="kv", instance="n1"}', values: '0x24 1x4 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="RatisKvDiskNearlyFull"}', value: 1}
      - expr: *firing
        eval_time: 23m
        exp_samples:
          - {labels: '{alertname="RatisKvDiskFull"}', value: 1}
          - {labels: '{alertname="RatisKvDiskNearlyFull"}', value: 1}
      - expr: *firing
        eval_time: 28m
        exp_samples:
          - {labels: '{alertname="RatisKvDiskCritical"}', value: 1}
          - {labels: '{alertname="RatisKvDiskFull"}', value: 1}
          - {labels: '{alertname="RatisKvDiskNearlyFull"}', value: 1}
      - expr: *firing
        eval_time: 31m
        exp_samples: []
  - name: the quota is reached
    interval: 1m
    input_series:
      - {series: 'ratiskv_storage_used_bytes{job="kv", instance="n1"}', values: '50x9 90x9 100x9 50x9'}
      - {series: 'ratiskv_storage_quota_bytes{job="kv", instance="n1"}', values: '100x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="RatisKvQuotaNearlyReached"}', value: 1}
      - expr: *firing
        eval_time: 23m
        exp_samples:
          - {labels: '{alertname="RatisKvQuotaNearlyReached"}', value: 1}
          - {labels: '{alertname="RatisKvQuotaReached"}', value: 1}
      - expr: *firing
        eval_time: 31m
        exp_samples: []
  - name: without a quota nothing is near it
    interval: 1m
    input_series:
      - {series: 'ratiskv_storage_used_bytes{job="kv", instance="n1"}', values: '50x39'}
      - {series: 'ratiskv_storage_quota_bytes{job="kv", instance="n1"}', values: '0x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 39m
        exp_samples: []
  - name: the store holds writes up
    interval: 1m
    input_series:
      - {series: 'ratiskv_storage_stalled_state{job="kv", instance="n1"}', values: '0x9 1x29 0x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvStoreStalls"}', value: 1}
      - expr: *firing
        eval_time: 41m
        exp_samples: []
  - name: one clock goes ahead
    interval: 1m
    input_series:
      - {series: 'ratiskv_member_wall_clock_seconds{job="kv", instance="n1"}', values: '0+60x69'}
      - {series: 'ratiskv_member_wall_clock_seconds{job="kv", instance="n2"}', values: '0+60x9 630+60x29 2400+60x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvClockSkew"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
  - name: an upgrade stays half done
    interval: 1m
    input_series:
      - {series: 'ratiskv_member_info{job="kv", instance="n1", version="1"}', values: '1x9 stale _x129'}
      - {series: 'ratiskv_member_info{job="kv", instance="n1", version="2"}', values: '_x10 1x129'}
      - {series: 'ratiskv_member_info{job="kv", instance="n2", version="1"}', values: '1x99 stale _x39'}
      - {series: 'ratiskv_member_info{job="kv", instance="n2", version="2"}', values: '_x100 1x39'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n1"}', values: '1x139'}
      - {series: 'up{job="kv", instance="n1"}', values: '1x139'}
    promql_expr_test:
      - expr: *firing
        eval_time: 60m
        exp_samples: []
      - expr: *firing
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="RatisKvVersionsMixed"}', value: 1}
      - expr: *firing
        eval_time: 105m
        exp_samples: []
  - name: a change reaches no member for an hour, and another application's StatefulSet is outdated for good
    interval: 1m
    input_series:
      - {series: 'ratiskv_member_info{job="kv", instance="n1", namespace="shop", pod="my-kv-0"}', values: '1x79'}
      - {series: 'ratiskv_raft_ready_leader_state{job="kv", instance="n1"}', values: '1x79'}
      - {series: 'up{job="kv", instance="n1"}', values: '1x79'}
      - {series: 'kube_statefulset_status_replicas{namespace="shop", statefulset="my-kv"}', values: '3x79'}
      - {series: 'kube_statefulset_status_replicas_updated{namespace="shop", statefulset="my-kv"}', values: '3x9 0x59 1 2 3x7'}
      - {series: 'kube_statefulset_status_replicas{namespace="shop", statefulset="other"}', values: '3x79'}
      - {series: 'kube_statefulset_status_replicas_updated{namespace="shop", statefulset="other"}', values: '0x79'}
    promql_expr_test:
      - expr: *firing
        eval_time: 35m
        exp_samples: []
      - expr: *firing
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="RatisKvRollOutPending"}', value: 1}
      - expr: *firing
        eval_time: 75m
        exp_samples: []
  - name: a topic discards messages for ten minutes, until a queue is bound
    interval: 1m
    input_series:
      - {series: 'ratiskv_queue_unrouted_age_seconds{job="kv", instance="n1", topic="events"}', values: '0x9 60+60x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="RatisKvTopicDiscards"}', value: 1}
      - expr: *firing
        eval_time: 30m
        exp_samples: []
  - name: a revocation withholds an empty queue, until the grant is restored
    interval: 1m
    input_series:
      - {series: 'ratiskv_queue_withheld_messages{job="kv", instance="n1", queue="news", topic="events"}', values: '_x9 0x19 stale'}
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="RatisKvQueueWithheld"}', value: 1}
      - expr: *firing
        eval_time: 32m
        exp_samples: []
  - name: a poisonous message becomes a dead letter, and nobody takes either queue
    interval: 1m
    input_series:
      - {series: 'ratiskv_queue_dead_messages{job="kv", instance="n1", queue="orders"}', values: '0x69'}
      - {series: 'ratiskv_queue_dead_messages{job="kv", instance="n1", queue="orders.dead"}', values: '0x9 1x39 0x19'}
      - {series: 'ratiskv_queue_oldest_ready_seconds{job="kv", instance="n1", queue="orders"}', values: '0x29 0+60x19 0x19'}
      - {series: 'ratiskv_queue_oldest_ready_seconds{job="kv", instance="n1", queue="orders.dead"}', values: '0x9 0+60x39 0x19'}
      - {series: 'ratiskv_queue_open_consumers{job="kv", instance="n1", queue="orders"}', values: '1x24 0x24 1x19'}
      - {series: 'ratiskv_queue_open_consumers{job="kv", instance="n1", queue="orders.dead"}', values: '0x69'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 28m
        exp_samples:
          - {labels: '{alertname="RatisKvDeadLetters"}', value: 1}
      - expr: *firing
        eval_time: 48m
        exp_samples:
          - {labels: '{alertname="RatisKvDeadLetters"}', value: 1}
          - {labels: '{alertname="RatisKvQueueUnattended"}', value: 1}
      - expr: *firing
        eval_time: 55m
        exp_samples: []
  - name: a group waits for a failed message, and then for its dead letter
    interval: 1m
    input_series:
      - {series: 'ratiskv_queue_held_groups{job="kv", instance="n1", queue="orders"}', values: '1x19 0x9'}
      - {series: 'ratiskv_queue_dead_held_groups{job="kv", instance="n1", queue="orders"}', values: '0x9 1x9 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvGroupsHeld"}', value: 1}
      - expr: *firing
        eval_time: 25m
        exp_samples: []
  - name: old messages that HTTP callers receive without a consumer are not unattended
    interval: 1m
    input_series:
      - {series: 'ratiskv_queue_oldest_ready_seconds{job="kv", instance="n1", queue="orders"}', values: '0+60x39'}
      - {series: 'ratiskv_queue_open_consumers{job="kv", instance="n1", queue="orders"}', values: '0x39'}
      - {series: 'ratiskv_queue_delivered_messages_total{job="kv", instance="n1", queue="orders"}', values: '0+10x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
  - name: old messages that a slow consumer works on are not unattended
    interval: 1m
    input_series:
      - {series: 'ratiskv_queue_oldest_ready_seconds{job="kv", instance="n1", queue="orders"}', values: '0+60x39'}
      - {series: 'ratiskv_queue_open_consumers{job="kv", instance="n1", queue="orders"}', values: '1x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 39m
        exp_samples: []
  - name: a consumer hangs while another one is only slow
    interval: 1m
    input_series:
      - {series: 'ratiskv_queue_oldest_ready_seconds{job="kv", instance="n1", queue="orders"}', values: '0x9 0+60x29 0x9'}
      - {series: 'ratiskv_queue_open_consumers{job="kv", instance="n1", queue="orders"}', values: '1x49'}
      - {series: 'ratiskv_queue_settled_messages_total{job="kv", instance="n1", queue="orders", outcome="done"}', values: '0+5x9 45x29 50+5x9'}
      - {series: 'ratiskv_queue_oldest_ready_seconds{job="kv", instance="n1", queue="reports"}', values: '0+60x49'}
      - {series: 'ratiskv_queue_open_consumers{job="kv", instance="n1", queue="reports"}', values: '1x49'}
      - {series: 'ratiskv_queue_settled_messages_total{job="kv", instance="n1", queue="reports", outcome="done"}', values: '0+1x49'}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="RatisKvQueueStalled"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
  - name: dead letters approach their bound
    interval: 1m
    input_series:
      - {series: 'ratiskv_queue_dead_letters_used_ratio{job="kv", instance="n1", queue="orders"}', values: '0.5x9 0.9x19 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvDeadLettersNearlyFull"}', value: 1}
      - expr: *firing
        eval_time: 35m
        exp_samples: []
  - name: queues fill up
    interval: 1m
    input_series:
      - {series: 'ratiskv_queue_used_ratio{job="kv", instance="n1", queue="orders"}', values: '0.1x9 0.9x29 0.1x9'}
      - {series: 'ratiskv_queue_used_ratio{job="kv", instance="n1", queue="letters"}', values: '0.7x49'}
      - {series: 'ratiskv_queue_all_messages{job="kv", instance="n1"}', values: '10x19 90x19 10x9'}
      - {series: 'ratiskv_queue_allowed_messages{job="kv", instance="n1"}', values: '100x49'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="RatisKvQueueNearlyFull"}', value: 1}
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="RatisKvQueueNearlyFull"}', value: 1}
          - {labels: '{alertname="RatisKvQueuesNearlyFull"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
  - name: a shared limit is nearly reached
    interval: 1m
    input_series:
      - {series: 'ratiskv_limit_used_ratio{job="kv", instance="n1", limit="queues"}', values: '0.7x9 0.9x19'}
      - {series: 'ratiskv_limit_used_ratio{job="kv", instance="n1", limit="prefetch"}', values: '1x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="RatisKvLimitNearlyReached"}', value: 1}
  - name: transactions and sagas wait for a database and for people
    interval: 1m
    input_series:
      - {series: 'ratiskv_transaction_oldest_unfinished_seconds{job="kv", instance="n1"}', values: '0x9 0+60x9 1x29'}
      - {series: 'ratiskv_transaction_damaged_keys{job="kv", instance="n1"}', values: '0x24 1x4 0x19'}
      - {series: 'ratiskv_transaction_stuck_saga_keys{job="kv", instance="n1"}', values: '0x34 3x4 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvTransactionUnfinished"}', value: 1}
      - expr: *firing
        eval_time: 28m
        exp_samples:
          - {labels: '{alertname="RatisKvTransactionDamaged"}', value: 1}
      - expr: *firing
        eval_time: 38m
        exp_samples:
          - {labels: '{alertname="RatisKvSagaStuck"}', value: 1}
      - expr: *firing
        eval_time: 44m
        exp_samples: []
  - name: a team fills its quota and keeps writing
    interval: 1m
    input_series:
      - {series: 'ratiskv_quota_used_ratio{job="kv", instance="n1", holder="role a", resource="bytes"}', values: '0.5x9 0.9x9 1x19 0.1x19'}
      - {series: 'ratiskv_quota_refused_requests_total{job="kv", instance="n1", holder="role a", resource="bytes"}', values: '0x19 0+60x19 1140x19'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="RatisKvQuotaNearlyFull"}', value: 1}
      - expr: *firing
        eval_time: 36m
        exp_samples:
          - {labels: '{alertname="RatisKvQuotaExceeded"}', value: 1}
          - {labels: '{alertname="RatisKvQuotaNearlyFull"}', value: 1}
      - expr: *firing
        eval_time: 50m
        exp_samples: []
  - name: somebody guesses names faster than the audit log is written
    interval: 1m
    input_series:
      - {series: 'ratiskv_audit_lost_events_total{job="kv", instance="n1"}', values: '0x9 500 900x40'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="RatisKvAuditIncomplete"}', value: 1}
      - expr: *firing
        eval_time: 30m
        exp_samples: []
  - name: the queue of an outbox is full, and two instances relay it
    interval: 1m
    input_series:
      - {series: 'ratis_kv_sync_held{job="shop", instance="a", name="orders"}', values: '0x9 40x9 0x9'}
      - {series: 'ratis_kv_sync_held{job="shop", instance="b", name="orders"}', values: '0x9 40x9 0x9'}
      - {series: 'ratis_kv_sync_lag_seconds{job="shop", instance="a", name="orders"}', values: '0x9 10+30x9 0x9'}
      - {series: 'ratis_kv_sync_lag_seconds{job="shop", instance="b", name="orders"}', values: '0x9 10+30x9 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="RatisKvSyncRowsHeld"}', value: 1}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvSyncLag"}', value: 1}
          - {labels: '{alertname="RatisKvSyncRowsHeld"}', value: 1}
      - expr: *firing
        eval_time: 21m
        exp_samples: []
  - name: a set is loaded, and later has no consistent state during a long repair
    interval: 1m
    input_series:
      - {series: 'ratis_kv_sync_consistent_age_seconds{job="shop", instance="a", name="shop"}', values: 'NaN NaN NaN NaN NaN 12x4 30+60x9 12x9'}
      - {series: 'ratis_kv_sync_lag_seconds{job="shop", instance="a", name="shop"}', values: '0x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvSyncCopyOld"}', value: 1}
      - expr: *firing
        eval_time: 22m
        exp_samples: []
  - name: a capture is blocked, then verified and repaired
    interval: 1m
    input_series:
      - {series: 'ratis_kv_sync_blocked{job="shop", instance="a", name="customers"}', values: '0x9 1x9 0x19'}
      - {series: 'ratis_kv_sync_differences{job="shop", instance="a", name="customers"}', values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN 3x9 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvSyncBlocked"}', value: 1}
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvSyncDifferences"}', value: 1}
      - expr: *firing
        eval_time: 35m
        exp_samples: []
  - name: a process restarts long after a rewind, and then its database fails over
    interval: 1m
    input_series:
      - {series: 'ratis_kv_sync_rewinds{job="shop", instance="a", name="orders"}', values: '2x39 stale 0 2x37 3x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 41m
        exp_samples: []
      - expr: *firing
        eval_time: 45m
        exp_samples: []
      - expr: *firing
        eval_time: 72m
        exp_samples: []
      - expr: *firing
        eval_time: 85m
        exp_samples:
          - {labels: '{alertname="RatisKvSyncRewind"}', value: 1}
      - expr: *firing
        eval_time: 115m
        exp_samples: []
  - name: an outbox reports lost messages for two hours, until an operator accepts the loss
    interval: 1m
    input_series:
      - {series: 'ratis_kv_sync_loss{job="shop", instance="a", name="orders"}', values: '0x9 1x119 0x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 125m
        exp_samples:
          - {labels: '{alertname="RatisKvSyncLoss"}', value: 1}
      - expr: *firing
        eval_time: 135m
        exp_samples: []
  - name: the archiver dies, and another one takes over
    interval: 1m
    input_series:
      - {series: 'ratiskv_archive_complete_timestamp_seconds{job="archiver", instance="a1", cluster="shop"}', values: '0+60x9 stale'}
      - {series: 'ratiskv_archive_complete_timestamp_seconds{job="archiver", instance="a2", cluster="shop"}', values: '_x29 0 1800+60x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveStale"}', value: 1}
      - expr: *firing
        eval_time: 35m
        exp_samples: []
  - name: an archiver is scraped before it knows the name of its cluster
    interval: 1m
    input_series:
      - {series: 'ratiskv_archive_complete_timestamp_seconds{job="archiver", instance="a1"}', values: '0 stale'}
      - {series: 'ratiskv_archive_complete_timestamp_seconds{job="archiver", instance="a1", cluster="shop"}', values: '_ 60+60x29'}
    promql_expr_test:
      - expr: *firing
        eval_time: 25m
        exp_samples: []
  - name: an archiver dies without ever having reached its cluster
    interval: 1m
    input_series:
      - {series: 'ratiskv_archive_complete_timestamp_seconds{job="archiver", instance="a1"}', values: '0 0 stale'}
    promql_expr_test:
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveStale"}', value: 1}
  - name: a new archiver never reaches its target
    interval: 1m
    input_series:
      - {series: 'ratiskv_archive_complete_timestamp_seconds{job="archiver", instance="a1", cluster="shop"}', values: '0x19'}
      - {series: 'ratiskv_archive_base_timestamp_seconds{job="archiver", instance="a1", cluster="shop"}', values: '0x19'}
      - {series: 'ratiskv_archive_gap_timestamp_seconds{job="archiver", instance="a1", cluster="shop"}', values: '0x19'}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveStale"}', value: 1}
  - name: the archive has a gap, and the next base takes long
    interval: 1m
    input_series:
      - {series: 'ratiskv_archive_gap_timestamp_seconds{job="archiver", instance="a1", cluster="shop"}', values: '0x4 300x94'}
      - {series: 'ratiskv_archive_restorable{job="archiver", instance="a1", cluster="shop"}', values: '1x4 0x30 stale _x2 0x49 1x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveGap"}', value: 1}
      - expr: *firing
        eval_time: 85m
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveGap"}', value: 1}
          - {labels: '{alertname="RatisKvArchiveNotRestorable"}', value: 1}
      - expr: *firing
        eval_time: 95m
        exp_samples:
          - {labels: '{alertname="RatisKvArchiveGap"}', value: 1}
  - name: a standby with a delay of 20 minutes keeps up, dies, and comes back at another address
    interval: 1m
    input_series:
      - {series: 'up{job="standby", instance="s1"}', values: '1x44 0x29 stale'}
      - {series: 'ratiskv_standby_complete_timestamp_seconds{job="standby", instance="s1", cluster="shop"}', values: '0x19 0+60x24 stale'}
      - {series: 'ratiskv_standby_delay_seconds{job="standby", instance="s1", cluster="shop"}', values: '1200x44 stale'}
      - {series: 'up{job="standby", instance="s2"}', values: '_x80 1x9'}
      - {series: 'ratiskv_standby_complete_timestamp_seconds{job="standby", instance="s2", cluster="shop"}', values: '_x80 3600+60x9'}
      - {series: 'ratiskv_standby_delay_seconds{job="standby", instance="s2", cluster="shop"}', values: '_x80 1200x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 44m
        exp_samples: []
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="RatisKvStandbyLag"}', value: 1}
      - expr: *firing
        eval_time: 78m
        exp_samples:
          - {labels: '{alertname="RatisKvStandbyLag"}', value: 1}
      - expr: *firing
        eval_time: 85m
        exp_samples: []
  - name: one of two standbys is stuck
    interval: 1m
    input_series:
      - {series: 'up{job="standby", instance="s1"}', values: '1x39'}
      - {series: 'ratiskv_standby_complete_timestamp_seconds{job="standby", instance="s1", cluster="shop"}', values: '0+60x39'}
      - {series: 'ratiskv_standby_delay_seconds{job="standby", instance="s1", cluster="shop"}', values: '0x39'}
      - {series: 'up{job="standby", instance="s2"}', values: '1x39'}
      - {series: 'ratiskv_standby_complete_timestamp_seconds{job="standby", instance="s2", cluster="shop"}', values: '60x29 1800+60x9'}
      - {series: 'ratiskv_standby_delay_seconds{job="standby", instance="s2", cluster="shop"}', values: '0x39'}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RatisKvStandbyLag"}', value: 1}
      - expr: *firing
        eval_time: 35m
        exp_samples: []
  - name: the target of a link is full, and then has room again
    interval: 1m
    input_series:
      - {series: 'ratiskv_link_complete_timestamp_seconds{job="link", instance="l1", link="default", source="orders", target="incoming"}', values: '0+60x9 540x19 1800+60x9'}
      - {series: 'ratiskv_link_running{job="link", instance="l1", link="default", source="orders", target="incoming"}', values: '1x9 0x19 1x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="RatisKvLinkBlocked"}', value: 1}
      - expr: *firing
        eval_time: 27m
        exp_samples:
          - {labels: '{alertname="RatisKvLinkBlocked"}', value: 1}
          - {labels: '{alertname="RatisKvLinkLag"}', value: 1}
      - expr: *firing
        eval_time: 32m
        exp_samples: []
  - name: one of two links is blocked, then both die, and one is started again
    interval: 1m
    input_series:
      - {series: 'ratiskv_link_complete_timestamp_seconds{job="link", instance="l1", link="default", source="orders", target="incoming"}', values: '0x19 stale'}
      - {series: 'ratiskv_link_running{job="link", instance="l1", link="default", source="orders", target="incoming"}', values: '0x19 stale'}
      - {series: 'ratiskv_link_complete_timestamp_seconds{job="link", instance="l2", link="default", source="orders", target="incoming"}', values: '0+60x19 stale _x19 2460+60x9'}
      - {series: 'ratiskv_link_running{job="link", instance="l2", link="default", source="orders", target="incoming"}', values: '1x19 stale _x19 1x9'}
    promql_expr_test:
      - expr: *firing
        eval_time: 18m
        exp_samples: []
      - expr: *firing
        eval_time: 37m
        exp_samples:
          - {labels: '{alertname="RatisKvLinkLag"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
