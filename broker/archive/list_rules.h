// Decides how a partition's list goes on in the next part. The last part may be of another replica, which has other
// segments, and has compacted other records. Pure.
#pragma once

#include <functional>

#include "broker/archive/part.h"
#include "broker/core/archive/archive_options.h"
#include "storage/log/partition_log.h"

namespace sluice::broker::archive {

/// `log` is the partition in the new checkpoint.
struct ListRules {
  const storage::LogState& log;
  const ArchiveOptions& options;
  std::int64_t now_ms = 0;

  /// The offset at which the next upload begins.
  Offset end_of(const BatchList& list) const { return list.empty() ? log.start_offset : list.extents.back().next; }
  bool is_whole(const BatchList& list) const { return end_of(list) >= log.end_offset; }
  std::uint64_t log_bytes() const;

  /// Drops the extents below the log's start. It empties a list that the log does not continue.
  void fit(BatchList& list, const std::function<std::optional<LeaderEpoch>(Offset)>& epoch_at) const;
  /// Keeps the first `count` extents, so that the others are uploaded again. It keeps none if the log can't continue them.
  void cut(BatchList& list, std::size_t count) const;
  /// Whether cut() would keep them.
  bool may_cut(const BatchList& list, std::size_t count) const;
  void append(BatchList& list, const Extent& extent) const;

  /// Whether the packed batches are so many or so old that they get a chunk.
  bool is_chunk_due(const BatchList& list) const;
  /// Whether a new list would save much, or the list has kept compacted records for too long.
  bool is_renewal_due(const BatchList& list) const;
};

}  // namespace sluice::broker::archive
