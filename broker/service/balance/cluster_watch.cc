#include "broker/service/balance/cluster_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace sluice::broker {
namespace {
/// Repairs go ahead without the sizes after this time.
constexpr Nanos kFirstReportsWithin = std::chrono::seconds(2);
/// A longer time without moves ends a series.
constexpr Nanos kGapBetweenMoves = std::chrono::seconds(5);

bool has_no_handicap(const NodeFaults& faults) { return faults.damaged.empty() && faults.clock_ahead.count() == 0; }
}  // namespace

void ClusterWatch::inherit(const BalanceState& state) {
  // A node that has returned since its replacement is among the members again.
  for (const auto& [group, row] : view_.group_rows())
    if (row.reason == MoveReason::dead_node && view_.is_down(row.from) &&
        !std::ranges::binary_search(state.members, row.from))
      nodes_[row.from].heard_at = began_at_ - options_.replace_after;
}

bool ClusterWatch::look(SteadyTime now) {
  std::vector<std::int32_t> seen;
  seen.reserve(seen_.size());
  for (const auto& [id, row] : view_.node_rows()) {
    if (row.state == NodeState::removed) {
      nodes_.erase(id);
      continue;
    }
    const auto [watched, is_new] = nodes_.try_emplace(id);
    if (is_new || !view_.is_down(id)) watched->second.heard_at = now;
    if (is_new) watched->second.earlier = EarlierSilence();
    if (!view_.is_down(id)) watched->second.earlier.reset();
    // It may come back from a restart, which only a new report tells.
    if (view_.is_down(id)) watched->second.usage.reset();
    seen.insert(seen.end(), {view_.is_down(id), view_.faults(id).can_write(), has_no_handicap(view_.faults(id))});
  }
  for (const auto& [group, leadership] : view_.groups()) {
    const GroupReplicas replicas = view_.replicas(group, self_);
    seen.push_back(leadership.ready ? leadership.leader.value : 0);
    for (const NodeId node : replicas.all) seen.push_back(-node.value);
    for (const NodeId node : replicas.voters) seen.push_back(node.value);
  }
  seen_.swap(seen);
  return seen != seen_;
}

void ClusterWatch::take_report(NodeId node, pb::NodeUsage usage, SteadyTime now) {
  const auto watched = nodes_.find(node);
  if (watched == nodes_.end()) return;
  for (const std::int32_t id : usage.hears())
    if (const auto heard = nodes_.find(NodeId(id)); heard != nodes_.end()) {
      heard->second.heard_at = now;
      heard->second.earlier.reset();
    }
  for (const pb::NodeUsage::Silence& told : usage.silences()) take_silence(node, told, now);
  if (!watched->second.usage) watched->second.shunned_until = {};  // it is back
  watched->second.usage = std::move(usage);
  watched->second.reported_at = now;
}

/// A silence begins when the last node has lost its link, but not before somebody has watched without a break.
/// The delay of a report only shortens it.
void ClusterWatch::take_silence(NodeId from, const pb::NodeUsage::Silence& told, SteadyTime now) {
  const auto found = nodes_.find(NodeId(told.node()));
  if (found == nodes_.end()) return;
  Watched& silent = found->second;
  if (!silent.earlier) return;
  EarlierSilence& earlier = *silent.earlier;
  earlier.told_by.insert(from);
  earlier.watched_from = std::min<SteadyTime>(earlier.watched_from, now - Millis(told.watched_ms()));
  if (told.has_unheard_ms()) earlier.heard_at = std::max<SteadyTime>(earlier.heard_at, now - Millis(told.unheard_ms()));
  const auto has_told = [&](const auto& live) { return earlier.told_by.contains(live.first); };
  if (std::ranges::all_of(view_.nodes(), has_told)) silent.heard_at = std::min(silent.heard_at, earlier.watched_from);
  silent.heard_at = std::max(silent.heard_at, earlier.heard_at);
}

void ClusterWatch::shun(NodeId node, SteadyTime now) {
  if (nodes_.contains(node)) nodes_.at(node).shunned_until = now + 2 * options_.stuck_after;
}

bool ClusterWatch::sees_silence(SteadyTime now) const {
  return std::ranges::any_of(nodes_, [&](const auto& node) {
    return view_.is_down(node.first) && now - node.second.heard_at < 2 * options_.replace_after;
  });
}

