// The newest batches of a log in memory. Batches that are not spilled
// yet are never dropped. Spilled ones are kept for readers at the tail.
//
// Invariants: the batches' offsets are contiguous, and the spilled ones come first. A slice is charged its whole
// buffer; neighbours that share a buffer are charged once. Slices that use less than an eighth of their buffer are
// dropped when they are spilled, since readers at the tail had them before that. An empty cache holds no memory.
// Owner: LogTail.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>

#include "protocol/base/bytes.h"
#include "protocol/base/ids.h"
#include "storage/log/partition_log.h"

namespace sluice::storage {

struct TailBatch {
  SharedBytes bytes;
  Offset base, next;
  std::int64_t max_ms = 0;      ///< the time in the batch's header
  std::int64_t counted_ms = 0;  ///< the time from which retention counts its age
  std::int64_t group_ms = 0;    ///< group time of the entry that carried it
  std::size_t charge = 0;       ///< size of its buffer; 0 if the previous batch is charged for it

  bool filler() const { return bytes.size() == kBatchHeaderSize; }
};

static_assert(sizeof(TailBatch) == kTailBatchBytes);

class TailCache {
 public:
  void push(TailBatch batch);

  std::size_t size() const { return batches_ ? batches_->size() : 0; }
  const TailBatch& operator[](std::size_t i) const { return (*batches_)[i]; }
  /// The number of spilled batches.
  std::size_t spilled() const { return spilled_; }
  bool has_unspilled() const { return size() > spilled_; }
  /// The batch that contains `offset`, or size() if it is not in the cache.
  std::size_t find(Offset offset) const;

  /// Marks the next `count` batches as spilled. Spilled batches stay up to `keep_bytes`, and for a minute of group time.
  void mark_spilled(std::size_t count, std::size_t keep_bytes);
  void drop_spilled() { drop_front(spilled_); }
  /// Drops the spilled batches that lie wholly below `start`.
  void drop_below(Offset start);
  /// Drops all batches that lie wholly below `start`. Those that are not spilled will never be.
  void drop_all_below(Offset start);

  std::size_t unspilled_bytes() const { return unspilled_bytes_; }
  std::size_t charge() const { return charge_; }
  std::size_t spilled_charge() const { return spilled_charge_; }

 private:
  void drop_front(std::size_t count);
  std::size_t hardly_used(std::size_t first, std::size_t last) const;
  void charge_again(std::size_t first, std::size_t last);

  std::unique_ptr<std::deque<TailBatch>> batches_;  // an empty deque would cost half a KiB
  std::size_t spilled_ = 0;
  std::size_t unspilled_bytes_ = 0;
  std::size_t charge_ = 0;
  std::size_t spilled_charge_ = 0;
};

}  // namespace sluice::storage
