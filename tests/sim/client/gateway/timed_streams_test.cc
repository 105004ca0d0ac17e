// Streams in virtual time.
#include "tests/sim/client/gateway/page.h"
#include "tests/sim/client/gateway/timed_test.h"

namespace sluice::gateway::sim {
namespace {

class TimedStreams : public TimedTest {
 protected:
  void start_with(std::size_t ring_bytes) {
    start({.gateways = 2, .bounds = {.ring_bytes = ring_bytes}});
    site->add_route("live", {.stream = kTopic, .key = "a", .replay_ms = 60'000});
  }
  std::string told_at(Page& page, std::size_t gateway) {
    page.open(gateway);
    site->run_for(1s);
    return page.told();
  }
};

TEST_F(TimedStreams, AQuietKeyGetsAYoungIdEvery15Seconds) {
  start_with(1);
  Page page(*site, "/live");
  told_at(page, 0);
  for (int nth = 1; nth <= 6; ++nth) {
    publish({"b", "other"});
    site->run_for(15s);
    ASSERT_EQ(std::ssize(page.events), nth + 1);
    EXPECT_EQ(page.events.back().offsets, Offsets{nth});
  }
  page.close();
  publish({"a", "mine"});
  EXPECT_EQ(told_at(page, 1), "mine");
}

TEST_F(TimedStreams, ReplayLimitsIdsAndSinceWithinTheRingAndBehindIt) {
  for (const std::size_t ring_bytes : {1, 100'000}) {
    start_with(ring_bytes);
    Page early(*site, "/live"), late(*site, "/live"), curious(*site, "/live?since=1h");
    for (Page* page : {&early, &late}) {
      told_at(*page, 0);
      page->close();
    }
    publish({"a", "1"});
    site->run_for(58s);
    publish({"a", "2"});
    EXPECT_EQ(told_at(early, 1), "1 2");
    site->run_for(2s);
    told_at(late, 1);
    publish({"a", "3"});
    EXPECT_EQ(told_at(curious, 1), "2 3");
    EXPECT_EQ(late.told(), "gap:too_old 3");
  }
}

TEST_F(TimedStreams, AnOpenStreamOutlastsAnOutageBeyondItsReplay) {
  start_with(1);
  Page page(*site, "/live");
  told_at(page, 0);
  cut_off(0, 90s);
  for (const std::string name : {"1 ", "2 "}) publish({"a", name + std::string(50'000, 'x')});
  site->run_for(100s);
  EXPECT_TRUE(page.is_open());
  EXPECT_EQ(page.told(), "1 2");
}

TEST_F(TimedStreams, AGapAtALaggingGatewayRepeatsNothing) {
  start_with(1);
  ASSERT_TRUE(site->await([&] { return site->client.admin().grow_topic(kTopic, 2); }));
  Page page(*site, "/live");
  told_at(page, 0);
  page.close();
  publish({.key = "a", .value = "deleted", .partition = 0});
  ASSERT_TRUE(site->await([&] { return site->client.admin().delete_records({{{kTopic, 0}}}); }));
  cut_off(1, 8s);
  for (int nth = 0; nth < 200; ++nth)
    publish({.key = "a", .value = "seen " + std::string(50'000, 'x'), .partition = 1});
  ASSERT_LT(now() + 1s, site->separated_until);
  page.events.back().id.replace(32, std::string::npos, "-0.200");
  page.open(1);
  site->run_for(10s);
  EXPECT_EQ(page.told(), "gap:deleted");
}

TEST_F(TimedStreams, OnlyALeaderThatStaysCanSayThatAnIdIsBeyondTheEnd) {
  for (const bool is_deposed : {false, true}) {
    start({.nodes = 3});
    site->add_route("live", {.stream = kTopic});
    Page page(*site, "/live");
    told_at(page, 0);
    page.close();
    const auto listed = site->await([&] { return site->client.admin().list_topics({kTopic}); });
    ASSERT_TRUE(listed);
    page.events.back().id.replace(32, std::string::npos, "-1");
    page.open(0);
    site->run_for(200ms);
    if (is_deposed) site->nodes.at(static_cast<std::size_t>(listed->front().partitions[0].leader_node - 1))->die(true);
    for (const char* value : {"seen", "next"}) publish({"a", value});
    site->run_for(10s);
    EXPECT_EQ(page.told(), is_deposed ? "next" : "gap:beyond_end");
  }
}

class SlowElections : public TimedStreams {
 protected:
  /// The gateway then reaches only the leader of the topic.
  void SetUp() override {
    TimedStreams::SetUp();
    SiteOptions options{.nodes = 3};
    options.settings.cluster_election_timeout_ms = 10'000;
    start(options);
    site->add_route("live", {.stream = kTopic});
    site->run_for(30s);  // the leaders spread out
    const auto listed = site->await([&] { return site->client.admin().list_topics({kTopic}); });
    ASSERT_TRUE(listed);
    leader_ = site->nodes.at(static_cast<std::size_t>(listed->front().partitions[0].leader_node - 1)).get();
    followers_ = site->node_owners();
    std::erase(followers_, leader_->owner());
    site->separate(site->gateways[0]->owners(), followers_, 200s);
    site->run_for(60s);
  }
  void cut_off_leader(Nanos time) { site->separate({leader_->owner()}, followers_, time); }

  broker::sim::Machine* leader_ = nullptr;
  std::vector<client::sim::OwnerId> followers_;
};

TEST_F(SlowElections, ALeaderWithoutAMajorityCallsNoIdBeyondTheEnd) {
  Page page(*site, "/live");
  told_at(page, 0);
  page.close();
  ASSERT_FALSE(page.events.empty());
  page.events.back().id.replace(32, std::string::npos, "-1");
  cut_off_leader(60s);
  site->run_for(2s);
  page.open(0);
  site->run_for(6s);
  leader_->die(true);
  for (const char* value : {"seen", "next"}) publish({"a", value});
  ASSERT_LT(now(), site->separated_until);
  site->run_for(site->separated_until - now() + 40s);
  EXPECT_EQ(page.told(), "next");
}

TEST_F(SlowElections, AQuestionForTheEndWaitsThroughAStall) {
  cut_off_leader(4s);
  site->run_for(2s);
  const auto answer = std::make_shared<std::optional<broker::ListOffsetsResult>>();
  broker::ListOffsetsPart part;
  part.topic.name = kTopic;
  leader_->life()->api(0).list_offsets(
      broker::caller_as({}, {.kind = broker::Login::Kind::owner}), {part}, broker::Isolation::read_uncommitted, 10s,
      [answer](const std::vector<broker::ListOffsetsResult>& all) { *answer = all[0]; });
  site->run_for(1s);
  EXPECT_FALSE(answer->has_value());
  site->run_for(10s);
  ASSERT_TRUE(answer->has_value());
  EXPECT_EQ((*answer)->offset.value, 0);
}

TEST_F(TimedStreams, ATopicThatIsMadeAnewIsOneGap) {
  start_with(100'000);
  Page page(*site, "/live");
  told_at(page, 0);
  publish({"a", "1"});
  ASSERT_TRUE(site->await([&] { return site->client.admin().delete_topic(kTopic); }));
  site->run_for(3s);
  site->create_topic(2);
  site->run_for(3s);
  publish({"a", "2"});
  site->run_for(1s);
  EXPECT_EQ(page.told(), "1 gap:other_topic 2");
  EXPECT_TRUE(site->gateways[0]->problems.present.empty());
}

}  // namespace
}  // namespace sluice::gateway::sim
