#include "client/cli/backup/restore_room.h"

#include <fmt/format.h>
#include <sluice/cluster.h>

#include <algorithm>
#include <set>

#include "client/cli/backup/restore_gaps.h"
#include "client/telemetry/topics.h"

namespace sluice::cli {
namespace {

/// A broker refuses records below disk.min_free_bytes, and does not report that setting. If it still takes them with less than
/// the default, the setting is lower.
std::uint64_t usable_bytes(std::uint64_t free_bytes) {
  constexpr std::uint64_t kUsualMinFreeBytes = 64U << 20;
  return free_bytes < kUsualMinFreeBytes ? free_bytes : free_bytes - kUsualMinFreeBytes;
}

/// The room for one copy of the records. It is unlimited if the broker does not tell it.
std::uint64_t room_for_records(const Session& session, const Admin& admin) {
  constexpr std::size_t kReplicas = 3;
  const auto status = admin.status(session.timeout()).get();
  if (!status || !status->disk) return UINT64_MAX;
  std::uint64_t least = usable_bytes(status->disk->free_bytes), sum = 0;
  const auto cluster = admin.cluster_report(session.timeout()).get();
  if (!cluster || cluster->members.size() <= 1) return least;
  const auto nodes = cluster->balance.value_or(ClusterBalance()).nodes;
  for (const auto& node : nodes) {
    if (node.disk_bytes != 0) least = std::min(least, usable_bytes(node.free_bytes));
    sum += usable_bytes(node.free_bytes);
  }
  if (cluster->members.size() <= kReplicas) return least;
  return nodes.size() < cluster->members.size() ? UINT64_MAX : sum / kReplicas;
}

}  // namespace

Outcome ask_for_room(const Session& session, const Admin& admin, const Backup& backup) {
  const auto status = admin.status(session.timeout()).get();
  if (!status) return {};  // an earlier release does not support status(); each topic is still checked below
  for (const BrokerProblem& problem : status->problems)
    if (problem.code == "disk_full") return Problem{problem.text, problem.advice};
  std::uint64_t partitions = 0;
  for (const BackupTopic& topic : backup.topics) partitions += topic.partitions.size();
  if (status->max_partitions == 0 || status->partitions + partitions <= status->max_partitions) return {};
  return Problem{fmt::format("the backup has {}, and the broker has {} and takes {}", count_of(partitions, "partition"),
                             count_text(status->partitions), count_text(status->max_partitions)),
                 "raise topics.max_partitions of the broker, or restore fewer topics by name"};
}

Outcome ask_for_shares(const Session& session, const Admin& admin, const Backup& backup) {
  std::uint64_t all = 0, of_logs = 0;
  for (const BackupTopic& topic : backup.topics) {
    if (!has_share(topic)) continue;
    all += topic.partitions.size();
    if (topic.name.starts_with(telemetry::kLogTopics)) of_logs += topic.partitions.size();
  }
  if (all == 0) return {};
  const auto report = admin.report(session.timeout()).get();
  if (!report) return {};
  const std::uint64_t missing = std::max(all - std::min(all, report->free_telemetry_shares.value_or(all)),
                                         of_logs - std::min(of_logs, report->free_log_shares.value_or(of_logs)));
  if (missing == 0) return {};
  return Problem{fmt::format("the backup has {} of telemetry, and the broker's budget has no share left for {} of them",
                             count_of(all, "partition"), count_text(missing)),
                 "raise telemetry.disk_percent of the broker, or restore fewer topics by name"};
}

Outcome ask_for_disk_space(const Session& session, const Admin& admin, const std::filesystem::path& directory,
                           const Backup& backup, std::uint64_t plain_bytes) {
  const std::uint64_t room = room_for_records(session, admin);
  if (plain_bytes <= room) return {};
  std::set<const BackupTopic*> with_chunks;
  for (const BackupBucket& bucket : buckets_of(backup)) with_chunks.insert(&backup.topics[bucket.data]);
  std::uint64_t needed = 0;
  // A topic with a share keeps only the records that fit.
  for (const BackupTopic& topic : backup.topics)
    if (!has_share(topic)) needed += restored_bytes(directory, topic, with_chunks.contains(&topic));
  if (needed <= room) return {};
  return Problem{fmt::format("the records need about {} on the disk, and the broker has room for {}", size_text(needed),
                             size_text(room)),
                 "give the broker more disk space, or restore fewer topics by name"};
}

}  // namespace sluice::cli
