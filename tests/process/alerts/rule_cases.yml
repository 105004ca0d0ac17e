# For `promtool test rules`. Each case counts all firing alerts, so a fault must give exactly one.
rule_files: [../../../packaging/prometheus/alerts.yml]
evaluation_interval: 1m
tests:
  - name: a full disk is one alert, although all nodes report it
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="disk_full",subject="1",severity="error"}', values: 1+0x40}
      - {series: 'sluice_problem{job="sluice",instance="b",code="disk_full",subject="1",severity="warning"}', values: 1+0x40}
      - {series: 'sluice_cluster_groups_lacking{job="sluice",what="replica"}', values: 4+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluiceProblem"}', value: 1}]
  - name: a stuck group
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="group_stuck",subject="g",severity="warning"}', values: 1+0x40}
      - {series: 'sluice_problem{job="sluice",instance="b",code="group_stuck",subject="g",severity="warning"}', values: 1+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluiceProblem"}', value: 1}]
  - name: no node answers
    interval: 1m
    input_series:
      - {series: 'up{job="sluice",instance="a"}', values: 0+0x40}
      - {series: 'up{job="sluice",instance="b"}', values: 0+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluiceIsUnreachable"}', value: 1}]
  - name: two dead nodes
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="groups_without_leader",subject="",severity="error"}', values: 1+0x40}
      - {series: 'sluice_problem{job="sluice",instance="a",code="nodes_down",subject="2",severity="warning"}', values: 1+0x40}
      - {series: 'sluice_cluster_node_up{job="sluice",node="2"}', values: 0+0x40}
      - {series: 'sluice_cluster_node_up{job="sluice",node="3"}', values: 0+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluicePartitionsAreNotServed"}', value: 1}]
  - name: one dead node
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="nodes_down",subject="3",severity="warning"}', values: 1+0x40}
      - {series: 'up{job="sluice",instance="a"}', values: 1+0x40}
      - {series: 'up{job="sluice",instance="c"}', values: 0+0x40}
      - {series: 'sluice_cluster_node_up{job="sluice",instance="a",node="3"}', values: 0+0x40}
      - {series: 'sluice_cluster_node_up{job="sluice",instance="b",node="3"}', values: 0+0x40}
      - {series: 'sluice_cluster_groups_lacking{job="sluice",what="replica"}', values: 4+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluiceNodeIsDown"}', value: 1}]
  - name: a dead node was replaced
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="node_replaced",subject="3",severity="warning"}', values: 1+0x40}
      - {series: 'sluice_cluster_node_up{job="sluice",instance="a",node="3"}', values: 0+0x40}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluiceProblem"}', value: 1}]
  - name: a forgotten pause
    interval: 1m
    input_series:
      - {series: 'sluice_cluster_balance_paused{job="sluice"}', values: 1+0x1450}
      - {series: 'sluice_cluster_balanced{job="sluice"}', values: 0+0x1450}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1445m
        exp_samples: [{labels: '{alertname="SluiceBalancingIsStillPaused"}', value: 1}]
  - name: a replica stays behind
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="replicas_behind",subject="",severity="warning"}', values: 1+0x40}
      - {series: 'sluice_cluster_groups_lacking{job="sluice",what="replica"}', values: 4+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluiceGroupLacksAReplica"}', value: 1}]
  - name: a bad route
    interval: 1m
    input_series:
      - {series: 'sluice_gateway_problems{job="sluice",code="bad_route"}', values: 1+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluiceGatewayProblem"}', value: 1}]
  - name: a route fails at two gateways, which restart
    interval: 1m
    input_series:
      - {series: 'sluice_gateway_problem{job="sluice-gateway",instance="a",code="route_failing",subject="orders",severity="error"}', values: 1+0x34 stale}
      - {series: 'sluice_gateway_problem{job="sluice-gateway",instance="b",code="route_failing",subject="orders",severity="error"}', values: 1+0x34 stale}
    promql_expr_test:
      - expr: count by (alertname, subject) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluiceGatewayProblem",subject="orders"}', value: 1}]
  - name: a route fails for a known reason
    interval: 1m
    input_series:
      - {series: 'sluice_gateway_problem{job="sluice-gateway",instance="a",code="route_failing",subject="orders",severity="error"}', values: 1+0x40}
      - {series: 'sluice_gateway_problem{job="sluice-gateway",instance="a",code="missing_right",subject="orders",severity="error"}', values: 1+0x40}
      - {series: 'sluice_gateway_problems{job="sluice-gateway",code="route_failing"}', values: 1+0x40}
    promql_expr_test:
      - expr: count by (code) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{code="missing_right"}', value: 1}]
  - name: a crash loop explains its effects
    interval: 1m
    input_series:
      - {series: 'sluice_gateway_problem{job="sluice-gateway",instance="a",code="route_failing",subject="orders",severity="error"}', values: 1+0x40}
      - {series: 'sluice_gateway_problem{job="sluice-gateway",instance="a",code="no_instance",subject="orders",severity="error"}', values: 1+0x40}
      - {series: 'sluice_problem{job="sluice",code="service_crash_loop",subject="orders",severity="warning"}', values: 1+0x40}
      - {series: 'sluice_problem{job="sluice",code="service_without_instances",subject="orders",severity="warning"}', values: 1+0x40}
      - {series: 'sluice_service_instances{job="sluice",service="orders",state="up"}', values: 0+0x40}
    promql_expr_test:
      - expr: count by (code) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{code="service_crash_loop"}', value: 1}]
  - name: one of two gateways is dead
    interval: 1m
    input_series:
      - {series: 'up{job="sluice-gateway",instance="a"}', values: 1+0x40}
      - {series: 'up{job="sluice-gateway",instance="b"}', values: 0+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="SluiceGatewayIsDown"}', value: 1}]
  - name: one group falls behind, and another catches up
    interval: 1m
    input_series:
      - {series: 'sluice_group_lag_records{job="sluice",group="a"}', values: 20000+5x40}
      - {series: 'sluice_group_lag_records{job="sluice",group="b"}', values: 20000-5x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="ConsumerGroupIsBehind"}', value: 1}]
  - name: one of two services is down
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="service_without_instances",subject="a",severity="warning"}', values: 1+0x40}
      - {series: 'sluice_service_instances{job="sluice",service="a",state="up"}', values: 0+0x40}
      - {series: 'sluice_service_instances{job="sluice",service="b",state="up"}', values: 1+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="ServiceHasNoInstance"}', value: 1}]
  - name: an old transaction
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="transaction_stuck",subject="",severity="warning"}', values: 1+0x40}
      - {series: 'sluice_transaction_oldest_seconds{job="sluice"}', values: 0+60x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="TransactionIsStuck"}', value: 1}]
  - name: lost jobs
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="queue_lost",subject="q",severity="warning"}', values: 1+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="QueueHasLostJobs"}', value: 1}]
  - name: a dead job alerts until it is redriven
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",code="queue_dead",subject="q",severity="notice"}', values: 1+0x40}
      - {series: 'sluice_queue_jobs{job="sluice",queue="q",state="dead"}', values: 1+0x40}
      - {series: 'sluice_queue_jobs{job="sluice",queue="redriven",state="dead"}', values: 1+0x30 0+0x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="QueueHasNewDeadJobs"}', value: 1}]
  - name: no worker
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="queue_no_workers",subject="q",severity="notice"}', values: 1+0x40}
      - {series: 'sluice_queue_oldest_seconds{job="sluice",queue="q",state="ready"}', values: 301+0x40}
      - {series: 'sluice_queue_workers{job="sluice",queue="q"}', values: 0+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="QueueHasNoWorker"}', value: 1}]
  - name: a long job
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="queue_long_running",subject="q",severity="notice"}', values: 1+0x40}
      - {series: 'sluice_queue_oldest_seconds{job="sluice",queue="q",state="running"}', values: 3601+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="JobRunsForAnHour"}', value: 1}]
  - name: held records
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="queue_retention",subject="q",severity="notice"}', values: 1+0x40}
      - {series: 'sluice_queue_held_bytes{job="sluice",queue="q"}', values: 9+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="QueueDelaysRetention"}', value: 1}]
  - name: a limit
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="queue_limit",subject="q",severity="notice"}', values: 1+0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="QueueHasStoppedReading"}', value: 1}]
  - name: a problem of some seconds is no alert
    interval: 1m
    input_series:
      - {series: 'sluice_problem{job="sluice",instance="a",code="disk_full",subject="1",severity="error"}', values: _x35 1 stale}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: []
