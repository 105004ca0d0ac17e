// The start of each leader epoch of a partition: (epoch, start offset), both strictly
// ascending. It answers OffsetForLeaderEpoch. It is bounded: beyond kMaxEpochs the
// oldest epoch is forgotten. Pure; a plain value. Owner: PartitionState.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "protocol/base/ids.h"

namespace sluice::broker {

/// A recovery raises the epochs at least by this, unless it follows another one within a day.
inline constexpr std::int32_t kLeastEpochLeap = 86'400;

struct EpochStart {
  LeaderEpoch epoch;
  Offset start;
  friend bool operator==(const EpochStart&, const EpochStart&) = default;
};

class EpochHistory {
 public:
  static constexpr std::size_t kMaxEpochs = 1024;

  /// Notes a batch of `epoch` that was appended at `base_offset`.
  /// Returns false and changes nothing if the epoch went back.
  bool note(LeaderEpoch epoch, Offset base_offset);
  /// Forgets epochs that ended before `start`, the new beginning of the log.
  void trim(Offset start);

  struct End {
    LeaderEpoch epoch;
    Offset end_offset;
  };
  /// Returns the largest known epoch <= `asked` and the offset at which it ended. The log ends at
  /// `log_end`, and its leader is in epoch `current`. If `asked` is below the oldest known epoch, returns
  /// `asked` itself and the offset at which the oldest known one began. nullopt: undefined or future.
  std::optional<End> end_of(LeaderEpoch asked, LeaderEpoch current, Offset log_end) const;

  /// The epoch of the record at `offset`; nullopt: the record is older than the known epochs.
  std::optional<LeaderEpoch> at(Offset offset) const;

  std::span<const EpochStart> entries() const { return entries_; }

  /// Restores a history from a checkpoint. nullopt: it does not ascend, or is not within the log's [start, end].
  static std::optional<EpochHistory> restore(std::vector<EpochStart> entries, Offset start, Offset end);

 private:
  std::vector<EpochStart> entries_;
};

}  // namespace sluice::broker
