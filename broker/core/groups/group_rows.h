// The records in which consumer groups are kept: their keys and values, in Kafka's public format. Tools read them from
// the topic `__consumer_offsets`.
//
//   position  key    i16 1, group, topic, i32 partition
//             value  i16 3, i64 offset, i32 leader epoch, metadata, i64 time of the commit
//                    i16 1, i64 offset, metadata, i64 time of the commit, i64 time at which it expires
//             header "sluice": the first 8 bytes of the topic's id, i64 time since when the position has been the same
//   group     key    i16 2, group
//             value  i16 3, protocol type, i32 generation, protocol, leader, i64 time of the state, members: id, instance,
//                    client id, host, i32 rebalance timeout, i32 session timeout, subscription, assignment
//             header "sluice": one byte, 1, if the latest change of the members was a failure. From level 3 on
//
// Numbers are big endian. A text has its length before it (i16, -1: null), and so have bytes and lists (i32). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

/// Kafka's limit for a text in these records.
inline constexpr std::size_t kMostGroupText = 32'767;

/// A committed position.
struct CommittedOffset {
  Offset offset;
  LeaderEpoch leader_epoch{-1};
  std::string metadata;
  std::int64_t committed_ms = 0;
  std::int64_t expires_ms = -1;  ///< -1: as the broker's settings say
  std::int64_t since_ms = -1;    ///< since when the position has been the same; -1: not known
  std::uint64_t topic_mark = 0;  ///< the first bytes of the topic's id; 0: not known
  /// The records from there to `offset` were not yet checked for losses at the commit; -1: there were none.
  Offset unchecked_from{-1};
  friend bool operator==(const CommittedOffset&, const CommittedOffset&) = default;
};
/// Distinguishes a topic from later ones with the same name.
std::uint64_t topic_mark(const TopicId& topic);

struct StoredMember {
  std::string id;
  std::optional<std::string> instance;
  std::string client_id, client_host;
  std::int32_t rebalance_timeout_ms = 0, session_timeout_ms = 0;
  std::string subscription, assignment;
  friend bool operator==(const StoredMember&, const StoredMember&) = default;
};
/// A group of the classic protocol at its last generation.
struct StoredGroup {
  std::string protocol_type;
  std::int32_t generation = 0;
  std::optional<std::string> protocol;
  std::optional<std::string> leader;  ///< nullopt: the members have to share the partitions anew
  std::int64_t state_ms = -1;         ///< when it got into this state
  std::vector<StoredMember> members;
  friend bool operator==(const StoredGroup&, const StoredGroup&) = default;
};

std::string offset_key(std::string_view group, std::string_view topic, PartitionIndex partition);
/// The beginning of the keys of all positions of a group, or of those in one topic.
std::string offset_prefix(std::string_view group);
std::string offset_prefix(std::string_view group, std::string_view topic);
std::string group_key(std::string_view group);
/// The beginning of the keys of all groups.
std::string group_prefix();
std::string all_offsets_prefix();

struct OffsetKey {
  std::string_view group, topic;
  PartitionIndex partition;
};
/// nullopt: the key is of another kind.
std::optional<OffsetKey> parse_offset_key(std::string_view key);
/// The group's id; nullopt: the key is of another kind.
std::optional<std::string_view> parse_group_key(std::string_view key);

std::string encode_offset(const CommittedOffset& offset);
std::vector<RecordHeader> offset_headers(const CommittedOffset& offset);
/// `headers` as they are encoded in the record. Errors: malformed, unsupported (version).
Result<CommittedOffset> decode_offset(std::string_view value, std::string_view headers);
/// The record of a group of either protocol has these after the failure of a member.
std::vector<RecordHeader> failure_headers();
bool has_failure_header(std::string_view headers);
std::string encode_group(const StoredGroup& group);
/// Errors: malformed, unsupported (version).
Result<StoredGroup> decode_group(std::string_view value);

}  // namespace sluice::broker
