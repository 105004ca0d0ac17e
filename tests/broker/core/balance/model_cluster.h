// A cluster that does what plan_cluster() says. A move takes a few steps. Each step checks the rules that no plan may break.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "broker/core/balance/cluster_plan.h"

namespace sluice::broker {

class ModelCluster {
 public:
  using Node = ClusterFacts::Node;
  using Group = ClusterFacts::Group;
  static constexpr std::uint64_t kGB = 1'000'000'000;

  /// Begins as a single node whose groups have topics of this size.
  explicit ModelCluster(std::uint32_t shards = 2, std::uint64_t group_bytes = kGB) : shards_(shards) {
    facts.now = std::chrono::hours(1'000);
    facts.groups.resize(kGroupsAShard * shards + 1);
    for (Group& group : facts.groups) {
      group.leader = NodeId(1);
      group.replicas = {{NodeId(1)}, {NodeId(1)}, {NodeId(1)}};
      group.has_topics = &group != &facts.groups.front();
      group.bytes = group.has_topics ? group_bytes : 0;
    }
  }

  /// Adds a node, and takes no step. The zone '-' is none.
  Node& add(char zone, std::uint64_t disk_bytes = 1'000 * kGB) {
    return facts.nodes.emplace_back(Node{.id = NodeId(static_cast<int>(facts.nodes.size()) + 1),
                                         .shards = shards_,
                                         .zone = zone == '-' ? "" : std::string(1, zone),
                                         .disk_bytes = disk_bytes,
                                         .uptime = Millis(0)});
  }
  /// Lets a node join in each of these zones, so many steps apart.
  void join(std::string_view zones, int steps_apart = 1) {
    for (const char zone : zones) {
      add(zone);
      run(steps_apart);
    }
  }
  void grow(std::string_view zones) {
    join(zones);
    ASSERT_TRUE(settles()) << said();
  }
  Node& node(int id) { return facts.nodes.at(static_cast<std::size_t>(id) - 1); }
  void kill(int id) { node(id).down = node(id).dead = true; }
  void restart(int id) {
    node(id).down = node(id).dead = node(id).shunned = false;
    node(id).uptime = Millis(0);
  }

  void run(int steps, Millis each = Millis(1'000)) {
    for (; steps > 0; --steps) step(each);
  }
  bool settles(int most_steps = 200, Millis each = Millis(1'000)) {
    do step(each);
    while (!plan.report.balanced && --most_steps > 0);
    return plan.report.balanced;
  }

  /// Sums a figure over the groups whose rows name the node, without the controller's.
  template <class Figure>
  std::uint64_t sum(NodeId id, Figure figure) const {
    std::uint64_t total = 0;
    for (std::size_t nth = 1; nth < facts.groups.size(); ++nth)
      if (const Group& group = facts.groups[nth]; group.row && group.row->names(id)) total += figure(group);
    return total;
  }
  std::uint64_t replicas(int id) const {
    return sum(NodeId(id), [](const Group&) { return 1U; });
  }
  std::uint64_t bytes(int id) const {
    return sum(NodeId(id), [](const Group& group) { return group.bytes; });
  }
  std::uint64_t leads(int id) const {
    return sum(NodeId(id), [id](const Group& group) { return group.leader == NodeId(id); });
  }
  std::uint64_t load(int id) const {
    return sum(NodeId(id), [id](const Group& group) { return group.leader == NodeId(id) ? group.load : 0; });
  }
  std::size_t zones(const std::vector<NodeId>& ids) {
    std::set<std::string> names;
    for (const NodeId id : ids)
      names.insert(node(id.value).zone.empty() ? std::to_string(id.value) : node(id.value).zone);
    return names.size();
  }
  /// All sentences of the last plan.
  std::string said() const {
    std::string text;
    for (const std::string& note : plan.report.notes) text += note + "\n";
    for (const auto& move : plan.report.moves) text += (move.stuck ? "stuck: " : "") + move.blocked_by + "\n";
    return text;
  }
  ::testing::AssertionResult says(std::string_view words) const {
    return ::testing::AssertionResult(said().find(words) != std::string::npos) << said();
  }

  ClusterFacts facts;
  ClusterPlan plan;
  std::map<int, std::uint64_t> foreign_bytes;  ///< on the nodes' disks
  std::set<NodeId> hanging;                    ///< their copies make no progress
  std::uint64_t copied_bytes = 0, moves = 0, changes = 0;

 private:
  void step(Millis time) {
    facts.now += time;
    for (Node& one : facts.nodes) {
      *one.uptime += time;
      one.used_bytes = foreign_bytes[one.id.value];
      one.departing_bytes = 0;
    }
    for (std::size_t id = 0; id < facts.groups.size(); ++id) {
      Group& group = facts.groups[id];
      if (group.row) follow_row(id, group, time);
      for (const NodeId holder : group.replicas.all) {
        node(holder.value).used_bytes += group.bytes;
        if (group.row && !group.row->names(holder)) node(holder.value).departing_bytes += group.bytes;
      }
    }
    for (Node& one : facts.nodes) one.free_bytes = one.disk_bytes - std::min(one.disk_bytes, one.used_bytes);
    plan = plan_cluster(facts);
    facts.state = plan.state;
    for (const NodeId id : plan.given_up) node(id.value).shunned = true;
    for (const auto& [id, row] : plan.rows) write(id.value, row);
    if (!plan.rows.empty()) check_pace();
  }

  void follow_row(std::size_t id, Group& group, Millis time) {
    const auto is_up = [this](NodeId one) { return !node(one.value).down; };
    const std::vector<NodeId>&members = group.row->members, &voters = group.replicas.voters;
    if (group.replicas.all != members || group.is_moving()) {
      const bool hangs = group.leader == NodeId() || std::ranges::any_of(group.incoming(), [&](NodeId one) {
                           return hanging.contains(one) || !is_up(one);
                         });
      group.stalled_for = hangs && group.leader != NodeId() ? group.stalled_for + time : Millis(0);
      if (!hangs && ++steps_of_move_[id] > id % 3)
        group.replicas = {members, members, members.size() < kMostVoters ? std::vector{group.row->preferred} : members};
    }
    if (2 * std::ranges::count_if(voters, is_up) <= std::ssize(voters))
      group.leader = NodeId();
    else if (is_up(group.row->preferred) && std::ranges::binary_search(voters, group.row->preferred))
      group.leader = group.row->preferred;
    else
      group.leader = *std::ranges::find_if(voters, is_up);
  }

  void write(std::size_t id, const GroupRow& row) {
    ++changes;
    ASSERT_TRUE(decode_group_row(encode_group_row(row)));
    ASSERT_TRUE(row.members.size() <= kMostVoters || (id == 0 && row.members.size() == kMostControllerVoters));
    ASSERT_LE(id, facts.groups.size()) << "ids have no gaps";
    if (id == facts.groups.size()) {
      EXPECT_TRUE(row.first);
      facts.groups.emplace_back().replicas = {row.members, row.members, row.members};
    }
    Group& group = facts.groups[id];
    EXPECT_TRUE(!group.row || group.leader != NodeId());
    if (group.row && group.row->members != row.members) {
      check_move(id, group, row);
      steps_of_move_[id] = 0;
      group.stalled_for = Millis(0);
      ++moves;
    }
    for (const NodeId member : row.members)
      if (!std::ranges::binary_search(group.replicas.all, member) && !(group.row && group.row->names(member)))
        copied_bytes += group.bytes;
    group.row = row;
  }

  void check_move(std::size_t id, const Group& group, const GroupRow& row) {
    EXPECT_FALSE(row.first);
    std::vector<NodeId> living;
    for (const Node& one : facts.nodes)
      if (one.stays() && !one.dead) living.push_back(one.id);
    EXPECT_GE(zones(row.members), std::min({zones(group.row->members), zones(living), kMostVoters})) << "group " << id;
    if (living.size() <= kMostVoters || row.reason == MoveReason::growth || group.bytes < facts.options.least_bytes ||
        std::ranges::binary_search(group.replicas.all, row.to))
      return;
    const Node& to = node(row.to.value);
    EXPECT_LE(100 * (to.used_bytes + group.bytes), (row.reason == MoveReason::bytes ? 80 : 90) * to.disk_bytes);
  }

  void check_pace() {
    std::map<NodeId, int> receives, feeds;
    for (const Group& group : facts.groups) {
      if (!group.row || group.row->reason != MoveReason::bytes || group.stalled_for > Millis(0)) continue;
      for (const NodeId to : group.incoming()) {
        EXPECT_EQ(++receives[to], 1);
        if (group.row->moved_ms == facts.now.count()) ++feeds[group.leader];
        EXPECT_LE(feeds[group.leader], 2);
      }
    }
  }

  std::uint32_t shards_;
  std::map<std::size_t, std::size_t> steps_of_move_;
};

}  // namespace sluice::broker
