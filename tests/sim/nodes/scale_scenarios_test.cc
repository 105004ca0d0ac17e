// Fixed scenarios in clusters of more than three simulated nodes. SLUICE_SIM_FIRST_SEED varies their timing.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "tests/sim/nodes/scale_cluster.h"
#include "tests/sim/nodes/users.h"
#include "tests/sim/seeds/seeds.h"

namespace sluice::broker::sim {
namespace {

using namespace std::chrono_literals;

class ScaleScenario : public sluice::sim::SeededSimulation, protected ScaleCluster {
 protected:
  static constexpr RaftGroupId kGroup{1};

  ScaleScenario() : ScaleCluster(first_seed()) { settings_.cluster_replace_after_ms = 0; }

  void form(std::size_t nodes) {
    found(1);
    while (machines_.size() < nodes) join(1);
    settle();
  }
  /// Waits until the group has these voters, and the first one leads.
  void move_to(const std::vector<NodeId>& nodes) {
    write_row(kGroup, nodes, nodes.front());
    await([&] {
      return leader_of(kGroup) == machine_of(nodes.front()) ? departure_from(kGroup, rows()[kGroup])
                                                            : "another node leads";
    });
  }
  std::uint64_t copies() const {
    std::uint64_t sum = 0;
    for (const Machine* const node : running()) {
      sum += node->copies();
      for (std::uint32_t shard = 0; shard < node->life()->shard_count(); ++shard)
        sum += node->life()->shard(shard).report().counters.copies;
    }
    return sum;
  }
  std::string outcome() {
    finish();
    return violation_;
  }

  /// Voter A is down while the group leaves A and B, and returns to B. A then still counts B as one of three voters.
  /// The leader C has only a checkpoint from the time of A, because its next one hangs. A returns, and is cut off with B.
  std::string return_of_old_voter() {
    settings_.journal_capacity_bytes = 16U << 20;
    form(5);
    pause_balancer(true);
    Machine &a = *machines_[0], &b = *machines_[1], &c = *machines_[2], &d = *machines_[3], &e = *machines_[4];
    move_to({b.id(), a.id(), c.id()});
    if (!ok()) return violation_;
    const std::string checkpoints = fmt::format("group-{}/checkpoint", kGroup.value);
    c.store().stall(checkpoints, 1h);
    run_for(100ms);
    switch_off(a);
    move_to({b.id(), c.id(), d.id()});
    c.life()->shard(0).checkpoint(kGroup);
    move_to({d.id(), c.id(), b.id()});
    move_to({d.id(), c.id(), e.id()});
    move_to({c.id(), d.id(), e.id()});
    c.store().stall(checkpoints, 0ms);

    write_row(kGroup, {c.id(), d.id(), b.id()}, c.id());
    b_has_copied_ = run_to_event(3s, [&] {
      const Replica* const replica = b.life()->find_replica(kGroup);
      return replica != nullptr && replica->checkpoint_index() != LogIndex();
    });
    EXPECT_NE(b.life()->find_replica(kGroup), nullptr);
    a.boot();
    set_apart({&a, &b}, true);
    run_for(5s);

    set_apart({&a, &b}, false);
    die(c);
    c.boot();
    pause_balancer(false);
    return outcome();
  }

