#include "broker/core/topics/telemetry_share.h"

#include <algorithm>
#include <bit>

namespace sluice::broker {
namespace {

// client/telemetry/topics.cc has the same names and sizes.
constexpr std::string_view kOtlpLogs = "otlp_logs.", kOtlpSpans = "otlp_spans", kOtlpMetrics = "otlp_metrics";
constexpr std::uint64_t kFullRetention = 256U << 20, kSpanPartitions = 16;

/// A partition of spans keeps a quarter of what the others keep.
std::uint64_t retention_at(std::uint64_t step_bytes, std::string_view topic) {
  return std::max(topic == kOtlpSpans ? step_bytes / 4 : step_bytes, kLeastTelemetryRetention);
}

std::uint64_t most_shares(const TelemetryPartitions& present, std::uint64_t budget_bytes, bool for_logs) {
  const std::uint64_t most = budget_bytes / share_for(kLeastTelemetryRetention);
  const std::uint64_t to_come = (present.spans == 0 ? kSpanPartitions : 0) + (present.metrics == 0 ? 1 : 0);
  // On a tiny disk, that room would leave too little for logs.
  return most - (for_logs && 2 * to_come <= most ? to_come : 0);
}

}  // namespace

bool is_log_topic(std::string_view name) { return name.starts_with(kOtlpLogs); }

bool is_telemetry_topic(std::string_view name) {
  return is_log_topic(name) || name == kOtlpSpans || name == kOtlpMetrics;
}

bool lacks_telemetry_size(const TopicInfo& topic) {
  return is_telemetry_topic(topic.name) && topic.settings.storage == TopicStorage::log &&
         (topic.settings.retention_bytes < 0 || !topic.settings.deletes());
}

std::int32_t usual_telemetry_partitions(std::string_view topic) { return topic == kOtlpSpans ? kSpanPartitions : 1; }

AskedSettings with_telemetry_settings(std::string_view topic, AskedSettings asked) {
  // A restore fills a topic without a size, and then takes that setting away. A share would delete its records.
  if (!is_telemetry_topic(topic) || std::ranges::count(asked, AskedSettings::value_type("retention.bytes", "-1")) > 0)
    return asked;
  for (const auto& [name, value] : asked)
    if (TopicSettings one; name == "storage" && set_topic_setting(one, name, value) && one.storage != TopicStorage::log)
      return asked;
  const std::uint64_t full = retention_at(kFullRetention, topic);
  const AskedSettings sizes{{"retention.bytes", std::to_string(full)}, {"segment.bytes", std::to_string(full / 8)}};
  if (std::ranges::all_of(sizes, [&](const auto& size) { return std::ranges::count(asked, size) > 0; }))
    for (const auto& size : sizes) std::erase(asked, size);
  asked.insert(asked.begin(), {{"retention.bytes", std::string(kShareValue)},
                               {"retention.ms", "259200000"},
                               {"cleanup.policy", "delete"},
                               {"message.timestamp.type", "LogAppendTime"}});
  return asked;
}

std::uint64_t telemetry_budget(const ClusterView& view, NodeId self, std::uint64_t own_bytes) {
  std::uint64_t least = own_bytes;
  for (const auto& [id, node] : view.node_rows())
    if (node.state != NodeState::removed && node.telemetry_bytes != 0 && (id != self || own_bytes == 0))
      least = least == 0 ? node.telemetry_bytes : std::min(least, node.telemetry_bytes);
  // Some file systems tell no size.
  constexpr std::uint64_t kWithoutDiskSize = 1U << 30;
  return least == 0 ? kWithoutDiskSize : least;
}

TelemetryPartitions TelemetryPartitions::of(const ClusterView& view) {
  TelemetryPartitions partitions;
  for (auto at = view.topics().lower_bound(kOtlpLogs); at != view.topics().end() && at->first <= kOtlpSpans; ++at)
    if (at->second.settings.has_share()) partitions.add(at->first, at->second.partitions.size());
  return partitions;
}

void TelemetryPartitions::add(std::string_view topic, std::uint64_t count) {
  (topic == kOtlpSpans ? spans : topic == kOtlpMetrics ? metrics : logs) += count;
}

bool TelemetryPartitions::fit(std::uint64_t budget_bytes, std::string_view newest) const {
  return all() <= most_shares(*this, budget_bytes, is_log_topic(newest));
}

std::uint64_t TelemetryPartitions::free_shares(std::uint64_t budget_bytes, bool for_logs) const {
  return std::max(most_shares(*this, budget_bytes, for_logs), all()) - all();
}

bool TelemetryPartitions::use_up(std::uint64_t budget_bytes) const {
  return all() > 0 && budget_bytes > 0 && free_shares(budget_bytes, true) == 0;
}

std::uint64_t TelemetryPartitions::retention_of(std::string_view topic, std::uint64_t budget_bytes) const {
  for (std::uint64_t step = kFullRetention; step > kLeastTelemetryRetention / 2; step -= std::bit_ceil(step) / 8)
    if (spans * share_for(retention_at(step, kOtlpSpans)) +
            (logs + metrics) * share_for(retention_at(step, kOtlpLogs)) <=
        budget_bytes)
      return retention_at(step, topic);
  return budget_bytes / all() / 3 * 2;  // the budget has shrunk below the least shares
}

std::uint64_t disk_bytes_of(std::uint64_t bytes, std::uint64_t segments) {
  // An index has 24 bytes for 4 KiB. The two files of a segment end within a block, and the directory takes one.
  constexpr std::uint64_t kBlockBytes = 4096;
  return segments == 0 ? 0 : bytes + bytes / 64 + (2 * segments + 1) * kBlockBytes;
}

std::uint64_t most_segments(const TopicSettings& settings, std::uint64_t bytes, std::uint64_t batches) {
  return std::min(batches, 2 * bytes / settings.segment_bytes + 1);
}

std::optional<Offset> share_cut(const TopicSettings& settings, std::span<const RetentionSegment> oldest_first,
                                std::uint64_t batch_bytes) {
  std::uint64_t bytes = batch_bytes, segments = oldest_first.size() + (batch_bytes > 0 ? 1 : 0);
  for (const RetentionSegment& segment : oldest_first) bytes += segment.size_bytes;
  std::optional<Offset> cut;
  for (const RetentionSegment& segment : oldest_first) {
    if (disk_bytes_of(bytes, segments) <= share_for(static_cast<std::uint64_t>(settings.retention_bytes))) break;
    bytes -= segment.size_bytes;
    --segments;
    cut = segment.next;
  }
  return std::max(cut, retention_cut(settings, oldest_first, std::nullopt));
}

}  // namespace sluice::broker
