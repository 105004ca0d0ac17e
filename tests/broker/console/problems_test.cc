// The causes of a lag, and the problems of a cluster.
#include "broker/core/console/problems.h"

#include <gtest/gtest.h>

#include "broker/core/console/lag_cause.h"
#include "protocol/base/utf8.h"
#include "tests/broker/console/samples.h"

namespace sluice::broker {
namespace {

std::string_view cause_code(const GroupFigures& group) {
  return cause_of_lag(group, kSampleNowMs).value_or(LagCause{"none", "", ""}).code;
}

std::string problem_codes(const Figures& figures, const Access& rights = Access::of_administrator()) {
  std::string codes;
  for (const Problem& problem : problems_of(figures, rights)) codes += problem.code + (problem.is_urgent ? "! " : " ");
  return codes;
}

TEST(LagCause, APartitionIsStuckIfItsPositionAndItsNextRecordAreOld) {
  const auto stuck = [](std::int64_t unmoved_ms, std::int64_t waiting_ms) {
    GroupFigures group = billing();
    group.positions[0].since_ms -= unmoved_ms;
    group.positions[0].next_ms -= waiting_ms;
    return is_stuck(group, group.positions[0], kSampleNowMs, Millis(kOneMinuteMs));
  };
  EXPECT_TRUE(stuck(kOneMinuteMs, kOneMinuteMs)) << "although the same position was committed just now";
  EXPECT_FALSE(stuck(kOneMinuteMs - 1, 99 * kOneMinuteMs));
  EXPECT_FALSE(stuck(99 * kOneMinuteMs, kOneMinuteMs - 1)) << "a quiet topic has just got a record";
}

TEST(LagCause, NamesThePartitionTheMemberAndTheHost) {
  GroupFigures group = billing();
  group.positions[0].stuck = true;
  EXPECT_EQ(cause_of_lag(group, kSampleNowMs + 40 * kOneMinuteMs).value_or(LagCause()).text,
            "Partition 3 of payments has been stuck at 118,204 for 40 min. Its member billing-7f (10.0.0.9) is alive "
            "but commits nothing.");
}

TEST(LagCause, TheMostSpecificCauseWins) {
  GroupFigures group = billing();
  EXPECT_EQ(cause_code(group), "behind");
  group.growing_minutes = 2;
  EXPECT_EQ(cause_code(group), "slow");
  group.positions[0].start = 120'000;
  EXPECT_EQ(cause_code(group), "deleted_unread");
  group.positions[0].stuck = true;
  EXPECT_EQ(cause_code(group), "stuck");
  group.members[0].awaited = true;
  EXPECT_EQ(cause_code(group), "rebalance");
  group.members.clear();
  EXPECT_EQ(cause_code(group), "no_members");
}

TEST(LagCause, ATransactionExplainsOnlyTheGroupsThatItStops) {
  GroupFigures group = billing();
  PositionFigures& at = group.positions[0];
  at.transaction = std::make_shared<TransactionFigures>("flink-0", "User:flink", 14 * kOneMinuteMs, true);
  at.stable = at.position + 100;
  EXPECT_EQ(cause_code(group), "behind") << "the group still has work";
  at.stuck = true;
  EXPECT_EQ(cause_code(group), "transaction") << "aborted records lie in between";
  at.stable = at.position - 1;
  EXPECT_EQ(cause_code(group), "stuck") << "the group reads uncommitted records";
  at.uncommitted_tail = at.end - at.position;
  EXPECT_FALSE(is_stuck(group, at, kSampleNowMs + 99 * kOneMinuteMs, Millis(kOneMinuteMs))) << "only markers follow";
}

TEST(LagCause, ASmallLagOfMembersThatWorkHasNone) {
  GroupFigures group = billing();
  group.positions[0].position = group.positions[0].end - 2;
  EXPECT_EQ(cause_code(group), "none");
  for (const Contact contact : {Contact::ended, Contact::closed, Contact::silent}) {
    group.members[0].contact = contact;
    EXPECT_EQ(cause_code(group), "member_gone");
  }
}

TEST(LagCause, RestartsAreALoopOnlyWhileTheSameRecordWaits) {
  GroupFigures group = billing();
  group.facts.turnover.restarts_ms = {kSampleNowMs + 10, kSampleNowMs + 20};
  EXPECT_EQ(cause_code(group), "crash_loop");
  group.positions[0].next_ms += 15;
  EXPECT_EQ(cause_code(group), "behind") << "the record came after the first restart";
  std::swap(group.positions[0].next_ms, group.positions[0].since_ms);
  EXPECT_EQ(cause_code(group), "behind") << "the position has moved";
}

TEST(LagCause, AnEmptyTopicHasNoLag) {
  GroupFigures group = billing();
  group.positions[0].start = group.positions[0].end;
  EXPECT_EQ(group.lag(), 0U);
  group.positions[0].position = group.positions[0].end;
  EXPECT_EQ(cause_code(group), "none");
}

TEST(Problems, AGroupIsOneOnlyIfItIsStuckOrWasLeftWithinTheHour) {
  Figures figures = figures_with(billing());
  GroupFigures& group = figures.groups[0];
  EXPECT_EQ(problem_codes(figures), "");
  group.growing_minutes = 10;
  EXPECT_EQ(problem_codes(figures), "lag_grows ");
  group.positions[0].stuck = true;
  EXPECT_EQ(problem_codes(figures), "group_stuck! ");
  EXPECT_EQ(problem_codes(figures, Access()), "");
  group.positions[0].stuck = false;
  group.members.clear();
  EXPECT_EQ(problem_codes(figures), "group_without_members! ");
  group.positions[0].committed_ms -= 60 * kOneMinuteMs;
  EXPECT_EQ(problem_codes(figures), "");
}

TEST(Problems, AGroupOfAQuietTopicWasInUseUntilItsMembersLeft) {
  Figures figures = figures_with(billing());
  GroupFigures& group = figures.groups[0];
  group.positions[0].committed_ms -= 99 * kOneMinuteMs;
  group.members.clear();
  group.facts.turnover.leaves = 1;
  EXPECT_EQ(problem_codes(figures), "group_without_members! ");
}

TEST(Problems, AGroupWhoseLastMemberHasFailedIsNotGivenUp) {
  Figures figures = figures_with(billing());
  GroupFigures& group = figures.groups[0];
  group.positions[0].committed_ms -= 99 * kOneMinuteMs;
  group.facts.last_member_failed = true;
  EXPECT_EQ(problem_codes(figures), "") << "it has members again";
  group.members.clear();
  EXPECT_EQ(problem_codes(figures), "group_without_members! ");
  group.facts.muted = true;
  EXPECT_EQ(problem_codes(figures), "");
}

TEST(Problems, AMutedGroupReportsOnlyItsLosses) {
  Figures figures = figures_with(billing());
  GroupFigures& group = figures.groups[0];
  group.members.clear();
  group.facts.muted = true;
  EXPECT_EQ(problem_codes(figures), "");
  group.positions[0].start = 120'000;
  EXPECT_EQ(problem_codes(figures), "group_missed_records! ");
  group.positions[0].position = 120'000;
  group.facts.loss = {1'796, "payments"};
  EXPECT_EQ(problem_codes(figures), "group_missed_records! ");
}

TEST(Problems, ADiskFillsOnlyAfterTenMinutesOfGrowth) {
  Figures figures = figures_with(billing());
  figures.nodes.emplace_back().set_disk_total_bytes(1ULL << 40);
  figures.nodes[0].set_disk_free_bytes(3ULL << 30);
  figures.topics.push_back({.name = "payments", .id = {}, .growth_a_second = (1 << 30) / 86'401.0});
  EXPECT_EQ(problem_codes(figures), "");
  figures.topics[0].watched = Millis(10 * kOneMinuteMs);
  EXPECT_TRUE(problems_of(figures, Access::of_administrator()).at(0).text.starts_with("the disk is full in 3 days"));
  figures.nodes[0].set_disk_free_bytes(8ULL << 30);
  EXPECT_EQ(problem_codes(figures), "");
  figures.nodes[0].set_min_free_bytes(5ULL << 30);
  EXPECT_TRUE(problems_of(figures, Access::of_administrator()).at(0).text.starts_with("the disk is full in 3 days"));
}

TEST(Problems, ProblemsComeBeforeWarningsAndThoseOfTheClusterComeOnce) {
  Figures figures = figures_with(billing());
  figures.self = NodeId(1);
  for (int id = 1; id <= 2; ++id) {
    pb::NodeFigures& node = figures.nodes.emplace_back();
    node.set_id(id);
    node.set_on_network(true);
    node.add_problems()->set_code("groups_without_leader");
  }
  pb::NodeFigures::Problem& notice = *figures.nodes[0].add_problems();
  notice.set_code("certificate_expires");
  notice.set_is_notice(true);
  figures.nodes[1].set_write_p99_us(2'000'000);
  figures.missing.emplace_back(3);
  EXPECT_EQ(problem_codes(figures),
            "groups_without_leader! writes_slow! nodes_silent! certificate_expires open_on_network ");
  EXPECT_EQ(problem_codes(figures, Access()), "not_served! ");
}

/// Node 1 asks. The disks of the nodes 1 and 2 are full.
Figures two_full_disks() {
  Figures figures = figures_with(billing());
  figures.self = NodeId(1);
  for (int id = 1; id <= 2; ++id) {
    figures.nodes.emplace_back().set_id(id);
    pb::NodeFigures::Problem& full = *figures.nodes.back().add_problems();
    full.set_code("disk_full");
    full.set_is_error(true);
    full.set_text("it is full");
  }
  return figures;
}

TEST(Problems, AnErrorOfAnotherNodeIsAWarningHere) {
  const auto found = problems_of(two_full_disks(), Access::of_administrator());
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].severity_name(), "error");
  EXPECT_EQ(found[0].public_subject(), "1");
  EXPECT_EQ(found[1].severity_name(), "warning");
  EXPECT_EQ(found[1].public_subject(), "2");
  EXPECT_EQ(found[1].text, "node 2: it is full");
  EXPECT_TRUE(found[1].is_urgent);
}

TEST(Problems, TheOwnListReplacesThatInTheFigures) {
  const std::vector<Problem> none;
  const auto found = problems_of(two_full_disks(), Access::of_administrator(), &none);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].public_subject(), "2");
}

TEST(Problems, ANodeThatHangsDoesNotBlameTheOthers) {
  Figures figures = figures_with(billing());
  figures.self = NodeId(1);
  figures.missing = {NodeId(1), NodeId(2)};
  EXPECT_EQ(problem_codes(figures), "shard_stuck! ");
  const std::vector<Problem> none;
  EXPECT_TRUE(problems_of(figures, Access::of_administrator(), &none).empty()) << "it was only slow";
}

TEST(Problems, HintsAboutAccessAreNoticesAndTheirPublicSubjectsNameNoUser) {
  Figures figures = figures_with(billing());
  pb::NodeFigures& node = figures.nodes.emplace_back();
  node.set_on_network(true);
  pb::NodeFigures::Denial& denial = *node.add_denials();
  denial.set_principal("User:ben");
  denial.set_last_ms(kSampleNowMs);
  figures.ending_secrets = {{"ann", kSampleNowMs + kOneMinuteMs}};
  EXPECT_EQ(problem_codes(figures), "open_on_network clients_denied secret_expires ");
  for (const Problem& problem : problems_of(figures, Access::of_administrator())) {
    EXPECT_EQ(problem.severity_name(), "notice") << problem.code;
    EXPECT_EQ(problem.public_subject(), "") << problem.code;
  }
  EXPECT_EQ(problem_codes(figures, Access()), "");
}

TEST(Problems, NamesGroupsThatLostTheirMembersNotLongAgo) {
  Figures figures = figures_with(billing());
  GroupFigures& group = figures.groups[0];
  group.members.clear();
  const auto found = problems_of(figures, Access::of_administrator());
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].text, "the consumer group 'billing' has no members, and is 4,120 records behind");
  EXPECT_EQ(found[0].severity_name(), "warning");
  EXPECT_EQ(found[0].public_subject(), "billing");
  group.positions[0].position = group.positions[0].end;
  EXPECT_EQ(problem_codes(figures), "") << "it is not behind";
}

