// Copies one checkpoint of a group to the archive, with the batches that the group's last part lacks.
//
// The steps put the checkpoint, the packs, the chunks, the chunks of renewals, and at last the new part. A part that lacks
// some batches is *unfinished*, and the next upload continues it. So no work is done twice.
// Invariants: a step that has failed can be repeated. The replica keeps the checkpoint's files meanwhile (round_mark.h).
// Thread safety: one thread at a time. The steps block.
#pragma once

#include <deque>

#include "broker/archive/list_rules.h"
#include "broker/archive/stored_batches.h"

namespace sluice::broker {
struct CheckpointedPartition;
}

namespace sluice::broker::archive {

struct UploadOrder {
  GroupFolder folder;
  std::uint64_t round = 0;
  std::optional<ObjectRef> last_part = {};
  bool looks_for_losses = false;  ///< among the objects of the last part
  std::string directory = {};     ///< of the replica
  LogIndex checkpoint = {};
  std::int64_t now_ms = 0;
  ArchiveOptions options = {};
};

struct UploadProgress {
  std::uint64_t done_bytes = 0, total_bytes = 0;  ///< the total is an estimate
  bool needs_tombstones = false;                  ///< a purge would make a list begin anew
  std::optional<pb::PartSummary> part = {};       ///< at the end
  std::string obstacle = {};                      ///< why the part can't be finished
  std::optional<std::pair<PartitionId, Offset>> hole = {};
};

class Upload {
 public:
  enum class Haste : std::uint8_t { none, no_renewals, end_now };

  explicit Upload(UploadOrder order) : order_(std::move(order)) {}

  /// Errors: those of the store and the disk.
  Result<UploadProgress> step(Site& site, Haste haste);

 private:
  struct Task {
    PartitionId id;
    StoredBatches batches;
    std::optional<LeaderEpoch> last_epoch;  ///< of the log's last offset; a filler there may have another
  };

  Result<void> begin(Site& site);
  Result<void> put_checkpoint(Site& site, const std::string& path);
  Result<void> plan(const CheckpointedPartition& partition, ArchivedPartition lists,
                    const std::vector<storage::ListedObject>* listing);
  Result<void> put_pack(Site& site);
  Result<void> put_chunk(Site& site, std::deque<Task>& tasks, BatchList ArchivedPartition::* which);
  Result<void> put_part(Site& site);
  Result<ObjectRef> put(Site& site, ObjectKind kind, ByteSpan content);
  /// nullopt: the partition stays behind in this part.
  std::optional<Extent> read(Site& site, Task& task, BatchList& list, std::size_t most_bytes);
  ListRules rules_of(const storage::LogState& log) const { return {log, order_.options, order_.now_ms}; }
  bool needs_tombstones() const;

  const UploadOrder order_;
  bool begun_ = false;
  Part part_;
  pb::PartSummary summary_;
  UploadProgress progress_;
  std::deque<Task> slow_, busy_, renewals_;
};

}  // namespace sluice::broker::archive
