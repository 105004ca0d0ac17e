// The causes of a lag, and the problems of a cluster.
#include "broker/core/console/problems.h"

#include <gtest/gtest.h>

#include "broker/core/console/lag_cause.h"
#include "tests/broker/console/samples.h"

namespace sluice::broker {
namespace {

std::string_view cause_code(const GroupFigures& group) {
  return cause_of_lag(group, kSampleNowMs).value_or(LagCause{"none", "", ""}).code;
}

std::string problem_codes(const Figures& figures, const Access& rights = Access::of_administrator()) {
  std::string codes;
  for (const ShownProblem& problem : problems_of(figures, rights))
    codes += problem.code + (problem.is_problem ? "! " : " ");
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

TEST(Problems, ADiskFillsOnlyAfterTenMinutesOfGrowth) {
  Figures figures = figures_with(billing());
  figures.nodes.emplace_back().set_disk_total_bytes(1ULL << 40);
  figures.nodes[0].set_disk_free_bytes(3ULL << 30);
  figures.topics.push_back({.name = "payments", .id = {}, .growth_a_second = (1 << 30) / 86'401.0});
  EXPECT_EQ(problem_codes(figures), "");
  figures.topics[0].watched = Millis(10 * kOneMinuteMs);
  EXPECT_TRUE(problems_of(figures, Access::of_administrator()).at(0).text.starts_with("The disk is full in 3 days"));
  figures.nodes[0].set_disk_free_bytes(8ULL << 30);
  EXPECT_EQ(problem_codes(figures), "");
}

TEST(Problems, ProblemsComeBeforeWarningsAndThoseOfTheClusterComeOnce) {
  Figures figures = figures_with(billing());
  for (int nth = 0; nth < 2; ++nth) {
    pb::NodeFigures& node = figures.nodes.emplace_back();
    node.set_on_network(true);
    node.add_problems()->set_code("groups_without_leader");
  }
  figures.nodes[0].set_certificate_left_ms(kOneMinuteMs * 60 * 24 * 10);
  figures.nodes[1].set_write_p99_us(2'000'000);
  figures.missing.emplace_back(3);
  EXPECT_EQ(problem_codes(figures),
            "groups_without_leader! writes_slow! nodes_silent! certificate_expires open_on_network ");
  EXPECT_EQ(problem_codes(figures, Access()), "not_served! ");
}

}  // namespace
}  // namespace sluice::broker
