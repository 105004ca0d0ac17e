// Positions, limits and restarts of a coordinator, over a real shard.
#include "broker/service/groups/group_coordinator.h"

#include <gtest/gtest.h>

#include "broker/core/groups/consumer_protocol.h"
#include "tests/broker/service/coordinator_machine.h"

namespace sluice::broker {
namespace {

constexpr Millis kDay{24LL * 3600 * 1000};

std::string text(const std::optional<Error>& error) { return error ? std::string(errc_name(error->code)) : "ok"; }

class GroupCoordinatorTest : public ::testing::Test {
 protected:
  void make() {
    machine.emplace(options);
    machine->set_topic("t", 4);
  }
  static CommitRequest commit_of(const std::string& group, std::int32_t partition, std::int64_t offset) {
    CommitRequest request;
    request.group = group;
    request.parts = {{"t", PartitionIndex(partition), Offset(offset), LeaderEpoch(-1), {}}};
    return request;
  }
  CommitReply commit(const CommitRequest& request) {
    return machine->answer_to<CommitReply>([&](auto done) { machine->groups().commit(request, std::move(done)); });
  }
  /// Commits a position. Returns the error of the request, or else that of the position.
  std::string commits(MemberName name, std::int32_t epoch, const std::string& group = "g", bool knows_epochs = true) {
    CommitRequest request = commit_of(group, 0, ++last_offset);
    request.name = std::move(name);
    request.generation = epoch;
    request.knows_epochs = knows_epochs;
    const CommitReply reply = commit(request);
    return text(reply.error ? reply.error : reply.errors.at(0));
  }
  std::int64_t position(const std::string& group, std::int32_t partition = 0) {
    const OffsetsReply reply = machine->groups().offsets({group, {{{"t", PartitionIndex(partition)}}}});
    return reply.parts.at(0).committed ? reply.parts[0].committed->offset.value : -1;
  }
  static JoinRequest join_request() {
    JoinRequest request;
    request.client_id = "c";
    request.session_timeout = request.rebalance_timeout = Millis(10'000);
    request.protocol_type = "consumer";
    request.protocols = {{"range", encode_subscription({"t"})}};
    return request;
  }
  JoinReply join(const std::string& group, std::optional<std::string> instance = std::nullopt,
                 JoinRequest request = join_request()) {
    request.name.instance = std::move(instance);
    return machine->answer_to<JoinReply>(
        [&](auto done) { machine->groups().join(group, std::move(request), std::move(done)); });
  }
  SyncReply sync(const std::string& group, const JoinReply& joined) {
    const std::string all = encode_assignment({{"t", {PartitionIndex(0)}}});
    return machine->answer_to<SyncReply>([&](auto done) {
      machine->groups().sync(
          group, {{joined.member, std::nullopt}, joined.generation, std::nullopt, std::nullopt, {{joined.member, all}}},
          std::move(done));
    });
  }
  ConsumerBeatReply beat(const std::string& group, const std::string& member, std::int32_t epoch = kJoins) {
    ConsumerBeat request;
    request.name.member = member;
    request.epoch = epoch;
    if (epoch == kJoins) {
      request.rebalance_timeout = Millis(10'000);
      request.topics = {"t"};
      request.owned.emplace();
    }
    return machine->answer_to<ConsumerBeatReply>(
        [&](auto done) { machine->groups().beat(group, std::move(request), std::move(done)); });
  }

  GroupOptions options;
  std::optional<CoordinatorMachine> machine;
  std::int64_t last_offset = 0;
};

TEST_F(GroupCoordinatorTest, WhoMayCommitToAClassicGroup) {
  make();
  EXPECT_EQ(commits({"", std::nullopt}, -1), "ok") << "a simple consumer, or a tool";
  EXPECT_EQ(commits({"x", std::nullopt}, 3), "unknown_group");
  const JoinReply joined = join("g", "one");
  const MemberName member{joined.member, "one"};
  EXPECT_EQ(commits(member, joined.generation), "rebalance_in_progress") << "it does not know its partitions yet";
  sync("g", joined);
  EXPECT_EQ(commits(member, joined.generation), "ok");
  EXPECT_EQ(commits({"", std::nullopt}, -1), "unknown_member") << "others would move its positions";
  EXPECT_EQ(commits({"x", std::nullopt}, 1), "unknown_member");
  EXPECT_EQ(commits({"x", "one"}, 1), "fenced_instance");
  EXPECT_EQ(commits(member, joined.generation - 1), "illegal_generation");
}

TEST_F(GroupCoordinatorTest, WhoMayCommitToAGroupOfTheNewProtocol) {
  make();
  const std::int32_t epoch = beat("g", "a").epoch;
  EXPECT_EQ(commits({"a", std::nullopt}, epoch), "ok");
  EXPECT_EQ(commits({"x", std::nullopt}, epoch), "unknown_member");
  EXPECT_EQ(commits({"a", std::nullopt}, epoch, "g", false), "unsupported") << "in an old version of the request";
  EXPECT_EQ(commits({"a", std::nullopt}, epoch + 1), "stale_member_epoch");
  const auto asks = [&](const std::string& member, std::int32_t at) {
    return text(machine->groups().offsets({"g", std::nullopt, {member, std::nullopt}, at}).error);
  };
  EXPECT_EQ(asks("a", epoch), "ok");
  EXPECT_EQ(asks("", -1), "ok") << "a tool";
  EXPECT_EQ(asks("x", epoch), "unknown_member");
  EXPECT_EQ(asks("a", epoch + 1), "stale_member_epoch");
}

TEST_F(GroupCoordinatorTest, AWrongPartIsRefusedAlone) {
  make();
  CommitRequest request = commit_of("g", 0, 1);
  request.parts.push_back({"t", PartitionIndex(1), Offset(1), LeaderEpoch(-1), std::string(4097, 'x')});
  request.parts.push_back({"t", PartitionIndex(4), Offset(1), LeaderEpoch(-1), {}});
  request.parts.push_back({"u", PartitionIndex(0), Offset(1), LeaderEpoch(-1), {}});
  request.parts.push_back({"t", PartitionIndex(2), Offset(1), LeaderEpoch(-1), std::string(4096, 'x')});
  const CommitReply reply = commit(request);
  std::string told;
  for (const auto& error : reply.errors) told += text(error) + " ";
  EXPECT_EQ(told, "ok metadata_too_large unknown_topic unknown_topic ok ");
}

TEST_F(GroupCoordinatorTest, KnownPositionsCanBeWrittenWhenThereIsNoRoomForNewOnes) {
  options.most_offsets = 3;
  make();
  for (std::int32_t partition = 0; partition < 3; ++partition)
    EXPECT_EQ(text(commit(commit_of("g", partition, 1)).errors.at(0)), "ok");
  EXPECT_EQ(text(commit(commit_of("g", 3, 1)).errors.at(0)), "limit_reached");
  EXPECT_EQ(text(commit(commit_of("h", 0, 1)).errors.at(0)), "limit_reached");
  EXPECT_EQ(text(commit(commit_of("g", 0, 2)).errors.at(0)), "ok");
  EXPECT_EQ(position("g"), 2);
  options.most_offsets = 1'000;
  options.most_offset_bytes = 20'000;
  make();
  std::string told = "ok";
  std::int32_t taken = 0;
  for (; told == "ok" && taken < 100; ++taken) {
    CommitRequest request = commit_of("g" + std::to_string(taken), 0, 1);
    request.parts[0].metadata = std::string(4'000, 'x');
    told = text(commit(request).errors.at(0));
  }
  EXPECT_EQ(told, "limit_reached") << "texts count, too";
  EXPECT_LT(taken, 10);
}

TEST_F(GroupCoordinatorTest, GroupsWithMembersAreCounted) {
  options.most_groups = 2;
  make();
  sync("a", join("a"));
  EXPECT_FALSE(beat("b", "m").error);
  EXPECT_EQ(text(join("c").error), "group_full");
  EXPECT_EQ(text(beat("c", "m").error), "group_full");
  EXPECT_EQ(text(commit(commit_of("c", 0, 1)).errors.at(0)), "ok") << "positions alone are no such group";
  EXPECT_FALSE(beat("b", "m", kLeaves).error);
  machine->run(Millis(100));
  while (machine->groups().expire_some()) {
  }
  EXPECT_EQ(text(join("c").error), "ok") << "the place of a group that is empty";
}

TEST_F(GroupCoordinatorTest, PositionsExpireSevenDaysAfterTheLastMember) {
  make();
  const auto pass = [&](Millis time) {
    machine->skip(time);
    commit(commit_of("clock", 0, ++last_offset));  // the group's time is that of its records
    while (machine->groups().expire_some()) {
    }
    machine->run(Millis(100));
  };
  commit(commit_of("simple", 0, 5));
  const JoinReply joined = join("members");
  sync("members", joined);
  CommitRequest request = commit_of("members", 0, 6);
  request.name.member = joined.member;
  request.generation = joined.generation;
  EXPECT_EQ(text(commit(request).error), "ok");
  pass(6 * kDay);
  EXPECT_EQ(position("simple"), 5);
  pass(2 * kDay);
  EXPECT_EQ(position("simple"), -1);
  EXPECT_EQ(position("members"), 6) << "a member reads the topic";
  EXPECT_TRUE(machine->groups().leave("members", {{joined.member, std::nullopt}}).at(0));
  pass(6 * kDay);
  EXPECT_EQ(position("members"), 6);
  pass(2 * kDay);
  EXPECT_EQ(position("members"), -1);
}

TEST_F(GroupCoordinatorTest, NobodyRebalancesWhenTheCoordinatorIsKilled) {
  make();
  const JoinReply classic = join("classic");
  sync("classic", classic);
  const ConsumerBeatReply newer = beat("newer", "m");
  EXPECT_EQ(commits({"m", std::nullopt}, newer.epoch, "newer"), "ok");
  const std::int64_t committed = last_offset;
  machine->crash();
  EXPECT_TRUE(machine->groups().heartbeat("classic", {classic.member, std::nullopt}, classic.generation));
  EXPECT_EQ(machine->groups().describe("classic").state, "Stable");
  const ConsumerBeatReply next = beat("newer", "m", newer.epoch);
  EXPECT_FALSE(next.error);
  EXPECT_EQ(next.epoch, newer.epoch);
  EXPECT_EQ(position("newer"), committed);
}

TEST_F(GroupCoordinatorTest, ToolsSeeTheLastPartitionsOfMembersThatRebalance) {
  make();
  const JoinReply joined = join("g");
  sync("g", joined);
  const std::string assignment = machine->groups().describe("g").members.at(0).assignment;
  EXPECT_FALSE(assignment.empty());
  machine->groups().join("g", join_request(), [](const JoinReply&) {});
  const GroupDescription told = machine->groups().describe("g");
  EXPECT_EQ(told.state, "PreparingRebalance");
  EXPECT_EQ(told.members.size(), 2U);
  EXPECT_EQ(std::ranges::count(told.members, assignment, &GroupDescription::Member::assignment), 1);
}

TEST_F(GroupCoordinatorTest, ExpiryKeepsAPositionThatIsBeingCommitted) {
  make();
  commit(commit_of("g", 0, 5));
  machine->skip(8 * kDay);
  commit(commit_of("clock", 0, 1));
  machine->groups().commit(commit_of("g", 0, 6), [](const CommitReply&) {});
  machine->groups().expire_some();
  machine->run(Millis(100));
  EXPECT_EQ(position("g"), 6);
}

TEST_F(GroupCoordinatorTest, CommitsWaitFiveSecondsForTheJournal) {
  make();
  machine->stall(Millis(8'000));
  const SteadyTime begun = machine->now();
  machine->groups().commit(commit_of("g", 0, 1), [](const CommitReply&) {});
  EXPECT_EQ(text(commit(commit_of("g", 0, 2)).error), "not_ready");
  EXPECT_EQ(machine->now() - begun, Millis(5'000));
  machine->stall(Millis(0));
  EXPECT_EQ(text(commit(commit_of("g", 0, 3)).error), "ok");
  EXPECT_EQ(position("g"), 3);
}

TEST_F(GroupCoordinatorTest, NewPartitionsBeginAtZeroForGroupsOfTheTopic) {
  make();
  machine->set_topic("u", 1);
  CommitRequest elsewhere = commit_of("other", 0, 1);
  elsewhere.parts[0].topic = "u";
  commit(elsewhere);
  commit(commit_of("g", 0, 5));
  sync("idle", join("idle"));
  machine->set_topic("t", 6);
  machine->groups().commit(commit_of("g", 5, 9), [](const CommitReply&) {});
  machine->groups().start_new_partitions("t", 4, 2);
  machine->run(Millis(100));
  EXPECT_EQ(position("g", 3), -1);
  EXPECT_EQ(position("g", 4), 0);
  EXPECT_EQ(position("g", 5), 9) << "a commit never goes back";
  EXPECT_EQ(position("other", 4), -1);
  EXPECT_EQ(position("idle", 4), 0) << "its member has had nothing to commit";
}

TEST_F(GroupCoordinatorTest, AWrongRequestChangesNoGroup) {
  make();
  JoinRequest hasty = join_request();
  hasty.session_timeout = Millis(1);
  EXPECT_EQ(text(join("g", std::nullopt, hasty).error), "invalid_session_timeout");
  EXPECT_TRUE(machine->groups().list().empty());
  sync("g", join("g"));
  machine->groups().beat("g", {},
                         [](const ConsumerBeatReply& reply) { EXPECT_EQ(text(reply.error), "invalid_argument"); });
  machine->run(Millis(100));
  EXPECT_EQ(machine->groups().describe("g").state, "Stable");
}

TEST_F(GroupCoordinatorTest, AMemberThatNeverLearnsItsIdGetsNoPartitions) {
  make();
  JoinRequest vanishes = join_request();
  vanishes.connection = ConnectionWatch(std::make_shared<int>(0));
  machine->groups().join("g", vanishes, [](const JoinReply&) {});
  const JoinReply joined = join("g");
  EXPECT_EQ(joined.leader, joined.member);
  EXPECT_EQ(joined.members.size(), 1U);
}

TEST_F(GroupCoordinatorTest, AGroupStaysDeletedIfAToolLooksMeanwhile) {
  make();
  beat("g", "a");
  beat("g", "a", kLeaves);
  machine->groups().remove("g", [](const Result<void>&) {});
  machine->groups().describe("g");
  machine->run(Millis(100));
  EXPECT_TRUE(machine->groups().list().empty());
}

TEST_F(GroupCoordinatorTest, MembersKeepTheirTopicsRightAfterARestart) {
  make();
  EXPECT_EQ(commits({"a", std::nullopt}, beat("g", "a").epoch), "ok");
  machine->crash();
  const auto reply = machine->answer_to<CommitReply>(
      [&](auto done) { machine->groups().remove_offsets("g", {{"t", PartitionIndex(0)}}, std::move(done)); });
  EXPECT_EQ(text(reply.errors.at(0)), "subscribed");
}

TEST_F(GroupCoordinatorTest, AClassicMemberMayCommitWhileItsGroupChangesBack) {
  make();
  const JoinReply joined = join("g");
  sync("g", joined);
  beat("g", "newer");
  beat("g", "newer", kLeaves);  // the classic member has not noticed it
  const MemberName name{joined.member, std::nullopt};
  EXPECT_EQ(machine->groups().heartbeat("g", name, joined.generation).error().code, Errc::rebalance_in_progress);
  EXPECT_EQ(commits(name, joined.generation), "ok");
  JoinRequest again = join_request();
  again.name = name;
  machine->run(Millis(1'000));
  join("g", std::nullopt, again);
  EXPECT_FALSE(machine->groups().list().at(0).broker_assigns);
}

TEST_F(GroupCoordinatorTest, APositionInAnUnknownTopicCannotBeDeleted) {
  make();
  commit(commit_of("g", 0, 1));
  const auto reply = machine->answer_to<CommitReply>(
      [&](auto done) { machine->groups().remove_offsets("g", {{"typo", PartitionIndex(0)}}, std::move(done)); });
  EXPECT_EQ(text(reply.errors.at(0)), "unknown_topic");
}

TEST_F(GroupCoordinatorTest, ANewCoordinatorKnowsAllConsumersAtOnce) {
  make();
  sync("joined", join("joined"));
  for (const std::int64_t offset : {1, 2}) commit(commit_of("own", 0, offset));
  machine->crash();
  EXPECT_EQ(machine->groups().standings("joined").at(0).members.size(), 1U);
  const auto is_present = [&] { return machine->groups().standings("own").at(0).facts.self_assigned; };
  EXPECT_TRUE(is_present());
  machine->run(Millis(40'000));
  commit(commit_of("own", 0, 3));
  machine->run(Millis(40'000));
  EXPECT_TRUE(is_present()) << "one commit continues the series";
  machine->run(Millis(40'000));
  machine->crash();
  EXPECT_FALSE(is_present());
}

TEST_F(GroupCoordinatorTest, TheFailureOfTheLastMemberIsKnownUntilTheNextOneJoins) {
  make();
  const auto has_failed = [&](const char* group) { return machine->groups().describe(group).facts.last_member_failed; };
  sync("classic", join("classic"));
  beat("new", "a");
  machine->run(Millis(60'000));
  machine->crash();
  EXPECT_TRUE(has_failed("classic"));
  EXPECT_TRUE(has_failed("new"));

  const JoinReply joined = join("classic");
  sync("classic", joined);
  EXPECT_TRUE(machine->groups().leave("classic", {{joined.member, std::nullopt}}).at(0));
  beat("new", "b");
  beat("new", "b", kLeaves);
  machine->run(Millis(100));
  EXPECT_FALSE(has_failed("classic"));
  EXPECT_FALSE(has_failed("new"));
}

TEST_F(GroupCoordinatorTest, ANewCoordinatorKnowsTheSkippedRecordsUntilTheirGroupEnds) {
  make();
  const PartitionId log{CoordinatorMachine::topic_id("t"), PartitionIndex(0)};
  machine->apply(CreatePartitionCommand{log, LeaderEpoch(0), {}, Offset(50)});
  const auto recent = [&] { return machine->groups().describe("g").facts.loss.records; };
  const auto totals = [&] {
    std::string told;
    for (const GroupSigns& one : machine->groups().lags({}).signs)
      if (one.missed_total > 0) told += std::to_string(one.missed_total) + " ";
    return told;
  };
  for (const char* const group : {"g", "old"})
    for (const std::int64_t offset : {10, 60}) commit(commit_of(group, 0, offset));
  machine->run(Millis(100));
  machine->skip(std::chrono::minutes(59));
  machine->crash();
  EXPECT_EQ(recent(), 40U);
  machine->run(std::chrono::minutes(1));
  EXPECT_EQ(recent(), 0U);
  EXPECT_EQ(totals(), "40 40 ");

  EXPECT_TRUE(machine->answer_to<Result<void>>([&](auto done) { machine->groups().remove("g", std::move(done)); }));
  commit(commit_of("g", 0, 60));
  machine->crash();
  EXPECT_EQ(totals(), "40 ");

  machine->skip(8 * kDay);
  commit(commit_of("g", 0, 61));
  for (int pass = 0; pass < 2; ++pass) {  // the positions go first
    EXPECT_FALSE(machine->groups().expire_some());
    machine->run(Millis(100));
  }
  commit(commit_of("old", 0, 60));
  machine->crash();
  EXPECT_EQ(totals(), "");
}

TEST_F(GroupCoordinatorTest, ANewCoordinatorMakesTheChecksThatHadNoAnswer) {
  make();
  for (const std::int64_t offset : {10, 60, 70}) {
    commit(commit_of("g", 0, offset));
    machine->run(Millis(1'500));
  }
  machine->crash();
  machine->apply(
      CreatePartitionCommand{{CoordinatorMachine::topic_id("t"), PartitionIndex(0)}, LeaderEpoch(0), {}, Offset(50)});
  for (int start = 0; start < 2; ++start) {
    machine->groups().describe("g");
    machine->run(Millis(3'000));
    EXPECT_EQ(machine->groups().describe("g").facts.loss.records, 40U);
    machine->crash();
  }
}

TEST_F(GroupCoordinatorTest, OutlivesItsReplica) {
  make();
  Shard& shard = *machine->context().shard;
  ASSERT_TRUE(shard.remove(ShardMachine::kGroup, LogIndex(9), [] {}));
  machine->run(Millis(1'000));
  ASSERT_EQ(shard.replica(ShardMachine::kGroup), nullptr);
  EXPECT_EQ(machine->groups().raft_group(), ShardMachine::kGroup);
  EXPECT_EQ(commits({}, -1), "not_leader");
  EXPECT_FALSE(machine->groups().expire_some());
}

}  // namespace
}  // namespace sluice::broker