  bool b_has_copied_ = false;
};

TEST_F(ScaleScenario, AnOldVoterAndAnEmptyReplicaElectNobody) {
  EXPECT_EQ(return_of_old_voter(), "");
  EXPECT_FALSE(b_has_copied_);
}

TEST_F(ScaleScenario, TheGroupSplitsIfAnEmptyReplicaVotes) {
  settings_.tune_shard = [](ShardOptions& options) { options.raft.empty_replica_votes = true; };
  EXPECT_TRUE(return_of_old_voter().starts_with("split group 1")) << violation_;
  EXPECT_FALSE(b_has_copied_);
}

TEST_F(ScaleScenario, TheGroupSplitsIfAnEmptyReplicaCopiesAnOlderCheckpoint) {
  settings_.tune_shard = [](ShardOptions& options) { options.copies_older_checkpoints = true; };
  EXPECT_TRUE(return_of_old_voter().starts_with("split group 1")) << violation_;
  EXPECT_TRUE(b_has_copied_);
}

TEST_F(ScaleScenario, EachOfTwelveNodesLeadsAPartOfANewTopic) {
  found(1);
  while (machines_.size() < 12) join(1);  // topics come and go meanwhile
  settle();
  insist("creating a topic", [](ShardServices& api, const Done& done) {
    api.topics().create_topics(
        Users::caller(), {{"wide", 12, -1, {}, {}}}, 1s, [done](const std::vector<CreateTopicResult>& all) {
          const auto& error = all.front().error;
          done(error && error->code != Errc::topic_exists ? Result<void>(fail(*error)) : Result<void>());
        });
  });
  run_for(100ms);
  ASSERT_EQ(violation_, "");
  EXPECT_EQ(rows().size(), 17U);
  std::set<const Machine*> leaders;
  for (const PartitionPlacement& partition : any_api()->cluster().find("wide")->partitions)
    leaders.insert(leader_of(partition.group));
  EXPECT_EQ(leaders.size(), 12U);
  EXPECT_EQ(outcome(), "");  // its reads are a load, for which leaders may move
}

TEST_F(ScaleScenario, ARollingRestartMovesNoData) {
  settings_.journal_capacity_bytes = 16U << 20;
  settings_.cluster_replace_after_ms = 10'000;
  form(6);
  auto before = rows();
  const std::uint64_t copied = copies();
  for (const auto& machine : machines_) {
    switch_off(*machine);
    run_for(1'500ms);
    machine->boot();
    await([this] { return unsafety(); });
  }
  ASSERT_EQ(outcome(), "");
  EXPECT_EQ(copies(), copied);
  for (const auto& [group, row] : rows()) EXPECT_EQ(row.moved_ms, before[group].moved_ms) << group.value;
}

TEST_F(ScaleScenario, ANewControllerContinuesTheCountdownOfADeadNode) {
  settings_.cluster_replace_after_ms = 20'000;
  form(5);
  ASSERT_EQ(violation_, "");
  Machine& controller = *leader_of(kControllerGroup);
  const std::vector<NodeId> nodes = rows()[kGroup].members;
  Machine& dead = *machine_of(nodes[0] == controller.id() ? nodes[1] : nodes[0]);
  const auto is_replaced = [&] {
    return std::ranges::any_of(rows(), [&](const auto& one) {
      return one.first != kControllerGroup && one.second.reason == MoveReason::dead_node &&
             one.second.from == dead.id();
    });
  };
  die(dead);
  run_for(12s);
  die(controller);
  run_for(2s);
  controller.boot();
  run_for(5'900ms);
  EXPECT_FALSE(is_replaced());
  run_for(3s);
  EXPECT_TRUE(is_replaced());
  EXPECT_EQ(violation_, "");
}

TEST_F(ScaleScenario, ALeaderHandsOverIfItsDiskHangsUnderAChangeOfMembers) {
  form(4);
  pause_balancer(true);
  move_to({NodeId(2), NodeId(1), NodeId(3)});
  ASSERT_EQ(violation_, "");
  Machine& slow = *machine_of(NodeId(2));
  const GroupLog& log = slow.life()->replica(kGroup).log();
  write_row(kGroup, {NodeId(2), NodeId(1), NodeId(4)}, slow.id());
  ASSERT_TRUE(run_to_event(3s, [&] { return log.newest_configuration_index() > log.configuration_index(); }));
  slow.store().stall("", 1h);
  run_until(3s,
            [&] { return leader_of(kGroup) == &slow || leader_of(kGroup) == nullptr ? "no other node leads" : ""; });
  slow.store().stall("", 0ms);
  die(slow);
  slow.boot();
  EXPECT_EQ(outcome(), "");
}

TEST_F(ScaleScenario, ALostReplicaIsRemovedAndReturnsInALaterTerm) {
  form(4);
  pause_balancer(true);
  move_to({NodeId(1), NodeId(2), NodeId(3)});
  ASSERT_EQ(violation_, "");
  Machine& loser = *machine_of(NodeId(2));
  const Term before = loser.life()->replica(kGroup).log().term();
  const std::uint64_t returned = events_["servers that returned"];
  die(loser);
  loser.lose_replica(kGroup);
  loser.boot();
  ASSERT_EQ(outcome(), "");
  EXPECT_EQ(events_["servers that returned"], returned + 1);
  EXPECT_GT(loser.life()->replica(kGroup).log().term(), before);
}

}  // namespace
}  // namespace sluice::broker::sim
