#include "broker/archive/restored_segment.h"

#include "storage/log/abort_list.h"
#include "storage/log/offset_index.h"
#include "storage/log/segment.h"

namespace sluice::broker::archive {
namespace {

/// Returns false if something else follows the batches.
template <class Visit>
bool for_each_batch(ByteSpan rest, const Visit& visit) {
  while (!rest.empty()) {
    const auto header = parse_batch_header(rest);
    if (!header || header->size_bytes > rest.size()) return false;
    visit(*header, rest.first(header->size_bytes));
    rest = rest.subspan(header->size_bytes);
  }
  return true;
}

Result<void> write_index(Site& site, const std::string& directory, Offset base) {
  storage::IndexWriter index(base, storage::LogOptions().index_interval_bytes);
  for_each_batch(site.buffer.span(), [&](const BatchHeader& header, ByteSpan batch) {
    index.add({header.base_offset, header.next_offset(), batch.size(), header.max_timestamp_ms,
               storage::abort_of(header, batch)});
  });
  const auto file = site.disk.open(storage::index_path(directory, base), {.create = true, .writable = true});
  if (!file) return fail(file.error());
  // Only an index of other batches must not come back after a crash.
  Result<void> done;
  if ((*file)->size().value_or(1) > 0)
    done = (*file)->truncate(0).and_then([&] { return storage::sync_blocking(site.disk, **file); });
  return done.and_then(
      [&] { return storage::write_blocking(site.disk, **file, 0, index.take().bytes, storage::WriteSync::none); });
}

}  // namespace

bool has_batches_of(ByteSpan bytes, const Extent& extent) {
  Offset next = extent.base;
  bool is_sound = true;
  const bool is_whole = for_each_batch(bytes, [&](const BatchHeader& header, ByteSpan batch) {
    is_sound &= header.base_offset == next && header.last_offset_delta >= 0 && batch_crc_holds(batch);
    next = header.next_offset();
  });
  return is_whole && is_sound && next == extent.next;
}

Result<void> write_segment(Site& site, const std::string& directory, Offset base) {
  if (auto indexed = write_index(site, directory, base); !indexed) return indexed;
  const auto file =
      site.disk.open(storage::segment_path(directory, base), {.create = true, .writable = true, .direct = true});
  if (!file) return fail(file.error());
  const std::size_t size = site.buffer.size();
  const MutableByteSpan blocks = site.buffer.resize(storage::whole_blocks(size));
  std::ranges::fill(blocks.subspan(size), std::byte{0});
  site.buffer.resize(size);
  return storage::write_blocking(site.disk, **file, 0, blocks, storage::WriteSync::none)
      .and_then([&] { return (*file)->truncate(blocks.size()); })
      .and_then([&] { return storage::sync_blocking(site.disk, **file); });
}

void append_fillers(storage::ObjectBuffer& into, Offset from, Offset to, LeaderEpoch epoch) {
  while (from < to) {
    const Offset next = from.plus(std::min(to.value - from.value, kMostFillerOffsets));
    into.append(encode_filler(std::exchange(from, next), next, epoch));
  }
}

void append_certain(storage::ObjectBuffer& into, ByteSpan batches, Offset doubtful_from) {
  for_each_batch(batches, [&](const BatchHeader& header, ByteSpan batch) {
    if (header.transactional() && !header.control() && header.next_offset() > doubtful_from)
      append_fillers(into, header.base_offset, header.next_offset(), header.leader_epoch);
    else
      into.append(batch);
  });
}

}  // namespace sluice::broker::archive
