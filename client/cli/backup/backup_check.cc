#include "client/cli/backup/backup_check.h"

#include <fmt/core.h>

#include <mutex>
#include <utility>

#include "client/cli/backup/backup_partition.h"
#include "client/cli/base/output.h"

namespace sluice::cli {

BackupCheck check_backup(const std::filesystem::path& directory, const Backup& backup, std::int64_t now_ms,
                         Crew& crew) {
  BackupCheck found;
  found.too_old.resize(backup.topics.size());
  std::vector<std::pair<std::size_t, std::size_t>> partitions;
  for (std::size_t topic = 0; topic < backup.topics.size(); ++topic)
    for (std::size_t index = 0; index < backup.topics[topic].partitions.size(); ++index)
      if (backup.topics[topic].partitions[index].records() != 0) partitions.emplace_back(topic, index);
  std::mutex mutex;
  crew.run(partitions.size(), [&](std::size_t nth) {
    const BackupTopic& topic = backup.topics[partitions[nth].first];
    const BackupPartition& partition = topic.partitions[partitions[nth].second];
    const std::int64_t oldest_ms =
        topic.retention_ms < 0 || !topic.has_policy("delete") ? 0 : now_ms - topic.retention_ms;
    std::uint64_t too_old = 0, seen = 0;
    ReadMemory memory;
    auto problem =
        read_partition(directory, topic.name, partitions[nth].second, partition, memory, [&](const RecordView& record) {
          too_old += record.timestamp_ms >= 0 && record.timestamp_ms < oldest_ms ? 1U : 0U;
          return (++seen & 0xfff) != 0 || !crew.stopped();
        });
    crew.did(partition.records(), partition.bytes);
    const std::lock_guard lock(mutex);
    if (problem) found.problems.push_back(std::move(*problem));
    found.too_old[partitions[nth].first] += too_old;
  });
  return found;
}

std::string backup_table(const Backup& backup, bool colour) {
  std::vector<std::vector<std::string>> rows;
  for (const BackupTopic& topic : backup.topics)
    rows.push_back({topic.name, count_text(topic.partitions.size()), topic.memory ? "memory" : "log",
                    count_text(topic.records()), size_text(topic.bytes())});
  return table({{"TOPIC"}, {"PARTITIONS", true}, {"STORAGE"}, {"RECORDS", true}, {"SIZE", true}}, rows, colour);
}

}  // namespace sluice::cli
