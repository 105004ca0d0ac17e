// Recognises the batches that only remove something. They may pass a limit on space, because they lead to free space. Pure.
#pragma once

#include "broker/core/cluster/cluster_view.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

/// Whether the batch has only tombstones of a compacted topic. A bucket also moves the rows of removed objects to its
/// trash, and the collector of images marks a link before it removes that.
bool only_removes(const TopicInfo& topic, ByteSpan batch);

}  // namespace sluice::broker
