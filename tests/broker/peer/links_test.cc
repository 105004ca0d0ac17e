// Two nodes' links on the simulated network. Node 2 dials node 1, and leads.
#include "broker/peer/links.h"

#include <gtest/gtest.h>

#include "tests/broker/peer/peer_hosts.h"
#include "tests/sim/net/sim_network.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;
using Kind = RaftMessage::Kind;
constexpr RaftGroupId kShared{7};

struct LinkedNode {
  LinkedNode(sim::SimNetwork& network, LinkOptions options)
      : owner(network.scheduler().new_owner()),
        clock(network.scheduler(), owner),
        links(options, {clock, host, &service},
              [&network, this](const std::string& address, int port, ShardId, auto done) {
                network.connect(owner, address, port, std::move(done));
                return UniqueFunction<void()>();
              }) {
    links.set_peer(options.self == NodeId(1) ? PeerAddress{NodeId(2)} : PeerAddress{NodeId(1), 1, "first", 1});
  }
  const sim::OwnerId owner;
  sim::SimClock clock;
  RecordingHost host;
  CountingService service;
  Links links;
};

class TwoNodes : public ::testing::Test {
 protected:
  TwoNodes() {
    listener_->start([this](std::unique_ptr<Stream> stream) { one_.links.accept(std::move(stream)); });
    run();
  }
  static LinkOptions options(int self, std::uint64_t life = 1) {
    return {.cluster_id = "test", .self = NodeId(self), .life = life, .window_bytes = 1U << 20};
  }
  void run(Nanos time = 200ms) { scheduler_.run_for(time); }
  static RaftMessage message(Kind kind, int to) {
    RaftMessage made;
    made.kind = kind;
    made.to = NodeId(to);
    made.term = Term(3);
    return made;
  }
  void append(std::uint64_t previous, std::uint32_t count) {
    RaftMessage made = message(Kind::append, 1);
    made.prev_index = LogIndex(previous);
    made.entry_count = count;
    two_.links.send(kShared, made);
  }
  std::shared_ptr<std::optional<Result<CopyAnswer>>> ask() {
    auto answer = std::make_shared<std::optional<Result<CopyAnswer>>>();
    PartitionId id{{}, PartitionIndex(4)};
    id.topic.bytes[15] = 9;
    one_.links.ask(NodeId(2), {kShared, LogIndex(5), id, 10, 20, 1000},
                   [answer](Result<CopyAnswer> got) { *answer = std::move(got); });
    EXPECT_FALSE(answer->has_value()) << "a callback inside its call";
    return answer;
  }

  sim::SimScheduler scheduler_;
  sim::SimNetwork network_{scheduler_, 1};
  LinkedNode one_{network_, options(1)}, two_{network_, options(2)};
  std::unique_ptr<Listener> listener_ = network_.listen(one_.owner, "first", 1);
};

TEST_F(TwoNodes, OneBeatCarriesAllGroups) {
  for (const std::uint32_t group : {1, 2}) two_.host.beats.push_back({RaftGroupId(group), message(Kind::append, 1)});
  two_.host.beats[1].message.prev_index = LogIndex(40);
  run(105ms);
  ASSERT_EQ(one_.host.received.size(), 4U);
  EXPECT_EQ(one_.host.received[1].message.prev_index, LogIndex(40));
  EXPECT_EQ(one_.host.received[1].message.from, NodeId(2));
}

TEST_F(TwoNodes, ALinkWithoutHeartbeatsBeatsSlowly) {
  two_.host.beats.push_back({kShared, message(Kind::append, 1)});
  run(25ms);
  one_.service.beats = two_.service.beats = 0;
  run(10s);
  EXPECT_EQ(one_.service.beats, 200);
  EXPECT_EQ(two_.service.beats, 40);
}

