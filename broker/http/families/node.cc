// The metrics of the process, the node and its cluster.
#include <algorithm>
#include <array>

#include "broker/core/cluster/cluster_words.h"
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

MetricFamily archive_age(const FamilySource& source) {
  MetricFamily family{
      "sluice_archive_age_seconds",
      "The age of the archive's newest exact point, or else of its first attempt. Only a node with an archive has it.",
      kGauge,
      {}};
  if (const auto age = source.node.archive.unprotected)
    add_sample(family, {}, std::chrono::duration<double>(*age).count());
  return family;
}

MetricFamily archive_size(const FamilySource& source) {
  MetricFamily family{
      "sluice_archive_point_bytes", "The room that a restore of the newest exact point needs.", kGauge, {}};
  if (const auto& point = source.node.archive.exact) add_sample(family, {}, static_cast<double>(point->size_bytes));
  return family;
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
  if (!cluster.zones.empty()) add_sample(family, {{"what", "zone_failover"}}, cluster.without_zone_failover);
  return family;
}

MetricFamily cluster_replicas(const FamilySource& source) {
  MetricFamily family{"sluice_cluster_node_replicas", "Raft groups that this member should have.", kGauge, {}};
  for (const ClusterHealth::Member& member : source.node.cluster.members)
    add_sample(family, {{"node", std::to_string(member.row.id.value)}, {"zone", member.row.zone}}, member.replicas);
  return family;
}

/// A gauge of the controller's report. It has no samples while that is unknown.
struct BalanceMetric {
  const char* name;
  const char* help;
  void (*add)(MetricFamily&, const BalanceReport&);
};

template <std::uint64_t BalanceReport::Node::* Figure>
void add_figure_of_members(MetricFamily& family, const BalanceReport& report) {
  for (const auto& [id, node] : report.nodes)
    add_sample(family, {{"node", std::to_string(id.value)}}, static_cast<double>(node.*Figure));
}

template <auto Figure>
void add_figure_of_balance(MetricFamily& family, const BalanceReport& report) {
  add_sample(family, {}, static_cast<double>(report.*Figure));
}

void add_moves_by_state(MetricFamily& family, const BalanceReport& report) {
  for (const std::string_view state : {"waiting", "moving", "stuck", "blocked"})
    add_sample(family, {{"state", std::string(state)}},
               static_cast<double>(std::ranges::count(report.moves, state, move_state_name)));
}

constexpr std::array kBalanceMetrics{
    BalanceMetric{"sluice_cluster_node_replica_bytes", "The size of this member's replicas.",
                  add_figure_of_members<&BalanceReport::Node::replica_bytes>},
    BalanceMetric{"sluice_cluster_node_load_bytes_per_second",
                  "The average load of the Raft groups that this member leads.",
                  add_figure_of_members<&BalanceReport::Node::load>},
    BalanceMetric{"sluice_cluster_moves", "Moves of replicas that are waiting, moving, stuck or blocked.",
                  add_moves_by_state},
    BalanceMetric{"sluice_cluster_moves_remaining_bytes", "Bytes that the moves still have to copy.",
                  add_figure_of_balance<&BalanceReport::bytes_to_go>},
    BalanceMetric{"sluice_cluster_balanced", "1 if no replica or leader has to move.",
                  add_figure_of_balance<&BalanceReport::balanced>},
    BalanceMetric{"sluice_cluster_balance_paused", "1 if an operator has paused balancing.",
                  add_figure_of_balance<&BalanceReport::paused>},
};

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
  all.insert(all.end(), {build_info, disk_space, journal_disk_space, telemetry_space, archive_age, archive_size,
                         cluster_nodes, cluster_groups, cluster_replicas, problems});
  for (const BalanceMetric& metric : kBalanceMetrics)
    all.emplace_back([&metric](const FamilySource& source) {
      MetricFamily family{metric.name, metric.help, kGauge, {}};
      if (const std::optional<BalanceReport>& report = source.node.balance) metric.add(family, *report);
      return family;
    });
  for (const NodeMetric& metric : kNodeMetrics)
    all.emplace_back([&metric](const FamilySource& source) {
      MetricFamily family{metric.name, metric.help, metric.type, {}};
      add_sample(family, {}, metric.value(source));
      return family;
    });
}

}  // namespace sluice::broker::metrics
