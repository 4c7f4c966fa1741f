# A copy of deploy/monitoring/alerts.yml, written by verification/kubernetes/copy-rules.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: holdfast
spec:
  groups:
    - name: holdfast
      rules:
        - alert: HoldfastErrors
          expr: max without (instance, pod) (holdfast_problems{severity="error"}) > 0
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: "Problems of kind {{ $labels.kind }}: {{ $value }}. Run 'holdfast status' for details and repairs."
        - alert: HoldfastWarnings
          expr: max without (instance, pod) (holdfast_problems{severity="warning"}) > 0
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: "Problems of kind {{ $labels.kind }}: {{ $value }}. Run 'holdfast status' for details and repairs."
        # Nodes with the same job, namespace, kubernetes_namespace and cluster labels count as one cluster.
        # If Prometheus also scrapes a cluster that still reports, the alert for the silent one ends after a day.
        - alert: HoldfastAbsent
          expr: >-
            (count by (job, namespace, kubernetes_namespace, cluster) (last_over_time(holdfast_problems[1d]))
            unless count by (job, namespace, kubernetes_namespace, cluster) (holdfast_problems))
            or on () absent(holdfast_problems)
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: No node of this cluster reports its problems. Check the processes or pods, and the scrape configuration.
        - alert: HoldfastNodeDown
          expr: up == 0 and last_over_time(holdfast_cluster_term[1d])
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: This node does not answer scrapes. Check its process and log.
        - alert: HoldfastFollowerStuck
          expr: holdfast_cluster_replication_lag > 0 and changes(holdfast_log_last[2m]) == 0
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: "Node {{ $labels.instance }} is behind the leader and stores no new entries. Its log names the cause."
        - alert: HoldfastFrequentElections
          expr: increase(holdfast_cluster_leader_changes_total[15m]) > 4
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: The leader keeps changing. Check for pauses, slow disks and packet loss.
        - alert: HoldfastRequestsFailing
          expr: sum without (operation, outcome) (rate(holdfast_store_request_seconds_count{outcome=~"unavailable|indeterminate|overloaded"}[2m])) > 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Requests fail on this node. Check the load and the cluster status.
        - alert: HoldfastReplicasDiffer
          expr: sum without (equal) (increase(holdfast_state_compared_total{equal="no"}[1h])) > 0
          for: 0s
          labels: {severity: critical}
          annotations:
            summary: Replicas have different data. The leader's log names the nodes to replace.
