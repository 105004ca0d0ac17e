// The topics in which coordinators keep their state, and the partition of each of them that a name belongs to.
//
// The topics have constant ids, as the feeds of tables have. So a replica knows them by their id alone, also
// while it replays the journal. The replica keeps the latest records of their partitions (latest_records.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "broker/core/topics/topic_settings.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

/// The positions and members of consumer groups, in Kafka's public format.
inline constexpr std::string_view kGroupsTopic = "__consumer_offsets";
/// The transactional ids (transactions/transaction_row.h).
inline constexpr std::string_view kTransactionsTopic = "__transaction_state";
/// Of each of these topics, for its whole life. Kafka's default; people compute by hand where their group is.
inline constexpr std::int32_t kCoordinatorPartitions = 50;

/// The constant id of a coordinators' topic; nullopt for any other name.
std::optional<TopicId> coordinator_topic_id(std::string_view name);
bool is_groups_topic(const TopicId& topic);
/// Whether replicas keep the latest records of this topic's partitions.
bool keeps_latest_records(const TopicId& topic);
/// All partitions together take at most a tenth of the disk.
TopicSettings coordinator_topic_settings(std::uint64_t disk_bytes = UINT64_MAX);

/// The partition of a group id or a transactional id, which must be UTF-8. It is computed as in Kafka, from Java's hash of the text.
PartitionIndex coordinator_partition(std::string_view id);

}  // namespace sluice::broker
