// The groups of new partitions in a cluster that has grown.
#include <gtest/gtest.h>

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {
namespace {

/// Node 1 leads groups 1 to 3, and node 2 leads group 4.
class PartitionPlaces : public ::testing::Test {
 protected:
  PartitionPlaces() {
    for (std::uint32_t group = 1; group <= 4; ++group) {
      const GroupRow row{{NodeId(1), NodeId(2), NodeId(group < 4 ? 3 : 4)}, NodeId(group < 4 ? 1 : 2), true};
      EXPECT_TRUE(view_.apply_row(group_row_key(RaftGroupId(group)), encode_group_row(row), 1));
      view_.set_leadership(RaftGroupId(group), {row.preferred, Term(2), true});
    }
  }
  std::string places(std::size_t count, const std::vector<PartitionPlacement>& present = {}, std::size_t planned = 0) {
    std::string text;
    for (const RaftGroupId group : place_partitions(view_, count, present, planned))
      text += std::to_string(group.value);
    return text;
  }
  ClusterView view_;
};

TEST_F(PartitionPlaces, ATopicSpreadsOverGroupsAndThenLeaders) {
  EXPECT_EQ(places(4), "1423");
  EXPECT_EQ(places(3, {{RaftGroupId(1), {}}}), "423");
  EXPECT_EQ(places(1, {}, 2), "3");
}

TEST_F(PartitionPlaces, OnlyAGroupThatCanElectALeaderGetsOne) {
  view_.set_leadership(RaftGroupId(4), {});
  EXPECT_EQ(places(2), "12") << "it is being founded";
  view_.set_leadership(RaftGroupId(4), {NodeId(), Term(2), false});
  EXPECT_EQ(places(2), "14");
  for (const int node : {2, 4}) view_.set_down(NodeId(node), true, {});
  EXPECT_EQ(places(2), "12");
}

}  // namespace
}  // namespace sluice::broker
