#include "client/cli/backup/backup_check.h"

#include <fmt/format.h>

#include <mutex>
#include <utility>

#include "client/cli/backup/backup_json.h"
#include "client/cli/backup/backup_partition.h"
#include "client/cli/backup/bucket_contents.h"
#include "client/cli/base/output.h"
#include "protocol/native/connection_line.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostBytesBesideARecord = 32;

void check_objects(const std::filesystem::path& directory, const Backup& backup, const BackupBucket& bucket,
                   const ChunkCensus& census, BackupCheck& found) {
  BucketContents contents;
  if (auto problem = contents.load(directory, backup.topics[bucket.index]))
    return found.problems.push_back(std::move(*problem));
  std::vector<std::string> names;
  for (const auto& [upload, key] : contents.broken_rows(census))
    if (key.starts_with(kObjectRows)) names.push_back(visible(key.substr(kObjectRows.size())));
  if (!names.empty())
    found.warnings.push_back(
        fmt::format("warning: the broker had lost chunks of {} in the bucket '{}', so the backup lacks them too: {}",
                    count_of(names.size(), "object"), bucket.name, names_text(names)));
}

}  // namespace

Outcome check_reach(const Session& session, const Admin& admin, const Backup& backup, std::string_view other_way) {
  const auto chosen = session.choose_broker();
  if (!chosen || chosen->addresses.empty() ||
      native::form_of_broker(chosen->addresses.front()) != native::BrokerForm::socket)
    return {};
  if (backup.topics.empty()) return {};
  const auto cluster = admin.cluster_status(session.timeout()).get();
  if (!cluster && cluster.error().code != ErrorCode::unsupported)
    return Problem{"cannot list the nodes: " + cluster.error().message, std::string(cluster.error().advice())};
  if (!cluster || cluster->members.size() <= 1) return {};
  return Problem{
      fmt::format("the cluster has {} nodes, and an admin socket reaches only its own node", cluster->members.size()),
      fmt::format("use an address or a connection line{}", other_way)};
}

BackupCheck check_backup(const std::filesystem::path& directory, const Backup& backup, std::int64_t now_ms,
                         Crew& crew) {
  BackupCheck found;
  found.too_old.resize(backup.topics.size());
  found.largest_bytes.resize(backup.topics.size());
  std::vector<std::pair<std::size_t, std::size_t>> partitions;
  for (std::size_t topic = 0; topic < backup.topics.size(); ++topic)
    for (std::size_t index = 0; index < backup.topics[topic].partitions.size(); ++index)
      if (backup.topics[topic].partitions[index].records() != 0) partitions.emplace_back(topic, index);
  const std::vector<BackupBucket> buckets = buckets_of(backup);
  std::map<std::size_t, ChunkCensus> censuses;
  for (const BackupBucket& bucket : buckets) censuses.try_emplace(bucket.data);
  std::mutex mutex;
  crew.run(partitions.size(), [&](std::size_t nth) {
    const BackupTopic& topic = backup.topics[partitions[nth].first];
    const BackupPartition& partition = topic.partitions[partitions[nth].second];
    const std::int64_t oldest_ms =
        topic.retention_ms < 0 || !topic.has_policy("delete") ? 0 : now_ms - topic.retention_ms;
    std::uint64_t too_old = 0, seen = 0, bytes = 0;
    const auto census = censuses.find(partitions[nth].first);
    ReadMemory memory;
    auto problem =
        read_partition(directory, topic.name, partitions[nth].second, partition, memory, [&](const RecordView& record) {
          bytes += kMostBytesBesideARecord + record.key.value_or(ByteSpan()).size() +
                   record.value.value_or(ByteSpan()).size() + record.headers.size();
          too_old += record.timestamp_ms >= 0 && record.timestamp_ms < oldest_ms ? 1U : 0U;
          if (census == censuses.end()) return (++seen & 0xfff) != 0 || !crew.stopped();
          const std::lock_guard lock(mutex);
          if (record.key && record.value)
            census->second.add(static_cast<std::int32_t>(partitions[nth].second), record.offset.value,
                               as_text(*record.key));
          return !crew.stopped();
        });
    crew.did(partition.records(), partition.bytes);
    const std::lock_guard lock(mutex);
    if (problem) found.problems.push_back(std::move(*problem));
    found.plain_bytes += bytes;
    found.largest_bytes[partitions[nth].first] = std::max(found.largest_bytes[partitions[nth].first], bytes);
    found.too_old[partitions[nth].first] += too_old;
  });
  for (const BackupBucket& bucket : buckets)
    if (found.problems.empty() && !crew.stopped())
      check_objects(directory, backup, bucket, censuses[bucket.data], found);
  return found;
}

nlohmann::ordered_json warn_of_lacks(const Session& session, const Backup& backup) {
  for (const std::string& warning : backup.warnings) session.note("warning: " + visible(warning));
  auto lacking = nlohmann::ordered_json::array();
  for (const BackupTopic& topic : backup.topics)
    for (std::size_t index = 0; index < topic.partitions.size(); ++index) {
      const BackupPartition& one = topic.partitions[index];
      if (one.held_from >= one.held_to) continue;
      const auto offsets = static_cast<std::uint64_t>(one.held_to - one.held_from);
      session.note(fmt::format(
          "warning: the backup lacks {} of '{}' partition {}, from offset {} on, because of an open transaction",
          count_of(offsets, "offset"), topic.name, index, one.held_from));
      lacking.push_back({{"topic", topic.name}, {"partition", index}, {"from", one.held_from}, {"offsets", offsets}});
    }
  if (!lacking.empty())
    session.note("committed records may be among them, and a restored group does not write those again");
  return lacking;
}

std::string backup_table(const Backup& backup, bool colour) {
  std::vector<std::vector<std::string>> rows;
  for (const BackupTopic& topic : backup.topics)
    rows.push_back({topic.name, count_text(topic.partitions.size()), topic.memory ? "memory" : "log",
                    count_text(topic.records()), size_text(topic.bytes())});
  return table({{"TOPIC"}, {"PARTITIONS", true}, {"STORAGE"}, {"RECORDS", true}, {"SIZE", true}}, rows, colour);
}

}  // namespace sluice::cli
