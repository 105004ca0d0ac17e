// Webhooks in virtual time.
#include "tests/sim/client/gateway/receiver.h"
#include "tests/sim/client/gateway/timed_test.h"

namespace sluice::gateway::sim {
namespace {

using TimedWebhooks = TimedTest;

TEST_F(TimedWebhooks, AnOutageOfTheReceiverUsesFewAttempts) {
  start();
  Receiver receiver(*site, 9'000, {}, {{"attempts", "8"}, {"backoff", "5s,5m"}});
  receiver.status = 503;
  for (int nth = 0; nth < 50; ++nth) publish({.value = std::to_string(nth)});
  site->run_for(15min);
  std::vector<std::int64_t> pauses_s;
  for (std::size_t nth = 1; nth < receiver.posts.size(); ++nth)
    pauses_s.push_back((receiver.posts[nth].time - receiver.posts[nth - 1].time) / 1s);
  EXPECT_EQ(pauses_s, (std::vector<std::int64_t>{0, 0, 0, 0, 1, 2, 4, 8, 16, 32, 64, 128, 256, 300}));
  receiver.status = 200;
  site->run_for(5min);
  EXPECT_EQ(site->counts["taken posts"], 50U);
}

TEST_F(TimedWebhooks, ARedriveEndsThePause) {
  start();
  Receiver dying(*site, 9'000, {}, {{"attempts", "1"}}), waiting(*site, 9'001, {}, {{"backoff", "1h"}});
  dying.status = waiting.status = 503;
  publish({.value = "goes on waiting", .due_ms = INT64_C(4'000'000'000'000)});
  for (int nth = 0; nth < 50; ++nth) publish({.value = std::to_string(nth)});
  site->run_for(10min);
  dying.status = waiting.status = 200;
  site->run_for(30s);
  EXPECT_EQ(site->counts["taken posts"], 0U);
  const Admin admin = site->client.admin();
  const std::string dead_jobs = dying.queue().name, retries = waiting.queue().name;
  ASSERT_TRUE(site->await([&] { return admin.redrive_jobs(dead_jobs); }));
  site->run_for(10s);
  EXPECT_EQ(site->counts["taken posts"], 50U);
  ASSERT_TRUE(site->await([&] { return admin.redrive_jobs(retries, {.retries = true}); }));
  site->run_for(10s);
  EXPECT_EQ(site->counts["taken posts"], 100U);
}

TEST_F(TimedWebhooks, ARunOfRefusedRecordsDoesNotStallTheLaterOnes) {
  start();
  const std::vector<Setting> settings{{"attempts", "8"}, {"backoff", "5s,5m"}};
  Receiver picky(*site, 9'000, {}, settings), crashing(*site, 9'001, {}, settings);
  picky.status = 422;
  crashing.status = 500;
  for (int nth = 0; nth <= 100; ++nth) publish({.value = std::to_string(nth)});
  site->run_for(4s);
  EXPECT_EQ(std::ranges::count(picky.posts, "100", &Receiver::Post::body), 1);
  EXPECT_LT(crashing.posts.size(), 20U);
  site->run_for(4min);
  EXPECT_GE(std::ranges::count(crashing.posts, "100", &Receiver::Post::body), 1);
}

TEST_F(TimedWebhooks, AReceiverHas15Seconds) {
  start();
  Receiver receiver(*site, 9'000, {}, {{"attempts", "1"}});
  receiver.status = Receiver::kHangs;
  publish({.value = "1"});
  site->run_for(14'500ms);
  EXPECT_EQ(receiver.queue().jobs.running, 1U);
  site->run_for(1s);
  EXPECT_EQ(receiver.queue().jobs.dead, 1U);
}

TEST_F(TimedWebhooks, LargeRecordsWaitForMemoryAndHoldUpNoOtherWebhook) {
  start({.bounds = {.held_bytes = 50'000}});
  Receiver slow(*site, 9'000, "large", {{"attempts", "1"}}), quick(*site, 9'001, "small", {{"attempts", "1"}});
  slow.status = Receiver::kHangs;
  for (int nth = 0; nth < 6; ++nth) publish({"large", std::to_string(nth) + " " + std::string(20'000, 'x')});
  publish({"small", "6"});
  site->run_for(10s);
  EXPECT_EQ(slow.posts.size(), 2U);
  EXPECT_EQ(quick.posts.size(), 1U);
  slow.status = 200;
  site->run_for(10s);
  EXPECT_EQ(slow.posts.size(), 6U);
  EXPECT_EQ(slow.queue().jobs.dead, 2U);
}

TEST_F(TimedWebhooks, OtherKeysAreSkippedBesideEightPosts) {
  start();
  Receiver receiver(*site, 9'000, "own", {{"attempts", "1"}});
  receiver.status = Receiver::kHangs;
  const Producer producer = site->client.producer();
  for (int nth = 1; nth < 1'000; ++nth)
    (void)producer.publish(kTopic, {nth % 90 == 0 ? "own" : "other", std::to_string(nth)});
  site->run_for(10s);
  EXPECT_EQ(receiver.posts.size(), 8U);
  EXPECT_EQ(receiver.queue().jobs.ready, 0U);
  receiver.status = 200;
  site->run_for(20s);
  EXPECT_EQ(site->counts["taken posts"], 3U);
}

TEST_F(TimedWebhooks, TheGuardsListOfNodesFollowsTheCluster) {
  start({.nodes = 3, .gateways = 0});
  site->nodes[2]->die(false);
  site->run_for(20s);
  std::vector<OwnerId> owners;
  const Client reading = site->new_client(owners);
  const auto known = [&] { return site->await([&] { return reading.admin().cluster(); }).value().nodes.size(); };
  EXPECT_EQ(known(), 2U);
  site->nodes[2]->boot();
  site->run_for(20s);
  EXPECT_EQ(known(), 3U);
}

TEST_F(TimedWebhooks, AGatewayWithAnOldUrlSendsNothing) {
  start();
  Receiver receiver(*site, 9'000, {}, {{"attempts", "1"}});
  site->run_for(1s);
  site->separate({site->gateways[0]->owners().front()}, site->node_owners(), 10s);
  ASSERT_TRUE(site->await([&] { return receiver.move(); }));
  publish({.value = "1"});
  site->run_for(15s);
  ASSERT_EQ(receiver.posts.size(), 1U);
  EXPECT_EQ(receiver.posts[0].path, "/new");
}

TEST_F(TimedWebhooks, AnIdleWebhookNoticesThatItsTopicWasMadeAnew) {
  start();
  Receiver receiver(*site, 9'000, {}, {});
  site->run_for(1s);
  ASSERT_TRUE(site->await([&] { return site->client.admin().delete_topic(kTopic); }));
  site->create_topic(1);
  site->run_for(35s);
  const auto& problems = site->gateways[0]->problems.present;
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_EQ(problems.front().code, "missing_queue");
}

/// A quick receiver has taken the first part of 1,000 records.
class BusyWebhook : public TimedTest {
 protected:
  void SetUp() override {
    TimedTest::SetUp();
    start();
    receiver = std::make_unique<Receiver>(*site, 9'000, "", std::vector<Setting>{{"attempts", "1"}});
    publish_thousand();
    for (const SteadyTime end = now() + 10s; receiver->posts.size() < 300 && now() < end;) site->run_for(100us);
  }
  void TearDown() override {
    receiver.reset();
    TimedTest::TearDown();
  }
  void publish_thousand() {
    const Producer producer = site->client.producer();
    for (int nth = 0; nth < 1'000; ++nth) (void)producer.publish(kTopic, {.value = std::to_string(++published)});
  }

  std::unique_ptr<Receiver> receiver;
  int published = 0;
};

TEST_F(BusyWebhook, JobsWaitBehindEightPostsAndUseNoAttempt) {
  receiver->status = Receiver::kHangs;
  site->run_for(1s);
  EXPECT_EQ(site->counts["hanging posts"], 8U);
  EXPECT_GT(receiver->queue().jobs.running, 16U);
  EXPECT_LE(receiver->queue().jobs.running, 72U);
  receiver->status = 200;
  site->run_for(30s);
  EXPECT_EQ(site->counts["taken posts"], 992U);
  EXPECT_EQ(receiver->queue().jobs.dead, 8U);
}

TEST_F(BusyWebhook, AReceiverThatBecomesSlowLeavesTheRestToOtherGateways) {
  receiver->delay = 2s;
  site->run_for(3s);
  EXPECT_EQ(receiver->queue().jobs.running, 8U);
  receiver->delay = 0s;
  site->run_for(30s);
  EXPECT_EQ(receiver->posts.size(), 1'000U);
  EXPECT_EQ(receiver->queue().jobs.dead, 0U);
}

TEST_F(BusyWebhook, ALullEndsTheReadAhead) {
  site->run_for(10s);
  receiver->status = Receiver::kHangs;
  publish_thousand();
  site->run_for(500ms);
  EXPECT_EQ(receiver->queue().jobs.running, 8U);
}

TEST_F(BusyWebhook, AJobThatHasWaitedGoesToNoOldUrl) {
  receiver->delay = 2s;
  site->run_for(1s);
  receiver->delay = 0s;
  receiver->posts.clear();
  site->separate({site->gateways[0]->owners().front()}, site->node_owners(), 10s);
  ASSERT_TRUE(site->await([&] { return receiver->move(); }));
  site->run_for(30s);
  EXPECT_EQ(site->counts["taken posts"], 1'000U);
  EXPECT_EQ(std::ranges::count(receiver->posts, "/old", &Receiver::Post::path), 0);
}

}  // namespace
}  // namespace sluice::gateway::sim
