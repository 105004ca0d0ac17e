// Consul's API over the simulated network, in virtual time: waits, connections and memory.
// tests/process/test_config_http.py has the content of the responses.
#include "broker/http/platform/platform_server.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "protocol/base/log.h"
#include "tests/broker/connection/fake_broker.h"
#include "tests/broker/http/http_client.h"
#include "tests/sim/net/sim_network.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

/// A view that the test writes to.
struct WrittenViews final : TableViews {
  bool may_lag() const override { return in_cluster; }
  void catch_up(UniqueFunction<void(Result<void>)> done) override {
    has_majority ? done({}) : done(fail(Errc::not_ready, "no majority"));
  }
  bool has_leader() const override { return is_led; }
  const TableView& table(const CallerPtr&, std::string_view) const override { return view; }
  const RegistryView& registry(const CallerPtr&) const override { return instances; }
  std::string_view check_output(const Row&, std::size_t) const override { return {}; }
  Watch watch(const CallerPtr&, std::string_view, std::string prefix, UniqueFunction<void()> changed) override {
    auto kept = std::make_shared<UniqueFunction<void()>>(std::move(changed));
    watches.emplace_back(std::move(prefix), kept);
    return kept;
  }
  void put(const std::string& key, std::optional<std::string> value) {
    ASSERT_TRUE(state.apply({state.name(), {{key, std::move(value), {}}}}));
    view.take(changes_of(state, {key}));
    for (const auto& [prefix, weak] : std::vector(watches))
      if (const auto changed = weak.lock(); changed && key.starts_with(prefix)) (*changed)();
  }
  long watch_count() const {
    return std::ranges::count_if(watches, [](const auto& one) { return !one.second.expired(); });
  }

  bool in_cluster = false, is_led = true, has_majority = true;
  TableState state{std::string(kConfigTable), table_limits(kConfigTable)};
  TableView view;
  RegistryView instances{view};
  std::vector<std::pair<std::string, std::weak_ptr<UniqueFunction<void()>>>> watches;
};

class PlatformServerTest : public ::testing::Test {
 protected:
  static constexpr std::size_t kConnections = 20, kMemory = 1U << 20;

  PlatformServerTest() {
    set_log_sink(nullptr, LogLevel::off);
    HttpSettings settings = platform_http_settings(kConnections);
    settings.max_bytes_in_flight = kMemory;
    platform_.emplace(broker_, views_, clock_, random_, std::vector<std::string>{}, settings,
                      DiscoveryOptions{{"prod"}});
    auto listener = network_.listen(kServer, "broker.test");
    port_ = listener->port();
    platform_->server().listen(std::move(listener));
  }

  std::unique_ptr<HttpClient> connect() {
    std::unique_ptr<HttpClient> client;
    network_.connect(kClient, "broker.test", port_, [&](Result<std::unique_ptr<Stream>> stream) {
      if (stream) client = std::make_unique<HttpClient>(std::move(*stream));
    });
    run(20ms);
    CHECK(client != nullptr);
    return client;
  }
  std::unique_ptr<HttpClient> getting(std::string_view target, bool reads = true) {
    auto client = connect();
    if (!reads) client->stop_reading();
    client->send(fmt::format("GET {} HTTP/1.1\r\n\r\n", target));
    run(20ms);
    return client;
  }
  static int index_in(const std::string& response) {
    const std::size_t at = response.find("X-Consul-Index: ");
    return at == std::string::npos ? 0 : std::stoi(response.substr(at + 16));
  }
  void run(Nanos time) { scheduler_.run_for(time); }

  static constexpr sim::OwnerId kServer = 1001, kClient = 1002;
  sim::SimScheduler scheduler_{sim::TieBreak::seeded, 21};
  sim::SimNetwork network_{scheduler_, 22};
  sim::SimClock clock_{scheduler_, kServer};
  SeededRandom random_{23};
  FakeBroker broker_;
  WrittenViews views_;
  std::optional<PlatformServer> platform_;
  int port_ = 0;
};

