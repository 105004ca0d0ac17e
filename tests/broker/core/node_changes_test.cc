// Which nodes may join, be drained and leave.
#include "broker/core/cluster/node_changes.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

class NodeChanges : public ::testing::Test {
 protected:
  NodeChanges() {
    for (const char* host : {"a", "b", "c"}) rows_.at(NodeId(admit(host, host))).kafka_port = 9092;
  }
  /// Writes the rows. Returns the id of the first one, or 0 after an error.
  int write(const Result<std::vector<NodeInfo>>& changed) {
    if (!changed) error_ = changed.error().code;
    for (const NodeInfo& row : changed.value_or(std::vector<NodeInfo>())) rows_[row.id] = row;
    return changed ? changed->front().id.value : 0;
  }
  int admit(const std::string& host, const std::string& instance, const std::set<NodeId>& silent = {}) {
    return write(admit_node(
        rows_, {.id = {}, .kafka_host = {}, .peer_host = host, .peer_port = 1, .instance = instance}, silent, level_));
  }

  NodeRows rows_;
  std::uint32_t level_ = 2;
  std::optional<Errc> error_;
};

TEST_F(NodeChanges, AnInstanceThatAsksAgainGetsTheSameId) {
  EXPECT_EQ(admit("d", "d"), 4);
  EXPECT_EQ(admit("d", "d"), 4);
  rows_.at(NodeId(4)).state = NodeState::removed;
  EXPECT_EQ(admit("d", "d"), 5) << "an id is never used twice";
}

TEST_F(NodeChanges, ARebuiltMachineReplacesOnlyASilentMember) {
  EXPECT_EQ(admit("b", "new"), 0);
  EXPECT_EQ(error_, Errc::busy);
  EXPECT_EQ(admit("b", "new", {NodeId(2)}), 4);
  EXPECT_EQ(rows_.at(NodeId(2)).state, NodeState::leaving);
}

TEST_F(NodeChanges, AClusterHasALimit) {
  for (std::size_t nth = rows_.size(); nth < kMostNodes; ++nth)
    EXPECT_NE(admit(std::to_string(nth), std::to_string(nth)), 0);
  EXPECT_EQ(admit("z", "z"), 0);
  EXPECT_EQ(error_, Errc::limit_reached);
}

TEST_F(NodeChanges, AnEighthNodeNeedsLevelTwo) {
  level_ = 1;
  for (const char* host : {"d", "e", "f", "g"}) EXPECT_NE(admit(host, host), 0);
  EXPECT_EQ(admit("h", "h"), 0);
  EXPECT_EQ(error_, Errc::limit_reached);
  level_ = 2;
  EXPECT_EQ(admit("h", "h"), 8);
}

TEST_F(NodeChanges, OneOfThreeLeavesOnlyWhenAFourthHasJoined) {
  admit("d", "d");
  EXPECT_EQ(write(remove_node(rows_, NodeId(2))), 0);
  rows_.at(NodeId(4)).kafka_port = 9092;
  EXPECT_EQ(write(remove_node(rows_, NodeId(2), {NodeId(3)})), 0);
  EXPECT_EQ(write(remove_node(rows_, NodeId(2), {NodeId(2)})), 2);
  EXPECT_EQ(write(remove_node(rows_, NodeId(3))), 0);
}

TEST_F(NodeChanges, OneNodeStaysUndrained) {
  EXPECT_EQ(write(drain_node(rows_, NodeId(1), true)), 1);
  EXPECT_EQ(write(drain_node(rows_, NodeId(2), true)), 2);
  EXPECT_EQ(write(drain_node(rows_, NodeId(3), true)), 0);
  EXPECT_EQ(write(drain_node(rows_, NodeId(9), false)), 0);
  EXPECT_EQ(error_, Errc::not_found);
}

}  // namespace
}  // namespace sluice::broker
