// A consumer of one partition. It sends Fetch requests (v4, no session) one after the other, as clients do. Each asks
// for the offset behind the last whole batch that arrived. It reads only the batch headers. With --sender 1 it talks to
// the plain socket sender: it requests the same number of bytes once, and receives them into the same kind of buffer.
//
//   bench_fetch --port P [--topic T] [--partition N] [--from OFFSET] [--again-from OFFSET] [--mib N] [--max-kib N]
//               [--min-bytes N] [--sender 1] [--tls 1] [--login FILE]
//
// With --mib it ends after that many MiB of batches. With --again-from it continues
// at that offset when it reaches the log's end, instead of waiting for more.
// --max-kib limits a Fetch and its partition. The program prints one line of JSON.
#include <fmt/format.h>

#include <chrono>
#include <string>
#include <vector>

#include "bench/fetch_messages.h"
#include "bench/kafka_client.h"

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
        replies_(connection, static_cast<std::size_t>(max_bytes_) + kReceive),
        topic_(given.text("topic", "bench")),
        next_(static_cast<std::int64_t>(given.number("from", 0))),
        again_from_(static_cast<std::int64_t>(given.number("again-from", 0))),
        goes_round_(!given.text("again-from", "").empty()) {
    build(static_cast<std::int32_t>(given.number("partition", 0)),
          static_cast<std::int32_t>(given.number("min-bytes", 1)));
  }

  Outcome run(std::uint64_t bytes) {
    while (outcome_.bytes < bytes) {
      store_be(request_.data() + offset_at_, next_);
      connection_.send(request_);
      take(replies_.next());
    }
    return outcome_;
  }

 private:
  void build(std::int32_t partition, std::int32_t min_bytes) {
    ByteWriter out = begin_fetch(topic_, 1, {goes_round_ ? 0 : 500, min_bytes, max_bytes_});
    out.be(partition);
    offset_at_ = out.size();
    out.be(std::int64_t{0});
    out.be(max_bytes_);
    request_ = end_request(std::move(out));
  }
  void take(ByteSpan reply) {
    ByteReader in(reply);
    fetched_partitions(in);
    const FetchedPartition fetched = next_fetched(in);
    ++outcome_.fetches;
    outcome_.bytes += fetched.bytes;
    if (fetched.batches > 0) next_ = fetched.next_offset;
    if (fetched.bytes > 0) return;
    ++outcome_.empty;
    if (goes_round_) next_ = again_from_;
  }

  Connection& connection_;
  const std::int32_t max_bytes_;
  Frames replies_;
  const std::string topic_;
  std::int64_t next_;
  const std::int64_t again_from_;
  const bool goes_round_;
  std::vector<std::byte> request_;
  std::size_t offset_at_ = 0;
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
      "[--max-kib N] [--min-bytes N] [--sender 1] [--tls 1] [--login FILE]",
      {"port", "topic", "partition", "from", "again-from", "mib", "max-kib", "min-bytes", "sender", "tls", "login"});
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
