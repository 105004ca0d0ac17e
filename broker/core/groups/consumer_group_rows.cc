#include "broker/core/groups/consumer_group_rows.h"

#include <algorithm>
#include <limits>

#include "broker/core/groups/consumer_group.pb.h"
#include "broker/core/stored_values.h"
#include "protocol/base/bytes.h"

namespace sluice::broker {
namespace {

constexpr std::int16_t kConsumerGroupKey = 100, kConsumerKey = 101, kMuteKey = 102, kShareGroupKey = 103,
                       kShareMemberKey = 104, kLossesKey = 105;

std::string key_with(std::int16_t version, std::string_view group, std::optional<std::string_view> member = {}) {
  ByteWriter out;
  out.be(version);
  for (const auto& text : {std::optional(group), member}) {
    if (!text) continue;
    out.be(static_cast<std::int16_t>(text->size()));
    out.raw(as_bytes(*text));
  }
  return std::string(as_text(out.span()));
}

std::string take_key_text(ByteReader& in) {
  const auto size = in.be<std::int16_t>();
  if (size < 0) in.fail();
  return std::string(as_text(in.take(size < 0 ? 0 : static_cast<std::size_t>(size))));
}

std::optional<std::string> group_in_key(std::int16_t version, std::string_view key) {
  ByteReader in(as_bytes(key));
  if (in.be<std::int16_t>() != version) return std::nullopt;
  std::string group = take_key_text(in);
  return in.failed() ? std::nullopt : std::optional(std::move(group));
}

template <class Stored>
void store_partitions(const Partitions& from, Stored& into) {
  const TopicId* topic = nullptr;
  pb::GroupPartitions* of_topic = nullptr;
  for (const PartitionId& partition : from) {
    if (topic == nullptr || *topic != partition.topic) {
      of_topic = into.Add();
      of_topic->set_topic_id(store_topic_id(partition.topic));
    }
    topic = &partition.topic;
    of_topic->add_partitions(partition.index.value);
  }
}

template <class Stored>
bool load_partitions(const Stored& from, Partitions& into) {
  for (const pb::GroupPartitions& topic : from) {
    const auto id = load_topic_id(topic.topic_id());
    if (!id) return false;
    for (const std::int32_t index : topic.partitions()) into.push_back({*id, PartitionIndex(index)});
  }
  std::ranges::sort(into);
  return true;
}

template <class Message>
bool parse(std::string_view value, Message& message) {
  return value.size() <= std::numeric_limits<std::int32_t>::max() &&
         message.ParseFromArray(value.data(), static_cast<int>(value.size()));
}

}  // namespace

std::string consumer_group_key(std::string_view group) { return key_with(kConsumerGroupKey, group); }
std::string consumer_key(std::string_view group, std::string_view member) {
  return key_with(kConsumerKey, group, member);
}
std::string consumer_prefix(std::string_view group) { return key_with(kConsumerKey, group); }
std::string consumer_groups_prefix() { return {'\0', static_cast<char>(kConsumerGroupKey)}; }

std::optional<std::string> parse_consumer_group_key(std::string_view key) {
  return group_in_key(kConsumerGroupKey, key);
}
std::string mute_key(std::string_view group) { return key_with(kMuteKey, group); }
std::optional<std::string> parse_mute_key(std::string_view key) { return group_in_key(kMuteKey, key); }
std::string losses_key(std::string_view group) { return key_with(kLossesKey, group); }
std::string all_losses_prefix() { return {'\0', static_cast<char>(kLossesKey)}; }
std::optional<std::string> parse_losses_key(std::string_view key) { return group_in_key(kLossesKey, key); }
std::string share_group_key(std::string_view queue) { return key_with(kShareGroupKey, queue); }
std::string share_groups_prefix() { return {'\0', static_cast<char>(kShareGroupKey)}; }
std::optional<std::string> parse_share_group_key(std::string_view key) { return group_in_key(kShareGroupKey, key); }
std::string share_member_key(std::string_view queue, std::optional<std::string_view> member) {
  return key_with(kShareMemberKey, queue, member);
}

std::string encode_consumer_group(const StoredConsumerGroup& group) {
  pb::ConsumerGroupRow row;
  row.set_epoch(group.epoch);
  row.set_target_epoch(group.target_epoch);
  row.set_empty_ms(group.empty_ms);
  row.set_created_ms(group.created_ms);
  return serialized(row);
}

Result<StoredConsumerGroup> decode_consumer_group(std::string_view value) {
  pb::ConsumerGroupRow row;
  if (!parse(value, row)) return fail(Errc::malformed, "a stored consumer group can't be read");
  return StoredConsumerGroup{row.epoch(), row.target_epoch(), row.empty_ms(), row.created_ms()};
}

std::string encode_losses(const StoredLosses& losses) {
  pb::GroupLossesRow row;
  row.set_total(losses.total);
  row.set_recent(losses.recent);
  row.set_topic(losses.topic);
  row.set_latest_ms(losses.latest_ms);
  return serialized(row);
}

Result<StoredLosses> decode_losses(std::string_view value) {
  pb::GroupLossesRow row;
  if (!parse(value, row) || row.latest_ms() < 0)
    return fail(Errc::malformed, "the stored losses of a consumer group can't be read");
  return StoredLosses{row.total(), row.recent(), row.topic(), row.latest_ms()};
}

std::string encode_consumer(const StoredConsumer& member) {
  pb::ConsumerMemberRow row;
  if (member.instance) row.set_instance(*member.instance);
  if (member.rack) row.set_rack(*member.rack);
  row.set_client_id(member.client_id);
  row.set_client_host(member.client_host);
  row.set_epoch(member.epoch);
  row.set_previous_epoch(member.previous_epoch);
  row.set_session_timeout_ms(member.session_timeout.count());
  row.set_rebalance_timeout_ms(member.rebalance_timeout.count());
  for (const std::string& topic : member.topics) row.add_topics(topic);
  row.set_expression(member.expression);
  row.set_user(member.user);
  row.set_reconnects(member.reconnects);
  row.set_assignor(member.assignor);
  store_partitions(member.assigned, *row.mutable_assigned());
  store_partitions(member.revoking, *row.mutable_revoking());
  store_partitions(member.target, *row.mutable_target());
  for (const GroupProtocol& protocol : member.protocols) {
    auto& to = *row.add_protocols();
    to.set_name(protocol.name);
    to.set_metadata(protocol.metadata);
  }
  return serialized(row);
}

Result<StoredConsumer> decode_consumer(std::string_view key, std::string_view value) {
  pb::ConsumerMemberRow row;
  StoredConsumer member;
  ByteReader in(as_bytes(key));
  const auto version = in.be<std::int16_t>();
  take_key_text(in);
  member.id = take_key_text(in);
  if (in.failed() || version != kConsumerKey || !parse(value, row) ||
      !load_partitions(row.assigned(), member.assigned) || !load_partitions(row.revoking(), member.revoking) ||
      !load_partitions(row.target(), member.target))
    return fail(Errc::malformed, "a stored member of a consumer group can't be read");
  if (row.has_instance()) member.instance = row.instance();
  if (row.has_rack()) member.rack = row.rack();
  member.client_id = row.client_id();
  member.client_host = row.client_host();
  member.epoch = row.epoch();
  member.previous_epoch = row.previous_epoch();
  member.session_timeout = Millis(row.session_timeout_ms());
  member.rebalance_timeout = Millis(row.rebalance_timeout_ms());
  member.topics.assign(row.topics().begin(), row.topics().end());
  std::ranges::sort(member.topics);
  member.expression = row.expression();
  member.user = row.user();
  member.reconnects = row.reconnects();
  member.assignor = row.assignor();
  for (const auto& protocol : row.protocols()) member.protocols.push_back({protocol.name(), protocol.metadata()});
  return member;
}

}  // namespace sluice::broker
