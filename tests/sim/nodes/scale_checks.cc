// ScaleCluster, the checks of a calm.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/core/cluster/cluster_health.h"
#include "broker/core/cluster/spread.h"
#include "broker/service/balance/balancer.h"
#include "broker/service/console/survey.h"
#include "protocol/base/log.h"
#include "protocol/base/record_batch.h"
#include "tests/sim/nodes/scale_cluster.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {
namespace {

/// With three nodes, each tells the size of its own replica. Replicas free deleted and compacted records at different times.
std::string size_in(NodeLife& node, const Address& address, const PartitionFigures& figures) {
  if (has_spread_groups(node.api(0).cluster())) return fmt::format("{} bytes", figures.bytes);
  const LocalPartition own = replica_on(node, address);
  if (own.partition != nullptr && own.replica->size_bytes(*own.partition) == figures.bytes) return "its own bytes";
  return fmt::format("other bytes than node {} has", node.api(0).self().value);
}

/// One line for each partition of the clients, and for each position.
std::set<std::string> lines_of(NodeLife& node, const Figures& figures) {
  std::set<std::string> lines;
  for (const TopicFigures& topic : figures.topics) {
    if (topic.internal) continue;
    for (PartitionIndex index(0); const PartitionFigures& partition : figures.partitions_of(topic)) {
      lines.insert(fmt::format("{}/{} has offsets {} to {} in {}", topic.name, index.value, partition.start,
                               partition.end, size_in(node, {topic.name, index}, partition)));
      index = index.next();
    }
  }
  for (const GroupFigures& group : figures.groups)
    for (const PositionFigures& at : group.positions)
      lines.insert(
          fmt::format("{} is at {} of {} in {}, and lags by {}", group.id, at.position, at.end, at.topic, group.lag()));
  return lines;
}

Result<void> unless_unbalanced(const BalanceReport& report) {
  if (report.balanced || report.paused) return {};
  std::string why = "it is not balanced.";
  for (const BalanceReport::Move& move : report.moves)
    why += fmt::format(" Group {} moves from {} to {}. {}", move.group.value, move.from.value, move.to.value,
                       move.blocked_by);
  for (const std::string& note : report.notes) why += " " + note;
  return fail(Errc::not_ready, why);
}

}  // namespace

void ScaleCluster::settle() {
  await([this] {
    if (std::string lack = unsafety(); !lack.empty()) return lack;
    insist("awaiting the balance", [](ShardServices& api, const Done& done) {
      ask_balance(api.context(),
                  [done](const Result<BalanceReport>& report) { done(report.and_then(unless_unbalanced)); });
    });
    const std::string lack = unsafety();
    return lack.empty() ? misplacement() : lack;
  });
}

void ScaleCluster::finish() {
  log_info("---- the calm begins");
  users_->wind_down();
  if (shared_) shared_->wind_down();
  settle();
  end_shared_workload();
  await([this] { return users_->waits_for(); });
  await([this] { return disagreement(); });
  if (ok()) users_->check_everything();
  await([this] { return leftover(); });
  if (ok()) check_spread();
  if (ok()) check_segments();
  check_shared_workload();
  check_figures();
  await([this] { return users_->waits_for(); });
}

// ---- Places ----

std::string ScaleCluster::unsafety() const {
  const std::vector<Machine*> nodes = members();
  for (const Machine* const node : nodes) {
    if (!node->serves()) return node->host() + " does not serve";
    const ClusterHealth health = health_of(node->life()->api(0).cluster(), node->id());
    if (!health.whole || health.members.size() != nodes.size())
      return fmt::format("node {} sees {} of {} members, and {} groups that lack a replica. {}", node->id().value,
                         health.members.size(), nodes.size(), health.lacking_replicas,
                         health.faults.empty() ? "" : health.faults.front().text);
  }
  return {};
}

std::string ScaleCluster::departure_from(RaftGroupId group, const GroupRow& row) const {
  for (const Machine* const node : running()) {
    const auto says = [&](std::string_view what) {
      return fmt::format("node {} {} group {}", node->id().value, what, group.value);
    };
    const Replica* const replica = node->life()->find_replica(group);
    if ((replica != nullptr) != (row.names(node->id()) || group == kControllerGroup))
      return says(replica != nullptr ? "keeps" : "lacks");
    if (replica == nullptr) continue;
    std::set<NodeId> voters;
    for (const RaftServer& server : replica->log().members())
      if (server.role == ServerRole::voter) voters.insert(server.id);
    if (!std::ranges::equal(voters, row.members)) return says("has other voters than the row of");
    if (group != kControllerGroup && replica->log().members().size() != voters.size()) return says("has a standby in");
  }
  return {};
}

std::string ScaleCluster::misplacement() const {
  const auto all = rows();
  if (all.empty()) return "there are no rows";
  for (const auto& [group, row] : all)
    if (std::string departure = departure_from(group, row); !departure.empty()) return departure;
  return {};
}

