# Prometheus alert rules for a scrape job named etcd. See docs/monitoring.md.
groups:
  - name: kv
    rules:
      - alert: KvNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has no leader"}
      - alert: KvNoCommits
        expr: kv_server_commit_wait_seconds > 15
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has writes that cannot be committed"}
      - alert: KvMemberDown
        expr: up{job="etcd"} == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} is down"}
      - alert: KvFrequentElections
        expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has seen frequent leader changes"}
      - alert: KvSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has a slow disk"}
      - alert: KvStoreAlmostFull
        expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.8
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has used 80% of its quota"}
      - alert: KvMemoryAlmostFull
        expr: kv_store_memory_bytes / (kv_store_memory_limit_bytes > 0) > 0.8
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has used 80% of its memory for keys"}
      - alert: KvAlarm
        expr: etcd_debugging_server_alarms > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} reports an alarm"}
      - alert: KvDiffersFromEtcd
        expr: increase(kv_etcd_comparisons_total{Result!="equal"}[10m]) > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} cannot confirm that it has the same data as etcd"}
      - alert: KvDamagedValues
        expr: increase(kv_values_damaged_total[1h]) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has read damaged values"}
      - alert: KvDataKeyMissing
        expr: kv_data_keys_missing > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} lacks a data key of its secrets"}
      - alert: KvSecretsDue
        expr: max without (instance, pod) (kv_secrets_due) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $value }} secrets are overdue for their rotation, or due within 30 days"}
      - alert: KvAuditLogFailing
        expr: increase(kv_audit_log_dropped_lines_total[15m]) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} could not write lines of its audit log"}
      - alert: KvBackupLate
        expr: kv_backup_age_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} reports a late backup"}
      - alert: KvBackupDamaged
        expr: kv_backup_damaged_snapshots > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} reports damaged snapshots in the backup"}
      - alert: KvCertificateExpiring
        expr: kv_certificate_expiry_timestamp_seconds - time() < clamp_max(kv_certificate_lifetime_seconds / 5, 21 * 86400)
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: the {{ $labels.kind }} certificate {{ $labels.name }} of the {{ $labels.port }} port expires soon"}
      - alert: KvCertificateExpired
        expr: kv_certificate_expiry_timestamp_seconds{kind=~"server|outgoing"} < time()
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }}: the {{ $labels.kind }} certificate of the {{ $labels.port }} port has expired"}
      - alert: KvLoginFailures
        expr: sum by (job) (increase(kv_login_failures_total[10m])) > 20
        labels: {severity: warning}
        annotations: {summary: "The members of {{ $labels.job }} have refused many passwords"}
      - alert: KvIdentityRulesDiffer
        expr: max by (job) (kv_identity_file_hash) != min by (job) (kv_identity_file_hash)
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "The members of {{ $labels.job }} have different identity files"}
      - alert: KvIdentityProblems
        expr: kv_identity_problems > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has an invalid identity file, or cannot read an issuer's keys, its keytab or a domain group"}
      - alert: KvAuxiliaryFailures
        expr: increase(kv_auxiliary_failures_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has a component that keeps failing"}
      - alert: KvTasksUnhealthy
        expr: max by (job, state) (kv_tasks{state=~"overdue|missed|failed|interrupted|unknown"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }} has {{ $value }} scheduled tasks in the state {{ $labels.state }}"}
      - alert: KvFileLimit
        expr: process_open_fds{job="etcd"} / process_max_fds > 0.8
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} is close to its limit of open files"}
