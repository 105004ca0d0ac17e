// The second half of a pass, for one segment or for small neighbours. It writes what stays to one new segment.
//
// A single segment is only read at first. The writing begins, from the segment's start, when the first loss is found.
// So a segment that loses nothing keeps its file. Owner: CompactionPass.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "storage/log/compaction/key_scan.h"
#include "storage/log/compaction/segment_writer.h"

namespace sluice::storage {

/// Neighbouring segments that become one.
struct SegmentRange {
  SegmentState sum;  ///< the first base and time, the largest time, and the size of all
  Offset next;
  std::size_t count = 1;
};

/// Which records a pass removes. All its rewrites share this.
struct Removal {
  KeyTable& table;
  Offset end;          ///< everything from here on stays
  Offset purge_below;  ///< a batch that can't be unpacked lowers it, because it may have a deleted key
  std::function<bool(std::string_view key)> keeps_tombstone = {};  ///< see PassPlan
};

class Rewrite {
 public:
  Rewrite(const PassContext& context, Removal& removal, const SegmentRange& range, std::uint32_t generation);

  /// Errors: those of the log's read and of SegmentWriter.
  Result<Progress> step();
  /// The new segment; nullptr: there is none so far.
  const SegmentState* segment() const { return writer_ ? &writer_->state() : nullptr; }
  std::uint64_t purges() const { return purges_; }
  /// The offset behind the last purged record; 0: there is none.
  Offset purged_below() const { return purged_below_; }

 private:
  bool catch_up_writer();
  void take_batch();
  Result<void> sift_records();
  bool purge(Offset offset);
  void keep_batch();
  void drop_batch();
  void begin_writing();
  void next_batch();

  const PassContext& context_;
  Removal& removal_;
  const SegmentRange range_;
  const std::uint32_t generation_;
  const Offset from_;
  BatchCursor cursor_;
  KeyedRecords records_;
  std::span<KeyedRecord> waiting_;  ///< the records of the cursor's batch that are still to be judged
  std::optional<SegmentWriter> writer_;
  bool writes_;
  bool leaps_ = true;  ///< over batches that the table knows to be gone
  std::uint64_t purges_ = 0;
  Offset purged_below_{0};
};

}  // namespace sluice::storage
