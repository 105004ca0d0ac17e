// Removes stray chunks, which are in no extent and belong to no open upload. A stalled or fenced writer leaves them, and a
// restore brings those that are newer than its index. The sweep reads only the offsets that the extents don't explain,
// and that no earlier sweep of this Bucket has cleared.
//
// Invariant: a chunk is stray only if the index says so after the chunk was read. A row comes before its chunks,
// and never returns. A write to the index proves that the view is that recent, because a deposed leader accepts none.
// Thread safety: the loop's thread. Owner: the step under way.
#pragma once

#include <set>

#include "client/core/objects/steps.h"

namespace sluice::objects {

struct Swept {
  std::uint64_t chunks = 0, bytes = 0;
  std::set<std::int32_t> dirty;  ///< these partitions have chunks that a compaction would remove
};

/// Chunks without a row stay while a row is unreadable, because they may belong to that row.
void sweep_chunks(const BucketPtr& bucket, const Done<Swept>& done);

}  // namespace sluice::objects