TEST_F(PlatformServerTest, AClientOnAnotherMachineGetsNoTokenInPlaintext) {
  for (const auto& [field, form] : {std::pair("Authorization: Basic YW5uYTpzZWNyZXQ=\r\n", ""),
                                    std::pair("", "&client_id=anna&client_secret=secret")}) {
    const std::string body = fmt::format("grant_type=client_credentials{}", form);
    const auto client = connect();
    client->send(
        fmt::format("POST /oauth2/token HTTP/1.1\r\n{}Content-Length: {}\r\n\r\n{}", field, body.size(), body));
    run(1s);
    EXPECT_TRUE(client->got().starts_with("HTTP/1.1 401 ")) << client->got();
    EXPECT_NE(client->got().find("only over TLS"), std::string::npos) << client->got();
  }
  for (const bool requires_tls : {false, true}) {
    broker_.fake_access.rows.apply(auth_key::kPolicy, encode_row(Policy{.login = true, .tls = requires_tls}));
    for (const char* path : {"/oauth2/jwks.json", "/.well-known/openid-configuration"})
      EXPECT_TRUE(getting(path)->got().starts_with(requires_tls ? "HTTP/1.1 403 " : "HTTP/1.1 200 ")) << path;
  }
}

TEST_F(PlatformServerTest, InAClusterAnUnknownCredentialWaitsForTheNewestKeys) {
  network_.make_local();
  views_.in_cluster = broker_.fake_access.lacks_keys = true;
  const auto client = connect();
  client->send("GET /v1/kv/a?stale HTTP/1.1\r\nAuthorization: Bearer slu_new\r\n\r\n");
  run(1s);
  EXPECT_EQ(client->got(), "");
  ASSERT_EQ(broker_.fake_access.key_waits.size(), 1U);
  std::exchange(broker_.fake_access.key_waits, {}).front()();
  run(1s);
  EXPECT_TRUE(client->got().starts_with("HTTP/1.1 404 ")) << client->got();
}

TEST_F(PlatformServerTest, OnlyTheCurrentIndexWaitsAndOnlyAChangeOfItsResponseEndsThat) {
  views_.put("a/x", "1");
  for (const char* other : {"0", "1", "99", "-1"})
    EXPECT_EQ(index_in(getting(fmt::format("/v1/kv/a/x?index={}", other))->got()), 2);
  const auto pair = getting("/v1/kv/a/x?index=2"), tree = getting("/v1/kv/a/?recurse&index=2");
  const auto twin = getting("/v1/kv/a/?index=2&recurse=true"), keys = getting("/v1/kv/a/?keys&index=2");
  EXPECT_EQ(views_.watch_count(), 3) << "equal queries share a watch";
  views_.put("b", "1");
  run(1s);
  EXPECT_EQ(pair->got() + tree->got() + keys->got(), "");
  views_.put("a/x", "2");
  run(1s);
  EXPECT_EQ(index_in(pair->got()), 4);
  EXPECT_EQ(index_in(tree->got()), 4);
  EXPECT_EQ(twin->got(), tree->got());
  EXPECT_EQ(keys->got(), "") << "the list of keys shows no value";
  views_.put("a/x", std::nullopt);
  run(1s);
  EXPECT_TRUE(keys->got().starts_with("HTTP/1.1 404 "));
  EXPECT_EQ(index_in(keys->got()), 5);
  EXPECT_EQ(views_.watch_count(), 0);
}

TEST_F(PlatformServerTest, AWaitOutlastsAnElectionAndEndsWithTheMajority) {
  views_.in_cluster = true;
  views_.put("a", "1");
  const auto usual = getting("/v1/kv/a?index=2"), brief = getting("/v1/kv/a?index=2&wait=1s");
  const auto stale = getting("/v1/kv/a?index=2&stale");
  views_.is_led = false;
  run(2s);
  EXPECT_EQ(usual->got() + brief->got(), "");
  views_.has_majority = false;
  run(200ms);
  EXPECT_TRUE(usual->got().starts_with("HTTP/1.1 503 ")) << usual->got();
  EXPECT_TRUE(brief->got().starts_with("HTTP/1.1 503 ")) << brief->got();
  EXPECT_EQ(stale->got(), "");
}

