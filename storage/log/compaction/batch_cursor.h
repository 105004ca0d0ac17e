// Walks over the batches of a part of a log, and knows which of them are aborted. Of a large batch with one record it
// reads only the head, until its owner asks for the rest. Owner: KeyScan or Rewrite.
#pragma once

#include "storage/log/compaction/steps.h"

namespace sluice::storage {

class BatchCursor {
 public:
  BatchCursor(const PassContext& context, Offset from, Offset limit)
      : context_(context), position_(from), limit_(limit) {}

  bool has_batch() const { return nth_ < read_.batches.size(); }
  /// One step towards the next batch, while there is none. `done`: the limit is reached. Errors: those of the log's read.
  Result<Progress> read();
  /// The first offset that the cursor has not passed.
  Offset position() const { return position_; }
  /// Goes to the batch that has this offset.
  void seek(Offset offset);

  // These need a batch.
  const BatchHeader& header() const { return header_; }
  const SharedBytes& bytes() const { return read_.batches[nth_]; }
  bool is_whole() const { return bytes().size() == header_.size_bytes; }
  bool is_aborted() const;
  /// The next read gets this batch again, and all of it.
  void ask_for_whole();
  void next();

 private:
  const PassContext& context_;
  Offset position_, limit_;
  Awaited<LogRead> awaited_;
  LogRead read_;  ///< its aborts are ordered by producer and marker
  std::size_t nth_ = 0;
  BatchHeader header_;
  std::uint64_t small_in_a_row_ = 0;  ///< batches that the cursor has passed since the last large record
  bool wants_whole_ = false;
};

}  // namespace sluice::storage
