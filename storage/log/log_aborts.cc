// Committed reads. After its batches, such a read lists the aborted transactions among them. Their markers may lie in
// any later segment, or in memory. An incomplete list would expose aborted records, so an incomplete index is an error.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "storage/log/log_impl.h"

namespace sluice::storage {
namespace {

/// The cached index of the active segment may lag, and so may a load that another reader has begun.
constexpr int kMostIndexLoads = 4;

}  // namespace

struct PartitionLog::Impl::CommittedRead {
  /// The markers in [from, next) of one segment.
  struct Part {
    Offset from, next;
    int loads = 0;
  };
  Offset from;
  std::size_t max_bytes = 0;
  Offset limit;
  Extent extent = Extent::whole;
  ReadCallback done;
  LogRead read;
  std::uint64_t replacements = 0;  ///< of the log, when the batches were read
  Offset to = {};                  ///< behind the last batch
  std::vector<Part> parts = {};    ///< whose indexes are still needed
};

void PartitionLog::Impl::read_committed(Offset offset, std::size_t max_bytes, Offset limit, ReadCallback done,
                                        Extent extent) {
  if (offset >= aborts_end_) return read(offset, max_bytes, limit, std::move(done), extent);
  auto then = [=, self = shared_from_this(), done = std::move(done)](Result<LogRead> result) mutable {
    if (!result || result->batches.empty()) return done(std::move(result));
    self->list_aborts(std::make_shared<CommittedRead>(
        CommittedRead{offset, max_bytes, limit, extent, std::move(done), std::move(*result), self->replacements_}));
  };
  read(offset, max_bytes, limit, std::move(then), extent);
}

void PartitionLog::Impl::list_aborts(const std::shared_ptr<CommittedRead>& op) {
  op->to = parse_batch_header(op->read.batches.back())->next_offset();
  unspilled_aborts_.collect(op->from, op->to, op->read.aborted);
  for (std::size_t i = segment_of(op->from); i < segments_.size(); ++i) {
    const Segment& segment = segments_[i];
    if (segment.first_aborted.value_or(op->to) < op->to && segment.last_abort.value_or(op->from) >= op->from)
      op->parts.push_back({segment.base, view(i).next});
  }
  list_indexed_aborts(op);
}

void PartitionLog::Impl::list_indexed_aborts(const std::shared_ptr<CommittedRead>& op) {
  if (removing_ || op->replacements != replacements_ || op->from < start_)
    return read_committed(op->from, op->max_bytes, op->limit, std::move(op->done), op->extent);
  std::vector<AbortedTransaction>& aborted = op->read.aborted;
  if (op->parts.empty()) {
    // A spill may have moved an abort from memory to an index meanwhile.
    std::ranges::sort(aborted, {}, &AbortedTransaction::first_offset);
    aborted.erase(std::unique(aborted.begin(), aborted.end()), aborted.end());
    return op->done(std::move(op->read));
  }
  const SegmentView segment = view(segment_of(op->parts.back().from));
  if (++op->parts.back().loads > kMostIndexLoads)
    return op->done(fail(
        Errc::corrupt,
        fmt::format("segment {} can't be read to its end, so its aborted transactions are not known", segment.path)));
  with_index(segment, [self = shared_from_this(), op, id = segment.id](const std::shared_ptr<SegmentIndex>& index) {
    if (index->cursor().next >= op->parts.back().next) {
      index->aborts().collect(op->from, op->to, op->read.aborted);
      op->parts.pop_back();
    } else {
      self->files_->indexes().erase(id);
    }
    self->list_indexed_aborts(op);
  });
}

}  // namespace sluice::storage
