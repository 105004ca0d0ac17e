// The whole list of problems, which alerts need: its subjects, its bound and its gaps.
#include <gtest/gtest.h>

#include "broker/core/console/node_problems.h"
#include "broker/core/console/problems.h"
#include "tests/broker/console/samples.h"

namespace sluice::broker {
namespace {

std::vector<Problem> whole_list(const Figures& figures, const std::vector<Problem>* own = nullptr) {
  return problems_of(figures, Access::of_administrator(), own, ProblemScope::whole);
}

TEST(WholeProblemList, HasUpToAThousandAndSaysWhenItIsCut) {
  GroupFigures group = billing();
  group.positions[0].stuck = true;
  Figures figures = figures_with(group);
  for (int nth = 1; nth < 1'000; ++nth) figures.groups.emplace_back(group).id += std::to_string(nth);
  EXPECT_EQ(whole_list(figures).size(), 1'000U);
  EXPECT_FALSE(gaps_of(figures, whole_list(figures)).is_partial);
  const std::vector<Problem> own{{"disk_full", Problem::Severity::error, "", ""}};
  const auto cut = whole_list(figures, &own);
  ASSERT_EQ(cut.size(), 1'000U);
  EXPECT_EQ(cut.front().code, "disk_full");
  EXPECT_TRUE(gaps_of(figures, cut).is_partial);
}

TEST(WholeProblemList, HasEachServiceOnceAlthoughAllNodesTellIt) {
  NodeFacts node;
  node.shards.resize(1);
  for (int nth = 0; nth < 30; ++nth) node.services.unavailable.push_back("S" + std::to_string(nth));
  const auto own = find_problems(node);
  Figures figures = figures_with(billing());
  figures.nodes.emplace_back().set_id(2);
  figures.nodes.back().add_problems()->set_code("service_without_instances");
  ASSERT_EQ(whole_list(figures, &own).size(), 30U);
  EXPECT_EQ(whole_list(figures, &own).back().public_subject(), "s29");
  EXPECT_EQ(problems_of(figures, Access::of_administrator(), &own).at(20).code, "more_services");
}

TEST(WholeProblemList, NamesTheNodesWhoseProblemsAreUnknown) {
  Figures figures = figures_with(billing());
  figures.missing = {NodeId(3)};
  figures.nodes.emplace_back().set_id(2);
  figures.nodes.back().add_problems()->set_code("shard_stuck");
  const ProblemGaps gaps = gaps_of(figures, whole_list(figures));
  EXPECT_FALSE(gaps.is_partial);
  EXPECT_EQ(gaps.nodes, (std::vector{NodeId(3), NodeId(2)}));
}

TEST(WholeProblemList, IsPartialWithoutAPartOfTheFigures) {
  std::vector<Figures> all(3);
  all[0].has_all_groups = false;
  all[1].has_all_causes = false;
  all[2].queues.emplace_back().topics.emplace_back().jobs.partitions = 1;
  for (const Figures& figures : all) EXPECT_TRUE(gaps_of(figures, {}).is_partial);
}

}  // namespace
}  // namespace sluice::broker
