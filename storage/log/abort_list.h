// The aborted transactions whose markers lie in one part of a log: in a segment, or in memory.
// Invariant: they are ordered by the offsets of their markers. Pure. Owner: SegmentIndex, IndexWriter, or the log.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "protocol/base/marker.h"
#include "protocol/base/record_batch.h"

namespace sluice::storage {

/// The transaction that a batch aborts. nullopt: it is no abort marker, or the transaction has no records in this log.
std::optional<AbortedTransaction> abort_of(const BatchHeader& header, ByteSpan batch);

/// Updates the `first_aborted` of a segment that gets the marker of `abort`.
inline void lower_first_aborted(std::optional<Offset>& first, const AbortedTransaction& abort) {
  first = std::min(first.value_or(abort.first_offset), abort.first_offset);
}

class AbortList {
 public:
  void add(const AbortedTransaction& abort);
  void drop_below(Offset marker);

  std::span<const AbortedTransaction> all() const { return aborts_; }
  /// Those whose markers lie in [from, to).
  std::span<const AbortedTransaction> marked_in(Offset from, Offset to) const;
  /// Appends those that overlap [from, to) to `into`.
  void collect(Offset from, Offset to, std::vector<AbortedTransaction>& into) const;

 private:
  std::vector<AbortedTransaction> aborts_;
  std::int64_t longest_ = 0;  ///< the most offsets between a first record and its marker; it ends a search
};

}  // namespace sluice::storage
