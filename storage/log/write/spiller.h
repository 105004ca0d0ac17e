// Spill: writes runs of batches, up to 2 MiB each, behind the valid end of the active
// segment. The next write overwrites whatever a failed one left there. A new segment counts
// only when its first run is written, so that no state ever names a file that may be missing.
//
// A large run bypasses the page cache. Copying it into new pages took a third of the broker's CPU,
// for bytes that are rarely read from there. Direct writes need whole blocks. So the bytes before
// the run in its first block are written again, and its last block is filled up with zeros:
//
//   | block          | block          | block          |
//   |again...|  the run, direct             |....zeros..|
//
// No page of the segment stays in the page cache. Single cached pages would later keep the kernel from
// reading ahead in large folios, and reading small ones costs three times the CPU. LogTail keeps the
// bytes of the last block for the next run as long as the log keeps a tail; without it they are read back.
// Writing a block again is as safe as writing it through the page cache: its durable bytes do not change.
// Thread safety: one shard's thread. Owner: PartitionLog.
#pragma once

#include <vector>

#include "storage/log/write/log_writer.h"

namespace sluice::storage {

class Spiller {
 public:
  /// See PartitionLog::spill(), spill_hurriedly() and spill_oldest().
  enum class Kind : std::uint8_t { all, hurried, oldest };

  Spiller(LogParts& log, LogWriter& writer) : log_(log), writer_(writer) {}
  void open(const LogState& state) { spilled_once_ = state.segments.empty(); }

  void spill(Kind kind, IoDone done);
  bool spilled_once() const { return spilled_once_; }
  void drop_waiters() { waiting_.clear(); }

 private:
  class Spill;

  LogParts& log_;
  LogWriter& writer_;
  Offset until_;  ///< the spill ends at or behind it
  std::vector<IoDone> waiting_;
  bool spilled_once_ = false;
};

}  // namespace sluice::storage
