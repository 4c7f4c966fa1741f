# promtool test rules alerts.test.yml
# Each input is healthy for ten minutes and faulty afterwards.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x10 0x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastNoLeader"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x31}
      - {series: 'holdfast_cluster_peers', values: 2x31}
      - {series: 'holdfast_cluster_peers_up', values: 2x10 1x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastPeerDown"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x31}
      - {series: 'up', values: 1x10 0x20}
      - {series: 'holdfast_cluster_term', values: 1x10}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastNodeDown"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x31}
      - {series: 'holdfast_cluster_leader_changes_total', values: 0x10 1+1x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastFrequentElections"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x31}
      - {series: 'holdfast_cluster_replication_lag', values: 5x10 5000x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastReplicationLag"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x31}
      - {series: 'holdfast_store_quota_used_bytes', values: 10x10 90x20}
      - {series: 'holdfast_store_quota_bytes', values: 100x31}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastQuotaNearlyFull"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x31}
      - {series: 'holdfast_disk_full', values: 0x10 1x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastDiskFull"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x31}
      - {series: 'holdfast_disk_stalls_total', values: 0x10 1+1x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastDiskStalls"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x31}
      - {series: 'holdfast_store_request_seconds_count{outcome="overloaded"}', values: 0x10 100+100x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastRequestsFailing"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x31}
      - {series: 'holdfast_state_compared_total{equal="no"}', values: 0x10 1x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastReplicasDiffer"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x10}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastAbsent"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_cluster_has_leader', values: 1x41}
      - {series: 'holdfast_certificate_remaining_seconds{kind="node"}', values: 2600000x10 2500000x19 -1x10}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastCertificateExpiring"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="HoldfastCertificateExpired"}', value: 1}]