TEST(Problems, AReplicaThatCatchesUpCallsNoPositionWrong) {
  for (const bool outdated : {false, true}) {
    Figures figures = figures_with(billing());
    figures.time_ms += kOneMinuteMs;
    figures.topics.push_back({.name = "payments", .id = {}, .partitions = 4});
    figures.partitions.assign(4, {.start = 0, .end = 100, .outdated = outdated});
    figures.add_up();
    EXPECT_EQ(problem_codes(figures), outdated ? "" : "group_beyond_end ");
  }
}

TEST(Problems, TheListAndItsTextsAreBounded) {
  GroupFigures group = billing();
  group.positions[0].stuck = true;
  group.members[0].client = "\xff" + std::string(30'000, 'x');
  group.id = std::string(1'020, 'g');
  Figures figures = figures_with(group);
  for (int nth = 0; nth < 30; ++nth) figures.groups.emplace_back(group).id += std::to_string(nth);
  const auto found = problems_of(figures, Access::of_administrator());
  ASSERT_EQ(found.size(), 21U);
  EXPECT_EQ(found.back().code, "more_groups");
  EXPECT_TRUE(found[0].text.ends_with("commits nothing")) << found[0].text;
  EXPECT_LT(found[0].text.size(), 1'100U);
  EXPECT_TRUE(is_utf8(found[0].text));
  EXPECT_NE(found[0].text.find("' is stuck, and is 4,120 records behind. Partition 3 of payments"), std::string::npos);
  figures.groups.resize(20);
  EXPECT_EQ(problems_of(figures, Access::of_administrator()).back().code, "group_stuck");
}

TEST(Problems, NoticesPushNoWarningOutOfTheList) {
  GroupFigures growing = billing();
  growing.growing_minutes = 10;
  Figures figures = figures_with(billing());
  figures.groups[0].members.clear();
  for (int nth = 0; nth < 30; ++nth) figures.groups.emplace_back(growing).id += std::to_string(nth);
  EXPECT_EQ(problems_of(figures, Access::of_administrator()).front().code, "group_without_members");
}

TEST(Problems, ANodeThatIsDownExplainsTheReplicasThatOthersMiss) {
  Figures figures = figures_with(billing());
  figures.nodes.emplace_back().add_problems()->set_code("replicas_behind");
  figures.nodes.back().set_id(2);
  EXPECT_EQ(problem_codes(figures), "replicas_behind ");
  figures.nodes.emplace_back().add_problems()->set_code("nodes_down");
  figures.nodes.back().set_id(3);
  EXPECT_EQ(problem_codes(figures), "nodes_down! ");
}

}  // namespace
}  // namespace sluice::broker
