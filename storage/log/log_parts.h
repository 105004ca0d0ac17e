// The parts of one log that its readers and its writers share. Each part knows only those above it.
// The operations are in the folders `read` and `write`.
// Thread safety: one shard's thread. Owner: PartitionLog, and each LogDirectory::Hold.
#pragma once

#include "storage/log/first_use.h"
#include "storage/log/log_directory.h"
#include "storage/log/log_tail.h"
#include "storage/log/run_book.h"
#include "storage/log/segment_indexes.h"
#include "storage/log/segment_set.h"

namespace sluice::storage {

struct LogParts {
  LogOptions options;
  LogDirectory directory;
  SegmentSet segments{directory};
  LogTail tail{directory.pool().tails()};
  RunBook runs{directory.pool()};
  SegmentIndexes indexes{options, directory, segments};
  FirstUse first_use{options, directory, segments, runs};

  /// The offset behind the last batch that is in a file.
  Offset runs_end() const { return runs.last() != nullptr ? runs.last()->next : segments.end(); }
};

}  // namespace sluice::storage
