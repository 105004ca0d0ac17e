// A spool is a hidden partition with the waiting and dead jobs of one queue in one partition. Its id has a random topic,
// and an index that no topic has. Pure.
#pragma once

#include <cstdint>
#include <limits>

#include "broker/core/topics/topic_settings.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

inline constexpr PartitionIndex kSpoolIndex{std::numeric_limits<std::int32_t>::max()};

inline bool is_spool(const PartitionId& partition) { return partition.index == kSpoolIndex; }

inline TopicSettings spool_settings(std::uint64_t segment_bytes) {
  TopicSettings settings;
  settings.retention_ms = -1;
  settings.segment_bytes = segment_bytes;
  settings.max_message_bytes = kMaxMaxMessageBytes;
  return settings;
}

}  // namespace sluice::broker
