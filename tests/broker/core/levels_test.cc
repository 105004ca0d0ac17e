// Which programs may be members, and when the level of a cluster rises.
#include "broker/core/cluster/levels.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

std::map<NodeId, NodeInfo> rows_at_levels(const std::vector<std::pair<std::uint32_t, std::int64_t>>& levels) {
  std::map<NodeId, NodeInfo> rows;
  NodeId id(1);
  for (const auto& [level, due_ms] : levels) {
    rows[id] = {.id = id, .kafka_host = {}, .level = level, .level_due_ms = due_ms};
    id = id.next();
  }
  return rows;
}

TEST(Levels, AProgramKnowsItsOwnLevelAndAllBeforeIt) {
  EXPECT_TRUE(check_level(3, 3));
  EXPECT_TRUE(check_level(2, 3));
  EXPECT_TRUE(check_level(1, 3));
  EXPECT_FALSE(check_level(4, 3));
  EXPECT_TRUE(check_level(0, 3));
}

TEST(Levels, TheNodeThatWasUpgradedLastSetsTheTime) {
  const CommonLevel common = common_level(rows_at_levels({{2, 10}, {2, 30}, {2, 20}}));
  EXPECT_EQ(common.level, 2U);
  EXPECT_EQ(common.due_ms, 30);
}

TEST(Levels, OneOlderNodeHoldsTheLevelBackUntilItIsRemoved) {
  auto rows = rows_at_levels({{2, 10}, {1, 0}, {2, 20}});
  EXPECT_EQ(common_level(rows).level, 1U);
  EXPECT_EQ(finished_level(rows).error().message, "node 2 runs an older release than node 1; upgrade it first");
  rows.at(NodeId(2)).state = NodeState::leaving;
  EXPECT_EQ(common_level(rows).level, 1U);
  rows.at(NodeId(2)).state = NodeState::removed;
  EXPECT_EQ(finished_level(rows).value(), 2U);
}

}  // namespace
}  // namespace sluice::broker
