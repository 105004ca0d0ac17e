// The metrics of the process, the node and its cluster.
#include <array>

#include "broker/http/families/family.h"
#include "protocol/base/version.h"

namespace sluice::broker::metrics {
namespace {

MetricFamily build_info(const FamilySource&) {
  MetricFamily family{"sluice_build_info", "Always 1; the version is a label.", kGauge, {}};
  add_sample(family, {{"version", kVersion}}, 1);
  return family;
}

MetricFamily space_of(const std::optional<storage::DiskSpace>& disk, const char* name, const char* help) {
  MetricFamily family{name, help, kGauge, {}};
  if (!disk) return family;
  add_sample(family, {{"kind", "free"}}, static_cast<double>(disk->free_bytes));
  add_sample(family, {{"kind", "total"}}, static_cast<double>(disk->total_bytes));
  return family;
}

MetricFamily disk_space(const FamilySource& source) {
  return space_of(source.node.disk, "sluice_disk_bytes", "The data directory's disk.");
}

MetricFamily journal_disk_space(const FamilySource& source) {
  return space_of(source.node.journal_disk, "sluice_journal_disk_bytes",
                  "The journals' disk: the same one, unless journal_dir names another.");
}

MetricFamily telemetry_space(const FamilySource& source) {
  MetricFamily family{
      "sluice_telemetry_bytes", "The disk space of logs, spans and metrics: used, and the budget.", kGauge, {}};
  std::uint64_t used = 0;
  for (const ShardSnapshot& one : source.node.shards) used += one.shard.telemetry_bytes;
  add_sample(family, {{"kind", "used"}}, static_cast<double>(used));
  add_sample(family, {{"kind", "budget"}}, static_cast<double>(source.node.telemetry_budget_bytes));
  return family;
}

MetricFamily cluster_nodes(const FamilySource& source) {
  MetricFamily family{
      "sluice_cluster_node_up", "1 if this node has a connection to that member of the cluster.", kGauge, {}};
  for (const ClusterHealth::Member& member : source.node.cluster.members)
    add_sample(family, {{"node", std::to_string(member.row.id.value)}}, member.down ? 0 : 1);
  return family;
}

MetricFamily cluster_groups(const FamilySource& source) {
  MetricFamily family{
      "sluice_cluster_groups_lacking", "Raft groups that lack a leader, a replica in sync, or failover.", kGauge, {}};
  const ClusterHealth& cluster = source.node.cluster;
  if (cluster.groups == 0) return family;
  add_sample(family, {{"what", "leader"}}, cluster.without_leader);
  add_sample(family, {{"what", "replica"}}, cluster.lacking_replicas);
  add_sample(family, {{"what", "failover"}}, cluster.without_failover);
  return family;
}

MetricFamily problems(const FamilySource& source) {
  MetricFamily family{"sluice_problem", "1 for each problem that `sluice status` shows.", kGauge, {}};
  for (const Problem& problem : source.node.problems)
    add_sample(family,
               {{"code", problem.code},
                {"subject", problem.public_subject()},
                {"severity", std::string(problem.severity_name())}},
               1);
  return family;
}

/// One figure of the node.
struct NodeMetric {
  const char* name;
  const char* help;
  MetricType type;
  double (*value)(const FamilySource&);
};

#define SLUICE_OF_NODE(expression) [](const FamilySource& n) -> double { return static_cast<double>(expression); }

constexpr std::array kNodeMetrics{
    NodeMetric{"process_cpu_seconds_total", "CPU time, user and system.", kCounter,
               SLUICE_OF_NODE(n.process.cpu_seconds)},
    NodeMetric{"process_resident_memory_bytes", "Resident memory.", kGauge, SLUICE_OF_NODE(n.process.resident_bytes)},
    NodeMetric{"process_start_time_seconds", "When the process began, since 1970.", kGauge,
               SLUICE_OF_NODE(n.process.start_time_seconds)},
    NodeMetric{"sluice_shards", "Shards of the node.", kGauge, SLUICE_OF_NODE(n.node.shards.size())},
    NodeMetric{"sluice_topics", "Topics of clients.", kGauge, SLUICE_OF_NODE(n.node.topics)},
    NodeMetric{"sluice_partitions", "Partitions of clients' topics.", kGauge, SLUICE_OF_NODE(n.node.partitions)},
    NodeMetric{"sluice_producers", "Idempotent producers that are remembered.", kGauge,
               SLUICE_OF_NODE(n.node.producers)},
    NodeMetric{"sluice_producers_limit", "Idempotent producers beyond which new ones wait.", kGauge,
               SLUICE_OF_NODE(n.node.max_producers)},
    NodeMetric{"sluice_group_lag_other_records",
               "Lag of the consumer groups and topics that sluice_group_lag_records leaves out, as there are too many.",
               kGauge, SLUICE_OF_NODE(n.node.groups.other_records)},
    NodeMetric{"sluice_service_taken_over_total", "Instances that a newer registration took from a connection.",
               kCounter, SLUICE_OF_NODE(n.node.registry.taken_over)},
    NodeMetric{"sluice_lock_sessions", "Sessions of the cluster.", kGauge, SLUICE_OF_NODE(n.node.locks.sessions)},
    NodeMetric{"sluice_locks_held", "Keys that a session holds.", kGauge, SLUICE_OF_NODE(n.node.locks.locks)},
    NodeMetric{"sluice_lock_sessions_expired_total", "Sessions that this node has ended for their TTL or a check.",
               kCounter, SLUICE_OF_NODE(n.node.locks.expired)},
    NodeMetric{"sluice_log_lines_dropped_total", "Lines of the log that were lost because nobody took them in time.",
               kCounter, SLUICE_OF_NODE(n.node.dropped_log_lines)},
};

#undef SLUICE_OF_NODE

}  // namespace

void list_node_families(Families& all) {
  all.insert(all.end(),
             {build_info, disk_space, journal_disk_space, telemetry_space, cluster_nodes, cluster_groups, problems});
  for (const NodeMetric& metric : kNodeMetrics)
    all.emplace_back([&metric](const FamilySource& source) {
      MetricFamily family{metric.name, metric.help, metric.type, {}};
      add_sample(family, {}, metric.value(source));
      return family;
    });
}

}  // namespace sluice::broker::metrics
