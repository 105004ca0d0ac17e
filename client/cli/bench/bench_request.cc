// `sluice bench request`.
#include <fmt/format.h>

#include <condition_variable>
#include <mutex>
#include <random>

#include "client/cli/bench/bench.h"

namespace sluice::cli {
namespace {

/// The requests that wait for a reply. The library's thread reports replies, and the load waits here for room.
class Waiting {
 public:
  Waiting(const Load& load, std::int64_t most) : load_(load), most_(most), latencies_(load.warm_up()) {}

  /// Waits for room, as long as necessary. In open loop that delay counts in the latency
  /// of the requests that become due meanwhile. Returns false if a request has failed.
  bool begin() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return out_ < most_; });
    if (failed_ != 0) return false;
    ++out_;
    return true;
  }
  void end(LoadTime due, const Result<Reply>& reply) {
    const std::lock_guard lock(mutex_);
    if (reply) {
      latencies_.record(due, load_.now());
    } else {
      ++failed_;
      if (!first_) first_ = reply.error();
    }
    --out_;
    changed_.notify_all();
  }
  /// Returns soon, since each request has an outcome by its deadline.
  void await_all() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return out_ == 0; });
  }
  const Latencies& latencies() const { return latencies_; }
  std::uint64_t failed() const { return failed_; }
  const std::optional<Error>& first() const { return first_; }

 private:
  const Load& load_;
  const std::int64_t most_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::int64_t out_ = 0;
  Latencies latencies_;
  std::uint64_t failed_ = 0;
  std::optional<Error> first_;
};

}  // namespace

int bench_request(Session& session, const BenchOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const bool own = given.target.empty();
  const std::string subject = own ? fmt::format("sluice-bench-{:08x}", std::random_device()()) : given.target;
  std::optional<Client> server;
  Responder responder;
  if (own) {
    server = session.connect();  // its own connection and thread, as for a real service
    if (!server) return kFailed;
    auto serving = server
                       ->serve(
                           {.subject = subject, .max_in_flight = static_cast<std::uint32_t>(given.in_flight)},
                           [](Invocation invocation) { invocation.reply(invocation.body()); }, session.timeout())
                       .get();
    if (!serving) return session.complain(fmt::format("cannot serve '{}'", subject), serving.error());
    responder = std::move(*serving);
  }
  const Interrupt interrupt;
  Progress progress(session.terminal.err, "sent", "request");
  Load load(Schedule(given.rate), given.warm_up, given.seconds, interrupt, progress);
  Waiting waiting(load, given.in_flight);
  const std::string body = bench_value(static_cast<std::size_t>(given.size));
  load.run(
      [&](LoadTime due) {
        if (!waiting.begin()) return false;
        if (given.rate <= 0) due = load.now();
        client->request({.subject = subject, .body = body, .headers = {}}, session.timeout())
            .then([&waiting, due](const Result<Reply>& reply) { waiting.end(due, reply); });
        return true;
      },
      body.size());
  waiting.await_all();
  progress.clear();
  if (waiting.first()) session.complain("some requests got no reply", *waiting.first());
  return print_report(
      session, given,
      {.kind = "request",
       .what = fmt::format("subject {}{}, {}, at most {} in flight", subject, own ? " (its own, an echo)" : "",
                           size_text(static_cast<std::uint64_t>(given.size)), given.in_flight),
       .latency_is = "from when it was due to its reply",
       .thing = "request",
       .failure = "without a reply",
       .failed = waiting.failed(),
       .counted = waiting.latencies().count(),
       .seconds = waiting.latencies().seconds(),
       .latencies = &waiting.latencies(),
       .lateness = &load.lateness(),
       .interrupted = interrupt.raised(),
       .remarks = {}});
}

}  // namespace sluice::cli