ClusterFacts ClusterWatch::facts(SteadyTime now, BalanceState state) {
  ClusterFacts facts;
  facts.options = options_;
  facts.paused = view_.is_balance_paused();
  for (const auto& [id, row] : view_.node_rows()) {
    const auto names = [node = id](const auto& group) { return group.second.names(node); };
    if (row.state == NodeState::removed && std::ranges::none_of(view_.group_rows(), names)) continue;
    const ClusterFacts::Node& node = facts.nodes.emplace_back(node_facts(row, now));
    facts.awaits_reports |= node.stays() && !node.down && !node.uptime && now - began_at_ < kFirstReportsWithin;
  }
  facts.groups.resize(view_.groups().empty() ? 1 : view_.groups().rbegin()->first.value + 1);
  for (const auto& [id, leadership] : view_.groups()) {
    ClusterFacts::Group& group = facts.groups[id.value];
    if (const GroupRow* const row = view_.group_row(id)) group.row = *row;
    group.replicas = view_.replicas(id, self_);
    if (leadership.ready) group.leader = leadership.leader;
    group.damaged = std::ranges::all_of(group.replicas.voters, [this, of = id](NodeId voter) {
      return view_.is_down(voter) || view_.faults(voter).damaged.contains(of);
    });
  }
  facts.state = std::move(state);
  add_usage(facts);
  if (moves_.empty() && now - copied_at_ > kGapBetweenMoves)
    std::tie(copies_since_, copied_bytes_) = std::pair(now, 0U);
  for (std::uint32_t id = 0; id < facts.groups.size(); ++id) time_move(RaftGroupId(id), facts.groups[id], now);
  return facts;
}

ClusterFacts::Node ClusterWatch::node_facts(const NodeInfo& row, SteadyTime now) {
  ClusterFacts::Node node{row.id, row.shards, row.zone, row.joining(), row.state != NodeState::member, row.drained};
  node.down = view_.is_down(row.id);
  node.can_write = view_.faults(row.id).can_write();
  node.may_lead = has_no_handicap(view_.faults(row.id));
  if (!nodes_.contains(row.id)) return node;
  const Watched& watched = nodes_.at(row.id);
  node.dead = node.down && options_.replace_after > Millis(0) && now - watched.heard_at >= options_.replace_after;
  node.shunned = now < watched.shunned_until;
  if (!watched.usage) return node;
  node.disk_bytes = watched.usage->disk_bytes();
  node.used_bytes = watched.usage->used_bytes();
  node.free_bytes = watched.usage->free_bytes();
  for (const pb::NodeUsage::Group& told : watched.usage->groups())
    if (const GroupRow* const wanted = view_.group_row(RaftGroupId(told.id()));
        wanted != nullptr && !wanted->names(row.id))
      node.departing_bytes += told.bytes();
  node.uptime = Millis(watched.usage->uptime_ms()) + std::chrono::duration_cast<Millis>(now - watched.reported_at);
  return node;
}

void ClusterWatch::add_usage(ClusterFacts& facts) {
  if (std::exchange(topics_revision_, view_.topics_revision()) != view_.topics_revision()) {
    has_topics_.assign(kMostGroups, false);
    for (const auto& [name, topic] : view_.topics())
      for (const PartitionPlacement& partition : topic.partitions)
        if (!topic.internal && partition.group.value < kMostGroups) has_topics_[partition.group.value] = true;
  }
  const std::vector<bool>& in_use = facts.state.had_topics.empty() ? has_topics_ : facts.state.had_topics;
  for (std::size_t id = 0; id < std::min(facts.groups.size(), in_use.size()); ++id)
    facts.groups[id].has_topics = in_use[id];
  for (const auto& [node, watched] : nodes_) {
    if (!watched.usage) continue;
    for (const pb::NodeUsage::Group& told : watched.usage->groups()) {
      if (told.id() >= facts.groups.size()) continue;
      ClusterFacts::Group& group = facts.groups[told.id()];
      group.load += told.load();
      if (std::ranges::binary_search(group.replicas.voters, node)) group.bytes = std::max(group.bytes, told.bytes());
      if (node != group.leader) continue;
      group.keeps_leader = told.keeps_leader();
      group.largest = told.largest();
      group.busiest = told.busiest();
    }
  }
}

const pb::NodeUsage::Group* ClusterWatch::reported(NodeId node, RaftGroupId id) const {
  const auto watched = nodes_.find(node);
  if (watched == nodes_.end() || !watched->second.usage) return nullptr;
  for (const pb::NodeUsage::Group& told : watched->second.usage->groups())
    if (told.id() == id.value) return &told;
  return nullptr;
}

MoveProgress::Sample ClusterWatch::sample(NodeId node, const pb::NodeUsage::Group& told,
                                          const GroupReplicas& replicas) const {
  MoveProgress::Sample found{.steps = told.copy_steps(),
                             .applied = told.applied(),
                             .in_sync = std::ranges::binary_search(replicas.in_sync, node)};
  const std::uint32_t shards = std::max(1U, view_.node_rows().at(node).shards);
  for (const pb::NodeUsage::Group& other : nodes_.at(node).usage->groups())
    if (other.id() % shards == told.id() % shards) found.steps_of_shard += other.copy_steps();
  for (const NodeId voter : replicas.voters)
    if (const pb::NodeUsage::Group* const ahead = reported(voter, RaftGroupId(told.id())))
      found.applied_by_voters = std::max(found.applied_by_voters, ahead->applied());
  return found;
}

