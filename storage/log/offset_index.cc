#include "storage/log/offset_index.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "protocol/base/check.h"

namespace sluice::storage {
namespace {

/// Encodes the entries [first, last) in blocks that cover [from, after.covered_to), until
/// `out` has `max_bytes`. Returns the position up to which the blocks cover the segment.
template <class Iterator>
std::uint64_t encode_blocks(Offset base, std::uint64_t from, Iterator first, Iterator last, const AbortList& aborts,
                            const IndexCursor& after, std::size_t max_bytes, ByteWriter& out) {
  while (from < after.covered_to && out.size() < max_bytes) {
    IndexBlock block;
    block.base = base;
    block.from = from;
    block.to = after.covered_to;
    block.next = after.next;
    block.max_ms = after.max_ms;
    while (first != last && block.entries.size() < kIndexBlockEntries) block.entries.push_back(*first++);
    if (first != last) {  // the block ends where the next one's first entry begins
      block.to = first->position;
      block.next = first->offset;
      block.max_ms = first->max_before_ms;
    }
    // Only the segment's first batch can be an abort marker without an entry.
    const Offset first_entry = block.entries.empty() ? block.next : block.entries.front().offset;
    const auto marked = aborts.marked_in(from == 0 ? base : first_entry, block.next);
    block.aborts.assign(marked.begin(), marked.end());
    encode_index_block(block, out);
    from = block.to;
  }
  return from;
}

}  // namespace

std::optional<IndexEntry> IndexCursor::step(const IndexedBatch& batch) {
  std::optional<IndexEntry> entry;
  if (covered_to - last_entry >= interval_bytes || (batch.abort && covered_to > 0)) {
    entry = IndexEntry{batch.base, covered_to, max_ms};
    last_entry = covered_to;
  }
  covered_to += batch.size_bytes;
  next = batch.next;
  max_ms = std::max(max_ms, batch.max_timestamp_ms);
  return entry;
}

SegmentIndex::SegmentIndex(Offset base, std::uint64_t interval_bytes) {
  cursor_.interval_bytes = std::max<std::uint64_t>(interval_bytes, 1);
  cursor_.next = base;
  entries_.push_back({base, 0, kNoTime});
}

void SegmentIndex::add(const IndexedBatch& batch) {
  if (const auto entry = cursor_.step(batch)) entries_.push_back(*entry);
  if (batch.abort) aborts_.add(*batch.abort);
}

bool SegmentIndex::add_block(const IndexBlock& block, std::uint64_t size, Offset end) {
  if (block.base != base() || block.from != cursor_.covered_to || block.to > size || block.next > end) return false;
  if (block.next <= cursor_.next || block.max_ms < cursor_.max_ms) return false;
  if (!block.aborts.empty() && block.aborts.front().marker_offset < cursor_.next) return false;
  if (!block.entries.empty()) {
    const IndexEntry& first = block.entries.front();
    if (first.position <= entries_.back().position || first.offset <= entries_.back().offset) return false;
    if (first.max_before_ms < cursor_.max_ms) return false;
    entries_.insert(entries_.end(), block.entries.begin(), block.entries.end());
  }
  for (const AbortedTransaction& abort : block.aborts) aborts_.add(abort);
  cursor_.covered_to = block.to;
  cursor_.next = block.next;
  cursor_.max_ms = block.max_ms;
  cursor_.last_entry = entries_.back().position;
  return true;
}

void SegmentIndex::add_pending(const IndexWriter& writer) {
  entries_.insert(entries_.end(), writer.pending().begin(), writer.pending().end());
  for (const AbortedTransaction& abort : writer.pending_aborts().all()) aborts_.add(abort);
  cursor_ = writer.cursor();
}

std::size_t SegmentIndex::floor(Offset offset) const {
  const auto behind = std::upper_bound(entries_.begin(), entries_.end(), offset,
                                       [](Offset o, const IndexEntry& entry) { return o < entry.offset; });
  return behind == entries_.begin() ? 0 : static_cast<std::size_t>(behind - entries_.begin()) - 1;
}

std::size_t SegmentIndex::first_reaching(std::int64_t timestamp_ms, std::size_t from) const {
  if (from >= entries_.size()) return entries_.size();
  // Entry n+1 has the largest time before it. So the first such entry that reaches the time ends the part in question.
  const auto end = std::partition_point(entries_.begin() + static_cast<std::ptrdiff_t>(from) + 1, entries_.end(),
                                        [&](const IndexEntry& entry) { return entry.max_before_ms < timestamp_ms; });
  if (end != entries_.end()) return static_cast<std::size_t>(end - entries_.begin()) - 1;
  return cursor_.max_ms >= timestamp_ms ? entries_.size() - 1 : entries_.size();
}

std::size_t SegmentIndex::memory_bytes() const {
  return sizeof *this + entries_.size() * sizeof(IndexEntry) + aborts_.all().size_bytes() + 512;
}

std::uint64_t SegmentIndex::encode_from(std::uint64_t from, std::size_t max_bytes, ByteWriter& out) const {
  // Entry 0 is never written.
  const auto first = std::partition_point(entries_.begin() + 1, entries_.end(),
                                          [from](const IndexEntry& entry) { return entry.position < from; });
  return encode_blocks(base(), from, first, entries_.end(), aborts_, cursor_, max_bytes, out);
}

IndexWriter::IndexWriter(Offset base, std::uint64_t interval_bytes) : base_(base) {
  cursor_.interval_bytes = std::max<std::uint64_t>(interval_bytes, 1);
  cursor_.next = base;
}

IndexWriter::IndexWriter(const SegmentIndex& index)
    : base_(index.base()), cursor_(index.cursor()), written_to_(cursor_.covered_to), file_bytes_(index.file_bytes) {}

void IndexWriter::add(const IndexedBatch& batch) {
  if (const auto entry = cursor_.step(batch)) pending_.push_back(*entry);
  if (batch.abort) pending_aborts_.add(*batch.abort);
}

IndexWriter::Write IndexWriter::take() {
  ByteWriter out;
  encode_blocks(base_, written_to_, pending_.begin(), pending_.end(), pending_aborts_, cursor_,
                std::numeric_limits<std::size_t>::max(), out);
  pending_ = {};
  pending_aborts_ = {};
  taken_ = true;
  written_to_ = cursor_.covered_to;
  Write write{file_bytes_, out.take()};
  file_bytes_ += write.bytes.size();
  return write;
}

}  // namespace sluice::storage
