// A record batch that is taken apart, so that its records can go to several members
// of a queue group, or to workers, in batches of their own. Pure. Owner: the caller of open().
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "broker/core/partition/offset_ranges.h"
#include "protocol/base/bytes.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

class SplitBatch {
 public:
  /// The most memory that a batch may take when it is taken apart.
  static constexpr std::size_t kMostBytes = 16U << 20;

  /// Takes a batch apart. nullopt: it would need more than `most_bytes`, or its records do not follow their format.
  static std::optional<SplitBatch> open(SharedBytes batch, std::size_t most_bytes = kMostBytes);

  struct Piece {
    SharedBytes batch;  ///< uncompressed except after stand_for(), with the offsets and times that the records had
    OffsetRange range;
  };
  /// Returns the first records within `range`, at most `most` of them and about 1 MiB; nullopt: there are none.
  std::optional<Piece> cut(const OffsetRange& range, std::int64_t most) const;

  /// The only record here lacks its large value. `packed` is a batch with the whole record, and cut() returns that.
  void stand_for(SharedBytes packed) { packed_ = std::move(packed); }
  std::size_t packed_bytes() const { return packed_.size(); }

  const std::vector<RecordView>& records() const { return records_; }
  /// nullptr: the batch has no record with this offset.
  const RecordView* find(Offset offset) const;
  LeaderEpoch epoch() const { return epoch_; }
  Offset end() const { return end_; }
  std::size_t memory_bytes() const {
    return batch_.size() + packed_.size() + unpacked_.size() + records_.size() * sizeof(RecordView);
  }

 private:
  SplitBatch() = default;

  SharedBytes batch_, packed_;
  std::vector<std::byte> unpacked_;
  std::vector<RecordView> records_;  ///< views into `batch_` or `unpacked_`
  LeaderEpoch epoch_;
  Offset end_;
};

}  // namespace sluice::broker
