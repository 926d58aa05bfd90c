# Copied from examples/monitoring/alerts.yml by scripts/lib/generate-manifests.
groups:
  - name: cadastre-members
    rules:
      - alert: CadastreNotMonitored
        expr: |
          absent(up{job=~"cadastre(-.+)?"})
          or group by (job) (cadastre_raft_leader{job!~"cadastre(-.+)?"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: No job is named cadastre or cadastre-NAME, or masters are scraped by a job with another name.
          runbook: docs/operating/alerts.md#cadastrenotmonitored
      - alert: CadastreMasterDown
        expr: up{job=~"cadastre(-.+)?"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: Prometheus cannot scrape {{ $labels.instance }}."
          runbook: docs/operating/alerts.md#cadastremasterdown
      - alert: CadastreNoLeader
        expr: |
          group by (job) (up{job=~"cadastre(-.+)?"})
          unless on (job) cadastre_raft_leader == 1
          unless on (job) (cadastre_health_ready == 1 and on (job) up == 0)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader. Writes and linearizable reads fail."
          runbook: docs/operating/alerts.md#cadastrenoleader
      - alert: CadastreSplitBrain
        expr: |
          sum by (job) (cadastre_raft_leader) > 1
          or max by (job) (cadastre_health_warnings{code="EPOCH_CONFLICT"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has several leaders, or masters of different epochs."
          runbook: docs/operating/alerts.md#cadastresplitbrain
      - alert: CadastreMemberUnreachable
        expr: |
          max by (job, member) (cadastre_raft_follower_silent_seconds) > 10
          unless on (job) (
            count by (job) (up == 0) >= count by (job) (cadastre_raft_follower_silent_seconds > 10)
          )
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the leader cannot reach {{ $labels.member }}."
          runbook: docs/operating/alerts.md#cadastrememberunreachable
      - alert: CadastreFollowerStuck
        expr: max by (job, member) (cadastre_raft_follower_stalled) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.member }} is behind the leader and applies no entries."
          runbook: docs/operating/alerts.md#cadastrefollowerstuck
      - alert: CadastreFollowerLagging
        expr: |
          max by (job, member) (
            cadastre_raft_follower_lag_entries > 1000
            unless cadastre_raft_follower_silent_seconds > 10
            unless cadastre_raft_follower_stalled == 1
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.member }} is {{ $value | humanize }} entries behind the leader."
          runbook: docs/operating/alerts.md#cadastrefollowerlagging
      - alert: CadastreMemberAway
        expr: max by (job, member) (cadastre_raft_log_held_entries) > 1000000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the log retains {{ $value | humanize }} entries for {{ $labels.member }}."
          runbook: docs/operating/alerts.md#cadastrememberaway
      - alert: CadastreElections
        expr: max by (job) (changes(cadastre_raft_term[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has frequent elections."
          runbook: docs/operating/alerts.md#cadastreelections
      - alert: CadastreMasterRestarting
        expr: changes(cadastre_process_start_seconds[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.instance }} restarts repeatedly."
          runbook: docs/operating/alerts.md#cadastremasterrestarting
  - name: cadastre-masters
    rules:
      - alert: CadastreMasterUnfit
        expr: cadastre_fitness_problems{check!~"store|disk_space"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.instance }} fails the fitness check {{ $labels.check }}."
          runbook: docs/operating/alerts.md#cadastremasterunfit
      - alert: CadastreSlowCommits
        expr: max by (job) (cadastre_health_warnings{code="SLOW_COMMITS"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: journal entries take a second or more."
          runbook: docs/operating/alerts.md#cadastreslowcommits
      - alert: CadastreDiskFilling
        expr: |
          cadastre_disk_free_bytes / (cadastre_disk_free_bytes + cadastre_disk_used_bytes) < 0.1
          unless cadastre_disk_low == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free."
          runbook: docs/operating/alerts.md#cadastrediskfilling
      - alert: CadastreDiskLow
        expr: cadastre_disk_low == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the disk of {{ $labels.instance }} is nearly full."
          runbook: docs/operating/alerts.md#cadastredisklow
      - alert: CadastreWritesStalled
        expr: cadastre_store_write_stalled == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the inode store of {{ $labels.instance }} stalls writes."
          runbook: docs/operating/alerts.md#cadastrewritesstalled
      - alert: CadastreCallsRefused
        expr: sum by (job, code) (rate(cadastre_calls_errors_total{code=~"BUSY|LOCK_TIMEOUT|INTERNAL|CORRUPT"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} calls per second fail with {{ $labels.code }}."
          runbook: docs/operating/alerts.md#cadastrecallsrefused
      - alert: CadastreAuditLinesDropped
        expr: increase(cadastre_audit_lines_dropped_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.instance }} serves calls that are missing from its audit log."
          runbook: docs/operating/alerts.md#cadastreauditlinesdropped
      - alert: CadastreCertificateExpiring
        expr: cadastre_tls_expiry_seconds < 21 * 86400 >= 3 * 86400
        labels: {severity: warning}
        annotations: &certificate
          summary: "{{ $labels.job }}: the certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: docs/operating/alerts.md#cadastrecertificateexpiring
      - alert: CadastreCertificateExpiring
        expr: cadastre_tls_expiry_seconds < 3 * 86400 != 0
        labels: {severity: critical}
        annotations: *certificate
      - alert: CadastreTokenExpiring
        expr: min by (job) (cadastre_token_expiry_seconds != 0)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: an access token in use expires in {{ $value | humanizeDuration }}."
          runbook: docs/operating/alerts.md#cadastretokenexpiring
      - alert: CadastreHealthWarning
        expr: |
          max by (job, code) (cadastre_health_warnings{
            code!~"MASTER_UNFIT|STORE_UNUSABLE|SLOW_COMMITS",
            code!~"MEMBER_UNREACHABLE|MEMBER_STALLED|EPOCH_CONFLICT|DISK_LOW|CERTIFICATE_EXPIRING|TOKEN_EXPIRING",
            code!~"BACKUP_OVERDUE|BACKUP_FAILING|LOG_ARCHIVE_INCOMPLETE|STORE_EVENTS_FAILING|DOUBTFUL_SETTING|UNSAFE_SETTING"
          }) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} reports {{ $labels.code }}. Run `cadastre health`."
          runbook: docs/operating/alerts.md#cadastrehealthwarning
  - name: cadastre-backups
    rules:
      - alert: CadastreBackupsOff
        expr: count by (job) (cadastre_backup_interval_seconds == 0)
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.job }}: no backup repository is configured on {{ $value }} of the masters."
          runbook: docs/operating/alerts.md#cadastrebackupsoff
      - alert: CadastreBackupMissing
        expr: max by (job) (max_over_time(cadastre_backup_confirmed_seconds[5m])) == 0
        for: 3h
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the leader knows no confirmed backup."
          runbook: docs/operating/alerts.md#cadastrebackupmissing
      - alert: CadastreBackupOverdue
        expr: |
          max by (job) (
            cadastre_backup_age_seconds > 2 * cadastre_backup_interval_seconds
            and cadastre_backup_confirmed_seconds > 0
          )
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the newest confirmed backup is {{ $value | humanizeDuration }} old."
          runbook: docs/operating/alerts.md#cadastrebackupoverdue
      - alert: CadastreBackupFailing
        expr: max by (job) (cadastre_health_warnings{code="BACKUP_FAILING"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: scheduled backups are failing."
          runbook: docs/operating/alerts.md#cadastrebackupfailing
      - alert: CadastreArchiveLagging
        expr: max by (job) (cadastre_archive_lag_seconds > cadastre_archive_interval_seconds + 60)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the log of the last {{ $value | humanizeDuration }} is not archived."
          runbook: docs/operating/alerts.md#cadastrearchivelagging
      - alert: CadastreArchiveGap
        expr: |
          max by (job) (cadastre_health_warnings{code="LOG_ARCHIVE_INCOMPLETE"}) > 0
          unless on (job) cadastre_archive_lag_seconds > cadastre_archive_interval_seconds + 60
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the log archive has a gap that no backup has closed yet."
          runbook: docs/operating/alerts.md#cadastrearchivegap
  - name: cadastre-stores
    rules:
      - alert: CadastreEventsFailing
        expr: max by (job) (cadastre_events_failing) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: store events do not arrive on {{ $value }} of the mounts."
          runbook: docs/operating/alerts.md#cadastreeventsfailing
      - alert: CadastreScheduleLate
        expr: max by (job) (cadastre_sync_schedule_late_seconds) > 600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: a scheduled sync is {{ $value | humanizeDuration }} late."
          runbook: docs/operating/alerts.md#cadastreschedulelate
      - alert: CadastreStoreDown
        expr: |
          max by (job, mount) (
            cadastre_ufs_breaker_open == 1 and on (job, instance) (
              rate(cadastre_ufs_errors_total[5m]) > 0 or rate(cadastre_ufs_breaker_refused_total[5m]) > 0 or cadastre_ufs_stuck > 0
            )
          )
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the store of {{ $labels.mount }} does not respond."
          runbook: docs/operating/alerts.md#cadastrestoredown
      - alert: CadastreStoreUnusable
        expr: cadastre_fitness_problems{check="store"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.instance }} cannot read {{ $value }} of the mounts. Run `cadastre health`."
          runbook: docs/operating/alerts.md#cadastrestoreunusable
      - alert: CadastreStoreUnusable
        expr: max by (job) (cadastre_fitness_problems{check="store"} > 0 and on (job, instance) cadastre_raft_leader == 1)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the leader cannot read {{ $value }} of the mounts. Their syncs and changes fail."
          runbook: docs/operating/alerts.md#cadastrestoreunusable
      - alert: CadastreUnsettledChange
        expr: max by (job) (cadastre_intents_unsettled) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the outcome of a change in a store is unknown, and its paths stay locked."
          runbook: docs/operating/alerts.md#cadastreunsettledchange
  - name: cadastre-gateways
    rules:
      - alert: CadastreGatewayDown
        expr: up{job=~"gateway-cadastre(-.+)?"} unless on (job, instance) cadastre_gateway_ready == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.instance }} is down, or cannot reach the masters."
          runbook: docs/operating/alerts.md#cadastregatewaydown
      - alert: CadastreGatewayDown
        expr: group by (job) (up{job=~"gateway-cadastre(-.+)?"}) unless on (job) cadastre_gateway_ready == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: no gateway is ready. Requests of S3 clients fail."
          runbook: docs/operating/alerts.md#cadastregatewaydown
      - alert: CadastreGatewayErrors
        expr: |
          sum by (job) (rate(cadastre_gateway_responses_total{status=~"50[03]"}[5m]))
          > 0.05 * sum by (job) (rate(cadastre_gateway_responses_total[5m]))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: more than 5 % of the requests fail with 500 or 503."
          runbook: docs/operating/alerts.md#cadastregatewayerrors
      - alert: CadastreGatewayKeyFile
        expr: max by (job) (cadastre_gateway_key_file_problems) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the key file has a problem."
          runbook: docs/operating/alerts.md#cadastregatewaykeyfile
