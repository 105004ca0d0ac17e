#include "broker/archive/stored_batches.h"

#include <fmt/format.h>

#include "storage/log/abort_list.h"
#include "storage/log/batch_times.h"
#include "storage/log/repair/segment_walk.h"

namespace sluice::broker::archive {
namespace {

constexpr std::uint64_t kReadAtOnce = 1U << 20;

tl::unexpected<Error> hole_in(const std::string& path, Offset offset) {
  return fail(Errc::corrupt, fmt::format("{} is missing or damaged at offset {}", path, offset.value));
}

}  // namespace

storage::StoredSegment StoredBatches::segment_at(Offset offset) const {
  const auto behind = std::ranges::upper_bound(log_.segments, offset, {}, &storage::SegmentState::base);
  return {*std::prev(behind), behind == log_.segments.end() ? log_.end_offset : behind->base};
}

Result<void> StoredBatches::seek(storage::Disk& disk, const storage::StoredSegment& segment, Offset offset) {
  using enum storage::SegmentWalk::Found;
  if (offset != segment.state.base && offset == at_.expected && at_.position > 0) return {};
  at_ = {0, offset, std::nullopt};
  if (offset == segment.state.base) return {};
  auto walk = storage::SegmentWalk::open(disk, directory_, [] {}, segment, offset);
  if (!walk) return fail(walk.error());
  for (;;) {
    const auto found = walk->step();
    if (found == waits) disk.wait();
    if (found != end && walk->position() <= offset) continue;
    if (found != batch) return hole_in(walk->path(), offset);
    at_ = {walk->batch_position(), walk->header().base_offset, std::nullopt};
    return {};
  }
}

Result<Extent> StoredBatches::read(Site& site, Offset from, std::size_t most_bytes) {
  if (log_.segments.empty() || from < log_.segments.front().base) return hole_in(directory_, from);
  Extent read{.position = site.buffer.size(), .base = from, .next = from};
  while (read.next < log_.end_offset) {
    const storage::StoredSegment segment = segment_at(read.next);
    const auto ended =
        seek(site.disk, segment, read.next).and_then([&] { return read_segment(site, segment, most_bytes, read); });
    if (!ended) return fail(ended.error());
    if (!*ended) break;
  }
  return read;
}

Result<bool> StoredBatches::read_segment(Site& site, const storage::StoredSegment& segment, std::size_t most_bytes,
                                         Extent& extent) {
  const storage::SegmentState& state = segment.state;
  const storage::SegmentView view{state.base, segment.next, state.size_bytes, 0,
                                  storage::segment_path(directory_, state.base, state.generation)};
  auto file = storage::BlockReader::open(site.disk, view.path, [] {});
  if (!file) return fail(file.error());
  ByteSpan window;  // from the next batch on
  const auto load = [&](std::uint64_t bytes) {
    if (window.size() >= bytes) return true;
    const std::uint64_t ahead = std::min(kReadAtOnce, view.size_bytes - std::min(view.size_bytes, at_.position));
    while (!file->load(at_.position, std::max(bytes + kBatchHeaderSize, ahead))) site.disk.wait();
    window = file->from(at_.position);
    return window.size() >= bytes;
  };

  while (at_.expected < segment.next) {
    if (!load(kBatchHeaderSize)) return hole_in(view.path, at_.expected);
    const auto header = at_.check(view, window);
    if (header && extent.size_bytes > 0 && extent.size_bytes + header->size_bytes > most_bytes) return false;
    if (!header || !load(header->size_bytes) || !batch_crc_holds(window.first(header->size_bytes)))
      return hole_in(view.path, at_.expected);
    const ByteSpan batch = window.first(header->size_bytes);
    if (header->filler() && header->base_offset < extent.next) {
      site.buffer.append(encode_filler(extent.next, header->next_offset(), header->leader_epoch));
    } else {
      site.buffer.append(batch);
      extent.base = std::min(extent.base, header->base_offset);
    }
    if (const auto abort = storage::abort_of(*header, batch))
      storage::lower_first_aborted(extent.first_aborted, *abort);
    extent.max_timestamp_ms =
        std::max(extent.max_timestamp_ms, storage::counted_time(header->max_timestamp_ms, state.max_timestamp_ms));
    extent.next = header->next_offset();
    extent.size_bytes = site.buffer.size() - extent.position;
    extent.last_epoch = header->leader_epoch;
    window = window.subspan(batch.size());
    at_.advance(*header);
  }
  return true;
}

}  // namespace sluice::broker::archive
