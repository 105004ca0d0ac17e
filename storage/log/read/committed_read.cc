// Committed reads. After its batches, such a read lists the aborted transactions among them. Their markers may lie in
// any later segment, or in memory. An incomplete list would expose aborted records, so an incomplete index is an error.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "storage/log/read/reads.h"

namespace sluice::storage {
namespace {

/// The cached index of the active segment may lag, and so may a load that another reader has begun.
constexpr int kMostIndexLoads = 4;

class AbortListing : public std::enable_shared_from_this<AbortListing> {
 public:
  AbortListing(LogParts& log, const ReadRequest& request, LogRead read, ReadCallback done)
      : log_(log), request_(request), read_(std::move(read)), done_(std::move(done)) {}

  void begin() {
    to_ = parse_batch_header(read_.batches.back())->next_offset();
    log_.tail.unspilled_aborts().collect(request_.offset, to_, read_.aborted);
    for (std::size_t i = log_.segments.number_of(request_.offset); i < log_.segments.size(); ++i) {
      const Segment& segment = log_.segments[i];
      if (segment.first_aborted.value_or(to_) < to_ && segment.last_abort.value_or(request_.offset) >= request_.offset)
        parts_.push_back({segment.base, log_.segments.end_of(i)});
    }
    list_indexed();
  }

 private:
  void list_indexed() {
    if (log_.directory.abandoned() || replacements_ != log_.segments.replacements() ||
        request_.offset < log_.segments.start())
      return read_committed_batches(log_, request_, std::move(done_));
    std::vector<AbortedTransaction>& aborted = read_.aborted;
    if (parts_.empty()) {
      // A spill may have moved an abort from memory to an index meanwhile.
      std::ranges::sort(aborted, {}, &AbortedTransaction::first_offset);
      aborted.erase(std::unique(aborted.begin(), aborted.end()), aborted.end());
      return done_(std::move(read_));
    }
    const SegmentView segment = log_.segments.view(log_.segments.number_of(parts_.back().from));
    if (++parts_.back().loads > kMostIndexLoads)
      return done_(fail(
          Errc::corrupt,
          fmt::format("segment {} can't be read to its end, so its aborted transactions are not known", segment.path)));
    log_.indexes.with_index(
        segment, [this, self = shared_from_this(), id = segment.id](const std::shared_ptr<SegmentIndex>& index) {
          if (index->cursor().next >= parts_.back().next) {
            index->aborts().collect(request_.offset, to_, read_.aborted);
            parts_.pop_back();
          } else {
            log_.indexes.drop(id);
          }
          list_indexed();
        });
  }

  /// The markers in [from, next) of one segment.
  struct Part {
    Offset from, next;
    int loads = 0;
  };

  LogParts& log_;
  const LogDirectory::Hold hold_ = log_.directory.hold();
  const std::uint64_t replacements_ = log_.segments.replacements();
  const ReadRequest request_;
  LogRead read_;
  ReadCallback done_;
  Offset to_;                ///< behind the last batch
  std::vector<Part> parts_;  ///< whose indexes are still needed
};

}  // namespace

void read_committed_batches(LogParts& log, const ReadRequest& request, ReadCallback done) {
  if (request.offset >= log.tail.aborts_end()) return read_batches(log, request, std::move(done));
  read_batches(log, request, [&log, request, done = std::move(done)](Result<LogRead> result) mutable {
    if (!result || result->batches.empty()) return done(std::move(result));
    std::make_shared<AbortListing>(log, request, std::move(*result), std::move(done))->begin();
  });
}

}  // namespace sluice::storage
