#include "broker/service/spool/open_batch.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/queues/job_intake.h"
#include "protocol/base/record_stream.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kLargePartBytes = 4U << 20;
constexpr std::size_t kMostJobHeaders = SplitBatch::kMostBytes / sizeof(RecordHeader);

struct LargeBatchPart {
  SharedBytes records;      ///< an uncompressed batch
  SharedBytes packed = {};  ///< see SplitBatch::stand_for()
};

SharedBytes build_part_at(BatchBuilder& builder, Offset base, LeaderEpoch epoch) {
  std::vector<std::byte> bytes = builder.build();
  stamp_batch(bytes, base, epoch);
  return SharedBytes::take(std::move(bytes));
}

std::size_t bytes_of_fields(const RecordView& record) {
  return record.key.value_or(ByteSpan()).size() + record.value.value_or(ByteSpan()).size() + record.headers.size();
}

/// Adds only what the leader needs to schedule the job.
void add_stand_in(BatchBuilder& part, const RecordView& record) {
  std::optional<ByteSpan> key = record.key;
  if (key) key = key->first(std::min(key->size(), kMostHashedKeyBytes));
  const std::string due = std::to_string(due_time_of(record).value_or(-1));  // a bad time stays bad
  part.add(record.timestamp_ms, key, std::nullopt, {{std::string(kDueHeader), due}});
}

/// Returns the first records from `from` on. The first part also checks the rest.
Result<LargeBatchPart> part_of_large_batch(const SharedBytes& batch, const BatchHeader& header, Offset from,
                                           LoneValue lone) {
  const bool has_values = lone == LoneValue::kept || header.last_offset_delta != 0;
  std::optional<RecordStream> stream(std::in_place, batch, header);
  BatchBuilder part({}), packed({.codec = header.codec()});
  Offset end = std::min(header.next_offset(), from.plus(kMostFillerOffsets / 2));
  for (RecordView record;;) {
    // The next record may be large, too.
    if (from > header.base_offset && part.uncompressed_bytes() + packed.uncompressed_bytes() >= kLargePartBytes) {
      end = from.plus(part.offsets());
      break;
    }
    const auto more = stream->next(record);
    if (!more) return fail(more.error());
    if (!*more) break;
    if (stream->unpacked_bytes() > kMostJobBatchBytes)
      return fail(Errc::too_large, fmt::format("it unpacks to more than {} MiB", kMostJobBatchBytes >> 20));
    if (record.offset < from) continue;
    const bool packs = lone == LoneValue::dropped && has_values && bytes_of_fields(record) >= kLargePartBytes;
    if (part.uncompressed_bytes() + static_cast<std::size_t>(part.count()) * sizeof(RecordView) >= kLargePartBytes ||
        (packs && part.count() > 0))
      end = std::min(end, record.offset);
    if (record.offset >= end && from > header.base_offset) break;
    if (std::cmp_greater(record.header_count, kMostJobHeaders))
      return fail(Errc::too_large, fmt::format("a record has {} headers", record.header_count));
    const auto headers = parse_record_headers(record);
    if (!headers) return fail(headers.error());
    if (record.offset >= end) continue;
    part.skip(record.offset.value - from.value - part.offsets());
    if (has_values && !packs)
      part.add(record.timestamp_ms, record.key, record.value, *headers);
    else
      add_stand_in(part, record);
    if (!packs) continue;
    packed.add(record.timestamp_ms, record.key, record.value, *headers);
    end = record.offset.next();
  }
  stream.reset();  // build() makes another copy
  if (part.count() == 0) return LargeBatchPart{SharedBytes::copy_of(encode_filler(from, end, header.leader_epoch))};
  part.skip(end.value - from.value - part.offsets());
  return LargeBatchPart{build_part_at(part, from, header.leader_epoch),
                        packed.count() == 0 ? SharedBytes() : build_part_at(packed, end.plus(-1), header.leader_epoch)};
}

Result<OpenedBatch> open_large_batch(const SharedBytes& batch, Offset from, LoneValue lone) {
  const auto header = parse_batch_header(batch);
  if (!header) return fail("the batch can't be read", header.error());
  auto part = part_of_large_batch(batch, *header, std::max(from, header->base_offset), lone);
  if (!part)
    return fail(fmt::format("the batch with the offsets {} to {} can't be read", header->base_offset.value,
                            header->last_offset().value),
                part.error());
  auto split = SplitBatch::open(std::move(part->records), SIZE_MAX);
  CHECK(split.has_value(), "a batch that was built here can be read");
  split->stand_for(std::move(part->packed));
  return std::make_shared<const SplitBatch>(std::move(*split));
}

}  // namespace

void open_batch(ServiceContext& context, SharedBytes batch, Offset from, UniqueFunction<void(Result<OpenedBatch>)> done,
                LoneValue lone) {
  if (auto split = SplitBatch::open(batch)) return done(std::make_shared<const SplitBatch>(std::move(*split)));
  // The thread of long requests follows the shards. The simulators have none.
  const ShardId helper = context.peers.size() > context.shard_count ? ShardId(context.shard_count) : context.id;
  context.post(helper, [batch = std::move(batch), from, lone, origin = context.id,
                        done = std::move(done)](ServiceContext& there) mutable {
    there.post(origin, [opened = open_large_batch(batch, from, lone), done = std::move(done)](ServiceContext&) mutable {
      done(std::move(opened));
    });
  });
}

std::optional<SplitBatch::Piece> cut_jobs(const SharedBytes& stored, const SplitBatch& records,
                                          const OffsetRange& range, std::int64_t most) {
  auto piece = records.cut(range, most);
  if (!piece) return piece;
  if (const BatchHeader header = *parse_batch_header(stored); header.log_append_time()) {
    std::vector<std::byte> stamped(piece->batch.span().begin(), piece->batch.span().end());
    stamp_append_time(stamped, header.max_timestamp_ms);
    piece->batch = SharedBytes::take(std::move(stamped));
  }
  return piece;
}

}  // namespace sluice::broker
