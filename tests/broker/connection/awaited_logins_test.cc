// The limits of connections that have not logged in, and pauses, with a protocol of the test's own. A frame has four
// bytes, and the first says what to do: 'l' logs in, 'p' pauses for a second. Each frame is answered.
#include "broker/connection/awaited_logins.h"

#include <gtest/gtest.h>

#include "broker/connection/connection_server.h"
#include "tests/broker/kafka/harness.h"

namespace sluice::broker {
namespace {

class GuardedEcho final : public Connection {
 public:
  GuardedEcho(std::unique_ptr<Stream> stream, Clock& clock, std::shared_ptr<ConnectionMemory> memory,
              UniqueFunction<void(Connection&)> closed, const ConnectionLimits& limits, ConnectionStats& stats)
      : Connection("test", {std::move(stream), clock, std::move(memory), std::move(closed)},
                   FrameReader([](const std::byte*, std::size_t) -> Result<std::size_t> { return 4; }, 4), limits,
                   stats) {
    await_login();
  }

 private:
  bool may_start(const SharedBytes&) override { return true; }
  void start_frame(SharedBytes frame) override {
    if (as_text(frame).front() == 'l') logged_in();
    if (as_text(frame).front() == 'p') pause_reading(std::chrono::seconds(1));
    produced(1);
    output_.push_back(frame.slice(0, 1));
  }
  void own_waiting_output() override {}
  std::vector<SharedBytes> take_output() override { return std::exchange(output_, {}); }
  bool has_work_under_way() const override { return false; }
  void ended() override {}

  std::vector<SharedBytes> output_;
};

struct EchoClient {
  void say(std::string_view frames) {
    std::string bytes;
    for (const char what : frames) bytes += "size" + std::string(4, what);
    send(bytes);
  }
  void send(std::string_view bytes) {
    if (!closed) stream->write({SharedBytes::copy_of(as_bytes(bytes))}, [](const auto&) {});
  }
  void listen() {
    stream->read_some(space, [this](const Result<std::size_t>& size) {
      closed = !size || *size == 0;
      if (closed) return;
      heard += as_text(ByteSpan(space).first(*size));
      listen();
    });
  }
  std::unique_ptr<Stream> stream;
  std::array<std::byte, 16> space{};
  std::string heard;
  bool closed = false;
};

struct AwaitedLoginsTest : ::testing::Test {
  /// Two servers share the places of one node.
  explicit AwaitedLoginsTest(std::size_t max_connections = 100)
      : limit(std::make_shared<ConnectionLimit>(max_connections)) {
    set_log_sink(nullptr, LogLevel::off);
    for (int port : {1, 2}) {
      servers.emplace_back(ConnectionServer::Options{"test", limit}, clock, stats, [this](auto stream, auto closed) {
        return std::make_shared<GuardedEcho>(std::move(stream), clock, memory, std::move(closed), limits, stats);
      });
      servers.back().listen(network.listen(1, "node", port));
    }
  }
  /// The client sends `frames` as soon as it is connected.
  EchoClient& connect(const std::string& frames = "", int port = 1) {
    EchoClient& client = clients.emplace_back();
    network.connect(2, "node", port, [&client, frames](Result<std::unique_ptr<Stream>> stream) {
      client.stream = std::move(stream.value());
      client.listen();
      if (!frames.empty()) client.say(frames);
    });
    return client;
  }
  void pass(int ms) { scheduler.run_for(Millis(ms)); }
  std::size_t closed() const {
    return static_cast<std::size_t>(std::ranges::count(clients, true, &EchoClient::closed));
  }

  sim::SimScheduler scheduler{sim::TieBreak::seeded, 11};
  sim::SimNetwork network{scheduler, 12};
  sim::SimClock clock{scheduler, 1};
  const std::shared_ptr<ConnectionLimit> limit;
  const std::shared_ptr<ConnectionMemory> memory =
      std::make_shared<ConnectionMemory>(1 << 30, 1 << 30, ConnectionMemory::Events{[] {}, [] {}});
  ConnectionLimits limits;
  ConnectionStats stats;
  std::list<ConnectionServer> servers;
  std::deque<EchoClient> clients;
};

TEST_F(AwaitedLoginsTest, ALoginHasTenSecondsHoweverBusyTheClientIs) {
  EchoClient &silent = connect(), &busy = connect(), &known = connect("l");
  for (int second = 0; second < 9; ++second) {
    pass(1000);
    busy.say("x");
  }
  pass(900);
  EXPECT_EQ(closed(), 0U);
  pass(400);
  EXPECT_TRUE(silent.closed && busy.closed && !known.closed);
  EXPECT_EQ(limit->logins().timed_out, 2U);
  EXPECT_EQ(limit->logins().used, 0U);
}

TEST_F(AwaitedLoginsTest, AcceptingPausesUntilAPlaceIsFree) {
  for (int i = 0; i < 16; ++i) connect();
  pass(100);
  const EchoClient& late = connect("l");
  pass(500);
  EXPECT_EQ(late.heard, "");
  clients.front().say("l");
  pass(100);
  EXPECT_EQ(late.heard, "l");
  EXPECT_EQ(closed(), 0U);
}

TEST_F(AwaitedLoginsTest, TheOneThatHasOwedBytesLongestGoesAndNotTheOldest) {
  EchoClient& oldest = connect();
  pass(100);
  EchoClient& trickling = connect();
  pass(100);
  for (int i = 0; i < 13; ++i) connect();
  pass(3000);
  EXPECT_EQ(closed(), 0U) << "there is room";
  oldest.say("x");
  trickling.send("s");
  pass(100);
  connect();
  pass(100);
  EXPECT_TRUE(trickling.closed);
  EXPECT_EQ(closed(), 1U);
}

TEST_F(AwaitedLoginsTest, AConnectionThatWaitsForTheBrokerIsNotEvicted) {
  for (int i = 0; i < 16; ++i) connect("ppp");
  pass(2900);
  EXPECT_EQ(closed(), 0U);
}

TEST_F(AwaitedLoginsTest, SilentClientsOfOneServerLeaveTheOtherItsShare) {
  for (int i = 0; i < 80; ++i) connect();
  pass(500);
  for (int i = 0; i < 8; ++i) connect("x", 2);
  for (int step = 0; step < 9; ++step) {
    pass(100);
    EXPECT_LE(limit->logins().used, 17U);
  }
  EXPECT_EQ(std::ranges::count(clients, "x", &EchoClient::heard), 8);
}

TEST_F(AwaitedLoginsTest, APauseStartsNoFrameAndStillWrites) {
  const EchoClient& client = connect("lpx");
  pass(900);
  EXPECT_EQ(client.heard, "lp");
  pass(300);
  EXPECT_EQ(client.heard, "lpx");
}

struct ManyAwaitedLoginsTest : AwaitedLoginsTest {
  ManyAwaitedLoginsTest() : AwaitedLoginsTest(2000) {}
};

TEST_F(ManyAwaitedLoginsTest, ClientsThatReconnectAtOnceAllGetIn) {
  for (int i = 0; i < 2000; ++i) connect("ppl", 1 + i % 2);  // each login keeps its place for two seconds
  pass(1000);
  EXPECT_NEAR(static_cast<double>(limit->logins().used), 125, 1);
  pass(39'000);
  EXPECT_EQ(std::ranges::count(clients, "ppl", &EchoClient::heard), 2000);
  EXPECT_EQ(closed(), 0U);
}

}  // namespace
}  // namespace sluice::broker
