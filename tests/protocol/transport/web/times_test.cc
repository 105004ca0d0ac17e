// The time limits of HTTP's server and client, in virtual time.
#include <gtest/gtest.h>

#include <array>
#include <list>

#include "protocol/transport/web/client.h"
#include "protocol/transport/web/server/server.h"
#include "tests/sim/net/sim_network.h"

namespace sluice::web {
namespace {

using namespace std::chrono_literals;

/// The test's end of a connection.
struct RawEnd {
  void say(std::string_view text) const {
    stream->write({SharedBytes::copy_of(as_bytes(text))}, [](const Result<void>&) {});
  }
  void listen(bool once = false) {
    stream->read_some(buffer, [this, once](const Result<std::size_t>& size) {
      is_closed = size.value_or(0) == 0;
      heard += as_text(std::span(buffer).first(size.value_or(0)));
      if (!is_closed && !once) listen();
    });
  }

  StreamPtr stream;
  std::array<std::byte, 1'024> buffer = {};
  std::string heard = {};
  bool is_closed = false;
};

class WebWorld : public testing::Test {
 protected:
  void pass(Nanos time = 100ms) { scheduler_.run_for(time); }

  sim::SimScheduler scheduler_;
  sim::SimNetwork network_{scheduler_, 1, {.window_bytes = 4'096, .receive_bytes = 2'048, .max_chunk_bytes = 512}};
  sim::SimClock clock_{scheduler_, scheduler_.new_owner()};
  std::list<RawEnd> ends_;
};

class ServerTimes : public WebWorld, Handler {
 protected:
  explicit ServerTimes(ServerOptions options = {}) : server_(clock_, std::move(options), *this) {
    server_.listen(network_.listen(clock_.owner(), "10.0.0.1", 80));
  }
  RawEnd& client(std::string_view sent, bool listens = true) {
    network_.connect(0, "10.0.0.1", 80, [this](Result<StreamPtr> stream) { ends_.push_back({std::move(*stream)}); });
    pass();
    if (!sent.empty()) ends_.back().say(sent);
    if (listens) ends_.back().listen();
    pass();
    return ends_.back();
  }
  void serve(Exchange& exchange) override {
    if (exchange.request().target == "/large") return exchange.reply(200, {}, std::string(100'000, 'x'));
    if (exchange.request().target == "/early") return exchange.reply(403, {}, "no");
    exchange.pull([this, &exchange](const Result<Piece>& piece) {
      piece && !piece->last ? serve(exchange) : exchange.reply(piece ? 200 : 408, {}, {});
    });
  }
  void refuse(Exchange& exchange, int status, std::string_view) override { exchange.reply(status, {}, {}); }

  Server server_;
};

/// The preface, empty settings, and the head of `GET /large`.
std::string http2_request(bool ends_head) {
  using namespace std::string_literals;
  return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0\0\0\15\1"s + (ends_head ? '\5' : '\1') +
         "\0\0\0\1\x82\x86\4\6/large\1\1h"s;
}

TEST_F(ServerTimes, AHeadHasTenSecondsHoweverItTrickles) {
  RawEnd &silent = client(""), &second = client("GET / HTTP/1.1\r\nHost: h\r\n\r\nGET / HTTP/1.1\r\nA: "),
         &unfinished = client(http2_request(false));
  for (int nth = 0; nth < 9; ++nth, pass(1s)) second.say("a");
  EXPECT_FALSE(silent.is_closed || second.is_closed || unfinished.is_closed);
  pass(2s);
  EXPECT_TRUE(silent.is_closed && second.is_closed && unfinished.is_closed);
  EXPECT_NE(second.heard.find("HTTP/1.1 408"), std::string::npos);
}

TEST_F(ServerTimes, AnIdleConnectionOutlastsThoseOfLoadBalancers) {
  const RawEnd& idle = client("GET / HTTP/1.1\r\nHost: h\r\n\r\n");
  pass(610s);
  EXPECT_FALSE(idle.is_closed);
  pass(60s);
  EXPECT_TRUE(idle.is_closed);
}

TEST_F(ServerTimes, ABodyMayBeSlowButMustNotStall) {
  const RawEnd& slow = client("PUT / HTTP/1.1\r\nHost: h\r\nContent-Length: 9\r\n\r\n");
  for (int nth = 0; nth < 3; ++nth, pass(59s)) slow.say("a");
  EXPECT_EQ(slow.heard, "");
  pass(2s);
  EXPECT_TRUE(slow.heard.starts_with("HTTP/1.1 408") && slow.is_closed);
}

TEST_F(ServerTimes, AReaderMayBeSlowButMustNotStall) {
  RawEnd& slow = client("GET /large HTTP/1.1\r\nHost: h\r\n\r\n", false);
  for (int nth = 0; nth < 4; ++nth, pass(45s)) slow.listen(true);
  EXPECT_EQ(server_.connections(), 1U);
  pass(20s);
  EXPECT_EQ(server_.connections(), 0U);
}

TEST_F(ServerTimes, AStreamWithoutAWindowIsReset) {
  const std::string_view cancel("\0\0\4\3\0\0\0\0\1\0\0\0\10", 13);
  const RawEnd& stingy = client(http2_request(true));
  pass(59s);
  EXPECT_TRUE(stingy.heard.ends_with("x"));
  pass(2s);
  EXPECT_TRUE(stingy.heard.ends_with(cancel));
}

TEST_F(ServerTimes, ARefusedUploadIsResetWhenItPausesOrAfterTenSeconds) {
  using namespace std::string_view_literals;
  constexpr auto kPost =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0\0\0\15\1\4\0\0\0\1\x83\x86\4\6/early\1\1h"sv;
  constexpr auto kData = "\0\0\1\0\0\0\0\0\1a"sv, kReset = "\0\0\4\3\0\0\0\0\1\0\0\0\0"sv;
  const RawEnd &quiet = client(kPost), &sending = client(kPost);
  for (int nth = 0; nth < 18; ++nth, pass(500ms)) sending.say(kData);
  EXPECT_TRUE(quiet.heard.ends_with(kReset));
  EXPECT_TRUE(sending.heard.ends_with("no"));
  for (int nth = 0; nth < 6; ++nth, pass(500ms)) sending.say(kData);
  EXPECT_TRUE(sending.heard.ends_with(kReset));
  EXPECT_FALSE(sending.is_closed);
}

TEST_F(ServerTimes, AClientMayCancelAHundredStreamsASecond) {
  using namespace std::string_literals;
  const RawEnd& fickle = client("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"s);
  int stream = 1;
  const auto cancel = [&](int each_second) {
    for (int tenth = 0; tenth < 200 && !fickle.is_closed; ++tenth, pass(100ms)) {
      std::string frames;
      for (int nth = 0; nth < each_second / 10; ++nth, stream += 2) {
        const std::string id{'\0', '\0', static_cast<char>(stream >> 8), static_cast<char>(stream)};
        frames.append("\0\0\6\1\4"s).append(id).append("\x83\x86\x84\1\1h");
        frames.append("\0\0\4\3\0"s).append(id).append("\0\0\0\10"s);
      }
      fickle.say(frames);
    }
  };
  cancel(100);
  EXPECT_FALSE(fickle.is_closed);
  cancel(200);
  EXPECT_TRUE(fickle.is_closed);
  EXPECT_TRUE(fickle.heard.ends_with("\0\0\0\13"s));  // ENHANCE_YOUR_CALM
}

TEST_F(ServerTimes, WindingDownAnswersARequestThatIsOnItsWay) {
  constexpr std::string_view kRequest = "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
  const RawEnd &late = client(kRequest), &idle = client(kRequest);
  server_.wind_down();
  late.say(kRequest);
  pass(2s);
  EXPECT_TRUE(late.heard.ends_with("Connection: close\r\n\r\n") && late.is_closed && idle.is_closed);
}

class LocalGrpcTimes : public ServerTimes {
 protected:
  LocalGrpcTimes() : ServerTimes({.local_grpc = true}) {}
};

/// The head of `POST /` with the authority `/x.sock`, as grpc-java sends it.
constexpr std::string_view kPostToAPath(
    "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0\0\0\14\1\4\0\0\0\1\x83\x86\x84\1\7/x.sock", 54);

TEST_F(LocalGrpcTimes, AStreamMayNameAPathAndPauseForADay) {
  RawEnd& java = client(kPostToAPath);
  pass(24h);
  java.heard.clear();
  java.say({"\0\0\0\0\1\0\0\0\1", 9});
  pass();
  const std::string_view status_200("\1\5\0\0\0\1\x88", 7);
  EXPECT_NE(java.heard.find(status_200), std::string::npos);
}

class ClientTimes : public WebWorld, Network, broker::HostResolver, Call::Events {
 protected:
  ClientTimes() {
    listener_->start([this](StreamPtr stream) { ends_.emplace_back(std::move(stream)).listen(); });
  }
  RawEnd& call(Length length = 0) {
    events_.clear();
    length_ = length;
    call_.connect({"service", 80});
    pass();
    return ends_.back();
  }

  Clock& clock() override { return clock_; }
  HostResolver& resolver() override { return *this; }
  void resolve(const std::set<std::string>&, UniqueFunction<void(Found)> done) override {
    done({{"service", {"10.0.0.9", "10.0.0.1"}}});
  }
  bool is_own(const std::string&) const override { return false; }
  GiveUp dial(const std::string& address, int port, Connected done) override {
    network_.connect(clock_.owner(), address, port, std::move(done));
    return {};
  }
  GiveUp secure(const broker::TlsClient&, StreamPtr, const std::string&, Connected) override { return {}; }

  void on_connected() override {
    call_.send("PUT", "/", {}, length_, 30s);
    call_.write({}, length_ == 0U);
  }
  void on_head(const Head& answer) override { events_ += std::to_string(answer.status); }
  void on_body(std::string_view piece, bool last) override { events_.append(piece).append(last ? "." : ""); }
  void on_failure(const CallFailure& failure) override { events_ += errc_name(failure.error.code); }

  std::unique_ptr<broker::Listener> listener_ = network_.listen(0, "10.0.0.1", 80);
  Pool pool_{*this};
  Call call_{pool_, *this};
  Length length_;
  std::string events_;
};

constexpr std::string_view kEmptyAnswer = "HTTP/1.1 204 No Content\r\n\r\n";

TEST_F(ClientTimes, AnIdleConnectionEndsAfterASecond) {
  for (int nth = 0; nth < 3; ++nth, pass(900ms)) call().say(kEmptyAnswer);
  EXPECT_EQ(events_, "204.");
  EXPECT_TRUE(ends_.size() == 1 && !ends_.back().is_closed);
  pass(200ms);
  EXPECT_TRUE(ends_.back().is_closed);
}

TEST_F(ClientTimes, AConnectionWithLeftoversIsNotUsedAgain) {
  call().say(std::string(kEmptyAnswer) + "HTTP/1.1 200 OK\r\n\r\n");
  pass();
  call(9).say(kEmptyAnswer);
  pass();
  call();
  EXPECT_EQ(ends_.size(), 3U);
}

TEST_F(ClientTimes, TheDeadlineRunsOnlyFromTheRequestsEndToTheHead) {
  const RawEnd& server = call(1);
  pass(5min);
  call_.write("a", true);
  pass(29s);
  server.say("HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\n\r\n");
  pass();
  for (int nth = 0; nth < 3; ++nth, pass(59s)) server.say("a");
  EXPECT_EQ(events_, "200aaa");
  pass(2s);
  EXPECT_EQ(events_, "200aaatimed_out");
  call();
  pass(30s);
  EXPECT_EQ(events_, "timed_out");
}

}  // namespace
}  // namespace sluice::web
