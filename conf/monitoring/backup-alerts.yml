# backup-alerts.yml -- Prometheus alert rules for scheduled backups; docs/monitoring.md explains how to use them.
#
# The servers do not know about these backups, so the metrics come from other exporters, and `zkserver health` has no such check.
# The limit of 26 hours suits a daily backup.  For another schedule, use its longest interval plus two hours.
groups:
  - name: paddock-backup
    rules:
      # From the node exporter's textfile collector.  The value is 0 until the first job succeeds, which can take an hour.
      - alert: BackupOverdue
        expr: time() - paddock_backup_last_success_timestamp_seconds > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The scheduled backup on {{ $labels.instance }} has failed or has not run: check the job's log and its timer"
          runbook: backup.md
      # From kube-state-metrics.  A CronJob has no time of success until a Job succeeds, so its creation time applies.
      - alert: BackupCronJobOverdue
        expr: time() - (kube_cronjob_status_last_successful_time{cronjob=~".*paddock.*-backup"}
          or kube_cronjob_created{cronjob=~".*paddock.*-backup"}) > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The CronJob {{ $labels.namespace }}/{{ $labels.cronjob }} has failed or has not run: check its Jobs and their logs"
          runbook: kubernetes.md
      # The timer is active, by the node exporter's systemd collector, but Prometheus gets no result from that machine.
      - alert: BackupNeverReported
        expr: node_systemd_unit_state{name="paddock-backup.timer", state="active"} == 1
          unless on (instance) paddock_backup_last_success_timestamp_seconds
        for: 26h
        labels: {severity: warning}
        annotations:
          summary: "The backup timer on {{ $labels.instance }} reports no result: check the job's log and its metrics file"
          runbook: monitoring.md
      # Machines with these labels have reported within the last week, and none does now, as after a restore onto new machines.
      - alert: BackupReportsEnded
        expr: count without (instance) (count_over_time(paddock_backup_last_success_timestamp_seconds[7d]))
          unless count without (instance) (paddock_backup_last_success_timestamp_seconds)
        for: 26h
        labels: {severity: warning}
        annotations:
          summary: "No machine reports scheduled backups any more: enable the timer on the present servers"
          runbook: monitoring.md
