// The texts of `sluice cluster status` and `sluice cluster moves`.
#include "client/cli/cluster/cluster_text.h"

#include <gtest/gtest.h>

namespace sluice::cli {
namespace {

ClusterReport whole_cluster_of(std::int32_t nodes) {
  ClusterReport status;
  status.groups = 9;
  status.whole = true;
  for (std::int32_t id = 1; id <= nodes; ++id)
    status.members.push_back({.id = id, .state = "up", .votes = 9, .replicas = 9, .replicas_in_sync = 9});
  return status;
}

TEST(ClusterText, ThreeNodesWithoutZonesKeepTheirTable) {
  ClusterReport status = whole_cluster_of(3);
  status.balance = ClusterBalance{.balanced = true, .text = "The cluster is balanced."};
  EXPECT_TRUE(cluster_table(status, false).starts_with("NODE  ADDRESS  STATE  ROLE   IN SYNC  LEADS\n"));
  EXPECT_TRUE(cluster_table(status, false).ends_with("\n\nAny one node may die.\n"));
}

TEST(ClusterText, AnUnknownBalanceIsNotBalanced) {
  ClusterReport status = whole_cluster_of(4);
  EXPECT_FALSE(is_spread(status)) << "an older broker has standbys";
  status.balance_error = "no controller";
  EXPECT_TRUE(cluster_table(status, false).ends_with("Disks, loads and moves are unknown: no controller.\n"));
  EXPECT_NE(cluster_json(status).find(R"("balanced": null)"), std::string::npos);
}

TEST(ClusterText, ABlockedMoveIsExplainedAndStaysText) {
  const ClusterBalance balance{.moves = {{7, 2, 0, "removal", "blocked", 10, 0, "Zone \x1b has no room."}}};
  ClusterReport status = whole_cluster_of(4);
  status.balance = balance;
  status.members[0].zone = status.zones_text = "\x1b";
  for (const std::string& text :
       {cluster_table(status, false), moves_table(balance, false), moves_json(balance, false)}) {
    EXPECT_NE(text.find("has no room."), std::string::npos) << text;
    EXPECT_EQ(text.find('\x1b'), std::string::npos) << text;
  }
}

}  // namespace
}  // namespace sluice::cli