std::string ScaleCluster::leftover() const {
  for (Machine* const node : running()) {
    std::set<std::string> wanted;
    for (const Replica* const replica : node->life()->replicas())
      wanted.insert(fmt::format("group-{}", replica->group().value));
    for (const std::string& name : node->data_entries())
      if (name.starts_with("group-") && !wanted.contains(name))
        return fmt::format("node {} keeps {}", node->id().value, name);
    if (const NodeIdentity stored = node->identity();
        stored.replicas.value_or(all_groups(stored)).size() != wanted.size())
      return fmt::format("node.json of node {} lists other replicas", node->id().value);
  }
  return {};
}

void ScaleCluster::check_spread() {
  const auto zone_of = [](const Machine* node) { return node->zone().empty() ? node->host() : node->zone(); };
  const std::vector<Machine*> nodes = members();
  std::set<std::string> zones;
  for (const Machine* const node : nodes) {
    zones.insert(zone_of(node));
    if (node->life()->replicas().size() < 2) violate(fmt::format("node {} has no share", node->id().value));
  }
  const bool one_zone_would_rule =
      zones.size() == kMostVoters && std::ranges::any_of(zones, [&](const std::string& zone) {
        return std::ranges::count(nodes, zone, zone_of) == std::ssize(nodes) - 2;
      });
  for (const auto& [group, row] : rows()) {
    const bool has_five = group == kControllerGroup && !one_zone_would_rule && nodes.size() >= kMostControllerVoters;
    std::set<std::string> used;
    for (const Machine* const node : nodes)
      if (row.names(node->id())) used.insert(zone_of(node));
    if (row.members.size() != (has_five ? kMostControllerVoters : kMostVoters) ||
        used.size() != std::min(zones.size(), row.members.size()))
      violate(fmt::format("group {} has {} voters in {} of {} zones", group.value, row.members.size(), used.size(),
                          zones.size()));
  }
}

// ---- Records and figures ----

void ScaleCluster::check_segments() {
  const TopicInfo topic = *running().front()->life()->api(0).cluster().find(Users::kOrders);
  for (std::int32_t index = 0; const PartitionPlacement& place : topic.partitions) {
    const PartitionId id{topic.id, PartitionIndex(index++)};
    std::set<std::string> contents;
    for (Machine* const node : running())
      if (node->life()->should_have(place.group)) contents.insert(records_in(*node, place.group, id));
    if (contents.size() != 1)
      violate(fmt::format("the replicas of partition {} have different records", id.index.value));
  }
}

std::string ScaleCluster::records_in(Machine& node, RaftGroupId group, const PartitionId& id) {
  std::string records;
  LeaderEpoch epoch(-1);
  for (Offset next(0); ok();) {
    const auto answers = std::make_shared<std::vector<Result<ReadResult>>>();
    if (Replica* const replica = node.life()->find_replica(group))
      replica->read_applied(id, next, 1U << 20,
                            [answers](Result<ReadResult> read) { answers->push_back(std::move(read)); });
    if (!run_to_event(kEndsWithin, [&] { return !answers->empty(); }) || !answers->front())
      violate(fmt::format("node {} can't read partition {} at offset {}", node.id().value, id.index.value, next.value));
    if (!ok() || answers->front()->batches.empty()) break;
    for (const SharedBytes& batch : answers->front()->batches) {
      const BatchHeader header = parse_batch_header(batch).value();
      if (std::exchange(epoch, header.leader_epoch) > header.leader_epoch) violate("the epoch of a batch goes back");
      next = header.next_offset();
      records += as_text(batch);
    }
  }
  return records;
}

void ScaleCluster::check_figures() {
  await([this]() -> std::string {
    std::vector<std::unique_ptr<Survey>> surveys;
    std::vector<FiguresPtr> all;
    for (const Machine* const node : running())
      surveys.emplace_back(std::make_unique<Survey>(node->life()->api(0).context()))
          ->figures(true, [&all](FiguresPtr figures) { all.push_back(std::move(figures)); });
    if (!run_to_event(kEndsWithin, [&] { return all.size() == surveys.size(); })) return "a survey does not end";
    const std::set<std::string> first = lines_of(*machine_of(all.front()->self)->life(), *all.front());
    for (const FiguresPtr& figures : all) {
      const std::set<std::string> lines = lines_of(*machine_of(figures->self)->life(), *figures);
      if (!figures->has_all_groups || !std::ranges::all_of(figures->topics, &TopicFigures::known) ||
          lines.size() != first.size())
        return fmt::format("node {} lacks figures", figures->self.value);
      if (const TopicFigures* const orders = figures->topic(Users::kOrders);
          orders == nullptr || orders->records != users_->orders())
        violate(fmt::format("node {} counts other records than were acknowledged", figures->self.value));
      if (const auto [own, other] = std::ranges::mismatch(lines, first); own != lines.end())
        return fmt::format("node {} says that {}, and node {} that {}", figures->self.value, *own,
                           all.front()->self.value, *other);
    }
    return {};
  });
}

}  // namespace sluice::broker::sim
