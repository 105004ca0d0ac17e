# Prometheus' rules for Sluice. Name this file in `rule_files`, and scrape each cluster as one job whose name begins with
# `sluice`. Each node reports the whole cluster, so the rules join the nodes of a job. They need Prometheus 2.42.
# The severities are error, warning and notice. docs/operate/alerts.md maps them to those of PagerDuty.
groups:
  - name: sluice
    rules:
      # This covers all problems without a rule below. The error of one node is a warning at the others.
      # node_replaced waits a minute more, because a node without replicas has it during a restart.
      - alert: SluiceProblem
        expr: |
          max by (job, code, subject, severity) (sluice_problem{severity="error", code!="groups_without_leader"})
          or on (job, code, subject)
          max by (job, code, subject, severity) (sluice_problem{
            code!~"groups_without_leader|nodes_down|replicas_behind|service_without_instances|transaction_stuck",
            code!~"queue_lost|queue_dead|queue_no_workers|queue_long_running|queue_retention|queue_limit"})
          unless on (job, code, subject)
          (sluice_problem{code="node_replaced"} unless on (job, code, subject) sluice_problem offset 1m)
        for: 1m
        annotations:
          summary: "{{ $labels.code }} {{ $labels.subject }}: `sluice status` says what to do"
      - alert: SluiceIsUnreachable
        expr: max by (job) (up{job=~"sluice.*"}) == 0
        for: 1m
        labels: {severity: error}
        annotations:
          summary: "no process of {{ $labels.job }} serves its metrics"
      - alert: SluicePartitionsAreNotServed
        expr: max by (job) (sluice_problem{code="groups_without_leader"})
        for: 30s
        labels: {severity: error}
        annotations:
          summary: "some partitions have no leader. `sluice cluster status` shows which nodes are down"
      - alert: SluiceNodeIsDown
        expr: |
          min by (job, node) (sluice_cluster_node_up) == 0 unless on (job) sluice_problem{code="groups_without_leader"}
          unless on (job, node) label_replace(sluice_problem{code="node_replaced"}, "node", "$1", "subject", "(.*)")
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "node {{ $labels.node }} is down, or can't be reached. Stop no other node meanwhile"
      - alert: SluiceGroupLacksAReplica
        expr: max by (job) (sluice_cluster_groups_lacking{what="replica"}) > 0 unless on (job) sluice_problem{code=~"nodes_down|disk_full"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} Raft groups have a replica that is not in sync"
      - alert: SluiceBalancingIsStillPaused
        expr: max by (job) (sluice_cluster_balance_paused) > max by (job) (sluice_cluster_balanced)
        for: 1d
        labels: {severity: notice}
        annotations:
          summary: "the cluster has not been balanced for a day. `sluice cluster balance --resume` ends the pause"
      # A problem of the same subject that tells more about the cause replaces a symptom. keep_firing_for covers a restart.
      - alert: SluiceGatewayProblem
        expr: |
          max by (job, code, subject, severity) (
            sluice_gateway_problem{code!~"route_failing|webhook_failing"} or on (job, subject) sluice_gateway_problem)
          unless on (subject) sluice_problem{code=~"service_without_instances|policy_without_instances|split_without_instances"}
        for: 30s
        keep_firing_for: 1m
        annotations:
          summary: "{{ $labels.code }} {{ $labels.subject }}: `sluice gateway status` says what to do"
      # Gateways of release 0.3.0 only count their problems.
      - alert: SluiceGatewayProblem
        expr: max by (job, code) (sluice_gateway_problems unless on (job, code) sluice_gateway_problem) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.code }}: `sluice gateway status` says what to do"
      - alert: SluiceGatewayIsDown
        expr: up{job=~"sluice-gateway.*"} == 0 and on (job) up == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the gateway {{ $labels.instance }} does not serve its metrics"

  - name: sluice-applications
    rules:
      - alert: ConsumerGroupIsBehind
        expr: max by (job, group, topic) (sluice_group_lag_records > 10000 and delta(sluice_group_lag_records[10m]) >= 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.group }} has {{ $value }} unprocessed records of {{ $labels.topic }}"
      - alert: ServiceHasNoInstance
        expr: |
          max by (job, service) (sluice_service_instances{state="up"}) == 0
          unless on (job, service) label_replace(sluice_problem{code="service_crash_loop"}, "service", "$1", "subject", "(.*)")
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "no instance of {{ $labels.service }} is up"
      - alert: TransactionIsStuck
        expr: max by (job) (sluice_transaction_oldest_seconds) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "a transaction has been open for {{ $value }} s; `sluice transaction list` names it"

  - name: sluice-queues
    rules:
      - alert: QueueHasLostJobs
        expr: max by (job, subject) (sluice_problem{code="queue_lost"})
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} has lost jobs. Publish them again, and set keep or raise retention.bytes"
      - alert: QueueHasNewDeadJobs
        expr: max by (job, queue) (sluice_queue_jobs{state="dead"}) > 0 unless on (job, queue) sluice_queue_muted
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.queue }} has dead jobs. Peek at them, and then redrive or purge them"
      - alert: QueueHasNoWorker
        expr: sluice_queue_oldest_seconds{state="ready"} > 300 and on (job, queue) sluice_queue_workers == 0 unless on (job, queue) sluice_queue_muted
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.queue }} has ready jobs. Start a worker"
      - alert: JobRunsForAnHour
        expr: sluice_queue_oldest_seconds{state="running"} > 3600 unless on (job, queue) sluice_queue_muted
        labels: {severity: warning}
        annotations:
          summary: "A worker of {{ $labels.queue }} may hang. Stop it, and give the queue a timeout"
      - alert: QueueDelaysRetention
        expr: sluice_queue_held_bytes > 0 unless on (job, queue) sluice_queue_muted
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.queue }} keeps old records. Let workers finish its jobs, or purge them"
      - alert: QueueHasStoppedReading
        expr: max by (job, subject) (sluice_problem{code="queue_limit"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} has reached a limit. `sluice queue describe` names the cure"
