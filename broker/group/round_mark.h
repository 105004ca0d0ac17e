// A leader's share in a round of the archive: it pauses, appends a mark, takes a checkpoint there, and keeps its files.
//
// The controller releases the leaders when all have paused. So each entry before a mark is older than each entry behind
// any other mark, and the checkpoints show the cluster at one instant. A deposed leader can't commit its mark.
// The mark is an entry that changes nothing, so followers need not know of it.
// Owner: the Replica and the archive's service share it. Thread safety: the shard's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "protocol/base/ids.h"

namespace sluice::broker {

struct RoundMark {
  /// The service sets the first three, and the replica the others.
  enum class Stage : std::uint8_t {
    announced,  ///< the group deletes no partition, and begins a checkpoint only if its journal needs the room
    paused,     ///< it makes no entries
    released,   ///< its next entry is the mark
    submitted,
    applied,  ///< the next checkpoint is the mark's
    capturing,
    taken,  ///< that checkpoint is durable
    lost,
  };

  Stage stage = Stage::announced;
  LogIndex index = {};           ///< of the mark, and then of its checkpoint
  bool is_exact = true;          ///< the checkpoint is at the mark
  bool is_whole = true;          ///< the checkpoint has all partitions
  bool delays_deletions = true;  ///< until the checkpoint is durable, or has taken too long
  bool keeps_files = true;       ///< until the disk becomes scarce
  bool has_put_off = false;      ///< later checkpoints would have unlinked files
  std::size_t deleting = 0;      ///< the number of deleted partitions when the checkpoint began
  std::string why_lost = {};
  /// Is called inside a turn when the stage becomes `taken` or `lost`. It must defer its work.
  std::function<void()> settled = {};
};

}  // namespace sluice::broker
