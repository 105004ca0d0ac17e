#include "bench/tail_reader.h"

#include <utility>

#include "bench/fetch_messages.h"

namespace sluice::bench {
namespace {
constexpr std::int32_t kMostFetchedBytes = 4 << 20, kLongestWaitMs = 500;
}

TailReader::TailReader(const Arguments& given, std::string_view topic, std::size_t partitions)
    : connection_(given), replies_(connection_, std::size_t{2} * kMostFetchedBytes), arrivals_(partitions) {
  ByteWriter out = begin_fetch(topic, partitions, {kLongestWaitMs, 1, kMostFetchedBytes});
  for (std::size_t partition = 0; partition < partitions; ++partition) {
    out.be(static_cast<std::int32_t>(partition));
    offset_at_.push_back(out.size());
    out.be(std::int64_t{0});
    out.be(kMostFetchedBytes);
  }
  request_ = end_request(std::move(out));
  while (fetch() > 0) arrivals_.assign(partitions, {});
}

std::vector<TailReader::Times> TailReader::read(std::uint64_t batches) {
  for (std::uint64_t count = 0; count < batches;) count += fetch();
  return arrivals_;
}

std::uint64_t TailReader::fetch() {
  connection_.send(request_);
  ByteReader in(replies_.next());
  std::uint64_t batches = 0;
  for (std::int32_t left = fetched_partitions(in); left > 0; --left) batches += take_partition(in);
  return batches;
}

std::uint64_t TailReader::take_partition(ByteReader& in) {
  const FetchedPartition fetched = next_fetched(in);
  if (fetched.batches == 0) return 0;
  store_be(request_.data() + offset_at_.at(fetched.index), fetched.next_offset);
  Times& times = arrivals_[fetched.index];
  times.insert(times.end(), fetched.batches, std::chrono::steady_clock::now());
  return fetched.batches;
}

}  // namespace sluice::bench