TEST_F(TwoNodes, AVoteOvertakesALargeEntry) {
  two_.host.entry_bytes = 8U << 20;
  append(0, 1);
  run(2ms);
  two_.links.send(kShared, message(Kind::vote, 1));
  run(2s);
  ASSERT_EQ(one_.host.received.size(), 2U);
  EXPECT_EQ(one_.host.received[0].message.kind, Kind::vote);
  EXPECT_EQ(one_.host.received[1].message.entries.at(0).payload.size(), 8U << 20) << "it may exceed the window alone";
}

TEST_F(TwoNodes, EntriesAreSentOnceUnlessTheFollowerRefusesThem) {
  for (int probe = 0; probe < 5; ++probe, run()) append(10, 250);
  EXPECT_EQ(one_.host.entries(), 250U);
  EXPECT_EQ(one_.host.received.back().message.prev_index, LogIndex(260)) << "a repetition asks for their end";
  RaftMessage refusal = message(Kind::append_result, 2);
  refusal.rejected = LogIndex(260);
  one_.links.send(kShared, refusal);
  run();
  append(10, 250);
  run();
  EXPECT_EQ(one_.host.entries(), 500U);
}

TEST_F(TwoNodes, AFollowerGetsNoMoreThanItCanHold) {
  two_.host.entry_bytes = 256U << 10;
  append(0, 10);
  run(1s);
  EXPECT_EQ(one_.host.entries(), 4U);
  one_.host.received.clear();
  run(1s);
  ASSERT_EQ(one_.host.entries(), 4U);
  EXPECT_EQ(one_.host.received[0].message.prev_index, LogIndex(4));
}

TEST_F(TwoNodes, EntriesWaitForMemoryAndEndWithTheirTerm) {
  for (const Errc error : {Errc::busy, Errc::not_leader}) {
    two_.host.attach_error = error;
    append(one_.host.entries(), 3);
    run();
    two_.host.attach_error.reset();
    run();
    EXPECT_EQ(one_.host.entries(), 3U);
  }
}

TEST_F(TwoNodes, AQuestionGetsItsAnswerOrItsError) {
  two_.host.copy = CopyAnswer{
      LogIndex(5), 8, {SharedBytes::copy_of(as_bytes("ab")), SharedBytes::copy_of(as_bytes("c"))}, Millis(3)};
  const auto answer = ask();
  run();
  EXPECT_EQ(two_.host.questions.at(0).partition.value().topic.bytes[15], 9);
  EXPECT_EQ(answer->value().value().bound, 8);
  EXPECT_EQ(answer->value()->pause, Millis(3));
  EXPECT_EQ(as_text(answer->value()->pieces.at(1)), "c");
  for (const Errc code : {Errc::unknown_topic, Errc::not_ready, Errc::corrupt}) {
    two_.host.copy = fail(code, "why");
    const auto refused = ask();
    run();
    EXPECT_EQ(refused->value().error().code, code == Errc::corrupt ? Errc::io_error : code);
  }
  two_.host.copy.reset();
  const auto lost = ask();
  run(31s);
  EXPECT_EQ(lost->value().error().code, Errc::timed_out);
}

TEST_F(TwoNodes, ASilentConnectionEndsItsQuestionsAndIsDialledAgain) {
  network_.block(one_.owner, two_.owner);
  const auto answer = ask();
  run(1100ms);
  EXPECT_FALSE(one_.links.reachable(NodeId(2), kShared) || two_.links.reachable(NodeId(1), kShared));
  EXPECT_EQ(answer->value().error().code, Errc::io_error);
  run(20s);
  network_.unblock(one_.owner, two_.owner);
  run(1100ms);
  EXPECT_TRUE(one_.links.reachable(NodeId(2), kShared) && two_.links.reachable(NodeId(1), kShared));
}

