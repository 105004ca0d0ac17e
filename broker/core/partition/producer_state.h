// A partition's memory of one idempotent producer: its epoch and its last five batches. Pure; a plain value. Sequences
// count from 0 to INT32_MAX and wrap to 0, so they are compared by their distance modulo 2^31. Owner: PartitionState.
//
// A transactional producer also has its open transaction, and the number of its last marker. It may have no batches: a
// marker with a higher epoch clears them, and the positions that the broker writes for it have no sequences.
#pragma once

#include <array>
#include <cstdint>
#include <span>

#include "protocol/base/ids.h"
#include "protocol/base/marker.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

/// The number of steps from one sequence up to another, in [0, 2^31).
constexpr std::uint32_t sequence_distance(std::int32_t from, std::int32_t to) {
  return (static_cast<std::uint32_t>(to) - static_cast<std::uint32_t>(from)) & 0x7fffffffU;
}
/// The sequence `steps` after `from`.
constexpr std::int32_t sequence_plus(std::int32_t from, std::uint32_t steps) {
  return static_cast<std::int32_t>((static_cast<std::uint32_t>(from) + steps) & 0x7fffffffU);
}

class ProducerState {
 public:
  static constexpr std::size_t kRemembered = 5;
  static constexpr std::uint32_t kMaxForgotten = 1U << 30;

  struct Batch {
    std::int32_t first_sequence = 0;
    std::int32_t last_sequence = 0;
    Offset base_offset;
    std::uint32_t records() const { return sequence_distance(first_sequence, last_sequence) + 1; }
  };

  struct Transactions {
    Offset open_from{-1};          ///< the first offset of the open transaction; -1: there is none
    std::int64_t last_number = 0;  ///< of the last marker
    bool ended = false;            ///< that marker is the producer's last write
    bool begins_anew = false;      ///< a marker has raised the epoch, so the first sequence must be 0
  };

  enum class Match : std::uint8_t {
    next,          ///< follows the last batch, or opens a new epoch with sequence 0
    remembered,    ///< is one of the last five batches: `base_offset` says where
    forgotten,     ///< was appended in this epoch, before the last five batches
    out_of_order,  ///< a gap, or a new epoch that does not begin at 0
    old_epoch,
  };
  struct Verdict {
    Match match = Match::next;
    Offset base_offset;
  };
  /// Changes nothing.
  Verdict match(const BatchHeader& header) const;

  /// Notes that the batch was appended at `base_offset`. It checks nothing: callers ask match() first.
  void note(const BatchHeader& header, Offset base_offset, std::int64_t group_time_ms);
  void note(const Marker& marker, std::int64_t group_time_ms);

  std::int16_t epoch() const { return epoch_; }
  std::int64_t last_write_ms() const { return last_write_ms_; }
  Transactions transactions() const { return {open_from_, last_number_, ended_, begins_anew_}; }
  bool in_transaction() const { return open_from_.value >= 0; }
  /// False: any sequence may come next in this epoch, as with an unknown producer.
  bool knows_sequence() const { return count_ > 0 || begins_anew_; }
  /// The sequence that must come next in this epoch, if knows_sequence().
  std::int32_t expected_sequence() const;
  /// Oldest first.
  std::span<const Batch> batches() const { return {batches_.data(), count_}; }
  /// The number of sequences of this epoch that were appended before
  /// the oldest remembered batch. The count stops at kMaxForgotten.
  std::uint32_t forgotten() const { return forgotten_; }

  /// Restores a producer from a checkpoint, with up to kRemembered batches.
  static ProducerState restore(std::int16_t epoch, std::int64_t last_write_ms, std::uint32_t forgotten,
                               std::span<const Batch> batches, const Transactions& transactions);

 private:
  void begin_epoch(std::int16_t epoch);

  std::array<Batch, kRemembered> batches_;
  std::int64_t last_write_ms_ = 0;
  Offset open_from_{-1};
  std::int64_t last_number_ = 0;
  std::uint32_t forgotten_ = 0;
  std::int16_t epoch_ = -1;
  std::uint8_t count_ = 0;
  bool ended_ : 1 = false;
  bool begins_anew_ : 1 = false;
};

}  // namespace sluice::broker
