// Garbage collection. Any client does it, without a lock:
//
//   an idle upload, an expired object --conditional write--> trash/ID --tombstones for its chunks--> no row
//
// Invariants:
// - Nothing returns from the trash. So a stale view or a second collector only repeats tombstones.
// - A row gives up chunk numbers only when their tombstones are durable.
// Thread safety: the loop's thread. Owner: the step under way.
#pragma once

#include "client/core/objects/steps.h"

namespace sluice::objects {

void collect_garbage(const BucketPtr& bucket, const CollectOptions& options, const Done<CollectReport>& done);
/// Does the collection of BucketOptions, unless one is under way. It needs a loaded index, and only logs a failure.
void collect_piece(const BucketPtr& bucket, const Callback<void()>& done);

}  // namespace sluice::objects
