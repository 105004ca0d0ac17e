// Which replicas a recovery takes from the directories of several members.
#include "broker/app/recover/holdings.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

/// Node 1 and node 2 have the controller. Group 1 has a topic, and group 2 has none.
class ChoiceOfReplicas : public ::testing::Test {
 protected:
  static constexpr RaftGroupId kUsed{1}, kUnused{2};
  ChoiceOfReplicas() {
    for (Holdings& one : all_) {
      one.log_ends[kControllerGroup] = {Term(3), LogIndex(10)};
      one.rows[kUsed] = one.rows[kUnused] = {{NodeId(2), NodeId(3), NodeId(4)}, NodeId(2)};
      one.topics[kUsed] = {"orders"};
    }
  }
  Result<ReplicaChoice> choose(const std::set<RaftGroupId>& lost = {}) { return choose_replicas(all_, 2, lost); }
  std::vector<Holdings> all_{{NodeId(1)}, {NodeId(2)}};
};

TEST_F(ChoiceOfReplicas, ALaterTermBeatsALongerLog) {
  all_[0].log_ends[kUsed] = {Term(4), LogIndex(90)};
  all_[1].log_ends[kUsed] = {Term(5), LogIndex(80)};
  const ReplicaChoice choice = choose().value();
  EXPECT_EQ(choice.groups, 3U);
  EXPECT_EQ(choice.taken.at(1), std::vector{kUsed});
  EXPECT_EQ(choice.empty, std::vector{kUnused});
  EXPECT_EQ(choice.highest_term, Term(5));
}

TEST_F(ChoiceOfReplicas, AGroupWithPartitionsIsGivenUpOnlyByName) {
  const auto refused = choose({kUnused});
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().message.find("group 1 belongs on nodes 2, 3, 4, and has partitions of orders"),
            std::string::npos);
  EXPECT_EQ(choose({kUsed}).value().empty, (std::vector{kUsed, kUnused}));
  EXPECT_FALSE(choose({kUsed, RaftGroupId(3)}));
}

TEST_F(ChoiceOfReplicas, AReplicaThatWasLeavingIsBetterThanNone) {
  all_[0].log_ends[kUsed] = {Term(2), LogIndex(5)};
  const ReplicaChoice choice = choose({kUsed}).value();
  EXPECT_EQ(choice.empty, std::vector{kUnused});
  EXPECT_EQ(choice.notes.at(0), "Group 1 was moving away from node 1. Nodes 2, 3, 4 may have later records.");
}

TEST_F(ChoiceOfReplicas, CompactedTopicsAreNamedIfTheChosenReplicaWasCopied) {
  all_[0].compacted[kUsed] = {"prices"};
  all_[0].log_ends[kUsed] = {Term(2), LogIndex(6)};
  all_[1].log_ends[kUsed] = {Term(2), LogIndex(5)};
  all_[1].copied = {kUsed};
  EXPECT_EQ(choose().value().notes.size(), 1U) << "only that the group was moving";
  all_[0].copied = {kUsed};
  EXPECT_EQ(choose().value().notes.back(),
            "These compacted topics may lack keys if their replicas were still catching up: prices.");
}

TEST_F(ChoiceOfReplicas, TheNewestControllerSaysWhatIsLacking) {
  all_[1].log_ends[kControllerGroup].second = LogIndex(11);
  all_[1].topics[kUnused] = {"late"};
  EXPECT_FALSE(choose({kUsed}));
  EXPECT_EQ(choose({kUsed, kUnused}).value().taken.at(1), std::vector{kControllerGroup});
}

}  // namespace
}  // namespace sluice::broker
