// A shard whose groups have other members, or get them. The other nodes never answer.
#include "broker/core/topics/coordinator_topics.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

RaftConfiguration with_standby() {
  return {{NodeId(1), "node-1", ServerRole::voter}, {NodeId(2), "node-2", ServerRole::standby}};
}

TEST(ShardMembers, AnEntryThatCannotBeAppliedStopsOnlyAReplicatedGroup) {
  for (const bool replicated : {false, true}) {
    ShardMachine m;
    if (replicated) m.members = with_standby();
    ASSERT_TRUE(m.start());
    const PartitionId id{*coordinator_topic_id(kGroupsTopic), PartitionIndex(0)};
    ASSERT_TRUE(m.command(CreatePartitionCommand{id, LeaderEpoch(0), coordinator_topic_settings()}));
    std::vector<std::byte> damaged = ShardMachine::batch("value");
    damaged[kBatchHeaderSize] = std::byte{0x7e};  // the record claims more bytes than the batch has
    const SharedBytes bytes = SharedBytes::take(std::move(damaged));
    m.replica().append({id, *parse_batch_header(bytes), bytes, false, [](const Result<AppendResult>&) {}});
    m.run();
    EXPECT_TRUE(m.replica().stopped());
    EXPECT_EQ(m.fatal_error.has_value(), !replicated);
    EXPECT_EQ(m.shard().replica(kControllerGroup)->ready(), replicated);
  }
}

TEST(ShardMembers, DirectWritesGoOnWhenAGroupGetsASecondServer) {
  ShardMachine m;
  m.direct_writes = {
      .least_bytes = 8U << 10, .most_bytes = 24U << 10, .least_batch_bytes = 1, .least_stretch_bytes = 1};
  ASSERT_TRUE(m.start());
  m.create();
  std::size_t sent = 0;
  const auto produce_much = [&] {
    for (int i = 0; i < 8; ++i, ++sent) m.send(std::string(5000, 'v'));
    m.run();
  };
  produce_much();
  ASSERT_TRUE(m.replica().change_members(with_standby()));
  for (int round = 0; round < 5; ++round) produce_much();
  EXPECT_EQ(m.replica().log().members(), with_standby());
  EXPECT_EQ(m.shard().report().logs.run_bytes, m.replica().find(ShardMachine::partition())->log->size_bytes());
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(m.values().size(), sent);
}

/// Node 2 has the whole log.
void acknowledge_all(ShardMachine& m) {
  RaftMessage result;
  result.kind = RaftMessage::Kind::append_result;
  result.from = NodeId(2);
  result.to = NodeId(1);
  result.term = m.replica().log().term();
  result.last_log_index = m.replica().log().last_index();
  m.shard().receive(ShardMachine::kGroup, result);
}

TEST(ShardMembers, AReplicaThatLacksManyBytesIsNotInSync) {
  ShardMachine m;
  m.members = with_standby();
  m.journal_bytes = 64U << 20;
  ASSERT_TRUE(m.start());
  m.shard().connect_peers([](RaftGroupId, const RaftMessage&) {}, {});
  m.create();
  acknowledge_all(m);
  const auto in_sync_after = [&](int entries_of_100_kib) {
    for (int nth = 0; nth < entries_of_100_kib; ++nth) EXPECT_TRUE(m.produce(std::string(100U << 10, 'v')));
    return m.replica().log().replicas(std::chrono::hours(1)).in_sync.size();
  };
  EXPECT_EQ(in_sync_after(160), 2U);
  EXPECT_EQ(in_sync_after(10), 1U);
}

TEST(ShardMembers, ALeaderThatHandsOverCallsNoOffsetOutOfRange) {
  ShardMachine m;
  m.members = with_standby();
  ASSERT_TRUE(m.start());
  m.create();
  RaftConfiguration voters = with_standby();
  voters.back().role = ServerRole::voter;
  ASSERT_TRUE(m.replica().change_members(voters));
  acknowledge_all(m);
  m.run(Millis(20));
  const auto read_beyond = [&] {
    Errc code = Errc::internal;
    m.replica().read(ShardMachine::partition(), Offset(1), 1,
                     [&](const Result<ReadResult>& read) { code = read.error().code; });
    return code;
  };
  EXPECT_EQ(read_beyond(), Errc::offset_out_of_range);
  ASSERT_TRUE(m.replica().hand_over(NodeId(2)));
  EXPECT_EQ(read_beyond(), Errc::not_leader);
}

