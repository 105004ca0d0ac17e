// A follower copies a checkpoint of another shard. The test carries the questions and answers.
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

TEST(Copier, ItAsksWhileItWritesAndKeepsThePausesThatTheSourceNames) {
  for (const Nanos pause : {Nanos(0), Nanos(Millis(40))}) {
    ShardMachine source, follower;
    ASSERT_TRUE(source.start());
    source.create();
    for (const char* value : {"a", "b", "c", "d"}) ASSERT_TRUE(source.produce(value));
    source.checkpoint();
    for (std::int32_t id = 1; id <= 3; ++id)
      follower.members.push_back({NodeId(id), "node-" + std::to_string(id), ServerRole::voter});
    follower.waits_until_ready = false;
    ASSERT_TRUE(follower.start());

    std::vector<SteadyTime> asked_at;
    std::vector<std::uint64_t> written;
    const auto ask = [&](NodeId, CopyQuestion question, CopyAnswered done) {
      if (question.partition) {
        question.max_bytes = 1;
        asked_at.push_back(follower.clock().steady());
        written.push_back(follower.shard().report().logs.spill_writes);
      }
      std::optional<Result<CopyAnswer>> answer;
      source.shard().answer(question, [&](Result<CopyAnswer> given) { answer = std::move(given); });
      source.run_until([&] { return answer.has_value(); });
      answer.value().value().pause = pause;
      follower.clock().call_after(Nanos(1), [done = std::move(done), answer]() mutable { done(*answer); });
    };
    follower.shard().connect_peers([](RaftGroupId, const RaftMessage&) {}, ask);
    RaftMessage offer;
    offer.kind = RaftMessage::Kind::install_snapshot;
    offer.from = NodeId(2);
    offer.to = NodeId(1);
    offer.term = Term(9);
    offer.snapshot = source.checkpointed().value().snapshot;
    follower.shard().receive(ShardMachine::kGroup, offer);
    follower.run(std::chrono::seconds(1));

    EXPECT_EQ(follower.replica().checkpoint_index(), source.replica().checkpoint_index());
    ASSERT_EQ(asked_at.size(), 4U);
    for (std::size_t i = 1; i < asked_at.size(); ++i) {
      EXPECT_GE(asked_at[i] - asked_at[i - 1], pause);
      EXPECT_EQ(written[i], i - 1) << "the batch of the last answer is not written yet";
    }
    follower.shard().connect_peers({}, {});
  }
}

/// Node 2 offers checkpoints to node 1. `source` answers for nodes 2 and 3.
struct CopierSources : ::testing::Test {
  CopierSources() {
    EXPECT_TRUE(source.start());
    source.create();
    EXPECT_TRUE(source.produce("a"));
    source.checkpoint();
    for (std::int32_t id = 1; id <= 3; ++id)
      follower.members.push_back({NodeId(id), "node-" + std::to_string(id), ServerRole::voter});
    follower.waits_until_ready = false;
    EXPECT_TRUE(follower.start());
    follower.shard().connect_peers(
        [](RaftGroupId, const RaftMessage&) {},
        [this](NodeId node, const CopyQuestion& question, CopyAnswered done) {
          follower.clock().call_after(
              Nanos(1), [done = std::move(done), given = answer(node, question)]() mutable { done(given); });
        });
  }
  Result<CopyAnswer> answer(NodeId node, const CopyQuestion& question) {
    if (node == damaged || question.group == kControllerGroup) return fail(Errc::io_error, "its file is damaged");
    std::vector<Result<CopyAnswer>> answers;
    source.shard().answer(question, [&](Result<CopyAnswer> given) { answers.push_back(std::move(given)); });
    source.run_until([&] { return !answers.empty(); });
    return answers.at(0);
  }
  void offer(RaftGroupId group) {
    RaftMessage message;
    message.kind = RaftMessage::Kind::install_snapshot;
    message.from = NodeId(2);
    message.to = NodeId(1);
    message.term = Term(9);
    SnapshotMeta offered = source.checkpointed().value().snapshot;
    offered.configuration = follower.members;
    message.snapshot = offered;
    follower.shard().receive(group, message);
    follower.run(Millis(500));
  }
  bool has_copied() { return follower.replica().checkpoint_index() == source.replica().checkpoint_index(); }

  ShardMachine source, follower;
  NodeId damaged;
};

TEST_F(CopierSources, AnotherReplicaTakesThePlaceOfADamagedOne) {
  damaged = NodeId(2);
  offer(ShardMachine::kGroup);
  EXPECT_TRUE(has_copied());
}

TEST_F(CopierSources, ACopyRemovesADeletedPartitionThatAnEarlierCopyHasLeft) {
  const std::string left = ShardMachine::partition(5).text();
  follower.store.put_file("data/group-1/" + left + "/00000000000000000000.log", as_bytes(left));
  follower.store.put_file("data/group-1/unknown/file", as_bytes(left));
  offer(ShardMachine::kGroup);
  EXPECT_TRUE(has_copied());
  ASSERT_TRUE(follower.crash());  // the checkpoint names an only voter, which needs a start
  follower.run();
  EXPECT_TRUE(follower.files(left).empty());
  EXPECT_EQ(follower.files("unknown").size(), 1U);
}

TEST_F(CopierSources, ACopyKeepsRecordsOfDifferentAgeApartForRetention) {
  TopicSettings settings;
  settings.segment_ms = 10'000;
  settings.retention_ms = -1;
  source.create(settings, 1);
  for (const char* value : {"a", "b", "c"}) {
    ASSERT_TRUE(source.produce(value, {}, 1));
    source.run(std::chrono::seconds(11));
  }
  source.checkpoint();
  offer(ShardMachine::kGroup);
  ASSERT_TRUE(has_copied());
  const auto segments_of = [](ShardMachine& node) { return node.checkpointed().value().partitions.at(1).log.segments; };
  ASSERT_EQ(segments_of(source).size(), 3U);
  EXPECT_EQ(segments_of(follower), segments_of(source));
}

struct EmptyReplica : CopierSources {
  void invite(LogIndex absent_at) {
    bool removed = false;
    ASSERT_TRUE(follower.shard().remove(ShardMachine::kGroup, absent_at, [&] { removed = true; }));
    follower.run_until([&] { return removed; });
    ASSERT_TRUE(follower.shard().invite(ShardMachine::kGroup, absent_at));
  }
};

TEST_F(EmptyReplica, ItWaitsForACheckpointThatIsAsNewAsItsInvitation) {
  invite(source.replica().checkpoint_index().next());
  offer(ShardMachine::kGroup);
  EXPECT_EQ(follower.replica().checkpoint_index(), LogIndex());
  ASSERT_TRUE(source.produce("b"));
  source.checkpoint();
  follower.run(Millis(500));
  EXPECT_TRUE(has_copied());
}

TEST_F(EmptyReplica, ItsCopyRunsBesideThatOfAVoter) {
  invite(LogIndex(1));
  offer(kControllerGroup);
  offer(ShardMachine::kGroup);
  EXPECT_TRUE(has_copied());
  EXPECT_TRUE(follower.shard().copy_progress(kControllerGroup));
}

TEST_F(CopierSources, AStuckCopyGivesWayToOtherGroups) {
  for (int round = 0; round < 6 && !has_copied(); ++round) {
    offer(kControllerGroup);
    offer(ShardMachine::kGroup);
  }
  EXPECT_TRUE(has_copied());
}

}  // namespace
}  // namespace sluice::broker
