// Checkpoints in a group of three: offering one to a replica that is far behind, and taking the offer.
#include <gtest/gtest.h>

#include "tests/broker/raft/three_voters.h"

namespace sluice::broker {
namespace {

using Kind = RaftMessage::Kind;

TEST_F(ThreeVoters, SkipsALateCopyOfWhatItsCheckpointHolds) {
  start(with_terms({2, 2, 2, 2}, {Term(3), NodeId(0)}));
  node.receive(node.append(2, 3, 5, 2, {}, 5));
  node.applied(5);
  group().snapshot_taken(LogIndex(4), 0, node.now());
  node.transcript();
  // The core has forgotten entries 1 to 4. It would append these entries after entry 5.
  node.receive(node.append(2, 3, 0, 0, {change_entry(1, voters(3)), command_entry(2, "old")}));
  EXPECT_EQ(node.transcript(), "\n1->2 appended term 3 up to 4\n");
  EXPECT_EQ(group().last_index(), LogIndex(5));
  node.receive(node.append(
      2, 3, 2, 2,
      {command_entry(2, "old"), command_entry(2, "old"), command_entry(2, "old"), command_entry(3, "new")}));
  EXPECT_EQ(node.transcript(), "\npersist 6: command@3 'new'\n");
}

TEST_F(ThreeVoters, TakesWhatFollowsOnTheLastEntryItForgot) {
  start(with_terms({2, 2, 2, 2}, {Term(3), NodeId(0)}));
  node.receive(node.append(2, 3, 5, 2, {}, 5));
  node.applied(5);
  group().snapshot_taken(LogIndex(4), 2, node.now());
  ASSERT_EQ(group().first_index(), LogIndex(3));
  node.transcript();
  node.receive(node.append(2, 3, 2, 2, {command_entry(2, "old")}));
  EXPECT_EQ(node.transcript(), "\n1->2 appended term 3 up to 4\n") << "the core would refuse it at 2";
}

TEST_F(ThreeVoters, SendsItsCheckpointToOneWhoIsFarBehind) {
  start(with_terms({2, 2, 2}, {Term(2), NodeId(0)}));
  node.elect(3);
  node.persisted(5, 3);
  node.receive(node.append_result(2, 3, 5));
  node.applied(5);
  group().snapshot_taken(LogIndex(4), 0, node.now());
  node.transcript();
  node.receive(node.append_result(3, 3, 1, 4));
  EXPECT_EQ(node.transcript(), "\n1->3 install term 3 snapshot 4@2 configuration 1 of 3\n");
}

TEST_F(ThreeVoters, SendsACheckpointThatHoldsTheFirstEntryAlone) {
  start(ScriptedGroup::fresh(3));
  node.applied(1);
  group().snapshot_taken(LogIndex(1), 0, node.now());
  node.elect(2);
  node.receive(node.append_result(3, 2, 0, 1));
  EXPECT_EQ(node.transcript(), "\n1->3 install term 2 snapshot 1@1 configuration 1 of 3\n");
}

TEST_F(ThreeVoters, SplitsAtAChangeBeforeItsCheckpointToo) {
  for (const bool restarted : {false, true}) {
    ScriptedGroup one(1);
    RaftRecovery recovery = with_terms({2}, {Term(2), NodeId(0)});
    RaftConfiguration four = voters(4);
    four[3].role = ServerRole::standby;
    recovery.entries.push_back(change_entry(2, four));
    recovery.entries.push_back(change_entry(2, voters(4)));
    recovery.entries.push_back(command_entry(2, "x"));
    if (restarted) recovery.snapshot = SnapshotMeta{LogIndex(5), Term(2), voters(4), LogIndex(4)};
    ASSERT_TRUE(one.start(recovery).has_value());
    one.timeout();
    for (int peer : {2, 3}) one.receive(one.vote_result(peer, 3, true, true));
    one.written(3, 1);
    for (int peer : {2, 3}) one.receive(one.vote_result(peer, 3, false, true));
    one.persisted(6, 3);
    if (!restarted) {
      for (int peer : {2, 3}) one.receive(one.append_result(peer, 3, 6));
      one.applied(6);
      one.group().snapshot_taken(LogIndex(5), 5, one.now());
    }
    one.transcript();
    one.receive(one.append_result(4, 3, 0, 5));
    EXPECT_EQ(one.transcript(), restarted ? R"(
1->4 append term 3 after 0@0 +2 commit 5
1->4 append term 3 after 2@2 +1 commit 5
1->4 append term 3 after 3@2 +3 commit 5
)"
                                          : R"(
1->4 append term 3 after 0@0 +2 commit 6
1->4 append term 3 after 2@2 +1 commit 6
1->4 append term 3 after 3@2 +3 commit 6
)");
  }
}

RaftMessage offer(const ScriptedGroup& to, int from, std::uint64_t term, std::uint64_t index, std::uint64_t last_term) {
  RaftMessage message = to.message(Kind::install_snapshot, from, term);
  message.snapshot = SnapshotMeta{LogIndex(index), Term(last_term), voters(3), LogIndex(1)};
  return message;
}

TEST_F(ThreeVoters, PassesAnOfferOnAndGoesOnVotingAndTakingEntries) {
  start(with_terms({2}, {Term(3), NodeId(0)}));
  node.receive(offer(node, 2, 3, 20, 3));
  EXPECT_EQ(node.transcript(), "\n2 offers 20@3\nfollower in term 3, leader 2\n1->2 appended term 3 up to 0\n");
  RaftMessage vote = vote_request(3, 4, false, 20, 3);
  vote.disrupt_leader = true;
  node.receive(vote);
  node.written(4, 3);
  node.receive(node.append(3, 4, 2, 2, {command_entry(3, "a")}));
  EXPECT_EQ(node.transcript(), R"(
write term 4 vote 3
follower in term 4, leader 0
1->3 vote granted term 4
follower in term 4, leader 3
persist 3: command@3 'a'
)");
}

TEST_F(ThreeVoters, AcknowledgesAnOfferWhoseLastEntryItHas) {
  start(with_terms({2, 2, 2}, {Term(3), NodeId(0)}));
  node.receive(offer(node, 2, 3, 3, 2));
  EXPECT_EQ(node.transcript(), "\nfollower in term 3, leader 2\n1->2 appended term 3 up to 3\ncommit 3\n");
  node.receive(offer(node, 2, 3, 4, 3));
  EXPECT_EQ(node.transcript(), "\n2 offers 4@3\n1->2 appended term 3 up to 0\n") << "its own entry 4 is of term 2";
}

TEST_F(ThreeVoters, StartsInTheTermOfACopiedCheckpoint) {
  RaftRecovery recovery{
      {Term(3), NodeId(2)}, SnapshotMeta{LogIndex(20), Term(5), voters(3), LogIndex(1)}, LogIndex(21), {}};
  EXPECT_EQ(RaftGroup::start_state(NodeId(1), recovery), (HardState{Term(5), NodeId(0)}));
  recovery.hard_state.term = Term(5);
  EXPECT_EQ(RaftGroup::start_state(NodeId(1), recovery), recovery.hard_state) << "a vote in that term stays";
}

}  // namespace
}  // namespace sluice::broker