TEST_F(PlatformServerTest, AChangeOfTheLiveBrokersWakesTheQueriesThatShowThem) {
  for (const int id : {1, 2, 3}) broker_.add_node(id, fmt::format("host{}", id), 9092);
  for (const bool is_down : {true, false}) {
    const int index = index_in(getting("/v1/health/service/consul")->got());
    const auto health = getting(fmt::format("/v1/health/service/consul?index={}", index));
    const auto catalog = getting(fmt::format("/v1/catalog/service/consul?index={}", index));
    const auto nodes =
        getting(fmt::format("/v1/catalog/nodes?index={}", index_in(getting("/v1/catalog/nodes")->got())));
    EXPECT_EQ(broker_.layout_watchers.size(), 1U);
    const auto other = getting("/v1/health/service/shop?index=1");
    broker_.tell_layout_changed();
    run(1s);
    EXPECT_EQ(health->got() + catalog->got() + nodes->got(), "") << "the brokers are the same";
    broker_.view.set_down(NodeId(2), is_down, clock_.steady());
    broker_.tell_layout_changed();
    run(1s);
    for (const std::string& response : {health->got(), catalog->got(), nodes->got()}) {
      EXPECT_NE(index_in(response), index);
      EXPECT_NE(response.find("host3"), std::string::npos) << response;
      EXPECT_EQ(response.find("host2") == std::string::npos, is_down) << response;
    }
    EXPECT_EQ(other->got(), "");
  }
  broker_.tell_layout_changed();
  EXPECT_TRUE(broker_.layout_watchers.empty());
}

TEST_F(PlatformServerTest, AWaitEndsAtMostASixteenthLate) {
  const auto short_wait = getting("/v1/kv/a?index=1&wait=16s"), long_wait = getting("/v1/kv/a?index=1&wait=5h");
  run(15s);
  EXPECT_EQ(short_wait->got(), "");
  run(2100ms);
  EXPECT_EQ(index_in(short_wait->got()), 1);
  run(580s);
  EXPECT_EQ(long_wait->got(), "");
  run(42s);
  EXPECT_EQ(index_in(long_wait->got()), 1);
}

TEST_F(PlatformServerTest, AClientThatHangsUpEndsItsWait) {
  const auto client = getting("/v1/kv/a?index=1");
  ASSERT_EQ(views_.watch_count(), 1);
  client->close();
  run(1s);
  EXPECT_EQ(views_.watch_count(), 0);
  EXPECT_EQ(platform_->server().session_count(), 0U);
}

TEST_F(PlatformServerTest, RequestsAreAnsweredInOrderAndAnIdleConnectionLastsFiveMinutes) {
  const auto client = connect();
  client->send("PUT /v1/kv/a HTTP/1.1\r\nContent-Length: 1\r\nExpect: 100-continue\r\n\r\n");
  run(1s);
  EXPECT_EQ(client->take(), "HTTP/1.1 100 Continue\r\n\r\n");
  client->send("xGET /v1/catalog/datacenters HTTP/1.1\r\n\r\n");
  run(1s);
  EXPECT_EQ(client->got(), "");
  ASSERT_EQ(broker_.fake_rows.writes.size(), 1U);
  EXPECT_EQ(broker_.fake_rows.writes[0].request.rows[0].value, "x");
  broker_.fake_rows.writes[0].done(2);
  run(1s);
  EXPECT_NE(client->got().find("trueHTTP/1.1 200 OK"), std::string::npos);
  EXPECT_TRUE(client->got().ends_with("[\"prod\"]"));
  run(295s);
  EXPECT_FALSE(client->ended());
  run(10s);
  EXPECT_TRUE(client->ended());
}

TEST_F(PlatformServerTest, AtTheLimitTheLongestIdleConnectionEnds) {
  std::vector<std::unique_ptr<HttpClient>> clients;
  while (clients.size() < kConnections) clients.push_back(getting("/v1/kv/a"));
  run(2s);
  clients[0]->send("GET /v1/kv/a HTTP/1.1\r\n\r\n");
  run(20ms);
  EXPECT_EQ(index_in(getting("/v1/kv/a")->got()), 1);
  EXPECT_FALSE(clients[0]->ended());
  EXPECT_TRUE(clients[1]->ended());
  EXPECT_FALSE(clients[2]->ended());
}

