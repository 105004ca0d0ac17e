// Converts settings and ids to and from their stored form; see stored_values.h.
#include "broker/core/stored_values.h"

#include <fmt/format.h>

#include <cstring>

#include "broker/core/topics/topic_settings.pb.h"

namespace sluice::broker {

void store_settings(const TopicSettings& settings, pb::TopicSettings& into) {
  into.set_retention_ms(settings.retention_ms);
  into.set_retention_bytes(settings.retention_bytes);
  into.set_segment_bytes(settings.segment_bytes);
  into.set_max_message_bytes(settings.max_message_bytes);
  into.set_log_append_time(settings.log_append_time);
  into.set_in_memory(settings.storage == TopicStorage::memory);
  into.set_needs_two_replicas(settings.needs_two_replicas);
  into.set_given(settings.given);
  into.set_grown_to(settings.grown_to);
  into.set_timestamp_before_ms(static_cast<std::uint64_t>(settings.timestamp_before_ms));
  into.set_timestamp_after_ms(static_cast<std::uint64_t>(settings.timestamp_after_ms));
  into.set_segment_ms(static_cast<std::uint64_t>(settings.segment_ms));
  into.clear_kept();
  for (const auto& [name, value] : settings.kept) {
    pb::TopicSettings::Kept& kept = *into.add_kept();
    kept.set_name(name);
    kept.set_value(value);
  }
  into.clear_inherited();
  for (const auto& [name, value] : settings.inherited) {
    pb::TopicSettings::Kept& inherited = *into.add_inherited();
    inherited.set_name(name);
    inherited.set_value(value);
  }
  into.clear_compaction();
  if (!settings.compacts()) return;
  pb::TopicSettings::Compaction& compaction = *into.mutable_compaction();
  compaction.set_deletes(settings.deletes());
  compaction.set_delete_retention_ms(settings.compaction.delete_retention_ms);
  compaction.set_min_lag_ms(settings.compaction.min_lag_ms);
  compaction.set_max_lag_ms(settings.compaction.max_lag_ms);
  compaction.set_roll_ms(settings.compaction.roll_ms);
  compaction.set_dirty_ppm(settings.compaction.dirty_ppm);
}

Result<TopicSettings> load_settings(const pb::TopicSettings& from) {
  TopicSettings settings;
  if (from.has_retention_ms()) settings.retention_ms = from.retention_ms();
  if (from.has_retention_bytes()) settings.retention_bytes = from.retention_bytes();
  if (from.has_segment_bytes()) settings.segment_bytes = from.segment_bytes();
  if (from.has_max_message_bytes()) settings.max_message_bytes = from.max_message_bytes();
  if (from.has_log_append_time()) settings.log_append_time = from.log_append_time();
  settings.storage = from.in_memory() ? TopicStorage::memory : TopicStorage::log;
  settings.needs_two_replicas = from.needs_two_replicas();
  settings.given = from.given();
  settings.grown_to = from.grown_to();
  if (from.has_timestamp_before_ms())
    settings.timestamp_before_ms = static_cast<std::int64_t>(from.timestamp_before_ms());
  if (from.has_timestamp_after_ms()) settings.timestamp_after_ms = static_cast<std::int64_t>(from.timestamp_after_ms());
  if (from.has_segment_ms()) settings.segment_ms = static_cast<std::int64_t>(from.segment_ms());
  for (const pb::TopicSettings::Kept& kept : from.kept()) settings.kept.emplace_back(kept.name(), kept.value());
  for (const pb::TopicSettings::Kept& one : from.inherited()) settings.inherited.emplace(one.name(), one.value());
  if (from.has_compaction()) {
    const pb::TopicSettings::Compaction& stored = from.compaction();
    settings.cleanup = stored.deletes() ? CleanupPolicy::both : CleanupPolicy::compacts;
    settings.compaction = {stored.delete_retention_ms(), stored.min_lag_ms(), stored.max_lag_ms(), stored.roll_ms(),
                           stored.dirty_ppm()};
  }
  if (auto ok = check_topic_settings(settings); !ok) {
    return fail(Errc::malformed, "stored topic settings: " + ok.error().message);
  }
  return settings;
}

std::string store_topic_id(const TopicId& id) {
  return {reinterpret_cast<const char*>(id.bytes.data()), id.bytes.size()};
}

Result<TopicId> load_topic_id(std::string_view bytes) {
  TopicId id;
  if (bytes.size() != id.bytes.size()) {
    return fail(Errc::malformed, fmt::format("a stored topic id has {} bytes instead of 16", bytes.size()));
  }
  std::memcpy(id.bytes.data(), bytes.data(), bytes.size());
  if (id.is_zero()) return fail(Errc::malformed, "a stored topic id is all zero");
  return id;
}

}  // namespace sluice::broker
