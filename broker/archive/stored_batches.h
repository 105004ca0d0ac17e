// Reads a partition's batches from the files that a checkpoint names, and checks each. The live log would be wrong here,
// because compaction may have dropped a record for one that the checkpoint lacks.
// Thread safety: one thread at a time. It keeps no file open between two calls, which block.
#pragma once

#include "broker/archive/part.h"
#include "storage/log/partition_log.h"
#include "storage/log/segment.h"

namespace sluice::broker::archive {

class StoredBatches {
 public:
  StoredBatches(std::string directory, storage::LogState log)
      : directory_(std::move(directory)), log_(std::move(log)) {}
  const storage::LogState& log() const { return log_; }

  /// Appends batches to the site's buffer, from the one with the offset `from`. It takes at least one, and then up to
  /// `most_bytes`. A filler is cut at `from`. Errors: corrupt, io_error; position() then tells where.
  Result<Extent> read(Site& site, Offset from, std::size_t most_bytes);
  Offset position() const { return at_.expected; }

 private:
  storage::StoredSegment segment_at(Offset offset) const;
  Result<void> seek(storage::Disk& disk, const storage::StoredSegment& segment, Offset offset);
  /// Returns whether it has reached the segment's end.
  Result<bool> read_segment(Site& site, const storage::StoredSegment& segment, std::size_t most_bytes, Extent& extent);

  std::string directory_;
  storage::LogState log_;
  storage::BatchCheck at_{0, Offset(-1), std::nullopt};  ///< the next batch
};

}  // namespace sluice::broker::archive
