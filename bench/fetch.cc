// A consumer. It sends Fetch requests (v4, no session) one after the other, as clients do. Each asks
// for the offset behind the last whole batch that arrived. It reads only the batch headers. With --sender 1 it talks to
// the plain socket sender: it requests the same number of bytes once, and receives them into the same kind of buffer.
//
//   bench_fetch --port P [--topic T] [--partition N] [--from OFFSET] [--again-from OFFSET] [--mib N] [--max-kib N]
//               [--partitions N] [--reply-kib N] [--min-bytes N] [--sender 1] [--tls 1] [--login FILE]
//
// With --mib it ends after that many MiB of batches. With --again-from it continues
// at that offset when it reaches the log's end, instead of waiting for more.
// --partitions reads so many, from --partition on. Those that have got records go last in the next Fetch, as in Java.
// --max-kib limits a partition, and also the Fetch unless --reply-kib is given. The program prints one line of JSON.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "bench/fetch_messages.h"
#include "bench/kafka_client.h"
#include "protocol/base/check.h"

namespace {

using SteadyClock = std::chrono::steady_clock;
using namespace sluice;
using namespace sluice::bench;

constexpr std::size_t kReceive = 1U << 20;

struct Outcome {
  std::uint64_t bytes = 0, fetches = 0, empty = 0;
};

class Consumer {
 public:
  Consumer(Connection& connection, const Arguments& given)
      : connection_(connection),
        max_bytes_(static_cast<std::int32_t>(given.number("max-kib", 1024) << 10)),
        reply_bytes_(static_cast<std::int32_t>(given.number("reply-kib", given.number("max-kib", 1024)) << 10)),
        min_bytes_(static_cast<std::int32_t>(given.number("min-bytes", 1))),
        replies_(connection, static_cast<std::size_t>(reply_bytes_) + kReceive),
        topic_(given.text("topic", "bench")),
        again_from_(static_cast<std::int64_t>(given.number("again-from", 0))),
        goes_round_(!given.text("again-from", "").empty()) {
    for (std::size_t nth = 0; nth < std::max<std::uint64_t>(given.number("partitions", 1), 1); ++nth)
      places_.push_back({given.number("partition", 0) + nth, static_cast<std::int64_t>(given.number("from", 0))});
  }

  Outcome run(std::uint64_t bytes) {
    while (outcome_.bytes < bytes) {
      connection_.send(request());
      take(replies_.next());
    }
    return outcome_;
  }

 private:
  struct Place {
    std::size_t partition = 0;
    std::int64_t next = 0;
  };

  std::vector<std::byte> request() const {
    ByteWriter out = begin_fetch(topic_, places_.size(), {goes_round_ ? 0 : 500, min_bytes_, reply_bytes_});
    for (const Place& place : places_) {
      out.be(static_cast<std::int32_t>(place.partition));
      out.be(place.next);
      out.be(max_bytes_);
    }
    return end_request(std::move(out));
  }
  void take(ByteSpan reply) {
    const std::uint64_t before = outcome_.bytes;
    ByteReader in(reply);
    for (std::int32_t left = fetched_partitions(in); left > 0; --left) {
      const FetchedPartition fetched = next_fetched(in);
      const auto place = std::ranges::find(places_, fetched.index, &Place::partition);
      CHECK(place != places_.end(), "a reply has only the partitions of its request");
      outcome_.bytes += fetched.bytes;
      if (fetched.batches == 0) continue;
      place->next = fetched.next_offset;
      std::rotate(place, place + 1, places_.end());
    }
    ++outcome_.fetches;
    if (outcome_.bytes > before) return;
    ++outcome_.empty;
    if (goes_round_)
      for (Place& place : places_) place.next = again_from_;
  }

  Connection& connection_;
  const std::int32_t max_bytes_, reply_bytes_, min_bytes_;
  Frames replies_;
  const std::string topic_;
  const std::int64_t again_from_;
  const bool goes_round_;
  std::vector<Place> places_;  ///< in the order of the next request
  Outcome outcome_;
};

Outcome receive_from_sender(Connection& connection, std::uint64_t bytes) {
  std::byte wanted[8];
  store_be(wanted, bytes);
  connection.send(wanted);
  std::vector<std::byte> into(2 * kReceive);  // as large as a consumer's
  Outcome outcome;
  for (std::size_t at = 0; outcome.bytes < bytes;) {
    const std::size_t n = connection.receive(MutableByteSpan(into).subspan(at));
    outcome.bytes += n;
    at = at + n == into.size() ? 0 : at + n;
  }
  return outcome;
}

}  // namespace

int main(int argc, char** argv) {
  const Arguments given(
      argc, argv,
      "--port P [--topic T] [--partition N] [--from OFFSET] [--again-from OFFSET] [--mib N] "
      "[--max-kib N] [--partitions N] [--reply-kib N] [--min-bytes N] [--sender 1] [--tls 1] [--login FILE]",
      {"port", "topic", "partition", "from", "again-from", "mib", "max-kib", "partitions", "reply-kib", "min-bytes",
       "sender", "tls", "login"});
  const std::uint64_t bytes = given.number("mib", 64) << 20;
  Connection connection(given);
  const auto begin = SteadyClock::now();
  const Outcome outcome =
      given.number("sender", 0) != 0 ? receive_from_sender(connection, bytes) : Consumer(connection, given).run(bytes);
  const double seconds = std::chrono::duration<double>(SteadyClock::now() - begin).count();
  fmt::print("{{\"bytes\": {}, \"seconds\": {:.4f}, \"mb_per_s\": {:.1f}, \"fetches\": {}, \"empty\": {}}}\n",
             outcome.bytes, seconds, static_cast<double>(outcome.bytes) / seconds / 1e6, outcome.fetches,
             outcome.empty);
  return 0;
}
