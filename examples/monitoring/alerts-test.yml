# Unit tests of alerts.yml: promtool test rules alerts-test.yml
# Each expectation lists all alerts that fire at that time, so a wrong alert fails the test too. A series has one value per minute.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: two healthy clusters; one is idle, has a reader, no TLS and long intervals
    interval: 1m
    input_series:
      - &up {series: 'up{job="cadastre",instance="a"}', values: 1x240}
      - &leader {series: 'cadastre_raft_leader{job="cadastre",instance="a"}', values: 1x240}
      - {series: 'cadastre_tls_expiry_seconds{job="cadastre",instance="a"}', values: 2500000x240}
      - {series: 'cadastre_raft_term{job="cadastre",instance="a"}', values: 1+1x5 6x234}
      - {series: 'cadastre_intents_open{job="cadastre",instance="a"}', values: 3x240}
      - {series: 'cadastre_intents_unsettled{job="cadastre",instance="a"}', values: 0x240}
      - {series: 'cadastre_calls_errors_total{job="cadastre",instance="a",op="get_status",code="NOT_FOUND"}', values: 0+6000x240}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="UNSAFE_SETTING"}', values: 1x240}
      - &eu_up {series: 'up{job="cadastre-eu",instance="x"}', values: 1x240}
      - &eu_leader {series: 'cadastre_raft_leader{job="cadastre-eu",instance="x"}', values: 1x240}
      - {series: 'up{job="cadastre-eu",instance="reader"}', values: 1x240}
      - {series: 'cadastre_raft_leader{job="cadastre-eu",instance="reader"}', values: 0x240}
      - {series: 'cadastre_backup_confirmed_seconds{job="cadastre-eu",instance="reader"}', values: -1x240}
      - {series: 'cadastre_backup_confirmed_seconds{job="cadastre-eu",instance="x"}', values: 1700000000x240}
      - {series: 'cadastre_backup_interval_seconds{job="cadastre-eu",instance="x"}', values: 86400x240}
      - {series: 'cadastre_backup_age_seconds{job="cadastre-eu",instance="x"}', values: 70000+60x240}
      - {series: 'cadastre_archive_interval_seconds{job="cadastre-eu",instance="x"}', values: 3600x240}
      - {series: 'cadastre_archive_lag_seconds{job="cadastre-eu",instance="x"}', values: 0+60x60 0+60x60}
      - {series: 'cadastre_tls_expiry_seconds{job="cadastre-eu",instance="x"}', values: 0x240}
      - {series: 'up{job="node",instance="x"}', values: 0x240}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS[4h])', eval_time: 4h, exp_samples: []}

  - name: a job with another name
    interval: 1m
    input_series:
      - {series: 'up{job="metadata",instance="a"}', values: 1x10}
      - {series: 'cadastre_raft_leader{job="metadata",instance="a"}', values: 1x10}
    promql_expr_test:
      - expr: &firing sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreNotMonitored"}'}
          - {value: 1, labels: '{alertname="CadastreNotMonitored",job="metadata"}'}

  - name: a dead follower fires one alert, and a partitioned one another
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'up{job="cadastre",instance="b"}', values: 1 0x29 1x20}
      - {series: 'cadastre_raft_follower_silent_seconds{job="cadastre",instance="a",member="m2"}', values: 0+60x50}
      - {series: 'cadastre_raft_follower_lag_entries{job="cadastre",instance="a",member="m2"}', values: 0+5000x50}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="MEMBER_UNREACHABLE"}', values: 1x50}
      - *eu_up
      - *eu_leader
      - {series: 'cadastre_raft_follower_silent_seconds{job="cadastre-eu",instance="x",member="m3"}', values: 0x20 60+60x5 0x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - expr: *firing
        eval_time: 20m
        exp_samples: [{value: 1, labels: '{alertname="CadastreMasterDown",job="cadastre",instance="b"}'}]
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreMasterDown",job="cadastre",instance="b"}'}
          - {value: 1, labels: '{alertname="CadastreMemberUnreachable",job="cadastre-eu",member="m3"}'}
      - expr: *firing
        eval_time: 35m
        exp_samples: [{value: 1, labels: '{alertname="CadastreMemberUnreachable",job="cadastre",member="m2"}'}]
    alert_rule_test:
      - alertname: CadastreMasterDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: cadastre, instance: b, severity: warning}
            exp_annotations:
              summary: "cadastre: Prometheus cannot scrape b."
              runbook: docs/operating/alerts.md#cadastremasterdown

  - name: the leader is hidden from Prometheus, then lost, then all masters are down; another cluster has a leader
    interval: 1m
    input_series:
      - {series: 'up{job="cadastre",instance="a"}', values: 0x30}
      - {series: 'up{job="cadastre",instance="b"}', values: 1x20 0x9}
      - {series: 'cadastre_raft_leader{job="cadastre",instance="b"}', values: 0x20 stale}
      - {series: 'cadastre_health_ready{job="cadastre",instance="b"}', values: 1x10 0x9 stale}
      - *eu_up
      - *eu_leader
      - {series: 'cadastre_health_ready{job="cadastre-eu",instance="x"}', values: 1x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: [{value: 1, labels: '{alertname="CadastreMasterDown",job="cadastre",instance="a"}'}]
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreMasterDown",job="cadastre",instance="a"}'}
          - {value: 1, labels: '{alertname="CadastreNoLeader",job="cadastre"}'}
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreMasterDown",job="cadastre",instance="a"}'}
          - {value: 1, labels: '{alertname="CadastreMasterDown",job="cadastre",instance="b"}'}
          - {value: 1, labels: '{alertname="CadastreNoLeader",job="cadastre"}'}

  - name: followers follow a leader that does not serve
    interval: 1m
    input_series:
      - *up
      - {series: 'cadastre_raft_leader{job="cadastre",instance="a"}', values: 0x5}
      - {series: 'cadastre_health_ready{job="cadastre",instance="a"}', values: 1x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: [{value: 1, labels: '{alertname="CadastreNoLeader",job="cadastre"}'}]}

  - name: two leaders, and an epoch conflict
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_raft_leader{job="cadastre",instance="b"}', values: 1x20}
      - *eu_up
      - *eu_leader
      - {series: 'cadastre_health_warnings{job="cadastre-eu",instance="x",code="EPOCH_CONFLICT"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreSplitBrain",job="cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreSplitBrain",job="cadastre-eu"}'}

  - name: m2 is stuck one entry behind, m3 is slow, m4 is stuck far behind and holds the log
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_raft_follower_stalled{job="cadastre",instance="a",member="m2"}', values: 1x20}
      - {series: 'cadastre_raft_follower_lag_entries{job="cadastre",instance="a",member="m2"}', values: 1x20}
      - {series: 'cadastre_raft_follower_stalled{job="cadastre",instance="a",member="m3"}', values: 0x20}
      - {series: 'cadastre_raft_follower_lag_entries{job="cadastre",instance="a",member="m3"}', values: 5000x20}
      - {series: 'cadastre_raft_follower_stalled{job="cadastre",instance="a",member="m4"}', values: 1x20}
      - {series: 'cadastre_raft_follower_lag_entries{job="cadastre",instance="a",member="m4"}', values: 2000000x20}
      - {series: 'cadastre_raft_log_held_entries{job="cadastre",instance="a",member="m4"}', values: 2000000x20}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="MEMBER_STALLED"}', values: 2x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreFollowerStuck",job="cadastre",member="m2"}'}
          - {value: 1, labels: '{alertname="CadastreFollowerLagging",job="cadastre",member="m3"}'}
          - {value: 1, labels: '{alertname="CadastreFollowerStuck",job="cadastre",member="m4"}'}
          - {value: 1, labels: '{alertname="CadastreMemberAway",job="cadastre",member="m4"}'}

  - name: an overloaded cluster
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_raft_term{job="cadastre",instance="a"}', values: 1+1x10}
      - {series: 'cadastre_process_start_seconds{job="cadastre",instance="a"}', values: 0+60x10}
      - {series: 'cadastre_store_write_stalled{job="cadastre",instance="a"}', values: 1x10}
      - {series: 'cadastre_calls_errors_total{job="cadastre",instance="a",op="rename",code="BUSY"}', values: 0+600x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreElections",job="cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreMasterRestarting",job="cadastre",instance="a"}'}
          - {value: 1, labels: '{alertname="CadastreWritesStalled",job="cadastre",instance="a"}'}
          - {value: 1, labels: '{alertname="CadastreCallsRefused",job="cadastre",code="BUSY"}'}

  - name: a disk fills up
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_disk_free_bytes{job="cadastre",instance="a"}', values: 11x19 9x19 1x19}
      - {series: 'cadastre_disk_used_bytes{job="cadastre",instance="a"}', values: 89x19 91x19 99x19}
      - {series: 'cadastre_disk_low{job="cadastre",instance="a"}', values: 0x39 1x19}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="DISK_LOW"}', values: 0x39 1x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 19m, exp_samples: []}
      - {expr: *firing, eval_time: 39m, exp_samples: [{value: 1, labels: '{alertname="CadastreDiskFilling",job="cadastre",instance="a"}'}]}
      - {expr: *firing, eval_time: 59m, exp_samples: [{value: 1, labels: '{alertname="CadastreDiskLow",job="cadastre",instance="a"}'}]}

  - name: certificates with 20 days left, with 2 days left, expired, and rejected
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_tls_expiry_seconds{job="cadastre",instance="a"}', values: 1728000x20}
      - {series: 'cadastre_tls_expiry_seconds{job="cadastre",instance="b"}', values: 172800x20}
      - {series: 'cadastre_tls_expiry_seconds{job="cadastre",instance="c"}', values: -60x20}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="CERTIFICATE_EXPIRING"}', values: 1x20}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="CERTIFICATE_REJECTED"}', values: 1x20}
    promql_expr_test:
      - expr: sum without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreCertificateExpiring",instance="a",severity="warning"}'}
          - {value: 1, labels: '{alertname="CadastreCertificateExpiring",instance="b",severity="critical"}'}
          - {value: 1, labels: '{alertname="CadastreCertificateExpiring",instance="c",severity="critical"}'}
          - {value: 1, labels: '{alertname="CadastreHealthWarning",code="CERTIFICATE_REJECTED",severity="warning"}'}

  - name: the callers of two masters use a token that expires soon, until it is revoked
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_token_expiry_seconds{job="cadastre",instance="a"}', values: 864000x20 0x9}
      - {series: 'cadastre_token_expiry_seconds{job="cadastre",instance="b"}', values: 864000x20 0x9}
      - {series: 'cadastre_token_expiry_seconds{job="cadastre",instance="c"}', values: 0x30}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="TOKEN_EXPIRING"}', values: 1x20 0x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: [{value: 1, labels: '{alertname="CadastreTokenExpiring",job="cadastre"}'}]}
      - {expr: *firing, eval_time: 30m, exp_samples: []}

  - name: an audit log drops lines once
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_audit_lines_dropped_total{job="cadastre",instance="a"}', values: 0x9 500x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 10m, exp_samples: [{value: 1, labels: '{alertname="CadastreAuditLinesDropped",job="cadastre",instance="a"}'}]}
      - {expr: *firing, eval_time: 30m, exp_samples: []}

  - name: no backup was ever made, across a change of leader; another cluster has no repository
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_backup_confirmed_seconds{job="cadastre",instance="b"}', values: 0x99 -1x99}
      - {series: 'cadastre_backup_confirmed_seconds{job="cadastre",instance="a"}', values: -1x101 0x97}
      - {series: 'cadastre_backup_interval_seconds{job="cadastre",instance="a"}', values: 600x199}
      - {series: 'cadastre_backup_age_seconds{job="cadastre",instance="a"}', values: -1x111 660+60x87}
      - *eu_up
      - *eu_leader
      - {series: 'cadastre_backup_interval_seconds{job="cadastre-eu",instance="x"}', values: 0x199}
      - {series: 'cadastre_backup_confirmed_seconds{job="cadastre-eu",instance="x"}', values: -1x199}
    promql_expr_test:
      - {expr: *firing, eval_time: 59m, exp_samples: []}
      - expr: *firing
        eval_time: 3h
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreBackupMissing",job="cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreBackupsOff",job="cadastre-eu"}'}

  - name: the repository breaks, and comes back with a gap in the archive
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_backup_confirmed_seconds{job="cadastre",instance="a"}', values: 1700000000x90}
      - {series: 'cadastre_backup_interval_seconds{job="cadastre",instance="a"}', values: 1200x90}
      - {series: 'cadastre_backup_age_seconds{job="cadastre",instance="a"}', values: 0+60x60 0x29}
      - {series: 'cadastre_archive_interval_seconds{job="cadastre",instance="a"}', values: 5x90}
      - {series: 'cadastre_archive_lag_seconds{job="cadastre",instance="a"}', values: 0+60x60 0x29}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="BACKUP_FAILING"}', values: 1x60 0x29}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="BACKUP_OVERDUE"}', values: 0x40 1x19 0x29}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="LOG_ARCHIVE_INCOMPLETE"}', values: 0 0 1x88}
    promql_expr_test:
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreArchiveLagging",job="cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreBackupFailing",job="cadastre"}'}
      - expr: *firing
        eval_time: 60m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreArchiveLagging",job="cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreBackupFailing",job="cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreBackupOverdue",job="cadastre"}'}
      - {expr: *firing, eval_time: 80m, exp_samples: [{value: 1, labels: '{alertname="CadastreArchiveGap",job="cadastre"}'}]}

  - name: failing stores; a former leader keeps an open breaker
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_events_failing{job="cadastre",instance="a"}', values: 1x20}
      - {series: 'cadastre_sync_schedule_late_seconds{job="cadastre",instance="a"}', values: 0+60x20}
      - {series: 'cadastre_intents_unsettled{job="cadastre",instance="a"}', values: 1x20}
      - {series: 'cadastre_ufs_breaker_open{job="cadastre",instance="a",mount="/lake"}', values: 1x20}
      - {series: 'cadastre_ufs_errors_total{job="cadastre",instance="a",op="status"}', values: 5+1x20}
      - {series: 'cadastre_ufs_breaker_open{job="cadastre",instance="b",mount="/recovered"}', values: 1x20}
      - {series: 'cadastre_ufs_errors_total{job="cadastre",instance="b",op="status"}', values: 5x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreEventsFailing",job="cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreScheduleLate",job="cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreStoreDown",job="cadastre",mount="/lake"}'}
          - {value: 1, labels: '{alertname="CadastreUnsettledChange",job="cadastre"}'}

  - name: partial failures; each raises one alert
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_fitness_problems{job="cadastre",instance="a",check="volume"}', values: 0x20}
      - {series: 'cadastre_fitness_problems{job="cadastre",instance="b",check="volume"}', values: 1x20}
      - {series: 'cadastre_fitness_problems{job="cadastre",instance="c",check="store"}', values: 2x20}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="a",code="SLOW_COMMITS"}', values: 1x20}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="b",code="MASTER_UNFIT"}', values: 1x20}
      - {series: 'cadastre_health_warnings{job="cadastre",instance="c",code="STORE_UNUSABLE"}', values: 2x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreMasterUnfit",job="cadastre",instance="b",check="volume"}'}
          - {value: 1, labels: '{alertname="CadastreSlowCommits",job="cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreStoreUnusable",job="cadastre",instance="c",check="store"}'}

  - name: no master can use a store
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'cadastre_fitness_problems{job="cadastre",instance="a",check="store"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreStoreUnusable",severity="warning"}'}
          - {value: 1, labels: '{alertname="CadastreStoreUnusable",severity="critical"}'}

  - name: one of two gateways is down, and then both
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'up{job="gateway-cadastre",instance="g"}', values: 0x20}
      - {series: 'up{job="gateway-cadastre",instance="h"}', values: 1x10 0x10}
      - {series: 'cadastre_gateway_ready{job="gateway-cadastre",instance="h"}', values: 1x10 stale}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreGatewayDown",severity="warning"}'}
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {value: 2, labels: '{alertname="CadastreGatewayDown",severity="warning"}'}
          - {value: 1, labels: '{alertname="CadastreGatewayDown",severity="critical"}'}

  - name: gateways; one is healthy and refuses unsupported calls, one is down, and one has lost the masters
    interval: 1m
    input_series:
      - *up
      - *leader
      - {series: 'up{job="gateway-cadastre-eu",instance="g"}', values: 1x20}
      - {series: 'cadastre_gateway_ready{job="gateway-cadastre-eu",instance="g"}', values: 1x20}
      - {series: 'cadastre_gateway_responses_total{job="gateway-cadastre-eu",instance="g",status="501"}', values: 0+60x20}
      - {series: 'up{job="gateway-cadastre",instance="down"}', values: 0x20}
      - {series: 'up{job="gateway-cadastre",instance="lost"}', values: 1x20}
      - {series: 'cadastre_gateway_ready{job="gateway-cadastre",instance="lost"}', values: 0x20}
      - {series: 'cadastre_gateway_responses_total{job="gateway-cadastre",instance="lost",status="503"}', values: 0+60x20}
      - {series: 'cadastre_gateway_key_file_problems{job="gateway-cadastre",instance="lost"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CadastreGatewayDown",job="gateway-cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreGatewayDown",job="gateway-cadastre",instance="down"}'}
          - {value: 1, labels: '{alertname="CadastreGatewayDown",job="gateway-cadastre",instance="lost"}'}
          - {value: 1, labels: '{alertname="CadastreGatewayErrors",job="gateway-cadastre"}'}
          - {value: 1, labels: '{alertname="CadastreGatewayKeyFile",job="gateway-cadastre"}'}