TEST(ShardMembers, AnIdleDiskThatHangsIsNoticed) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  const auto is_slow_after = [&](Millis time) {
    for (; time > Millis(0); time -= Millis(100)) {
      m.shard().look_for_faults();
      m.run(Millis(100));
    }
    return m.shard().look_for_faults().disk_slow;
  };
  EXPECT_FALSE(is_slow_after(Millis(3'000)));
  m.store.stall("", std::chrono::minutes(1));
  EXPECT_TRUE(is_slow_after(Millis(2'200)));
}

/// A shard whose replicas follow node 2, in groups of three voters.
struct ShardFollows : ::testing::Test, ShardMachine {
  ShardFollows() {
    for (std::int32_t id = 1; id <= 3; ++id)
      members.push_back({NodeId(id), "node-" + std::to_string(id), ServerRole::voter});
    waits_until_ready = false;
    EXPECT_TRUE(start());
    beat(1, 1);
  }
  void beat(std::uint64_t acknowledged, std::uint64_t its_term) {
    RaftMessage message;
    message.from = NodeId(2);
    message.to = NodeId(1);
    message.term = Term(2);
    message.prev_index = LogIndex(acknowledged);
    message.prev_term = Term(its_term);
    message.acknowledged = true;
    shard().receive(kGroup, message);
    run(std::chrono::milliseconds(10));
  }
};

TEST_F(ShardFollows, AReplicaThatHasLostAnAcknowledgedEntryEndsTheTermAndVotesAsIfItHadIt) {
  std::vector<RaftMessage> sent;
  const auto connect = [&] {
    shard().connect_peers(
        [&](RaftGroupId group, RaftMessage message) {
          if (group == kGroup) sent.push_back(std::move(message));
        },
        [](NodeId, const CopyQuestion&, CopyAnswered) {});
  };
  connect();
  beat(7, 2);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(sent[0].term, Term(3));
  const auto votes_for = [&](std::uint64_t last_index) {
    sent.clear();
    run(std::chrono::seconds(2));
    RaftMessage request;
    request.kind = RaftMessage::Kind::vote;
    request.from = NodeId(3);
    request.to = NodeId(1);
    request.term = Term(last_index);
    request.last_log_term = Term(2);
    request.last_log_index = LogIndex(last_index);
    shard().receive(kGroup, request);
    run(std::chrono::milliseconds(50));
    EXPECT_EQ(std::ranges::count(sent, RaftMessage::Kind::vote, &RaftMessage::kind), 0) << "it must not lead";
    return std::ranges::any_of(sent, &RaftMessage::granted);
  };
  EXPECT_FALSE(votes_for(5));
  ASSERT_TRUE(crash());
  connect();
  EXPECT_FALSE(votes_for(6));
  EXPECT_TRUE(votes_for(7));
  shard().connect_peers({}, {});
}

TEST_F(ShardFollows, AfterACrashItDropsOnlyEntriesThatWereNotCommitted) {
  const auto append = [&](std::uint64_t term, std::uint64_t index, std::uint64_t previous_term) {
    RaftMessage message;
    message.from = NodeId(2);
    message.to = NodeId(1);
    message.term = Term(term);
    message.prev_index = message.leader_commit = LogIndex(index - 1);
    message.prev_term = Term(previous_term);
    message.entries = {{Term(term), EntryType::barrier, {}}};
    message.entry_count = 1;
    shard().receive(kGroup, message);
    run();
    shard().look_for_faults();
    run(std::chrono::seconds(1));
  };
  append(2, 2, 1);
  append(2, 3, 2);
  ASSERT_TRUE(crash());
  append(3, 3, 2);
  EXPECT_FALSE(fatal_error);
  ASSERT_TRUE(crash());
  ASSERT_EQ(replica().applied_index(), LogIndex(1));
  append(4, 2, 1);
  ASSERT_TRUE(fatal_error);
  EXPECT_EQ(fatal_error->code, Errc::in_use);
}

TEST_F(ShardFollows, AfterAPauseItReadsHeartbeatsBeforeItStandsForElection) {
  const SteadyTime until = scheduler.now() + std::chrono::seconds(5);
  scheduler.pause(clock().owner(), until);
  scheduler.schedule_at(until - Nanos(1), 0, [this] { shard().was_paused(); });
  scheduler.run_until(until + std::chrono::milliseconds(10));
  EXPECT_EQ(leaderships[kGroup].leader, NodeId(2));
  run(std::chrono::milliseconds(100));
  EXPECT_EQ(leaderships[kGroup].leader, NodeId(0)) << "no heartbeat has come";
}

}  // namespace
}  // namespace sluice::broker
