// Decides whether a new replica comes closer to its leader. Mere activity is not enough: a copy can begin again and
// again, and a replica can fall ever further behind.
// Invariant: it follows one replica of one move. Owner: ClusterWatch. Thread safety: the shard's thread.
#pragma once

#include <cstdint>
#include <limits>

namespace sluice::broker {

class MoveProgress {
 public:
  struct Sample {
    std::uint64_t steps = 0;           ///< of the replica's copy; 0: none is under way
    std::uint64_t steps_of_shard = 0;  ///< of all copies there. They take turns, so a move also advances while it waits
    std::uint64_t applied = 0, applied_by_voters = 0;
    bool in_sync = false;
  };

  /// Returns whether the replica has advanced since the last sample.
  bool advances(const Sample& sample);

 private:
  Sample last_;
  std::uint64_t least_lag_ = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t most_steps_ = 0;    ///< of any copy since the least lag
  std::uint64_t ended_copies_ = 0;  ///< since the least lag
};

}  // namespace sluice::broker
