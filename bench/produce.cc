// The load generator. It sends Produce requests (v3, acks=all, one batch built in advance) over one
// connection, with a fixed number in flight, round robin over partitions, and measures the time of each.
// The broker and the floor get the same bytes; the floor's replies contain only the correlation id.
//
//   bench_produce --port P [--topic T] [--partitions N] [--record-bytes N] [--records N] [--batches N] [--in-flight N]
//                 [--mib N | --seconds N] [--mb-per-s N | --per-s N] [--reader 1] [--tls 1] [--login FILE]
//
// --records is the number of records in a batch. --seconds sets the duration, instead of the number of MiB.
// --mb-per-s limits the speed (0: no limit), and --per-s limits the number of requests a second. The program
// prints one line of JSON: bytes of batches, seconds, MB/s, latency percentiles in microseconds, errors.
// --batches gives each request a batch for so many partitions, but at most for all.
// With --reader, a latency ends when a consumer has the batch. That needs --mib.
#include <fmt/format.h>
#include <sys/prctl.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <future>
#include <limits>
#include <string>
#include <thread>
#include <vector>

#include "bench/kafka_client.h"
#include "bench/tail_reader.h"
#include "protocol/base/record_batch.h"

namespace {

using SteadyClock = std::chrono::steady_clock;
using namespace sluice;
using namespace sluice::bench;

struct Load {
  std::string topic;
  std::size_t record_bytes, records, in_flight, partitions;
  std::uint64_t requests;  ///< the number of requests, or
  double seconds;          ///< the duration, if it is not 0
  double bytes_per_second;
  std::size_t batches = 1;  ///< in a request
};

/// Builds a batch whose values cannot be compressed.
std::vector<std::byte> build_batch(const Load& load) {
  BatchBuilder builder({});
  std::vector<std::byte> value(load.record_bytes);
  std::uint64_t state = 88172645463325252ULL;
  const auto now =
      std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
  for (std::size_t i = 0; i < load.records; ++i) {
    for (std::byte& byte : value) {
      state ^= state << 13, state ^= state >> 7, state ^= state << 17;
      byte = static_cast<std::byte>(state);
    }
    builder.add(now.count(), std::nullopt, ByteSpan(value));
  }
  return builder.build();
}

/// A request, and the positions of the partitions in it.
struct Request {
  std::vector<std::byte> bytes;
  std::vector<std::size_t> partitions_at;
};

Request build_request(const Load& load, ByteSpan batch) {
  Request request;
  ByteWriter out = begin_request(0, 3);
  out.be(std::int16_t{-1});  // no transactional id
  out.be(std::int16_t{-1});  // acks=all
  out.be(std::int32_t{30'000});
  out.be(std::int32_t{1});
  put_string(out, load.topic);
  out.be(static_cast<std::int32_t>(load.batches));
  for (std::size_t nth = 0; nth < load.batches; ++nth) {
    request.partitions_at.push_back(out.size());
    out.be(std::int32_t{0});
    out.be(static_cast<std::int32_t>(batch.size()));
    out.raw(batch);
  }
  request.bytes = end_request(std::move(out));
  return request;
}

/// The reply has the correlation id (4), topics (4), name (2 +
/// n), partitions (4), partition (4), and then the error code.
bool holds_error(ByteSpan reply, const Load& load) {
  constexpr std::size_t kPartitionBytes = 4 + 2 + 8 + 8;
  const std::size_t first = 4 + 4 + 2 + load.topic.size() + 4 + 4;
  for (std::size_t nth = 0; nth < load.batches && reply.size() > 4; ++nth)
    if (load_be<std::int16_t>(reply.data() + first + nth * kPartitionBytes) != 0) return true;
  return false;
}

struct Outcome {
  std::uint64_t answered = 0, errors = 0;
  double seconds = 0;
  std::vector<double> latencies_us;
  std::deque<SteadyClock::time_point> sent_at;
};

class Generator {
 public:
  Generator(Connection& connection, const Load& load, ByteSpan batch)
      : connection_(connection),
        replies_(connection, 1U << 20),
        load_(load),
        request_(build_request(load, batch)),
        pause_(load.bytes_per_second > 0 ? static_cast<double>(batch.size() * load.batches) / load.bytes_per_second
                                         : 0) {
    outcome_.latencies_us.reserve(load.seconds > 0 ? 1U << 20 : load.requests);
  }

  Outcome run() {
    begin_ = SteadyClock::now();
    while (wants_more() || !sent_.empty()) {
      while (sent_.size() < load_.in_flight && wants_more() && (due() || sent_.empty())) start();
      if (sent_.size() == load_.in_flight || !wants_more() || replies_.ready(until_due())) take();
    }
    outcome_.seconds = std::chrono::duration<double>(SteadyClock::now() - begin_).count();
    return std::move(outcome_);
  }

 private:
  double elapsed() const { return std::chrono::duration<double>(SteadyClock::now() - begin_).count(); }
  bool wants_more() const { return load_.seconds > 0 ? elapsed() < load_.seconds : started_ < load_.requests; }
  /// Whether the next request is due at the requested rate.
  bool due() {
    if (pause_ == 0) return true;
    return elapsed() >= static_cast<double>(started_) * pause_;
  }
  std::chrono::nanoseconds until_due() const {
    if (pause_ == 0) return {};
    const auto left = std::chrono::duration<double>(static_cast<double>(started_) * pause_ - elapsed());
    return std::max(std::chrono::duration_cast<std::chrono::nanoseconds>(left), std::chrono::nanoseconds(0));
  }
  void start() {
    if (!due()) std::this_thread::sleep_until(begin_ + to_clock(static_cast<double>(started_) * pause_));
    store_be(request_.bytes.data() + kCorrelationAt, static_cast<std::int32_t>(started_));
    std::uint64_t batch = started_ * load_.batches;
    for (const std::size_t at : request_.partitions_at)
      store_be(request_.bytes.data() + at, static_cast<std::int32_t>(batch++ % load_.partitions));
    sent_.push_back(SteadyClock::now());
    connection_.send(request_.bytes);
    ++started_;
  }
  static SteadyClock::duration to_clock(double seconds) {
    return std::chrono::duration_cast<SteadyClock::duration>(std::chrono::duration<double>(seconds));
  }
  void take() {
    if (holds_error(replies_.next(), load_)) ++outcome_.errors;
    ++outcome_.answered;
    outcome_.latencies_us.push_back(
        std::chrono::duration<double, std::micro>(SteadyClock::now() - sent_.front()).count());
    outcome_.sent_at.push_back(sent_.front());
    sent_.pop_front();
  }

  Connection& connection_;
  Frames replies_;
  const Load& load_;
  Request request_;
  const double pause_;  ///< seconds between requests
  SteadyClock::time_point begin_;
  std::deque<SteadyClock::time_point> sent_;
  std::uint64_t started_ = 0;
  Outcome outcome_;
};

Outcome run_with_reader(Generator& generator, const Load& load, const Arguments& given) {
  TailReader reader(given, load.topic, load.partitions);
  auto reading = std::async(std::launch::async, [&] { return reader.read(load.requests * load.batches); });
  Outcome outcome = generator.run();
  if (outcome.errors > 0 || outcome.answered != load.requests) std::_Exit(1);  // the reader would wait for ever
  const auto arrivals = reading.get();
  for (std::size_t nth = 0; nth < load.requests; ++nth) {
    SteadyClock::time_point arrived;
    for (std::size_t batch = nth * load.batches; batch < (nth + 1) * load.batches; ++batch)
      arrived = std::max(arrived, arrivals[batch % load.partitions].at(batch / load.partitions));
    outcome.latencies_us[nth] = std::chrono::duration<double, std::micro>(arrived - outcome.sent_at[nth]).count();
  }
  return outcome;
}

}  // namespace

int main(int argc, char** argv) {
  prctl(PR_SET_TIMERSLACK, 1000);
  const Arguments given(
      argc, argv,
      "--port P [--topic T] [--partitions N] [--record-bytes N] [--records N] [--batches N] [--in-flight N] "
      "[--mib N | --seconds N] [--mb-per-s N | --per-s N] [--reader 1] [--tls 1] [--login FILE]",
      {"port", "topic", "partitions", "record-bytes", "records", "batches", "in-flight", "mib", "seconds", "mb-per-s",
       "per-s", "reader", "tls", "login"});
  Load load{.topic = given.text("topic", "bench"),
            .record_bytes = given.number("record-bytes", 1024),
            .records = std::max<std::uint64_t>(given.number("records", 1), 1),
            .in_flight = std::max<std::uint64_t>(given.number("in-flight", 1), 1),
            .partitions = std::max<std::uint64_t>(given.number("partitions", 1), 1),
            .requests = 0,
            .seconds = static_cast<double>(given.number("seconds", 0)),
            .bytes_per_second = static_cast<double>(given.number("mb-per-s", 0)) * 1e6};
  const std::vector<std::byte> batch = build_batch(load);
  load.batches = std::clamp<std::size_t>(given.number("batches", 1), 1, load.partitions);
  const std::size_t request_bytes = load.batches * batch.size();
  if (const std::uint64_t rate = given.number("per-s", 0); rate != 0)
    load.bytes_per_second = static_cast<double>(rate * request_bytes);
  load.requests = std::max<std::uint64_t>(1, (given.number("mib", 1) << 20) / request_bytes);
  Connection connection(given);
  Generator generator(connection, load, batch);
  Outcome outcome = given.number("reader", 0) != 0 ? run_with_reader(generator, load, given) : generator.run();

  std::vector<double>& latencies = outcome.latencies_us;
  std::ranges::sort(latencies);
  const auto at = [&](double q) {
    return latencies[static_cast<std::size_t>(q * static_cast<double>(latencies.size() - 1))];
  };
  const double bytes = static_cast<double>(outcome.answered) * static_cast<double>(request_bytes);
  fmt::print(
      "{{\"bytes\": {:.0f}, \"seconds\": {:.4f}, \"mb_per_s\": {:.1f}, \"p50_us\": {:.1f}, \"p99_us\": {:.1f}, "
      "\"max_us\": {:.1f}, \"requests\": {}, \"errors\": {}}}\n",
      bytes, outcome.seconds, bytes / outcome.seconds / 1e6, at(0.5), at(0.99), latencies.back(), outcome.answered,
      outcome.errors);
  return outcome.errors == 0 ? 0 : 1;
}
