#include "storage/log/compaction/segment_writer.h"

#include <algorithm>
#include <utility>

#include "protocol/base/check.h"
#include "storage/log/segment.h"

namespace sluice::storage {

namespace {

constexpr std::size_t kRewrittenAtOnce = 256U << 10;
constexpr std::size_t kIndexedAtOnce = 8 * kIndexBlockEntries;

}  // namespace

SegmentWriter::SegmentWriter(const PassContext& context, const SegmentState& state)
    : context_(context),
      state_(state),
      index_(state.base, context.log.options().index_interval_bytes),
      next_(state.base) {
  output_->blocks = AlignedBuffer(kRewrittenAtOnce);
}

void SegmentWriter::add(SharedBytes batch) {
  end_filler();
  enqueue(std::move(batch));
}

void SegmentWriter::fill(Offset to, LeaderEpoch epoch) {
  if (to.value - index_.cursor().next.value > kMostFillerOffsets) end_filler();
  next_ = to;
  epoch_ = epoch;
}

void SegmentWriter::end_filler() {
  if (index_.cursor().next < next_) enqueue(SharedBytes::copy_of(encode_filler(index_.cursor().next, next_, epoch_)));
}

void SegmentWriter::enqueue(SharedBytes batch) {
  const BatchHeader header = *parse_batch_header(batch);
  CHECK(header.base_offset == index_.cursor().next && header.size_bytes == batch.size());
  const auto abort = abort_of(header, batch);
  if (abort) lower_first_aborted(state_.first_aborted, *abort);
  next_ = header.next_offset();
  epoch_ = header.leader_epoch;
  index_.add({header.base_offset, next_, batch.size(), header.max_timestamp_ms, abort});
  state_.size_bytes += batch.size();
  queue_.push_back(std::move(batch));
}

Result<Progress> SegmentWriter::drain() {
  if (awaited_.waits()) return Progress::waits;
  if (awaited_.begun())
    if (auto ended = awaited_.take(); !ended) return fail(std::move(ended.error()));
  for (; !queue_.empty(); queue_.pop_front()) {
    SharedBytes& batch = queue_.front();
    const std::size_t count = std::min(batch.size(), kRewrittenAtOnce - buffered_);
    std::ranges::copy(batch.span().first(count), output_->blocks.data() + buffered_);
    buffered_ += count;
    if (count == batch.size()) continue;
    batch = batch.slice(count, batch.size() - count);
    return write_blocks();
  }
  return output_->index && index_.pending().size() >= kIndexedAtOnce ? write_index() : Progress::done;
}

Result<Progress> SegmentWriter::finish() {
  end_filler();
  if (!queue_.empty()) return Progress::worked;
  if (buffered_ > 0) return write_blocks();
  if (index_.written_to() < state_.size_bytes) return write_index();
  if (std::exchange(synced_, true)) return Progress::done;
  if (auto cut = output_->segment->truncate(state_.size_bytes); !cut) return fail(std::move(cut.error()));
  output_->segment->sync(awaited_.begin(context_, output_));
  return Progress::waits;
}

Result<void> SegmentWriter::open() {
  if (output_->segment) return {};
  const std::string& directory = context_.log.directory();
  auto segment = context_.disk.open(segment_path(directory, state_.base, state_.generation),
                                    {.create = true, .exclusive = true, .writable = true, .direct = true});
  if (!segment) return fail(std::move(segment.error()));
  auto index = context_.disk.open(index_path(directory, state_.base, state_.generation),
                                  {.create = true, .exclusive = true, .writable = true});
  if (!index) return fail(std::move(index.error()));
  output_->segment = std::move(*segment);
  output_->index = std::move(*index);
  return {};
}

Result<Progress> SegmentWriter::write_blocks() {
  const MutableByteSpan blocks = output_->blocks.span().first((buffered_ + kDiskBlock - 1) / kDiskBlock * kDiskBlock);
  if (!context_.has_room(written_ + blocks.size()))
    return fail(Errc::no_space, "the disk has no room for the new segment");
  if (auto opened = open(); !opened) return fail(std::move(opened.error()));
  std::ranges::fill(blocks.subspan(buffered_), std::byte{0});
  output_->segment->write(written_, blocks, WriteSync::none, awaited_.begin(context_, output_));
  written_ += std::exchange(buffered_, 0);
  return Progress::waits;
}

Progress SegmentWriter::write_index() {
  IndexWriter::Write write = index_.take();
  output_->index_bytes = std::move(write.bytes);
  output_->index->write(write.file_position, output_->index_bytes, WriteSync::none, awaited_.begin(context_, output_));
  return Progress::waits;
}

}  // namespace sluice::storage
