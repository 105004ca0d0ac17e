// The questions with which a replica copies a group from another node, and the node's answers. Any replica that has
// applied the checkpoint's entries can answer, because committed batches are the same on every node. Compaction
// removes different ones on each, but a filler always ends where a batch ended.
// Thread safety: the shard's thread. Owner: Shard.
#pragma once

#include <optional>
#include <vector>

#include "broker/group/replica.h"

namespace sluice::broker {

struct CopyQuestion {
  RaftGroupId group;
  LogIndex checkpoint;  ///< 0 without a partition: the newest one
  /// With a partition, it asks for the batches in [from, end). Without, for the checkpoint's file from byte `from` on.
  std::optional<PartitionId> partition = {};
  std::int64_t from = 0, end = 0;  ///< the Reclaimer has no `end`, and has dropped the records below `from`
  std::size_t max_bytes = 0;       ///< a first batch may be larger
  bool repairs = false;  ///< RepairSource answers, and `checkpoint` is the applied index of the replica that asks
};

struct CopyAnswer {
  LogIndex checkpoint;
  /// Of a file: its size. Of a partition: its first offset, which may be beyond `from`.
  std::int64_t bound = 0;
  std::vector<SharedBytes> pieces;  ///< of the file, or whole batches
  Nanos pause{0};                   ///< the least time from this question to the next one (copy_pace.h)
  Offset purged_below{0};           ///< of the partition on the node that answers
  Offset lacks_below{0};  ///< for a repair, in place of pieces: the node lacks the offsets from `from` to here
};

inline constexpr std::size_t kMostCopiedAtOnce = 8U << 20;

using CopyAnswered = UniqueFunction<void(Result<CopyAnswer>)>;
/// Takes a question to another node. It calls back once, within a time limit, and never inside the call.
using AskForCopy = UniqueFunction<void(NodeId, CopyQuestion, CopyAnswered)>;

/// `done` may be called inside the call. It is dropped if the replica closes meanwhile. Errors: not_ready (ask later, or
/// another node); not_found (a newer checkpoint has replaced this one); unknown_topic (an entry behind the checkpoint
/// has deleted the partition); invalid_argument; those of the disk.
void answer_copy_question(Replica& replica, storage::Disk& disk, const CopyQuestion& question, CopyAnswered done);

}  // namespace sluice::broker
