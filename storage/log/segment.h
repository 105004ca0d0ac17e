// One segment file: the log's data about it, its names, and the checks of every batch that is read from it. The batch
// CRC covers neither the base offset nor the leader epoch, so their order is checked whenever headers are read.
// The epochs of fillers do not count, because a filler that was cut may have that of a later offset.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/record_batch.h"
#include "storage/io/disk.h"
#include "storage/log/index_format.h"

namespace sluice::storage {

struct Segment {
  Offset base;
  std::uint64_t size_bytes = 0;        ///< of spilled batches; the file may be longer after a failed write
  std::int64_t counted_ms = -1;        ///< largest time as retention counts it (SegmentState)
  std::int64_t opened_ms = -1;         ///< group time of its first batch; -1: not known
  std::optional<std::int64_t> max_ms;  ///< largest time in its batches' headers; unknown until an index is loaded
  std::uint64_t id = 0;                ///< its key in the IndexCache
  std::uint32_t generation = 0;
  std::optional<Offset> first_aborted;  ///< as in SegmentState
  std::optional<Offset> last_abort;     ///< the offset of its last abort marker, if that was appended since the start
  bool closed = false;                  ///< the next batch begins another segment
  bool unsynced = false;
  bool deleted = false;           ///< it became garbage because the start has passed it
  bool suspect = false;           ///< see PartitionLog::suspect()
  bool allocated_ahead = false;   ///< for runs: its file may be much longer than size_bytes
  bool index_distrusted = false;  ///< its index file was wrong once, so indexes are rebuilt from the segment
};

/// A segment as it was when an operation began. The operation ignores later changes.
struct SegmentView {
  Offset base, next;
  std::uint64_t size_bytes = 0;
  std::uint64_t id = 0;
  std::string path;
};

/// Rounds up to the size that a direct write needs.
inline std::uint64_t whole_blocks(std::uint64_t bytes) { return (bytes + kDiskBlock - 1) / kDiskBlock * kDiskBlock; }

std::string segment_path(std::string_view directory, Offset base, std::uint32_t generation = 0);
std::string index_path(std::string_view directory, Offset base, std::uint32_t generation = 0);

enum class LogFileKind { segment, index, other };
struct LogFileName {
  LogFileKind kind = LogFileKind::other;
  Offset base;
  std::uint32_t generation = 0;
};
LogFileName parse_log_file_name(std::string_view name);

/// The batch that has to be at a position of a segment.
struct BatchCheck {
  std::uint64_t position = 0;
  Offset expected;
  std::optional<LeaderEpoch> epoch;  ///< of the previous batch; unknown for the first one that is read

  /// Checks the batch header at the front of `bytes`, and that the batch ends within the
  /// segment, at a position where it may. Errors: corrupt, with the file and the position.
  Result<BatchHeader> check(const SegmentView& segment, ByteSpan bytes) const;
  /// Advances to the position behind the batch.
  void advance(const BatchHeader& header);
};

}  // namespace sluice::storage
