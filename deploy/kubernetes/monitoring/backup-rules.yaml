# Needs kube-state-metrics.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: holdfast-backup
spec:
  groups:
    - name: holdfast-backup
      rules:
        - alert: HoldfastBackupOld
          expr: >-
            time() - max by (namespace) (kube_cronjob_status_last_successful_time{cronjob="holdfast-backup"}
            or kube_cronjob_created{cronjob="holdfast-backup"}) > 26 * 3600
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: No backup has succeeded for 26 hours. Check the jobs of the CronJob holdfast-backup.
