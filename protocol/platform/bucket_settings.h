// Reads a bucket from the explicit settings of its topics (bucket_names.h). `Topic` is the library's TopicInfo. Pure.
// Owner: client/core/objects. The command line shares it.
#pragma once

#include <charconv>

#include "protocol/platform/bucket_names.h"

namespace sluice {

inline constexpr const char *kBucketSizeSetting = "retention.bytes", *kBucketTtlSetting = "retention.ms";
inline constexpr const char* kBucketLagSetting = "max.compaction.lag.ms";

/// Empty: it is not set.
template <class Topic>
std::string_view explicit_setting(const Topic& topic, std::string_view name) {
  for (const auto& setting : topic.settings)
    if (setting.name == name) return setting.value;
  return {};
}

template <class Topic>
std::int64_t positive_setting(const Topic& topic, std::string_view name, std::int64_t otherwise) {
  const std::string_view text = explicit_setting(topic, name);
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number > 0 ? number : otherwise;
}

/// A bucket exists if both its topics suit it.
template <class Topic>
bool suits_bucket(const Topic& topic) {
  const auto part = bucket_of_topic(topic.name);
  return part && explicit_setting(topic, "cleanup.policy") == "compact" &&
         (!part->is_index || topic.partitions.size() == 1);
}

/// Any topic may have such a name. The topic of an incomplete or changed bucket also has this setting.
template <class Topic>
bool was_made_for_bucket(const Topic& topic) {
  return bucket_of_topic(topic.name) && !explicit_setting(topic, kBucketLagSetting).empty();
}

template <class Topic>
std::uint64_t bucket_max_bytes(const Topic& data) {
  return static_cast<std::uint64_t>(positive_setting(data, kBucketSizeSetting, kDefaultBucketBytes));
}

/// 0 = for ever.
template <class Topic>
std::int64_t bucket_ttl_ms(const Topic& data) {
  return positive_setting(data, kBucketTtlSetting, 0);
}

}  // namespace sluice