void ClusterWatch::time_move(RaftGroupId id, ClusterFacts::Group& group, SteadyTime now) {
  if (!group.is_moving()) {
    if (const auto ended = moves_.extract(id)) count_rest(ended.mapped(), group);
    return;
  }
  Progress present{group.incoming(), 0, now};
  const auto [entry, is_new] = moves_.try_emplace(id, present);
  Progress& known = entry->second;
  if (present.incoming == known.incoming) {
    present.at = known.at;
    present.replicas.swap(known.replicas);
  }
  for (const NodeId node : present.incoming) {
    const pb::NodeUsage::Group* const told = reported(node, id);
    if (told == nullptr) continue;
    if (present.replicas[node].advances(sample(node, *told, group.replicas))) present.at = now;
    present.copied_bytes += std::max(told->copied_bytes(), told->bytes()) / present.incoming.size();
  }
  if (!is_new && present.copied_bytes > known.copied_bytes)
    copied_bytes_ += (present.copied_bytes - known.copied_bytes) * present.incoming.size();
  if (present.incoming.empty()) count_rest(known, group);
  // The target is not to blame for a long time without a leader.
  if (group.leader == NodeId())
    present.leaderless_since = known.leaderless_since.value_or(now);
  else if (now - known.leaderless_since.value_or(now) > options_.stuck_after / 10)
    present.at = now;
  known = std::move(present);
  copied_at_ = now;
  group.copied_bytes = known.copied_bytes;
  group.stalled_for = std::chrono::duration_cast<Millis>(now - known.at);
}

/// No report has the end of a copy.
void ClusterWatch::count_rest(const Progress& last, const ClusterFacts::Group& group) {
  copied_bytes_ += (group.bytes - std::min(group.bytes, last.copied_bytes)) * last.incoming.size();
}

/// The planner explains the nodes that are dead already.
void ClusterWatch::explain_silence(BalanceReport& report, SteadyTime now) const {
  std::vector<std::string> notes;
  for (const auto& [id, watched] : nodes_) {
    const auto needs_it = [node = id](const auto& one) {
      return one.first != kControllerGroup && one.second.names(node);
    };
    if (!view_.is_down(id) || std::ranges::none_of(view_.group_rows(), needs_it)) continue;
    const auto row = view_.node_rows().find(id);
    if (row == view_.node_rows().end() || row->second.state != NodeState::member) continue;
    if (view_.member_count() <= kMostVoters) {
      notes.push_back(fmt::format("Node {} is not replaced, because that needs a further node.", id.value));
      continue;
    }
    report.balanced = false;
    const auto left = std::chrono::ceil<std::chrono::seconds>(watched.heard_at + options_.replace_after - now);
    if (options_.replace_after == Millis(0))
      notes.push_back(fmt::format("Node {} is not replaced, because cluster.replace_after_ms is 0.", id.value));
    else if (left > Millis(0))
      notes.push_back(fmt::format("Node {} is replaced in {} s, unless it is drained or a third of the nodes are down.",
                                  id.value, left.count()));
  }
  report.notes.insert(report.notes.begin(), notes.begin(), notes.end());
}

void ClusterWatch::complete(BalanceReport& report, SteadyTime now) const {
  explain_silence(report, now);
  for (const auto& [id, watched] : nodes_) {
    if (!watched.usage) continue;
    const pb::NodeUsage& usage = *watched.usage;
    // Without the reserved blocks, the two figures give the percentage of `df`.
    BalanceReport::Node node{0, usage.used_bytes() + usage.free_bytes(), usage.free_bytes(), usage.load()};
    for (const pb::NodeUsage::Group& group : usage.groups())
      node.replica_bytes += std::max(group.bytes(), group.copied_bytes());
    report.nodes.emplace(id, node);
  }
  if (std::ranges::any_of(report.moves, [](const auto& move) { return move.begun && !move.blocked_by.empty(); }))
    return;
  // The first bytes say little about the rate.
  if (moves_.empty() || report.bytes_to_go == 0 ||
      copied_bytes_ <= std::min(report.bytes_to_go / 10, options_.least_bytes))
    return;
  constexpr double kLongestMs = 1e12;
  const double passed_ms = std::chrono::duration<double, std::milli>(now - copies_since_).count();
  const double ms = passed_ms * static_cast<double>(report.bytes_to_go) / static_cast<double>(copied_bytes_);
  report.time_to_go = Millis(static_cast<std::int64_t>(std::clamp(ms, 1.0, kLongestMs)));
}

}  // namespace sluice::broker
