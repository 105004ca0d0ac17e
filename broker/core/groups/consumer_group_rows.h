// The records of groups whose partitions the broker assigns.
//
//   group   key  i16 100, group                value  ConsumerGroupRow  (consumer_group.proto). Header as in group_rows.h
//   member  key  i16 101, group, member id     value  ConsumerMemberRow
//   mute    key  i16 102, group                value  one byte, 1. A group of either protocol may have this record
//   queue   key  i16 103, queue                value  ShareGroupRow. It claims the name
//   sharer  key  i16 104, queue, member id     value  ShareMemberRow
//   losses  key  i16 105, group                value  GroupLossesRow, for either protocol. From level 3 on
//
// Texts have an i16 length before them. Kafka's tools skip the versions of keys that they don't know. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/groups/assignors.h"
#include "broker/core/groups/group_members.h"
#include "protocol/base/error.h"

namespace sluice::broker {

struct StoredConsumerGroup {
  std::int32_t epoch = 0;
  std::int32_t target_epoch = 0;
  std::int64_t empty_ms = -1;   ///< when its last member was gone
  std::int64_t created_ms = 0;  ///< 0: not known, or it had positions before
  friend bool operator==(const StoredConsumerGroup&, const StoredConsumerGroup&) = default;
};
struct StoredConsumer {
  std::string id;
  std::optional<std::string> instance, rack;
  std::string client_id, client_host;
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;
  Millis session_timeout{0}, rebalance_timeout{0};
  std::vector<std::string> topics;  ///< ascending
  std::string expression, assignor;
  std::string user;  ///< as in ConsumerBeat
  Partitions assigned, revoking, target;
  std::vector<GroupProtocol> protocols;  ///< of a member of the classic protocol; others have none
  bool reconnects = false;               ///< it has no instance, and finds a new coordinator at once
  friend bool operator==(const StoredConsumer&, const StoredConsumer&) = default;
};
/// The deleted records that a group's commits have passed.
struct StoredLosses {
  std::uint64_t total = 0;
  std::uint64_t recent = 0;  ///< since the last hour without a loss
  std::string topic = {};    ///< of the latest ones
  std::int64_t latest_ms = 0;
};

std::string consumer_group_key(std::string_view group);
std::string consumer_key(std::string_view group, std::string_view member);
/// The beginning of the keys of a group's members, and of the keys of all groups.
std::string consumer_prefix(std::string_view group);
std::string consumer_groups_prefix();
/// The group's id; nullopt: the key is of another kind.
std::optional<std::string> parse_consumer_group_key(std::string_view key);
std::string mute_key(std::string_view group);
std::optional<std::string> parse_mute_key(std::string_view key);
std::string losses_key(std::string_view group);
std::string all_losses_prefix();
std::optional<std::string> parse_losses_key(std::string_view key);
std::string share_group_key(std::string_view queue);
std::string share_groups_prefix();
std::optional<std::string> parse_share_group_key(std::string_view key);
/// Without a member, it is the beginning of the keys of all members.
std::string share_member_key(std::string_view queue, std::optional<std::string_view> member);

std::string encode_consumer_group(const StoredConsumerGroup& group);
std::string encode_consumer(const StoredConsumer& member);
/// Errors: malformed.
Result<StoredConsumerGroup> decode_consumer_group(std::string_view value);
/// `key` has the member's id. Errors: malformed.
Result<StoredConsumer> decode_consumer(std::string_view key, std::string_view value);
std::string encode_losses(const StoredLosses& losses);
/// Errors: malformed.
Result<StoredLosses> decode_losses(std::string_view value);

}  // namespace sluice::broker
