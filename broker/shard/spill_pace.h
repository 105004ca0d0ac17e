// Spreads spills over the writes of the journal. A device serves its writes in turn, and a sync also waits for all
// bytes before it. So a spill at full speed delays each acknowledgement, however small its writes are.
//
// Each ended write of the journal allows one *step*: a spill of spill_bound(). The step begins at once, so it falls into
// the pause before the next write. A checkpoint waits until steps have written the batches that it would have to spill.
// Pure. Owner: Shard.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "protocol/base/ids.h"

namespace sluice::broker {

class SpillPace {
 public:
  /// `flushes` counts the ended writes of the journal. A step that nobody takes is lost.
  bool allows_step(std::uint64_t flushes) { return std::exchange(flushes_, flushes) != flushes; }

  /// A checkpoint of the group is due. Returns whether it has to wait for steps. One group waits at a time.
  bool delays_checkpoint(RaftGroupId group, std::size_t unspilled_bytes) {
    constexpr std::size_t kHarmlessBytes = 1U << 20;
    if (std::exchange(checkpoint_, group) != group) owed_bytes_ = unspilled_bytes;
    if (owed_bytes_ == 0 || unspilled_bytes <= kHarmlessBytes) forget_checkpoint();
    return checkpoint_.has_value();
  }
  void forget_checkpoint() { checkpoint_.reset(); }
  /// The group whose checkpoint needs more steps.
  std::optional<RaftGroupId> owed_group() const { return owed_bytes_ > 0 ? checkpoint_ : std::nullopt; }
  void spilled(RaftGroupId group, std::size_t bytes) {
    if (group == checkpoint_) owed_bytes_ -= std::min(owed_bytes_, bytes);
  }

 private:
  std::uint64_t flushes_ = 0;
  std::optional<RaftGroupId> checkpoint_;
  std::size_t owed_bytes_ = 0;  ///< of the batches that were in memory when the checkpoint became due
};

}  // namespace sluice::broker
