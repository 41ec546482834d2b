# alerts.yml -- alert rules for Prometheus; docs/monitoring.md explains how to use them.
#
# The labels `job` and `instance` come from the scrape configuration.  `zkserver health` and the console report the
# condition of each rule too, with the same threshold.  The annotation `runbook` names a page of the manual.
groups:
  - name: paddock
    rules:
      - alert: ServerDown
        expr: up{job="paddock"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook: cannot-join.md
      - alert: NoLeader
        expr: sum by (job, namespace, service) (paddock_server_state{state=~"leader|standalone"}) < 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Nobody leads the ensemble: clients cannot write"
          runbook: cannot-join.md, or lost-quorum.md if a majority is permanently lost
      - alert: TwoLeaders
        expr: sum by (job, namespace, service) (paddock_server_state{state="leader"}) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Two servers lead, and both may be accepting writes"
          runbook: lost-quorum.md
      - alert: QuorumAtRisk
        expr: paddock_quorum_at_risk == 1 and synced_followers < quorum_size - 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "One more voter that fails stops the ensemble: bring the missing ones back"
          runbook: cannot-join.md
      - alert: LearnerLags
        expr: paddock_learner_lag_seconds > 5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Server {{ $labels.server }} acknowledges writes {{ $value }} s late: look at its disk and network"
      - alert: ElectionsRepeat
        expr: increase(looking_count[1h]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lost its leader several times within an hour"
          runbook: troubleshooting.md
      - alert: SlowFsync
        expr: histogram_quantile(0.99, rate(paddock_fsync_duration_seconds_bucket[10m])) > 0.1 and
          increase(paddock_fsync_duration_seconds_count[10m])
          - ignoring (le) increase(paddock_fsync_duration_seconds_bucket{le="0.1"}[10m]) >= 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of the log on {{ $labels.instance }} is slow: 1 % of syncs take {{ $value }} s or more"
      - alert: RequestsWait
        expr: outstanding_requests > 500
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Requests come to {{ $labels.instance }} faster than they are answered"
      - alert: DiskSpaceLow
        expr: paddock_disk_space_level >= 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is running out of space: its log says how to free some"
          runbook: operations.md
      - alert: DiskFills
        expr: paddock_disk_space_level == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full or will be soon: `zkserver health` shows the time left"
          runbook: operations.md
      - alert: LogLost
        expr: paddock_log_lost == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost its log and accepts no writes: run zkcli backup before a restart"
          runbook: operations.md
      - alert: ArchiveLags
        expr: archive_lag_seconds > (paddock_archive_lag_limit_seconds > 0) or archive_failing_seconds > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Changes on {{ $labels.instance }} have not been archived for {{ $value | humanizeDuration }}"
      - alert: TreeFillsMemory
        expr: paddock_tree_memory_bytes > 0.8 * (paddock_tree_memory_limit_bytes > 0)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The znodes on {{ $labels.instance }} take over 80 % of their memory: delete some, or add memory"
          runbook: full-tree.md
      - alert: TreeIsFull
        expr: increase(paddock_tree_full_refusals_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes, because the znodes have no more memory"
          runbook: full-tree.md
      - alert: SequenceNumbersRunOut
        expr: paddock_sequence_number_max > 0.75 * 2147483647
        labels: {severity: warning}
        annotations:
          summary: "A znode on {{ $labels.instance }} has used over 75 % of its sequence numbers: `zkserver health` names it"
      - alert: WatchesFillMemory
        expr: max_over_time(paddock_watch_memory_bytes[5m]) > 0.8 * paddock_watch_memory_limit_bytes
        labels: {severity: warning}
        annotations:
          summary: "Watches on {{ $labels.instance }} use over 80 % of their memory: find the client with zkcli sessions"
      - alert: CertificateExpires
        expr: (paddock_certificate_expiry_timestamp_seconds > 0) - time() < 30 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.key }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook: tls.md
      - alert: SecurityFileUnusable
        expr: paddock_security_file_unusable == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use a changed certificate or JAAS file: zkserver health gives the cause"
          runbook: tls.md
      - alert: WrongPasswords
        expr: increase(paddock_wrong_passwords_total[10m]) > 10
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} receives wrong passwords: its log has the addresses and users"
      - alert: ClientsAreStuck
        expr: paddock_stuck_clients > 0
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} are in a reconnect loop: `zkserver health` has the cause and the solution"
          runbook: troubleshooting.md
      - alert: DataDiffers
        expr: digest_mismatches_count > 0
        labels: {severity: critical}
        annotations:
          summary: "The data of {{ $labels.instance }} differs from that of the others"
          runbook: recovery.md
      - alert: FilesRunOut
        expr: open_file_descriptor_count > 0.8 * (paddock_open_files_limit > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will soon refuse clients: raise its limit of open files"
