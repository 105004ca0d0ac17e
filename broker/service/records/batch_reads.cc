#include "broker/service/records/batch_reads.h"

#include <algorithm>

#include "broker/group/replica.h"
#include "broker/service/ask_leaders.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/records/part_questions.h"
#include "protocol/base/record_stream.h"

namespace sluice::broker {
namespace {

void read_at_leader(ServiceContext& owner, const PartitionRoute& to, const BatchRead& part,
                    UniqueFunction<void(BatchesRead)> done) {
  if (is_led_elsewhere(owner, to.group)) return forward_part(owner, to, part, std::move(done));
  const auto local = local_partition(*owner.shard, to.group, to.id);
  if (!local) return done({local.error()});
  const PartitionState& state = local->partition->state;
  local->replica->read(to.id, std::clamp(part.offset, state.start_offset(), state.end_offset()),
                       std::max<std::size_t>(part.max_bytes, 1),
                       [done = std::move(done)](Result<ReadResult> read) mutable {
                         if (!read) return done({read.error()});
                         done({std::nullopt, read->log_start_offset, read->high_watermark, std::move(read->batches)});
                       });
}

}  // namespace

void read_batches(ServiceContext& context, std::vector<BatchRead> reads, Millis limit,
                  UniqueFunction<void(std::vector<BatchesRead>)> done) {
  ask_leaders<BatchRead, BatchesRead>(context, std::move(reads), limit, read_at_leader, std::move(done));
}

std::optional<std::int64_t> time_of_record(const std::vector<SharedBytes>& batches, std::int64_t offset) {
  constexpr std::size_t kMostUnpacked = 1U << 20;
  const auto header = parse_batch_header(batches.empty() ? ByteSpan() : batches.front().span());
  if (!header || header->size_bytes != batches.front().size()) return std::nullopt;
  RecordStream stream(batches.front(), *header);
  for (RecordView record; stream.unpacked_bytes() < kMostUnpacked && stream.next(record).value_or(false);)
    if (record.offset.value >= offset) return record.timestamp_ms;
  return header->max_timestamp_ms;
}

}  // namespace sluice::broker
