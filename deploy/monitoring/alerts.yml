# Prometheus alert rules. Scrape /metrics on every node.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNoLeader
        expr: holdfast_cluster_has_leader == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: This node cannot reach a leader. Start or reconnect a majority of the nodes.
      - alert: HoldfastAbsent
        expr: absent(holdfast_cluster_has_leader)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No node reports metrics. Check the processes or pods, and the scrape configuration.
      - alert: HoldfastPeerDown
        expr: holdfast_cluster_peers_up < holdfast_cluster_peers
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: A member is unreachable from this node. 'holdfast cluster status' names it.
      - alert: HoldfastNodeDown
        expr: up == 0 and last_over_time(holdfast_cluster_term[1d])
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: This node does not answer scrapes. Check its process and log.
      - alert: HoldfastFrequentElections
        expr: increase(holdfast_cluster_leader_changes_total[15m]) > 4
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The leader keeps changing. Check for pauses, slow disks and packet loss.
      - alert: HoldfastReplicationLag
        expr: holdfast_cluster_replication_lag > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: This node lags behind the leader. Check its disk and network.
      - alert: HoldfastQuotaNearlyFull
        expr: holdfast_store_quota_used_bytes / holdfast_store_quota_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The store has used 80% of its quota. Delete keys or raise the quota.
      - alert: HoldfastDiskFull
        expr: holdfast_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk is full, and this node rejects writes. Free some space.
      - alert: HoldfastDiskStalls
        expr: increase(holdfast_disk_stalls_total[10m]) > 2
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Disk operations take more than a second. Move the data to a faster or dedicated disk.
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
      - alert: HoldfastCertificateExpiring
        expr: holdfast_certificate_remaining_seconds < 30 * 86400 > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The certificate of this node or its CA expires within 30 days. Run 'holdfast cluster renew', or ask your CA.
      - alert: HoldfastCertificateExpired
        expr: holdfast_certificate_remaining_seconds <= 0
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: The certificate of this node or its CA has expired, so new connections fail. Run 'holdfast cluster renew', or ask your CA.