TEST_F(TwoNodes, ABusyNodeHasTimeForItsHandshakes) {
  LinkedNode third(network_, options(3));
  const auto slow = network_.listen(two_.owner, "second", 1);
  std::vector<std::unique_ptr<Stream>> waiting;
  slow->start([&](std::unique_ptr<Stream> stream) { waiting.push_back(std::move(stream)); });
  third.links.set_peer({NodeId(1), 1, "nowhere", 1, true});
  third.links.set_peer({NodeId(2), 1, "second", 1});
  run(3s);
  ASSERT_EQ(waiting.size(), 1U);
  two_.links.accept(std::move(waiting[0]));
  run();
  EXPECT_TRUE(third.links.reachable(NodeId(2), kControllerGroup));
}

TEST_F(TwoNodes, AProcessThatStoodStillTellsItsShard) {
  scheduler_.pause(one_.owner, scheduler_.now() + 900ms);
  run(2s);
  EXPECT_EQ(one_.host.pauses, 1);
  EXPECT_EQ(two_.host.pauses, 0);
}

TEST_F(TwoNodes, ACopyOfANodeIsRefusedWhileTheNodeIsConnected) {
  LinkedNode copy(network_, options(2, 99));
  run(2s);
  EXPECT_TRUE(one_.links.cloned().empty()) << "the node may have started again";
  run(2s);
  EXPECT_EQ(one_.links.cloned(), std::set{NodeId(2)});
  EXPECT_FALSE(copy.links.reachable(NodeId(1), kShared));
  EXPECT_TRUE(two_.links.reachable(NodeId(1), kShared));
  network_.block(one_.owner, two_.owner);
  run(2s);
  EXPECT_TRUE(copy.links.reachable(NodeId(1), kShared));
}

TEST_F(TwoNodes, OtherClustersAndRemovedNodesAreRefused) {
  LinkOptions foreign = options(2);
  foreign.cluster_id = "other";
  one_.links.set_peer({.id = NodeId(3), .removed = true});
  LinkedNode stranger(network_, foreign), removed(network_, options(3));
  for (int look = 0; look < 100; ++look, run(10ms))
    ASSERT_FALSE(stranger.links.reachable(NodeId(1), kShared) || one_.links.reachable(NodeId(3), kShared));
  EXPECT_TRUE(two_.links.reachable(NodeId(1), kShared));
}

TEST_F(TwoNodes, ARemovedNodeIsToldSoWhateverItsShards) {
  LinkOptions large = options(3);
  large.shards = 8;
  LinkedNode removed(network_, large);
  run();
  one_.links.set_peer({.id = NodeId(3), .removed = true});
  one_.links.set_peer({NodeId(3), 8});  // an old row is replayed
  run();
  EXPECT_GT(removed.service.dismissals, 0);
  EXPECT_EQ(one_.links.linked().size(), 1U);
  EXPECT_TRUE(one_.links.unlinked().empty());
}

TEST_F(TwoNodes, ARemovedNodeIsToldSoBeforeItLosesItsLink) {
  two_.links.set_peer({.id = NodeId(1), .removed = true});
  network_.scheduler().run_for(Millis(100));
  EXPECT_EQ(one_.service.dismissals, 1);
}

TEST_F(TwoNodes, ALateDetourDoesNotReplaceTheDirectLink) {
  const LinkOptions same_process = options(2);
  const auto waiting = ask();
  std::unique_ptr<Link> detour;
  network_.connect(two_.owner, "first", 1, [&](Result<std::unique_ptr<Stream>> stream) {
    detour = std::make_unique<Link>(std::move(stream.value()), PeerShard{NodeId(1), kFirstShard}, same_process,
                                    LinkSeams{two_.clock, two_.host}, [](Link&) { return Result<void>(); });
    detour->set_through(NodeId(3));
  });
  run();
  EXPECT_TRUE(detour && detour->closed());
  EXPECT_FALSE(waiting->has_value()) << "the question has failed with its link";
}

TEST_F(TwoNodes, ANewNodeMayBeFasterThanItsRow) {
  LinkedNode joined(network_, options(3));
  run();
  EXPECT_TRUE(one_.links.reachable(NodeId(3), kShared));
}

}  // namespace
}  // namespace sluice::broker
