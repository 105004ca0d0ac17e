// Many native clients that connect at once over TLS, on one thread.
//
//   bench_crowd --port P --clients N [--hello FILE] [--seconds N] [--tls 0]
//
// Each client connects, shakes hands, sends the frame in FILE if there is one, and waits for the answer.
// - With --seconds, it then closes and begins again. The program prints the number of rounds as a line of JSON.
// - Without, it tries until it gets WELCOME, and stays. The program prints a line when all clients are in. It prints
//   another one, with the time of CLOCK_MONOTONIC, when the server has closed them all.
//
// One core shakes hands more slowly than that many machines would. If it took the server's answers in their order,
// each could wait so long that the server closes its connection. So it takes the newest answer first.
#include <fmt/format.h>
#include <sys/resource.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <fstream>
#include <iterator>

#include "bench/kafka_client.h"
#include "protocol/native/kinds.h"
#include "protocol/transport/net/tcp.h"
#include "protocol/transport/net/tls.h"

namespace {

using namespace sluice;
using namespace sluice::broker;

constexpr std::size_t kKindAt = 8;
constexpr Nanos kRetryAfter = std::chrono::milliseconds(100), kLimit = std::chrono::minutes(2);

double seconds_of(Nanos time) { return std::chrono::duration<double>(time).count(); }

using Arrivals = std::vector<UniqueFunction<void()>>;

/// A stream whose reads end when their entry in `arrivals` is called.
class HeldStream final : public Stream {
 public:
  HeldStream(std::unique_ptr<Stream> inner, Arrivals& arrivals) : inner_(std::move(inner)), arrivals_(arrivals) {}
  void read_some(MutableByteSpan into, UniqueFunction<void(Result<std::size_t>)> done) override {
    inner_->read_some(into, [this, done = std::move(done)](Result<std::size_t> size) mutable {
      arrivals_.emplace_back([open = std::weak_ptr(open_), done = std::move(done), size = std::move(size)]() mutable {
        if (!open.expired()) done(std::move(size));
      });
    });
  }
  void write(std::vector<SharedBytes> pieces, UniqueFunction<void(Result<void>)> done) override {
    inner_->write(std::move(pieces), std::move(done));
  }
  bool has_unread() const override { return inner_->has_unread(); }
  std::size_t unsent_bytes() const override { return inner_->unsent_bytes(); }
  std::size_t untaken_bytes() const override { return inner_->untaken_bytes(); }
  void own_unsent() override {}
  void close() override {
    open_.reset();
    inner_->close();
  }
  const std::string& peer() const override { return inner_->peer(); }

 private:
  const std::unique_ptr<Stream> inner_;
  Arrivals& arrivals_;
  std::shared_ptr<int> open_ = std::make_shared<int>(0);
};

class Crowd {
 public:
  explicit Crowd(const bench::Arguments& given)
      : port_(static_cast<int>(given.number("port", 0))),
        duration_(std::chrono::seconds(given.number("seconds", 0))),
        clients_(given.number("clients", 1)) {
    if (given.number("tls", 1) != 0) tls_ = TlsClient::make({TlsTrust::Kind::anybody}).value();
    std::ifstream file(given.text("hello", "/dev/null"), std::ios::binary);
    hello_ = SharedBytes::copy_of(as_bytes(std::string(std::istreambuf_iterator<char>(file), {})));
  }

  void run() {
    for (Client& client : clients_) connect(client);
    if (repeats()) loop_.call_after(duration_, [this] { loop_.stop(); });
    expect_progress();
    loop_.set_turn_hook([this] {
      if (arrivals_.empty() || !loop_.at_rest()) return !arrivals_.empty();
      auto newest = std::move(arrivals_.back());
      arrivals_.pop_back();
      newest();
      return true;
    });
    loop_.run();
    const SteadyTime now = loop_.steady();
    fmt::print("{{\"seconds\": {:.4f}, \"rounds\": {}, \"failures\": {}, \"ended_at\": {:.4f}}}\n",
               seconds_of(now - begin_), rounds_, failures_, seconds_of(now));
    for (Client& client : clients_)
      if (client.give_up) client.give_up();
  }

 private:
  struct Client {
    UniqueFunction<void()> give_up;
    std::unique_ptr<Stream> stream;
    std::array<std::byte, 256> space{};
    bool in = false;
  };
  bool repeats() const { return duration_ > Nanos(0); }

  /// A slow machine gets a figure too. Only a run without progress fails.
  void expect_progress() {
    deadline_ = loop_.call_after(duration_ + kLimit, [this, before = in_] {
      if (in_ > before) return expect_progress();
      fmt::print(stderr, "only {} clients are in, and none has joined them for {:.0f} s\n", in_, seconds_of(kLimit));
      std::exit(1);
    });
  }
  void connect(Client& client) {
    client.stream.reset();
    client.give_up = connect_tcp(loop_, "127.0.0.1", port_, [this, &client](auto stream) {
      if (!stream || !tls_) return greet(client, std::move(stream));
      client.give_up = tls_->connect(loop_, std::make_unique<HeldStream>(std::move(*stream), arrivals_), "localhost",
                                     [this, &client](auto secured) { greet(client, std::move(secured)); });
    });
  }
  void retry(Client& client) {
    ++failures_;
    client.stream.reset();
    loop_.call_after(kRetryAfter, [this, &client] { connect(client); });
  }
  void next_round(Client& client) {
    ++rounds_;
    connect(client);
  }
  void greet(Client& client, Result<std::unique_ptr<Stream>> stream) {
    if (!stream) return retry(client);
    client.stream = std::move(*stream);
    client.stream->write({hello_}, [this, &client](const Result<void>&) {
      if (hello_.empty()) next_round(client);
    });
    if (!hello_.empty()) read(client);
  }
  void read(Client& client) {
    client.stream->read_some(client.space, [this, &client](const Result<std::size_t>& got) {
      const std::size_t size = got.value_or(0);
      if (client.in) {
        if (size > 0) return read(client);
        if (--in_ == 0) loop_.stop();  // freeing all streams takes this core longer than the server needs to close them
        return;
      }
      if (size < kKindAt + 2) return retry(client);
      if (repeats()) return next_round(client);
      if (native::FrameKind(load_le<std::uint16_t>(&client.space[kKindAt])) != native::FrameKind::welcome)
        return retry(client);
      client.in = true;
      if (++in_ == clients_.size()) {
        loop_.cancel(deadline_);
        fmt::print("{{\"seconds\": {:.4f}, \"failures\": {}}}\n", seconds_of(loop_.steady() - begin_), failures_);
        std::fflush(stdout);
      }
      read(client);
    });
  }

  EventLoop loop_{{.spin = Nanos(0)}};
  const SteadyTime begin_ = loop_.steady();
  const int port_;
  const Nanos duration_;
  std::shared_ptr<TlsClient> tls_;
  SharedBytes hello_;
  Arrivals arrivals_;
  Clock::TimerId deadline_ = 0;
  std::deque<Client> clients_;
  std::size_t in_ = 0, rounds_ = 0, failures_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const bench::Arguments given(argc, argv, "--port P --clients N [--hello FILE] [--seconds N] [--tls 0]",
                               {"port", "clients", "hello", "seconds", "tls"});
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
  Crowd(given).run();
  return 0;
}
