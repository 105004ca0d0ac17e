// Makes the files of segments from archived batches. The functions with a Site block, and use its buffer.
#pragma once

#include "broker/archive/part.h"
#include "storage/log/partition_log.h"

namespace sluice::broker::archive {

/// Whether the bytes are whole batches with exactly the extent's offsets, and with sound checksums.
bool has_batches_of(ByteSpan bytes, const Extent& extent);

/// Writes the batches in the buffer as a segment with its index, and syncs it. The caller syncs the directory.
Result<void> write_segment(Site& site, const std::string& directory, Offset base);

/// Appends fillers for the offsets [from, to).
void append_fillers(storage::ObjectBuffer& into, Offset from, Offset to, LeaderEpoch epoch);
/// Appends sound batches. Fillers stand for the records of transactions from `doubtful_from` on.
void append_certain(storage::ObjectBuffer& into, ByteSpan batches, Offset doubtful_from);

}  // namespace sluice::broker::archive
