// The change feed of a table: one record batch for each applied write. The feed is the single partition of
// the internal topic that has the table's name. To watch a table, a client takes the map at a revision, and
// then the feed's records above that revision. Every replica builds the same bytes from the same entry. Pure.
//
//   key      the row's key
//   value    the row's value; null where the row was deleted
//   headers  revision = the write's, in decimal digits; all records of a write share it. Then the row's attributes
//
// Timestamps are the entry's group time. Owner: Replica (broker/group).
#pragma once

#include <string_view>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/commands.h"
#include "protocol/base/bytes.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

inline constexpr std::string_view kRevisionHeader = "revision";

/// The partition of the feed. Its topic id is the table's name, padded with zeros. So the id is the same
/// in every cluster, and the feed exists from the table's first write on. `table` has 1 to 16 bytes.
PartitionId table_feed_partition(std::string_view table);
/// The feed of a platform table is its history, so only its size limits it.
TopicSettings table_feed_settings(std::string_view table);
/// The feed as a topic: live, internal, and with one partition in `group`.
TopicInfo table_feed_topic(std::string_view table, RaftGroupId group);

/// Encodes the batch of an applied write. `write` must have rows.
SharedBytes encode_table_feed(const WriteTableCommand& write, std::uint64_t revision, Offset base_offset,
                              LeaderEpoch epoch, std::int64_t time_ms);

}  // namespace sluice::broker
