#include "storage/log/repair/segment_walk.h"

#include <algorithm>
#include <utility>

#include "protocol/base/crc32c.h"

namespace sluice::storage {
namespace {

constexpr std::size_t kMagicInBatch = 16, kCrcCoversFrom = 21;
constexpr std::size_t kSearchedAStep = 4096;
constexpr std::size_t kLargestIndexBlock =
    kIndexBlockHeader + (kIndexBlockEntries + 1) * (kIndexEntrySize + kIndexAbortSize);

BatchCheck behind_batch(const BatchCheck& at, const BatchHeader& header) {
  return {at.position + header.size_bytes, header.next_offset(), std::nullopt};
}

}  // namespace

SegmentWalk::SegmentWalk(const StoredSegment& segment, Offset from)
    : segment_(segment), from_(from), index_(segment.state.base, 1), at_{0, segment.state.base, std::nullopt} {}

Result<SegmentWalk> SegmentWalk::open(const PassContext& context, const StoredSegment& segment, Offset from) {
  return open(context.disk, context.log.directory(), context.wake, segment, from);
}

Result<SegmentWalk> SegmentWalk::open(Disk& disk, const std::string& directory, const std::function<void()>& wake,
                                      const StoredSegment& segment, Offset from) {
  const SegmentState& state = segment.state;
  SegmentWalk walk(segment, from);
  walk.view_ = {state.base, segment.next, state.size_bytes, 0, segment_path(directory, state.base, state.generation)};
  auto file = BlockReader::open(disk, walk.path(), wake);
  if (!file) return fail(std::move(file.error()));
  walk.file_ = std::move(*file);
  if (auto index = BlockReader::open(disk, index_path(directory, state.base, state.generation), wake))
    walk.index_file_ = std::move(*index);
  return walk;
}

SegmentWalk::Found SegmentWalk::step() {
  switch (stage_) {
    case Stage::index: return take_index_block();
    case Stage::header: return take_header();
    case Stage::body: return take_body();
    case Stage::neighbour: return try_neighbour();
    case Stage::search: return search();
    case Stage::chain: return follow_chain();
  }
  return Found::end;
}

SegmentWalk::Found SegmentWalk::take_index_block() {
  if (!index_file_.load(index_.file_bytes, kLargestIndexBlock)) return Found::waits;
  const ByteSpan bytes = index_file_.from(index_.file_bytes);
  if (const auto block = decode_index_block(bytes); block && index_.add_block(*block, view_.size_bytes, view_.next)) {
    index_.file_bytes += index_block_size(bytes);
    return Found::nothing_yet;
  }
  const IndexEntry& entry = index_.entry(index_.floor(from_));
  at_ = {entry.position, entry.offset, std::nullopt};
  stage_ = Stage::header;
  return Found::nothing_yet;
}

SegmentWalk::Found SegmentWalk::take_header() {
  if (at_.position >= view_.size_bytes) return Found::end;
  if (!file_.load(at_.position, kBatchHeaderSize)) return Found::waits;
  const auto header = at_.check(view_, file_.from(at_.position));
  if (!header || at_.position + header->size_bytes > file_.size()) return search_from(at_.position + 1);
  header_ = *header;
  cursor_ = at_.position + kCrcCoversFrom;
  crc_ = 0;
  stage_ = Stage::body;
  return take_body();
}

SegmentWalk::Found SegmentWalk::take_body() {
  if (!file_.load(cursor_, 1)) return Found::waits;
  const BatchCheck behind = behind_batch(at_, header_);
  ByteSpan bytes = file_.from(cursor_);
  bytes = bytes.first(std::min<std::uint64_t>(bytes.size(), behind.position - cursor_));
  crc_ = crc32c(bytes, crc_);
  cursor_ += bytes.size();
  if (cursor_ < behind.position) return Found::nothing_yet;
  if (crc_ != header_.crc) {
    stage_ = Stage::neighbour;
    return Found::nothing_yet;
  }
  stage_ = Stage::header;
  at_ = behind;
  return Found::batch;
}

std::optional<ByteSpan> SegmentWalk::batch() {
  const std::uint64_t position = batch_position();
  if (!file_.load(position, header_.size_bytes)) return std::nullopt;
  return file_.from(position).first(header_.size_bytes);
}

SegmentWalk::Found SegmentWalk::try_neighbour() {
  const BatchCheck behind = behind_batch(at_, header_);
  if (behind.position < view_.size_bytes) {
    if (!file_.load(behind.position, kBatchHeaderSize)) return Found::waits;
    if (!behind.check(view_, file_.from(behind.position))) return search_from(at_.position + 1);
  }
  end_hole(behind);
  // The hole is one batch, and all markers have the same size.
  if (header_.size_bytes != encode_marker({}, 0).size()) hole_.aborts.emplace();
  return Found::hole;
}

SegmentWalk::Found SegmentWalk::search_from(std::uint64_t position) {
  cursor_ = position;
  stage_ = Stage::search;
  return Found::nothing_yet;
}

SegmentWalk::Found SegmentWalk::search() {
  if (cursor_ + kBatchHeaderSize > std::min(view_.size_bytes, file_.size()))
    return end_hole({view_.size_bytes, view_.next, std::nullopt});
  if (!file_.load(cursor_, kBatchHeaderSize)) return Found::waits;
  const ByteSpan bytes = file_.from(cursor_);
  for (std::size_t i = 0; i < kSearchedAStep && i + kBatchHeaderSize <= bytes.size(); ++i, ++cursor_) {
    if (bytes[i + kMagicInBatch] != std::byte{2}) continue;
    const Offset base(load_be<std::int64_t>(bytes.data() + i));
    if (base <= at_.expected || base >= view_.next) continue;
    candidate_ = link_ = {cursor_, base, std::nullopt};
    stage_ = Stage::chain;
    break;
  }
  return Found::nothing_yet;
}

SegmentWalk::Found SegmentWalk::follow_chain() {
  const IndexEntry& entry = index_.entry(index_.floor(link_.expected));
  if (link_.expected == view_.next || (entry.offset == link_.expected && entry.position == link_.position))
    return end_hole(candidate_);
  if (!file_.load(link_.position, kBatchHeaderSize)) return Found::waits;
  const auto header = link_.check(view_, file_.from(link_.position));
  // The chains of the headers in between would break at the same place.
  if (!header) return search_from(cursor_ + 1);
  cursor_ = link_.position;
  link_ = behind_batch(link_, *header);
  return Found::nothing_yet;
}

SegmentWalk::Found SegmentWalk::end_hole(const BatchCheck& behind) {
  hole_ = {at_.expected, behind.expected};
  if (index_.cursor().next >= hole_.to) {
    const auto aborts = index_.aborts().marked_in(hole_.from, hole_.to);
    hole_.aborts.emplace(aborts.begin(), aborts.end());
  }
  at_ = behind;
  stage_ = Stage::header;
  return Found::hole;
}

}  // namespace sluice::storage
