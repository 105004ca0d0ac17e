// The times and limits of the NATS port, in virtual time.
#include "broker/core/access/rows.h"
#include "protocol/sasl/crypto.h"
#include "tests/sim/client/gateway/nats_site.h"
#include "tests/sim/client/gateway/timed_test.h"

namespace sluice::gateway::sim {
namespace {

class TimedNats : public TimedTest {
 protected:
  using Lines = std::vector<std::string>;

  void begin(std::size_t gateways = 1, NatsOptions options = {}) {
    start({.gateways = gateways, .nats = options});
    add_nats_users(*site);
  }
  void TearDown() override {
    clients_.clear();
    TimedTest::TearDown();
  }
  NatsClient& open(const std::string& user, const std::string& commands = {}, std::size_t gateway = 0) {
    NatsClient& client = clients_.emplace_back(*site, user);
    client.on_message = [this](std::string_view sid, const nats::Msg& msg) {
      replies[std::string(sid)].emplace_back(msg.reply);
    };
    client.open(gateway, commands);
    site->run_for(200ms);
    return client;
  }

  std::map<std::string, Lines> replies;  ///< the reply subject of each message, by sid

 private:
  std::list<NatsClient> clients_;
};

TEST_F(TimedNats, OnlySilentClientsAreClosed) {
  begin();
  NatsClient &idle = open("ann"), &deaf = open("ann"), &mute = open("");
  deaf.answers_pings = false;
  site->run_for(11s);
  EXPECT_TRUE(!mute.is_open() && mute.lines.empty());
  site->run_for(55s);
  EXPECT_EQ(deaf.lines, (Lines{"PING", "PING", "-ERR 'Stale Connection'"}));
  EXPECT_TRUE(idle.is_open() && !deaf.is_open());
}

TEST_F(TimedNats, AJobComesAgainOneLeaseAfterTheLastWord) {
  begin();
  NatsClient& worker = open("ann", "SUB $WORK.ann 1\r\nPUB ann.jobs 0\r\n\r\n");
  for (int times = 0; times < 5; ++times) {
    worker.publish(replies["1"].at(0), "+WPI");
    site->run_for(2s);
  }
  EXPECT_EQ(replies["1"].size(), 1U);
  site->run_for(1'500ms);
  worker.publish(replies["1"].at(1), R"(-NAK {"delay": 60000000000})");
  site->run_for(59s);
  EXPECT_EQ(replies["1"].size(), 2U);
  site->run_for(2s);
  EXPECT_EQ(replies["1"].size(), 3U);
}

TEST_F(TimedNats, AWorkerGetsATopicThatItsQueueGains) {
  begin();
  NatsClient& worker = open("ann", "SUB $WORK.ann 1\r\n");
  ASSERT_TRUE(site->await([&] { return site->client.admin().create_topic({"ann.more", 1}); }));
  ASSERT_TRUE(site->await([&] { return site->client.admin().alter_queue("ann", {.add_topics = {"ann.more"}}); }));
  site->run_for(6s);
  worker.publish("ann.more", "job");
  site->run_for(1s);
  EXPECT_EQ(replies["1"].size(), 1U);
}

TEST_F(TimedNats, LocalClientsReachEachOtherUntilTheUsersAreStale) {
  begin(2);
  NatsClient& here = open("ann", "SUB ann.live team here\r\n");
  open("ann", "SUB ann.live team there\r\n", 1);
  site->nodes[0]->die(false);
  site->run_for(5s);
  for (int times = 0; times < 20; ++times) here.publish("ann.live", "");
  const NatsClient &late = open("ann", "SUB ann.jobs 1\r\nPING\r\n"), &unknown = open("eve");
  site->run_for(2s);
  EXPECT_EQ(replies["here"].size(), 20U);
  EXPECT_EQ(late.lines, Lines{"PONG"});
  EXPECT_TRUE(!unknown.is_open() && unknown.lines.empty());
  site->scheduler.run_for(1h);
  EXPECT_TRUE(!here.is_open() && here.lines.empty());
}

TEST_F(TimedNats, AGatewayThatStopsLosesNoRequest) {
  begin(2);
  for (const std::size_t gateway : {0, 1}) {
    NatsClient& server = open("ann", "SUB ann.ask team 1\r\n", gateway);
    server.on_message = [&server](auto, const nats::Msg& msg) { server.publish(msg.reply, ""); };
  }
  NatsClient& caller = open("ann", "SUB _INBOX.a 2\r\n");
  site->gateways[1]->stop();
  for (int times = 0; times < 1'000; ++times) {
    caller.publish("ann.ask", "", "_INBOX.a");
    site->scheduler.run_for(1ms);
  }
  site->run_for(1s);
  EXPECT_EQ(replies["2"].size(), 1'000U);
}

TEST_F(TimedNats, AnOnlyServerKeepsItsRequestsUntilItsGatewayClosesIt) {
  begin(2);
  NatsClient& server = open("ann", "SUB ann.ask team 1\r\n", 1);
  NatsClient& caller = open("ann");
  site->gateways[1]->stop();
  std::size_t asked = 0;
  for (; asked < 1'000 && server.is_open(); ++asked) {
    caller.publish("ann.ask", "", "_INBOX.a");
    site->scheduler.run_for(20ms);
  }
  ASSERT_FALSE(server.is_open());
  EXPECT_GE(replies["1"].size() + 2, asked);
}

TEST_F(TimedNats, RecordsAndJobsGoOnWhenTheGatewayHasItsRightsAgain) {
  start({.nodes = 3, .nats = NatsOptions()});
  add_nats_users(*site);
  for (const auto& node : site->nodes) node->die(false), node->boot();  // new leaders distrust holes in sequences
  site->run_for(10s);
  NatsClient& client = open("ann", "SUB $WORK.ann 1\r\n");
  client.publish("ann.jobs", "");
  site->run_for(1s);
  client.publish(replies["1"].at(0), "");
  std::vector<sluice_config::ConfigWrite> removals;
  for (const Operation operation : {Operation::read, Operation::write}) {
    const broker::Rule deny{"User:front", Resource::topic, "ann.jobs", false, operation, true};
    site->write_auth({{rule_key(deny), encode_row(deny)}});
    removals.push_back({rule_key(deny), std::nullopt});
  }
  for (int times = 0; times < 10; ++times) site->run_for(100ms), client.publish("ann.jobs", "");
  site->run_for(1s);
  ASSERT_TRUE(site->await([&] { return site->client.admin().write_auth(removals); }));
  site->run_for(1s);
  client.publish("ann.jobs", "");
  site->run_for(2s);
  EXPECT_EQ(replies["1"].size(), 2U);
  EXPECT_EQ(client.lines, Lines());
}

TEST_F(TimedNats, ALoginExpires) {
  begin();
  const WallTime end = site->newest_runtime().clock().wall() + 5s;
  broker::Secret secret{.sha256 = sasl::digest(sasl::Hash::sha256, "ann")};
  secret.expires_ms = end.count();
  site->write_auth({{broker::secret_key("ann", 0), encode_row(secret)}});
  const NatsClient& client = open("ann");
  site->run_for(6s);
  EXPECT_EQ(client.lines, Lines{"-ERR 'User Authentication Expired'"});
}

TEST_F(TimedNats, AUsersRatesSlowOnlyThatUser) {
  begin();
  site->write_auth({{broker::limit_key("ann"), encode_row(broker::UserLimits{100'000, 100'000})}});
  NatsClient &ann = open("ann", "SUB all.ann ann\r\n"), &bob = open("bob", "SUB all.bob bob\r\nSUB all.ann own\r\n");
  for (int times = 0; times < 100; ++times) {
    ann.publish("all.bob", std::string(10'000, 'x'));
    bob.publish("all.ann", std::string(10'000, 'x'));
  }
  site->run_for(4s);
  EXPECT_EQ(replies["own"].size(), 100U);
  for (const char* const sid : {"ann", "bob"}) EXPECT_NEAR(static_cast<double>(replies[sid].size()), 50, 5) << sid;
}

TEST_F(TimedNats, ATopicBeyondTheLimitIsReadWhenThereIsRoom) {
  begin(1, {.feeds = 1});
  NatsClient& client = open("ann", "SUB ann.jobs 1\r\nSUB ann.jobs a 2\r\nSUB ann.* b 3\r\n");
  ASSERT_EQ(client.lines.size(), 1U);
  EXPECT_NE(client.lines[0].find("using queue \"a\""), std::string::npos);
  client.send("UNSUB 1\r\n");
  site->run_for(1s);
  client.publish("ann.jobs", "");
  site->run_for(1s);
  EXPECT_EQ(replies, (std::map<std::string, Lines>{{"3", {""}}}));
}

}  // namespace
}  // namespace sluice::gateway::sim
