# promtool test rules alerts.test.yml
# Each input is healthy for ten minutes and faulty afterwards.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems{job="a",instance="n1",kind="partition-no-owner",severity="error"}', values: 0x10 2x10 0x10}
      - {series: 'holdfast_problems{job="a",instance="n2",kind="partition-no-owner",severity="error"}', values: 0x10 1x10 0x10}
      - {series: 'holdfast_problems{job="b",instance="n3",kind="partition-no-owner",severity="error"}', values: 0x32}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - {expr: count(ALERTS), eval_time: 15m, exp_samples: [{value: 1}]}
      - {expr: ALERTS, eval_time: 25m, exp_samples: []}
    alert_rule_test:
      - eval_time: 15m
        alertname: HoldfastErrors
        exp_alerts:
          - exp_labels: {job: a, kind: partition-no-owner, severity: critical}
            exp_annotations:
              summary: "Problems of kind partition-no-owner: 2. Run 'holdfast status' for details and repairs."
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems{job="a",instance="n1",kind="unchecked",severity="warning"}', values: 0x10 2x10 0x10}
      - {series: 'holdfast_problems{job="a",instance="n2",kind="unchecked",severity="warning"}', values: 0x10 1x10 0x10}
      - {series: 'holdfast_problems{job="b",instance="n3",kind="unchecked",severity="warning"}', values: 0x32}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - {expr: count(ALERTS), eval_time: 15m, exp_samples: [{value: 1}]}
      - {expr: ALERTS, eval_time: 25m, exp_samples: []}
    alert_rule_test:
      - eval_time: 15m
        alertname: HoldfastWarnings
        exp_alerts:
          - exp_labels: {job: a, kind: unchecked, severity: warning}
            exp_annotations:
              summary: "Problems of kind unchecked: 2. Run 'holdfast status' for details and repairs."
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems', values: 0x31}
      - {series: 'up', values: 1x10 0x20}
      - {series: 'holdfast_cluster_term', values: 1x10}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastNodeDown"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems', values: 0x31}
      - {series: 'holdfast_cluster_leader_changes_total', values: 0x10 1+1x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastFrequentElections"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems', values: 0x31}
      - {series: 'holdfast_store_request_seconds_count{outcome="overloaded"}', values: 0x10 100+100x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastRequestsFailing"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems', values: 0x31}
      - {series: 'holdfast_state_compared_total{equal="no"}', values: 0x10 1x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastReplicasDiffer"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems', values: 0x10}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastAbsent"}', value: 1}]
  # n1 is idle, n2 lags but advances, and n3 stops.
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems', values: 0x31}
      - {series: 'holdfast_cluster_replication_lag{instance="n1"}', values: 0x31}
      - {series: 'holdfast_log_last{instance="n1"}', values: 7x31}
      - {series: 'holdfast_cluster_replication_lag{instance="n2"}', values: 3x31}
      - {series: 'holdfast_log_last{instance="n2"}', values: 0+9x31}
      - {series: 'holdfast_cluster_replication_lag{instance="n3"}', values: 0x10 1x20}
      - {series: 'holdfast_log_last{instance="n3"}', values: 0+9x10 90x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="HoldfastFollowerStuck",instance="n3"}', value: 1}]
  # Cluster a loses one node and then the other, while b stays healthy.
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems{job="a",instance="n1",kind="no-leader",severity="error"}', values: 0x10 stale}
      - {series: 'holdfast_problems{job="a",instance="n2",kind="no-leader",severity="error"}', values: 0x20 stale _x10 0x10}
      - {series: 'holdfast_problems{job="b",instance="n3",kind="no-leader",severity="error"}', values: 0x45}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}
      - expr: ALERTS
        eval_time: 25m
        exp_samples: [{labels: 'ALERTS{alertname="HoldfastAbsent",alertstate="firing",job="a",severity="critical"}', value: 1}]
      - {expr: ALERTS, eval_time: 35m, exp_samples: []}
  # An upgrade changes a pod's label, and a node with its own label stops. The cluster still reports.
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems{job="a",instance="n1",controller_revision_hash="1"}', values: 0x10 stale}
      - {series: 'holdfast_problems{job="a",instance="n1",controller_revision_hash="2"}', values: _x12 0x20}
      - {series: 'holdfast_problems{job="a",instance="n2",zone="east"}', values: 0x10 stale}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 30m, exp_samples: []}
  # Clusters that share a job differ in their namespace, or in the label "cluster".
  - interval: 1m
    input_series:
      - {series: 'holdfast_problems{job="a",namespace="x",cluster="east"}', values: 0x30}
      - {series: 'holdfast_problems{job="a",namespace="x",cluster="west"}', values: 0x10 stale}
      - {series: 'holdfast_problems{job="a",namespace="y",cluster="east"}', values: 0x10 stale}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="HoldfastAbsent",alertstate="firing"})', eval_time: 25m, exp_samples: [{value: 2}]}
  # Prometheus has never reached a node.
  - interval: 1m
    input_series:
      - {series: 'up{job="a"}', values: 0x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="HoldfastAbsent"}', value: 1}]
