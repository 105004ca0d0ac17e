#include "broker/core/queues/queue_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/queues/queue_rows.pb.h"
#include "broker/core/queues/queue_settings.h"
#include "broker/core/stored_values.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {
constexpr std::string_view kQueueKeys = "queue/", kTieKeys = "queue_topic/";
constexpr std::size_t kLongestQueueName = 255;
}  // namespace

Result<void> check_queue_name(std::string_view name) {
  if (name.empty() || name.size() > kLongestQueueName || !is_utf8(name) ||
      std::ranges::any_of(name, [](unsigned char c) { return c < ' ' || c == 0x7f; }))
    return fail(
        Errc::invalid_group,
        fmt::format("a queue's name is UTF-8 text of 1 to {} bytes without control characters", kLongestQueueName));
  return {};
}

Error no_queue_named(std::string_view name) {
  if (auto valid = check_queue_name(name); !valid) return {Errc::unknown_queue, valid.error().message};
  return {Errc::unknown_queue, fmt::format("there is no queue '{}'", name)};
}

std::string queue_row_key(std::string_view name) { return std::string(kQueueKeys).append(name); }

std::optional<std::string_view> queue_of_row(std::string_view key) {
  return key.starts_with(kQueueKeys) ? std::optional(key.substr(kQueueKeys.size())) : std::nullopt;
}

std::string encode_queue_row(const QueueDefinition& queue) {
  pb::QueueRow row;
  row.set_id(queue.id.value);
  row.set_phase(static_cast<std::uint32_t>(queue.phase));
  row.set_made_by_kafka(queue.made_by == WorkerKind::kafka);
  row.set_awaits_topic(queue.awaits_topic);
  row.set_after_topics(queue.after_topics);
  row.set_left_topics(queue.left_topics);
  for (const std::string& topic : queue.deleted_topics) row.add_deleted_topics(topic);
  for (const auto& [name, value] : queue.given) {
    auto& setting = *row.add_settings();
    setting.set_name(name);
    setting.set_value(value);
  }
  return serialized(row);
}

Result<QueueDefinition> decode_queue_row(std::string_view name, std::string_view value) {
  pb::QueueRow row;
  if (!check_queue_name(name) || !row.ParseFromString(value) ||
      row.phase() > static_cast<std::uint32_t>(QueuePhase::deleting) || (row.phase() == 0) != (row.id() == 0))
    return fail(Errc::malformed, "a queue's row has a wrong name, id or phase");
  QueueDefinition queue{std::string(name), QueueId(row.id()), static_cast<QueuePhase>(row.phase()),
                        row.made_by_kafka() ? WorkerKind::kafka : WorkerKind::native, row.awaits_topic()};
  queue.after_topics = row.after_topics();
  queue.left_topics = row.left_topics();
  for (const std::string& topic : row.deleted_topics()) queue.deleted_topics.push_back(topic);
  for (const auto& setting : row.settings()) queue.given[setting.name()] = setting.value();
  if (auto derived = derive_queue_rules(queue); !derived)
    return fail(Errc::malformed, fmt::format("the row of queue '{}': {}", name, derived.error().message));
  return queue;
}

std::string tie_row_key(const TieKey& key) { return fmt::format("{}{}/{}", kTieKeys, key.topic, key.queue); }

/// A queue's name may have slashes, unlike a topic's.
std::optional<TieKey> tie_of_row(std::string_view key) {
  if (!key.starts_with(kTieKeys)) return std::nullopt;
  key.remove_prefix(kTieKeys.size());
  const std::size_t slash = key.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  return TieKey{key.substr(slash + 1), key.substr(0, slash)};
}

std::string encode_tie_row(const QueueTie& tie) {
  pb::QueueTopicRow row;
  row.set_topic_id(store_topic_id(tie.topic));
  row.set_phase(static_cast<std::uint32_t>(tie.phase));
  row.set_from_start(tie.from_start);
  return serialized(row);
}

Result<QueueTie> decode_tie_row(std::string_view value) {
  pb::QueueTopicRow row;
  if (!row.ParseFromString(value) || row.phase() > static_cast<std::uint32_t>(QueueTie::Phase::detaching))
    return fail(Errc::malformed, "the row of a queue's topic can't be read");
  return load_topic_id(row.topic_id()).map([&](const TopicId& id) {
    return QueueTie{id, static_cast<QueueTie::Phase>(row.phase()), row.from_start()};
  });
}

}  // namespace sluice::broker
