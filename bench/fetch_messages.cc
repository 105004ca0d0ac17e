#include "bench/fetch_messages.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "bench/kafka_client.h"
#include "protocol/base/record_batch.h"

namespace sluice::bench {
namespace {

[[noreturn]] void end_fetching(std::size_t partition, std::string_view why) {
  fmt::print(stderr, "a Fetch of partition {} has failed: {}\n", partition, why);
  std::_Exit(1);
}

}  // namespace

ByteWriter begin_fetch(std::string_view topic, std::size_t partitions, const FetchLimits& limits) {
  ByteWriter out = begin_request(1, 4);
  out.be(std::int32_t{-1});  // not a replica
  out.be(limits.wait_ms);
  out.be(limits.min_bytes);
  out.be(limits.max_bytes);
  out.be(std::int8_t{0});
  out.be(std::int32_t{1});
  put_string(out, topic);
  out.be(static_cast<std::int32_t>(partitions));
  return out;
}

std::int32_t fetched_partitions(ByteReader& reply) {
  reply.skip(4 + 4 + 4);  // correlation, throttle, topics
  reply.skip(static_cast<std::size_t>(reply.be<std::int16_t>()));
  return reply.be<std::int32_t>();
}

FetchedPartition next_fetched(ByteReader& reply) {
  FetchedPartition fetched{static_cast<std::size_t>(reply.be<std::int32_t>())};
  const auto error = reply.be<std::int16_t>();
  reply.skip(8 + 8 + 4);  // high watermark, last stable offset, no aborted transactions
  ByteSpan records = reply.take(static_cast<std::size_t>(std::max(reply.be<std::int32_t>(), 0)));
  if (error != 0 || reply.failed()) end_fetching(fetched.index, fmt::format("error {}", error));
  for (; records.size() >= kBatchHeaderSize; ++fetched.batches) {
    const auto header = parse_batch_header(records);
    if (!header) end_fetching(fetched.index, header.error().message);
    if (header->size_bytes > records.size()) break;
    fetched.next_offset = header->next_offset().value;
    fetched.bytes += header->size_bytes;
    records = records.subspan(header->size_bytes);
  }
  return fetched;
}

}  // namespace sluice::bench
