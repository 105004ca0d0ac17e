// The first half of a pass. It enters the committed keys of the dirty part into a KeyTable, and finds the pass's end.
//
// The scan stops at the end of the sealed segments, at the first young batch, or when the table is full.
// Invariant: a batch that is no filler lies between the pass's end and the last stable offset. Readers that wait for
// the log's end need it. The keys of that batch may still replace older records. Owner: CompactionPass.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "storage/log/compaction/batch_cursor.h"
#include "storage/log/compaction/key_table.h"
#include "storage/log/compaction/keyed_records.h"

namespace sluice::storage {

/// A step hashes at most this many keys, however large their batch is.
inline constexpr std::size_t kKeysAStep = 128;

struct ScanBounds {
  Offset from, sealed_end, stable_end;
  std::optional<std::int64_t> young_after_ms;
  bool trusts_heads = true;  ///< false: the scan reads each batch whole
};

struct ScanOutcome {
  Offset end;                                  ///< the pass changes nothing from here on
  Offset scanned_to;                           ///< the keys below it are in the table
  std::optional<Offset> first_purgeable = {};  ///< the first tombstone or abort marker
  std::optional<std::int64_t> young_ms = {};   ///< the time of the batch at `scanned_to`, if that was too young
  bool table_full = false;
};

class KeyScan {
 public:
  KeyScan(const PassContext& context, KeyHash hash, const ScanBounds& bounds);

  /// Errors: those of the log's read.
  Result<Progress> step();
  const ScanOutcome& outcome() const { return outcome_; }
  KeyTable& table() { return table_; }

 private:
  Progress take_batch();
  Progress enter_keys();
  Progress stop_at(Offset offset);
  std::int64_t time_of_batch() const;

  const ScanBounds bounds_;
  const std::vector<PartitionLog::SegmentInfo> segments_;
  BatchCursor cursor_;
  KeyTable table_;
  KeyedRecords records_;
  std::span<KeyedRecord> waiting_;  ///< the records of the cursor's batch that are still to be entered
  ScanOutcome outcome_;
};

}  // namespace sluice::storage
