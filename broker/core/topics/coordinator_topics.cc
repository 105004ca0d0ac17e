#include "broker/core/topics/coordinator_topics.h"

#include <algorithm>

#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

/// In the id, the topic's name without the two underscores.
TopicId named_id(std::string_view name) {
  TopicId id;
  std::copy_n(name.begin() + 2, std::min(name.size() - 2, id.bytes.size()), id.bytes.begin());
  return id;
}
const TopicId kGroupsTopicId = named_id(kGroupsTopic), kTransactionsTopicId = named_id(kTransactionsTopic);

/// Java's String.hashCode: over the UTF-16 units of the text.
std::int32_t java_hash(std::string_view text) {
  std::uint32_t hash = 0;
  const auto add = [&hash](std::uint32_t unit) { hash = hash * 31 + unit; };
  while (!text.empty()) {
    const std::size_t size = std::max<std::size_t>(1, utf8_sequence(text));
    std::uint32_t point = static_cast<unsigned char>(text[0]);
    if (size > 1) point &= 0x7FU >> size;
    for (std::size_t i = 1; i < size; ++i) point = (point << 6) | (static_cast<unsigned char>(text[i]) & 0x3FU);
    text.remove_prefix(size);
    constexpr std::uint32_t kFirstOfTwoUnits = 0x10000;
    if (point < kFirstOfTwoUnits) {
      add(point);
    } else {
      point -= kFirstOfTwoUnits;
      add(0xD800 + (point >> 10));
      add(0xDC00 + (point & 0x3FF));
    }
  }
  return static_cast<std::int32_t>(hash);
}

}  // namespace

std::optional<TopicId> coordinator_topic_id(std::string_view name) {
  if (name == kGroupsTopic) return kGroupsTopicId;
  if (name == kTransactionsTopic) return kTransactionsTopicId;
  return std::nullopt;
}

bool is_groups_topic(const TopicId& topic) { return topic == kGroupsTopicId; }
bool keeps_latest_records(const TopicId& topic) { return topic == kGroupsTopicId || topic == kTransactionsTopicId; }

TopicSettings coordinator_topic_settings(std::uint64_t disk_bytes) {
  // A partition keeps four segments, and writes a fifth one.
  const auto segment_bytes = std::clamp<std::uint64_t>(disk_bytes / 10 / kCoordinatorPartitions / 5, 64 << 10, 4 << 20);
  TopicSettings settings;
  settings.retention_ms = -1;
  settings.segment_bytes = segment_bytes;
  settings.retention_bytes = 4 * static_cast<std::int64_t>(segment_bytes);
  settings.max_message_bytes = 8 << 20;
  return settings;
}

PartitionIndex coordinator_partition(std::string_view id) {
  const std::int32_t hash = java_hash(id);
  const std::int32_t positive = hash == INT32_MIN ? 0 : hash < 0 ? -hash : hash;
  return PartitionIndex(positive % kCoordinatorPartitions);
}

}  // namespace sluice::broker
