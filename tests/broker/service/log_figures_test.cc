// A node asks the leaders for the figures of partitions, and marks the missing answers. Node 1 has a real shard.
#include "broker/service/records/log_figures.h"

#include <gtest/gtest.h>

#include "broker/core/cluster/spread.h"
#include "broker/service/cluster/peers.h"
#include "broker/service/questions.pb.h"
#include "broker/service/records/figure_messages.h"
#include "broker/service/records/log_figures.pb.h"
#include "broker/service/records/own_figures.h"
#include "tests/broker/service/coordinator_machine.h"

namespace sluice::broker {
namespace {

/// The other nodes say that each partition ends at its own index.
class LogFiguresTest : public ::testing::Test, private Peers {
 protected:
  void form(int nodes, std::uint32_t level = kLevelOfGroupRows) {
    context.nodes = this;
    put(kLevelKey, encode_number_row(level));
    for (int id = 1; id <= nodes; ++id) put(node_row_key(NodeId(id)), encode_node_row({NodeId(id), "host", 9092}));
    for (std::uint32_t group = 2; group < 10; ++group) lead(group, 2 + static_cast<int>(group % 2));
  }
  void put(std::string_view key, const std::string& value) { ASSERT_TRUE(context.view.apply_row(key, value, 1)); }
  void lead(std::uint32_t group, int node) {
    context.view.set_leadership(RaftGroupId(group), {NodeId(node), Term(2), node != 0});
  }
  /// The partitions lie in the groups 2 to 9, by turns.
  static std::vector<WantedLog> lacked(std::uint32_t count) {
    std::vector<WantedLog> logs(count);
    for (std::uint32_t nth = 0; nth < count; ++nth)
      logs[nth] = {RaftGroupId(2 + nth % 8),
                   {CoordinatorMachine::topic_id("t"), PartitionIndex(static_cast<int>(nth))}};
    return logs;
  }
  std::vector<LogFigures> figures(const std::vector<WantedLog>& logs) {
    return machine.answer_to<std::vector<LogFigures>>(
        [&](auto done) { ask_log_figures(machine.context(), logs, {.limit = Millis(1'000)}, std::move(done)); });
  }
  std::string ends(const std::vector<WantedLog>& logs) {
    std::string all;
    for (const LogFigures& one : figures(logs))
      all += (one.error ? std::string(errc_name(one.error->code)) : std::to_string(one.end.value)) + " ";
    return all;
  }
  std::shared_ptr<GroupLosses> make_losses() {
    return std::make_shared<GroupLosses>(context, [](const std::string&, const std::optional<std::string>&) {});
  }

  CoordinatorMachine machine;
  ServiceContext& context = machine.context();
  std::size_t questions = 0;
  NodeId silent = {};
  Offset start{0};
  std::int64_t start_moved_ms = 0;

 private:
  void ask(NodeId node, RaftGroupId, SharedBytes bytes, UniqueFunction<void(Result<SharedBytes>)> done) override {
    ++questions;
    if (node == silent) return unanswered_.push_back(std::move(done));
    pb::Question question;
    ASSERT_TRUE(question.ParseFromString(as_text(bytes)));
    const auto asked = decode_logs_question(question.figures());
    ASSERT_TRUE(asked);
    std::vector<LogFigures> told;
    for (const WantedLog& log : asked->logs)
      told.push_back({std::nullopt, start, Offset(log.id.index.value), Offset(0), Offset(0)});
    for (LogFigures& one : told) one.start_moved_ms = start_moved_ms;
    pb::Answer answer;
    answer.set_body(encode_logs_answer(told));
    done(SharedBytes::copy_of(as_bytes(answer.SerializeAsString())));
  }
  void set_peer(const PeerAddress&) override {}
  void need(NodeId, RaftGroupId) override {}
  bool reachable(NodeId, RaftGroupId) const override { return true; }
  std::set<NodeId> unlinked() const override { return {}; }
  std::set<NodeId> cloned() const override { return {}; }
  void announce() override {}
  void tell_commits() override {}
  void tolerate_pauses(Millis) override {}

  std::vector<UniqueFunction<void(Result<SharedBytes>)>> unanswered_;
};

TEST_F(LogFiguresTest, EachLeadingNodeGetsOneQuestionForThousandsOfPartitions) {
  form(6);
  const std::vector<LogFigures> told = figures(lacked(2 * kMostLogsAQuestion + 1));
  ASSERT_EQ(told.size(), 2 * kMostLogsAQuestion + 1);
  for (std::int64_t nth = 0; const LogFigures& one : told) ASSERT_EQ(one.end, Offset(nth++));
  EXPECT_EQ(questions, 3U) << "node 2 leads one more than a question takes";
}

TEST_F(LogFiguresTest, AMissingOrSilentLeaderCostsOnlyItsOwnPartitions) {
  form(6);
  lead(2, 0);
  silent = NodeId(3);
  EXPECT_EQ(ends(lacked(3)), "not_leader timed_out 2 ");
}

TEST_F(LogFiguresTest, ACheckForMissedRecordsWaitsForRoomAndForAnAnswer) {
  machine.set_topic("t", 1);
  form(6);
  start = Offset(10);
  silent = NodeId(3);
  const auto losses = make_losses();
  const std::vector<WantedLog> logs = lacked(400);
  for (std::size_t nth = 100; nth < logs.size(); ++nth) losses->check("g", true, {{logs[nth], Offset(0), Offset(10)}});
  losses->check("reset", false, {{logs.back(), Offset(0), Offset(10)}});
  machine.run(Millis(5'000));
  EXPECT_EQ(losses->total("g"), 1'500U);
  silent = NodeId();
  machine.run(Millis(5'000));
  EXPECT_EQ(losses->total("g"), 3'000U);
  EXPECT_EQ(losses->total("reset"), 0U);
  questions = 0;
  machine.run(Millis(5'000));
  EXPECT_EQ(questions, 0U);
}

TEST_F(LogFiguresTest, APostponedCheckLeavesOutRecordsThatWereDeletedAfterTheirCommit) {
  machine.set_topic("t", 1);
  form(6);
  silent = NodeId(3);
  const auto losses = make_losses();
  const WantedLog log = lacked(12).back();
  losses->check("before", true, {{log, Offset(0), Offset(10)}});
  machine.run(Millis(2'000));
  start = Offset(10);
  start_moved_ms = context.cluster_time().count();
  machine.run(Millis(2'000));
  losses->check("before", true, {{log, Offset(10), Offset(11)}});
  losses->check("after", true, {{log, Offset(0), Offset(10)}});
  silent = NodeId();
  machine.run(Millis(5'000));
  EXPECT_EQ(losses->total("before"), 0U);
  EXPECT_EQ(losses->total("after"), 10U);
}

TEST_F(LogFiguresTest, AReplicaTellsWhenItsStartMoved) {
  const WantedLog log{ShardMachine::kGroup, CoordinatorMachine::partition()};
  machine.set_topic("t", 1);
  CommitRequest request;
  request.group = "g";
  request.parts = {{"t", PartitionIndex(0), Offset(1), LeaderEpoch(-1), {}}};
  machine.answer_to<CommitReply>([&](auto done) { machine.groups().commit(request, std::move(done)); });
  EXPECT_EQ(figures({log}).at(0).start_moved_ms, 0);
  machine.run(Millis(1'000));
  const std::int64_t before_ms = context.cluster_time().count();
  machine.apply(AdvanceStartCommand{log.id, Offset(1)});
  EXPECT_GE(figures({log}).at(0).start_moved_ms, before_ms);
  machine.checkpoint();
  machine.crash();
  EXPECT_GE(figures({log}).at(0).start_moved_ms, before_ms) << "an earlier time makes a loss of committed records";
}

TEST(LogsAnswer, ANodeThatDoesNotTellWhenItsStartMovedMayHaveMovedItJustNow) {
  const auto moved_ms = [](const std::string& body) {
    return decode_logs_answer(body, 1, NodeId(2)).value().at(0).start_moved_ms;
  };
  pb::LogsAnswer of_release_3;
  of_release_3.add_logs();
  EXPECT_EQ(moved_ms(of_release_3.SerializeAsString()), INT64_MAX);
  EXPECT_EQ(
      moved_ms(encode_logs_answer(std::vector{LogFigures{std::nullopt, Offset(0), Offset(0), Offset(0), Offset(0)}})),
      0);
}

TEST_F(LogFiguresTest, AHandOverIsBridged) {
  form(6);
  lead(2, 0);
  context.clock.call_after(Millis(50), [this] { lead(2, 4); });
  EXPECT_EQ(ends(lacked(2)), "0 1 ");
  EXPECT_EQ(questions, 2U);
}

TEST_F(LogFiguresTest, ThreeNodesAskOnlyAboutWhatTheyLack) {
  form(3);
  lead(ShardMachine::kGroup.value, 2);
  EXPECT_EQ(ends({{ShardMachine::kGroup, CoordinatorMachine::partition()}}), "0 ");
  EXPECT_EQ(questions, 0U);
  EXPECT_EQ(ends(lacked(2)), "0 1 ");
}

TEST_F(LogFiguresTest, AnOlderReleaseIsNeverAsked) {
  form(5, 1);
  EXPECT_EQ(ends(lacked(1)), "not_leader ");
  EXPECT_EQ(questions, 0U);
}

TEST_F(LogFiguresTest, AReplicaThatCopiesOrHasLeftGivesNoFigures) {
  form(6);
  const RaftGroupId group(2);
  const std::vector with{NodeId(1), NodeId(2), NodeId(3)}, without{NodeId(2), NodeId(3), NodeId(4)};
  ASSERT_TRUE(context.shard->found(group, with));
  Replica& replica = *context.shard->replica(group);
  put(group_row_key(group), encode_group_row({without, NodeId(2)}));
  context.view.set_replicas(group, {with, with, with});
  EXPECT_TRUE(has_own_figures(context, replica)) << "it waits for its successor";
  replica.hold(true);
  EXPECT_FALSE(has_own_figures(context, replica));
  replica.hold(false);
  context.view.set_replicas(group, {without, without, without});
  EXPECT_FALSE(has_own_figures(context, replica));
  lead(group.value, 0);
  EXPECT_FALSE(has_own_figures(context, replica));
}

TEST_F(LogFiguresTest, ABudgetIsDividedAmongTheOwnGroups) {
  form(6);
  for (std::uint32_t group = 1; group < 10; ++group)
    put(group_row_key(RaftGroupId(group)),
        encode_group_row({{NodeId(group < 8 ? 1 : 2), NodeId(3), NodeId(4)}, NodeId(3)}));
  EXPECT_EQ(groups_sharing_budget(context.view, NodeId(1), 1), 7U);
  EXPECT_EQ(groups_sharing_budget(context.view, NodeId(6), 1), 5U) << "a newcomer will get the average";
}

TEST(FigureMessages, RefuseWhatDoesNotFit) {
  std::vector<LogFigures> told{{std::nullopt, Offset(3), Offset(9), Offset(5), Offset(4)}};
  EXPECT_TRUE(decode_logs_answer(encode_logs_answer(told), 1, NodeId(2)));
  EXPECT_FALSE(decode_logs_answer(encode_logs_answer(told), 2, NodeId(2)));
  told[0].end = Offset(2);
  EXPECT_FALSE(decode_logs_answer(encode_logs_answer(told), 1, NodeId(2)));
  EXPECT_FALSE(decode_logs_question(encode_logs_question({{WantedLog()}, {}}))) << "it names no topic";
}

}  // namespace
}  // namespace sluice::broker
