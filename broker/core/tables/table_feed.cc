#include "broker/core/tables/table_feed.h"

#include <algorithm>
#include <string>

#include "broker/core/registry/check_headers.h"
#include "broker/core/tables/tables.h"
#include "protocol/base/check.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

PartitionId table_feed_partition(std::string_view table) {
  PartitionId id;
  CHECK(!table.empty() && table.size() <= id.topic.bytes.size(), "a table's name is its feed's topic id");
  std::copy(table.begin(), table.end(), id.topic.bytes.begin());
  id.index = PartitionIndex(0);
  return id;
}

TopicSettings table_feed_settings(std::string_view table) {
  TopicSettings settings;
  settings.segment_bytes = 16U << 20;
  if (table == kAuthTable) {
    settings.retention_ms = std::int64_t{400} * 24 * 3600 * 1000;
  } else if (is_platform_table(table)) {
    settings.retention_ms = -1;
    settings.retention_bytes = 256U << 20;
  }
  return settings;
}

TopicInfo table_feed_topic(std::string_view table, RaftGroupId group) {
  TopicInfo topic;
  topic.name = table;
  topic.id = table_feed_partition(table).topic;
  topic.phase = TopicPhase::live;
  topic.internal = true;
  topic.settings = table_feed_settings(table);
  topic.partitions = {{group, LeaderEpoch(0)}};
  return topic;
}

SharedBytes encode_table_feed(const WriteTableCommand& write, std::uint64_t revision, Offset base_offset,
                              LeaderEpoch epoch, std::int64_t time_ms) {
  CHECK(!write.writes.empty(), "an applied write has rows");
  std::vector<RecordHeader> headers{{std::string(kRevisionHeader), std::to_string(revision)}};
  BatchBuilder batch({});
  for (const TableWrite& row : write.writes) {
    headers.resize(1);
    for (const RowAttribute& one : row.attributes) headers.push_back({one.name, one.value});
    std::optional<ByteSpan> value;
    if (row.value) value = is_secret_row(write.table, row.key) ? ByteSpan() : as_bytes(*row.value);
    std::string shown;
    if (row.value && write.table == kDiscoveryTable) {
      shown = without_check_headers(*row.value);
      value = as_bytes(shown);
    }
    batch.add(time_ms, as_bytes(row.key), value, headers);
  }
  std::vector<std::byte> bytes = batch.build();
  stamp_batch(bytes, base_offset, epoch);
  return SharedBytes::take(std::move(bytes));
}

}  // namespace sluice::broker
