#include "broker/service/records/batch_reads.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/group/replica.h"
#include "broker/service/ask_leaders.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/records/batch_filters.h"
#include "broker/service/records/part_questions.h"
#include "protocol/base/record_stream.h"

namespace sluice::broker {
namespace {

/// Reads with the list of aborts, also behind the last stable offset.
void read_with_aborts(ServiceContext& owner, const PartitionRoute& to, const LocalPartition& local,
                      const BatchRead& part, UniqueFunction<void(Result<ReadResult>)> done) {
  const PartitionState& state = local.partition->state;
  if (part.offset < state.last_stable_offset() || part.offset == state.end_offset() || local.partition->failed)
    return local.replica->read(to.id, part.offset, part.max_bytes, std::move(done), Isolation::read_committed);
  auto took = [&owner, to, result = ReadResult{state.end_offset(), state.start_offset(), {}},
               done = std::move(done)](Result<storage::LogRead> read) mutable {
    const auto now = local_partition(*owner.shard, to.group, to.id);
    if (!read) return done(fail(now ? now->replica->read_failed(to.id, read.error()) : now.error()));
    result.batches = std::move(read->batches);
    result.aborted = std::move(read->aborted);
    done(std::move(result));
  };
  local.partition->log->read_committed(part.offset, part.max_bytes, state.end_offset(), std::move(took));
}

/// `open` are the transactions that were open when the read began.
BatchesRead labelled(ReadResult read, Offset from, const std::map<ProducerId, Offset>& open) {
  std::erase_if(read.batches, [](const SharedBytes& batch) { return parse_batch_header(batch)->control(); });
  drop_fillers(read.batches, from);
  BatchesRead result{std::nullopt, read.log_start_offset, read.high_watermark, std::move(read.batches)};
  for (const SharedBytes& batch : result.batches) {
    const BatchHeader header = *parse_batch_header(batch);
    const auto own = open.find(header.producer_id);
    const bool is_open = own != open.end() && own->second <= header.base_offset;
    result.visibilities.push_back(is_aborted(header, read.aborted) ? Visibility::aborted
                                  : is_open                        ? Visibility::open
                                                                   : Visibility::committed);
  }
  return result;
}

void read_at_leader(ServiceContext& owner, const PartitionRoute& to, const BatchRead& asked,
                    UniqueFunction<void(BatchesRead)> done) {
  if (is_led_elsewhere(owner, to.group)) return forward_part(owner, to, asked, std::move(done));
  const auto local = local_partition(*owner.shard, to.group, to.id);
  if (!local) return done({local.error()});
  const PartitionState& state = local->partition->state;
  BatchRead part = asked;
  part.offset = std::clamp(asked.offset, state.start_offset(), state.end_offset());
  part.max_bytes = std::max<std::size_t>(asked.max_bytes, 1);
  auto took = [&owner, to, part, open = state.transaction_starts(),
               done = std::move(done)](Result<ReadResult> read) mutable {
    if (!read) return done({read.error()});
    const Offset from = std::exchange(part.offset, offset_behind(read->batches, read->high_watermark));
    BatchesRead result = labelled(std::move(*read), from, open);
    if (!result.batches.empty() || part.offset == result.end) return done(std::move(result));
    owner.defer(
        [&owner, to, part, done = std::move(done)]() mutable { read_at_leader(owner, to, part, std::move(done)); });
  };
  read_with_aborts(owner, to, *local, part, std::move(took));
}

}  // namespace

void read_batches(ServiceContext& context, std::vector<BatchRead> reads, Millis limit,
                  UniqueFunction<void(std::vector<BatchesRead>)> done) {
  ask_leaders<BatchRead, BatchesRead>(context, std::move(reads), limit, read_at_leader, std::move(done));
}

bool has_record_below(const BatchesRead& read, Offset end) {
  if (read.batches.empty()) return false;
  const auto header = parse_batch_header(read.batches.front());
  return !header || header->base_offset < end;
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
