// The rows of `_cluster`: keys, values, and the rules for topic names. cluster_view.h
// declares them. Rows come from disk and from peers, so every value is checked.
#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "broker/core/cluster/cluster.pb.h"
#include "broker/core/cluster/cluster_view.h"
#include "broker/core/commands.h"
#include "broker/core/stored_values.h"
#include "protocol/platform/reserved_topics.h"

namespace sluice::broker {
namespace {

template <class Message>
Result<Message> parse(std::string_view what, std::string_view value) {
  Message message;
  if (value.size() > std::numeric_limits<std::int32_t>::max() ||
      !message.ParseFromArray(value.data(), static_cast<int>(value.size()))) {
    return fail(Errc::malformed,
                fmt::format("the value of {}, {} bytes, is not the message of its kind", what, value.size()));
  }
  return message;
}

bool legal_in_name(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
}

void store_placement(const PartitionPlacement& placement, pb::PartitionPlacement& into) {
  into.set_group(placement.group.value);
  into.set_epoch_base(placement.epoch_base.value);
}

template <class Stored>
Result<void> load_placements(const Stored& from, std::vector<PartitionPlacement>& into) {
  into.reserve(static_cast<std::size_t>(from.size()));
  for (const pb::PartitionPlacement& stored : from) {
    if (stored.epoch_base() < 0)
      return fail(Errc::malformed, fmt::format("epoch base {} is negative", stored.epoch_base()));
    into.push_back({RaftGroupId(stored.group()), LeaderEpoch(stored.epoch_base())});
  }
  return {};
}

/// The rules that also hold for internal topics.
Result<void> check_any_topic_name(std::string_view name) {
  if (name.empty()) return fail(Errc::invalid_topic, "a topic's name can't be empty");
  if (name.size() > kMaxTopicNameSize) {
    return fail(Errc::invalid_topic,
                fmt::format("a topic's name of {} characters is longer than {}", name.size(), kMaxTopicNameSize));
  }
  if (name == "." || name == "..") return fail(Errc::invalid_topic, fmt::format("a topic can't be called '{}'", name));
  if (!std::all_of(name.begin(), name.end(), legal_in_name)) {
    return fail(Errc::invalid_topic,
                "a topic's name consists of the letters a-z and A-Z, digits, '.', '_' and '-' alone");
  }
  return {};
}

}  // namespace

bool is_reserved_topic_name(std::string_view name) {
  return name.starts_with('_') && std::ranges::find(kReservedTopics, name) != std::end(kReservedTopics);
}

Result<void> check_topic_name(std::string_view name) {
  if (auto ok = check_any_topic_name(name); !ok) return ok;
  if (is_reserved_topic_name(name))
    return fail(Errc::invalid_topic, fmt::format("topic '{}': this name belongs to the broker", name));
  return {};
}

std::string topic_row_key(std::string_view name) { return "topic/" + std::string(name); }

std::optional<std::string_view> topic_of_row(std::string_view key) {
  constexpr std::string_view kPrefix = "topic/";
  if (!key.starts_with(kPrefix)) return std::nullopt;
  return key.substr(kPrefix.size());
}

std::string encode_topic_row(const TopicInfo& topic) {
  pb::TopicRow row;
  row.set_id(store_topic_id(topic.id));
  row.set_phase(static_cast<std::uint32_t>(topic.phase));
  row.set_internal(topic.internal);
  row.set_replication_factor(topic.replication_factor);
  store_settings(topic.settings, *row.mutable_settings());
  for (const PartitionPlacement& placement : topic.partitions) store_placement(placement, *row.add_partitions());
  for (const PartitionPlacement& placement : topic.growing) store_placement(placement, *row.add_growing());
  row.set_altering(topic.altering);
  for (const Offset offset : topic.first_offsets) row.add_first_offsets(offset.value);
  row.set_after_queues(topic.after_queues);
  row.set_after_epoch(topic.after_epoch);
  return serialized(row);
}

Result<TopicInfo> decode_topic_row(std::string_view name, std::string_view value) {
  if (auto ok = check_any_topic_name(name); !ok) return fail(Errc::malformed, "a topic's row: " + ok.error().message);
  const auto broken = [&](std::string_view what) {
    return fail(Errc::malformed, fmt::format("the row of topic {}: {}", name, what));
  };
  const Result<pb::TopicRow> row = parse<pb::TopicRow>("a topic's row", value);
  if (!row) return broken(row.error().message);
  TopicInfo topic;
  topic.name = name;
  const Result<TopicId> id = load_topic_id(row->id());
  if (!id) return broken(id.error().message);
  topic.id = *id;
  if (row->phase() < static_cast<std::uint32_t>(TopicPhase::creating) ||
      row->phase() > static_cast<std::uint32_t>(TopicPhase::deleting)) {
    return broken(fmt::format("there is no phase {}", row->phase()));
  }
  topic.phase = static_cast<TopicPhase>(row->phase());
  topic.internal = row->internal();
  if (row->replication_factor() < 1 || row->replication_factor() > std::numeric_limits<std::int16_t>::max()) {
    return broken(fmt::format("replication factor {}", row->replication_factor()));
  }
  topic.replication_factor = static_cast<std::int16_t>(row->replication_factor());
  const Result<TopicSettings> settings = load_settings(row->settings());
  if (!settings) return broken(settings.error().message);
  topic.settings = *settings;
  const auto count = static_cast<std::size_t>(row->partitions_size()) + static_cast<std::size_t>(row->growing_size());
  if (count > kMaxPartitionsOfTopic)
    return broken(fmt::format("{} partitions are more than {}", count, kMaxPartitionsOfTopic));
  if (auto ok = load_placements(row->partitions(), topic.partitions); !ok) return broken(ok.error().message);
  if (auto ok = load_placements(row->growing(), topic.growing); !ok) return broken(ok.error().message);
  topic.altering = row->altering();
  topic.after_queues = row->after_queues();
  topic.after_epoch = row->after_epoch();
  if (topic.phase != TopicPhase::live && (!topic.growing.empty() || topic.altering))
    return broken("a topic that is not live changes");
  if (row->first_offsets_size() != 0 &&
      (topic.phase != TopicPhase::creating || row->first_offsets_size() != row->partitions_size()))
    return broken(fmt::format("{} first offsets for {} partitions", row->first_offsets_size(), row->partitions_size()));
  topic.first_offsets.reserve(static_cast<std::size_t>(row->first_offsets_size()));
  for (const std::int64_t offset : row->first_offsets()) {
    if (!may_begin_at(offset)) return broken(fmt::format("a partition can't begin at offset {}", offset));
    topic.first_offsets.emplace_back(offset);
  }
  return topic;
}

std::string node_row_key(NodeId id) { return fmt::format("node/{}", id.value); }

std::string encode_node_row(const NodeInfo& node) {
  pb::NodeRow row;
  row.set_id(node.id.value);
  row.set_kafka_host(node.kafka_host);
  row.set_kafka_port(static_cast<std::uint32_t>(node.kafka_port));
  row.set_native_host(node.native_host);
  row.set_native_port(static_cast<std::uint32_t>(node.native_port));
  row.set_peer_host(node.peer_host);
  row.set_peer_port(static_cast<std::uint32_t>(node.peer_port));
  row.set_shards(node.shards);
  row.set_instance(node.instance);
  row.set_max_batch_bytes(node.max_batch_bytes);
  row.set_state(static_cast<std::uint32_t>(node.state));
  row.set_drained(node.drained);
  row.set_level(node.level);
  row.set_level_due_ms(node.level_due_ms);
  row.set_name(node.name);
  row.set_telemetry_bytes(node.telemetry_bytes);
  row.set_zone(node.zone);
  return serialized(row);
}

Result<NodeInfo> decode_node_row(std::string_view value) {
  constexpr std::size_t kMaxHostSize = 255;
  const Result<pb::NodeRow> row = parse<pb::NodeRow>("a node's row", value);
  if (!row) return fail(row.error());
  const auto wrong = [](const std::string& host, std::uint32_t port) {
    return port > 65535 || host.size() > kMaxHostSize;
  };
  if (row->id() < 1 || wrong(row->kafka_host(), row->kafka_port()) || wrong(row->native_host(), row->native_port())) {
    return fail(Errc::malformed, fmt::format("a node's row: id {}, hosts of {} and {} characters, ports {} and {}",
                                             row->id(), row->kafka_host().size(), row->native_host().size(),
                                             row->kafka_port(), row->native_port()));
  }
  if (wrong(row->peer_host(), row->peer_port()) || row->instance().size() > kMaxHostSize ||
      row->shards() > kMostShards || (row->peer_port() != 0 && row->shards() == 0) ||
      row->state() > static_cast<std::uint32_t>(NodeState::removed))
    return fail(Errc::malformed,
                fmt::format("the row of node {} has a wrong peer address, shards or state", row->id()));
  return NodeInfo{NodeId(row->id()),
                  row->kafka_host(),
                  static_cast<int>(row->kafka_port()),
                  row->native_host(),
                  static_cast<int>(row->native_port()),
                  row->peer_host(),
                  static_cast<int>(row->peer_port()),
                  row->shards(),
                  row->instance(),
                  row->max_batch_bytes(),
                  static_cast<NodeState>(row->state()),
                  row->drained(),
                  row->level(),
                  row->level_due_ms(),
                  row->name().substr(0, kMaxHostSize),
                  row->telemetry_bytes(),
                  row->zone().substr(0, kMaxHostSize)};
}

std::string group_row_key(RaftGroupId group) { return fmt::format("{}{}", kGroupRowKeys, group.value); }

std::string encode_group_row(const GroupRow& row) {
  pb::GroupRow stored;
  for (const NodeId node : row.members) stored.add_members(node.value);
  stored.set_preferred(row.preferred.value);
  stored.set_first(row.first);
  stored.set_reason(static_cast<std::uint32_t>(row.reason));
  stored.set_from(row.from.value);
  stored.set_to(row.to.value);
  stored.set_moved_ms(row.moved_ms);
  stored.set_preferred_ms(row.preferred_ms);
  if (row.restart) {
    pb::GroupRow::Restart& restart = *stored.mutable_restart();
    restart.set_closed(row.restart->is_closed);
    restart.set_source(row.restart->source.value);
    restart.set_from(static_cast<std::uint32_t>(row.restart->from));
    restart.set_term(row.restart->term.value);
    restart.set_series(row.restart->series);
    restart.set_part(row.restart->part);
  }
  return serialized(stored);
}

Result<GroupRow> decode_group_row(std::string_view value) {
  const Result<pb::GroupRow> stored = parse<pb::GroupRow>("a group's row", value);
  if (!stored) return fail(stored.error());
  const bool knows_reason = stored->reason() <= static_cast<std::uint32_t>(MoveReason::bytes);
  GroupRow row{{},
               NodeId(stored->preferred()),
               stored->first(),
               knows_reason ? static_cast<MoveReason>(stored->reason()) : MoveReason::none,
               NodeId(stored->from()),
               NodeId(stored->to()),
               stored->moved_ms(),
               stored->preferred_ms()};
  if (const auto& restart = stored->restart(); stored->has_restart())
    row.restart = {restart.closed(),     NodeId(restart.source()), static_cast<GroupRestart::From>(restart.from()),
                   Term(restart.term()), restart.series(),         restart.part()};
  for (const std::int32_t node : stored->members()) {
    if (node <= (row.members.empty() ? 0 : row.members.back().value) || row.members.size() == kMostControllerVoters)
      return fail(Errc::malformed, "a group's row has too many members, or they do not ascend");
    row.members.emplace_back(node);
  }
  if (!row.names(row.preferred) || (row.first && row.members.size() != kMostVoters))
    return fail(Errc::malformed, "a group's row lacks its preferred leader or a founder");
  return row;
}

std::string encode_number_row(std::int64_t value) {
  pb::NumberRow row;
  row.set_value(value);
  return serialized(row);
}

Result<std::int64_t> decode_number_row(std::string_view value) {
  const Result<pb::NumberRow> row = parse<pb::NumberRow>("a number's row", value);
  if (!row) return fail(row.error());
  if (!row->has_value() || row->value() < 0)
    return fail(Errc::malformed, "a number's row holds none, or a negative one");
  return row->value();
}

Result<std::uint32_t> decode_level_row(std::string_view value) {
  const std::int64_t level = decode_number_row(value).value_or(0);
  if (level < 1 || level > INT32_MAX) return fail(Errc::malformed, "the row `level` holds no level");
  return static_cast<std::uint32_t>(level);
}

}  // namespace sluice::broker
