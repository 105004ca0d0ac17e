#include "broker/core/console/bucket_figures.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/console/figures.h"
#include "protocol/base/size_text.h"
#include "protocol/platform/bucket_settings.h"

namespace sluice::broker {
namespace {

constexpr double kNearlyFullBucket = 0.9;

/// A topic as clients get it, without the cluster's defaults. So both sides judge a bucket by the same rules.
struct ToldTopic {
  std::string_view name;
  std::span<const PartitionPlacement> partitions;
  std::vector<TopicSettingText> settings;
};

std::optional<ToldTopic> as_told(const TopicInfo* topic) {
  if (topic == nullptr || topic->phase != TopicPhase::live) return std::nullopt;
  ToldTopic told{topic->name, topic->partitions, describe_topic_settings(topic->settings)};
  std::erase_if(told.settings, [](const TopicSettingText& one) { return one.is_default; });
  return told;
}

std::optional<ToldTopic> topic_of_bucket(const TopicInfo* topic) {
  auto told = as_told(topic);
  return told && suits_bucket(*told) ? told : std::nullopt;
}

/// Returns the names of all buckets that have a topic.
std::set<std::string_view> bucket_names_in(const ClusterView& view) {
  std::set<std::string_view> names;
  for (auto topic = view.topics().lower_bound(kBucketTopicPrefix);
       topic != view.topics().end() && topic->first.starts_with(kBucketTopicPrefix); ++topic)
    if (const auto part = bucket_of_topic(topic->first)) names.insert(part->bucket);
  return names;
}

std::optional<BrokenBucket::Fault> fault_of_bucket_topic(const std::optional<ToldTopic>& topic) {
  using enum BrokenBucket::Fault;
  if (!topic) return missing;
  if (suits_bucket(*topic)) return std::nullopt;
  return explicit_setting(*topic, "cleanup.policy") == "compact" ? partitions : policy;
}

Problem broken_bucket(const BrokenBucket& bucket) {
  const auto with = [&](std::string_view fault, std::string advice) {
    return Problem{"bucket_broken",
                   Problem::Severity::warning,
                   fmt::format("bucket {} does not work, because its topic {} {}", bucket.name, bucket.topic, fault),
                   std::move(advice),
                   true,
                   "buckets",
                   bucket.name};
  };
  if (bucket.fault == BrokenBucket::Fault::policy)
    return with(
        "has another cleanup.policy",
        fmt::format("run `sluice topic alter {} --set cleanup.policy=compact` before retention deletes its records",
                    bucket.topic));
  if (bucket.fault == BrokenBucket::Fault::partitions)
    return with("has more than one partition",
                "remove both topics with `sluice topic delete`, and then create or restore the bucket");
  return with("is missing", fmt::format("run `sluice bucket delete {}`, and then create or restore it", bucket.name));
}

Problem nearly_full_bucket(const BucketFigures& bucket) {
  const std::string removal = bucket.name == kImageBucket
                                  ? "run `sluice image prune REPOSITORY --keep 20` and `sluice image collect --now`"
                                  : fmt::format("remove objects and run `sluice object collect {} --now`", bucket.name);
  return {"bucket_nearly_full",
          Problem::Severity::warning,
          fmt::format("bucket {} uses {} of its {}, and refuses uploads beyond that", bucket.name,
                      size_text(*bucket.bytes), size_text(bucket.max_bytes)),
          fmt::format("raise its size with `sluice bucket set {} --max-size SIZE`, or {}", bucket.name, removal),
          false,
          "buckets",
          bucket.name};
}

}  // namespace

std::optional<BucketFigures> bucket_in(const ClusterView& view, std::string_view name) {
  const auto data = topic_of_bucket(view.find(bucket_data_topic(name)));
  if (!data || !topic_of_bucket(view.find(bucket_index_topic(name)))) return std::nullopt;
  return BucketFigures{std::string(name), bucket_max_bytes(*data), positive_setting(*data, kBucketTtlSetting, -1)};
}

std::vector<BucketFigures> buckets_in(const ClusterView& view) {
  std::vector<BucketFigures> buckets;
  for (const std::string_view name : bucket_names_in(view))
    if (auto bucket = bucket_in(view, name)) buckets.push_back(std::move(*bucket));
  return buckets;
}

std::vector<BrokenBucket> broken_buckets_in(const ClusterView& view) {
  std::vector<BrokenBucket> broken;
  for (const std::string_view name : bucket_names_in(view)) {
    const std::string data_topic = bucket_data_topic(name), index_topic = bucket_index_topic(name);
    const auto data = as_told(view.find(data_topic)), index = as_told(view.find(index_topic));
    if (!(data && was_made_for_bucket(*data)) && !(index && was_made_for_bucket(*index))) continue;
    if (const auto of_data = fault_of_bucket_topic(data))
      broken.push_back({std::string(name), data_topic, index_topic, *of_data});
    else if (const auto of_index = fault_of_bucket_topic(index))
      broken.push_back({std::string(name), index_topic, data_topic, *of_index});
  }
  return broken;
}

std::optional<std::uint64_t> bytes_of_bucket(const Figures& figures, std::string_view name) {
  const TopicFigures* const data = figures.topic(bucket_data_topic(name));
  if (data == nullptr) return 0;
  return data->known ? std::optional(data->bytes) : std::nullopt;
}

std::vector<Problem> problems_of_buckets(const std::vector<BucketFigures>& buckets, const Access& rights,
                                         std::size_t most) {
  std::multimap<double, const BucketFigures*, std::greater<>> by_share;
  for (const BucketFigures& bucket : buckets) {
    const double share = static_cast<double>(bucket.bytes.value_or(0)) / static_cast<double>(bucket.max_bytes);
    if (share >= kNearlyFullBucket && may_see_topic(rights, bucket_data_topic(bucket.name)))
      by_share.emplace(share, &bucket);
  }
  std::vector<Problem> problems;
  for (const auto& [share, bucket] : by_share)
    if (problems.size() < most) problems.push_back(nearly_full_bucket(*bucket));
  if (by_share.size() > most)
    problems.push_back({"more_buckets", Problem::Severity::notice,
                        fmt::format("more than {} buckets are nearly full, and the others are left out", most),
                        "`sluice bucket list` shows the sizes of all", false, "buckets"});
  return problems;
}

std::vector<Problem> problems_of_broken_buckets(const Figures& figures, const Access& rights, std::size_t most) {
  std::vector<Problem> problems;
  for (const BrokenBucket& bucket : figures.broken_buckets) {
    const TopicFigures* const other = figures.topic(bucket.other_topic);
    if (bucket.fault == BrokenBucket::Fault::missing && (other == nullptr || other->bytes == 0)) continue;
    if (problems.size() < most && may_see_topic(rights, bucket.topic)) problems.push_back(broken_bucket(bucket));
  }
  return problems;
}

}  // namespace sluice::broker
