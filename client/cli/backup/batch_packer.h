// Packs records with ascending offsets into record batches, for a backup's file or for a restore.
//
// Invariants: the batches cover all offsets from the start on, and the last one ends with a record. A gap belongs to the
// batch of the next record. Only a gap that is too long for that becomes fillers. Thread safety: none.
#pragma once

#include <sluice/record.h>

#include <functional>
#include <vector>

#include "client/cli/backup/backup_manifest.h"
#include "protocol/base/record_batch.h"

namespace sluice::cli {

class BatchPacker {
 public:
  using Sink = std::function<Outcome(ByteSpan batch)>;

  /// A batch goes to `sink` when it has about `batch_bytes`. A larger record stands alone.
  BatchPacker(std::int64_t start, Codec codec, std::size_t batch_bytes, Sink sink)
      : base_(start), batch_bytes_(batch_bytes), sink_(std::move(sink)), batch_({.codec = codec}) {}

  /// The offset behind the last record.
  std::int64_t end() const { return base_ + batch_.offsets(); }
  Outcome add(const Record& record);
  Outcome flush();

 private:
  Outcome fill_up_to(std::int64_t offset);

  std::int64_t base_;  ///< of the open batch
  std::size_t batch_bytes_;
  Sink sink_;
  BatchBuilder batch_;
  std::vector<RecordHeader> headers_;  ///< of the record that is being added
};

}  // namespace sluice::cli
