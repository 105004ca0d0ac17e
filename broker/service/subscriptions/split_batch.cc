#include "broker/service/subscriptions/split_batch.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {
namespace {
constexpr std::size_t kPieceBytes = 1U << 20;
}

std::optional<SplitBatch> SplitBatch::open(SharedBytes batch, std::size_t most_bytes) {
  const auto header = parse_batch_header(batch);
  if (!header || header->last_offset_delta == kMostFillerOffsets - 1) return std::nullopt;
  SplitBatch split;
  split.batch_ = std::move(batch);
  split.epoch_ = header->leader_epoch;
  split.end_ = header->next_offset();
  bool fits = true;
  const auto read = for_each_record(split.batch_, split.unpacked_, most_bytes, [&](const RecordView& record) {
    fits = split.memory_bytes() < most_bytes && parse_record_headers(record);
    if (fits) split.records_.push_back(record);
    return fits;
  });
  if (!read || !fits) return std::nullopt;
  return split;
}

const RecordView* SplitBatch::find(Offset offset) const {
  const auto found = std::ranges::lower_bound(records_, offset, {}, &RecordView::offset);
  return found != records_.end() && found->offset == offset ? &*found : nullptr;
}

std::optional<SplitBatch::Piece> SplitBatch::cut(const OffsetRange& range, std::int64_t most) const {
  auto next = std::ranges::lower_bound(records_, range.from, {}, &RecordView::offset);
  if (next == records_.end() || next->offset >= range.to || most <= 0) return std::nullopt;
  if (!packed_.empty()) return Piece{packed_, {next->offset, next->offset.next()}};
  BatchBuilder piece({});
  const Offset first = next->offset;
  for (; next != records_.end() && next->offset < range.to; ++next) {
    if (piece.count() == most || piece.uncompressed_bytes() >= kPieceBytes) break;
    piece.skip(next->offset.value - first.value - piece.offsets());
    piece.add(next->timestamp_ms, next->key, next->value, *parse_record_headers(*next));
  }
  const Offset end = first.plus(piece.offsets());
  std::vector<std::byte> bytes = piece.build();
  stamp_batch(bytes, first, epoch_);
  return Piece{SharedBytes::take(std::move(bytes)), {first, end}};
}

}  // namespace sluice::broker
