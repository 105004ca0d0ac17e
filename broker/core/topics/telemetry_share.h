// The rules that keep the topics of logs, spans and metrics within a budget, which is a part of the smallest disk.
// docs/operate/telemetry.md explains them to operators. Pure.
//
// Each partition has a share of the budget, and its `retention.bytes` is two thirds of that. The last third is for
// indexes, for the segment beyond the retention, and for files that wait for a checkpoint.
// Invariant: the shares of all partitions together fit the budget.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/partition/partition_state.h"

namespace sluice::broker {

/// This value of `retention.bytes` gives a topic a share.
inline constexpr std::string_view kShareValue = "share";
/// The share of this retention holds one batch of the default `max.message.bytes`.
inline constexpr std::uint64_t kLeastTelemetryRetention = 728U << 10;

bool is_log_topic(std::string_view name);
bool is_telemetry_topic(std::string_view name);
/// Whether it is a topic of telemetry that may fill the disk.
bool lacks_telemetry_size(const TopicInfo& topic);

// ---- New topics ----

std::int32_t usual_telemetry_partitions(std::string_view topic);
using AskedSettings = std::vector<std::pair<std::string, std::optional<std::string>>>;
/// Puts a share and the usual settings before those of a request. It drops the two full sizes, which writers name for
/// the sake of older brokers. Other topics, memory topics and those that ask for no limit stay as they are.
AskedSettings with_telemetry_settings(std::string_view topic, AskedSettings asked);

// ---- Dividing the budget ----

constexpr std::uint64_t percent_of(std::uint64_t bytes, std::uint64_t percent) {
  return bytes / 100 * percent + bytes % 100 * percent / 100;
}
constexpr std::uint64_t share_for(std::uint64_t retention_bytes) { return retention_bytes + retention_bytes / 2; }

/// The least that a node offers. A node that is down counts. `own_bytes` replaces the row of `self`, and 0 is unknown.
std::uint64_t telemetry_budget(const ClusterView& view, NodeId self, std::uint64_t own_bytes);

/// The partitions that have a share.
struct TelemetryPartitions {
  std::uint64_t logs = 0, spans = 0, metrics = 0;

  static TelemetryPartitions of(const ClusterView& view);
  void add(std::string_view topic, std::uint64_t count);
  std::uint64_t all() const { return logs + spans + metrics; }
  /// Whether each gets the least share. If `newest` is a topic of logs, it has to leave room for spans and metrics.
  bool fit(std::uint64_t budget_bytes, std::string_view newest) const;
  /// The number of further partitions that fit.
  std::uint64_t free_shares(std::uint64_t budget_bytes, bool for_logs) const;
  /// Whether they leave no share for the logs of one more service.
  bool use_up(std::uint64_t budget_bytes) const;
  /// The `retention.bytes` of a topic. It moves in steps, so that few new topics change the others.
  std::uint64_t retention_of(std::string_view topic, std::uint64_t budget_bytes) const;
};

// ---- One partition ----

/// The most disk space that a partition's directory takes with these segments and their indexes.
std::uint64_t disk_bytes_of(std::uint64_t bytes, std::uint64_t segments);
/// The most segments that these batches begin by their size.
std::uint64_t most_segments(const TopicSettings& settings, std::uint64_t bytes, std::uint64_t batches);
/// As retention_cut(), but it goes on until the rest and one more batch fit the share. It may take the active segment.
std::optional<Offset> share_cut(const TopicSettings& settings, std::span<const RetentionSegment> oldest_first,
                                std::uint64_t batch_bytes);

}  // namespace sluice::broker