TEST_F(PlatformServerTest, TooManyLongPollsEndTheOldest) {
  std::vector<std::unique_ptr<HttpClient>> polls;
  while (polls.size() < 2 * kConnections) polls.push_back(getting("/v1/kv/a?index=1"));
  EXPECT_LE(platform_->server().session_count(), HttpServer::most_open(platform_http_settings(kConnections)));
  EXPECT_EQ(index_in(polls.front()->got()), 1);
  EXPECT_TRUE(polls.front()->ended());
  EXPECT_EQ(platform_->stats().evictions + platform_->stats().connections, polls.size());
  EXPECT_EQ(polls[kConnections]->got(), "");
  EXPECT_EQ(index_in(getting("/v1/kv/b")->got()), 1);
}

TEST_F(PlatformServerTest, BeyondItsOwnDescriptorsItBorrowsPlacesAndGivesThemBack) {
  HttpSettings settings = platform_http_settings(kConnections);
  settings.own_connections = 1;
  settings.lender = std::make_shared<ConnectionLimit>(1);
  platform_.emplace(broker_, views_, clock_, random_, std::vector<std::string>{}, settings);
  platform_->server().listen(network_.listen(kServer, "broker.test", port_));
  const auto first = getting("/v1/kv/a"), second = getting("/v1/kv/a");
  EXPECT_EQ(settings.lender->used(), 1U);
  const auto third = getting("/v1/kv/a");
  EXPECT_TRUE(first->ended());
  EXPECT_EQ(index_in(third->got()), 1);
  second->close();
  run(1s);
  EXPECT_EQ(settings.lender->used(), 0U);
}

TEST_F(PlatformServerTest, ClientsThatNeverReadHoldNoMoreThanTheMemoryAndDelayOthersBriefly) {
  std::vector<std::unique_ptr<HttpClient>> deaf;
  for (int nth = 0; nth < 12; ++nth) {
    views_.put(std::to_string(nth), std::string(kMostValueBytes, 'x'));
    deaf.push_back(getting(fmt::format("/v1/kv/{}", nth), false));
    ASSERT_LE(platform_->server().memory().used_bytes(), kMemory);
  }
  ASSERT_TRUE(platform_->server().memory().has_waiters());
  EXPECT_EQ(index_in(getting("/v1/kv/small")->got()), 1) << "a small response does not wait";
  views_.put("large", std::string(kMostValueBytes, 'y'));
  const auto reader = getting("/v1/kv/large");
  run(4s);
  EXPECT_TRUE(reader->got().ends_with("}]"));
  run(120s);
  EXPECT_EQ(platform_->server().memory().used_bytes(), 0U);
}

TEST_F(PlatformServerTest, BodiesWaitForMemoryAndOneThatStallsLosesIt) {
  const std::string head = "PUT /v1/kv/a HTTP/1.1\r\nContent-Length: 600000\r\n\r\n";
  const auto stalled = connect(), waiting = connect();
  stalled->send(head + "x");
  run(100ms);
  waiting->send(head + std::string(600'000, 'y'));
  run(1s);
  EXPECT_TRUE(broker_.fake_rows.writes.empty());
  run(3s);
  EXPECT_TRUE(stalled->ended());
  EXPECT_EQ(broker_.fake_rows.writes.size(), 1U);
}

TEST_F(PlatformServerTest, DrainingAnswersWritesAndPolls) {
  const auto poll = getting("/v1/kv/a?index=1"), idle = connect(), writer = connect();
  writer->send("PUT /v1/kv/a HTTP/1.1\r\n\r\n");
  run(100ms);
  bool drained = false;
  platform_->server().drain(5s, [&] { drained = true; });
  run(1s);
  EXPECT_TRUE(idle->ended());
  EXPECT_EQ(index_in(poll->got()), 1);
  EXPECT_FALSE(drained);
  broker_.fake_rows.writes.at(0).done(2);
  run(1s);
  EXPECT_TRUE(writer->got().ends_with("true"));
  EXPECT_TRUE(drained);
}

}  // namespace
}  // namespace sluice::broker
