#include "client/cli/backup/backup_buckets.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/cli/backup/backup_check.h"
#include "protocol/platform/bucket_settings.h"

namespace sluice::cli {
namespace {

constexpr int kMostBucketRounds = 10;

Outcome copy_bucket(BackupCopy& copy, const std::filesystem::path& directory, const Backup& backup,
                    const BackupBucket& bucket, const Crew& crew) {
  const BackupTopic &index = backup.topics[bucket.index], &data = backup.topics[bucket.data];
  const auto is_over = [&] {
    return crew.stopped() || copy.gone().contains(index.name) || copy.gone().contains(data.name);
  };
  const std::vector<BackupPartition> at_start = data.partitions;
  ChunkCensus census;
  std::map<std::string, std::string> broken_before;
  for (int round = 0; round < kMostBucketRounds; ++round) {
    if (auto problem = copy.copy_anew(bucket.index); problem || is_over()) return problem;
    BucketContents contents;
    if (auto problem = contents.load(directory, index)) return problem;
    if (!contents.has_rows() && !was_made_for_bucket(data)) return copy.copy_anew(bucket.data);
    // A row comes before its chunks, and never returns. Only a newer chunk may get its row in a later round.
    const auto is_garbage = [&](const Record& record) {
      return record.offset < at_start[static_cast<std::size_t>(record.partition)].end &&
             contents.lacks_owner(record.key.value_or(""));
    };
    if (auto problem = copy.copy_on(bucket.data, census, is_garbage); problem || is_over()) return problem;
    // A row that outlives the loss of its chunks is broken at the broker, too. No round can mend that.
    auto broken = contents.broken_rows(census);
    if (std::ranges::includes(broken_before, broken)) return {};
    broken_before = std::move(broken);
  }
  return Problem{fmt::format("objects of the bucket '{}' are collected faster than they are copied", bucket.name),
                 "run no `collect --now` during the backup"};
}

void warn_of_half_buckets(const Session& session, const Backup& backup) {
  for (const BackupTopic& topic : backup.topics) {
    const auto part = bucket_of_topic(topic.name);
    if (!part || topic.has_policy("delete")) continue;
    const std::string other = part->is_index ? bucket_data_topic(part->bucket) : bucket_index_topic(part->bucket);
    if (!std::ranges::binary_search(backup.topics, other, {}, &BackupTopic::name))
      session.note(fmt::format(
          "warning: '{}' is missing, or you lack the right for it. So the backup can't bring back the bucket '{}'",
          other, part->bucket));
  }
}

}  // namespace

Outcome enter_topics(const Session& session, const Admin& admin, std::vector<TopicInfo>& chosen, Backup& backup) {
  std::set<std::string> names;
  for (const TopicInfo& topic : chosen) names.insert(topic.name);
  if (std::ranges::any_of(names, [](const std::string& name) { return bucket_of_topic(name).has_value(); })) {
    auto others = admin.list_topics({fmt::format("{}>", kBucketTopicPrefix)}, session.timeout()).get();
    if (!others)
      return Problem{"cannot list the topics: " + others.error().message, std::string(others.error().advice())};
    for (TopicInfo& topic : *others) {
      const auto place = std::ranges::lower_bound(chosen, topic.name, {}, &TopicInfo::name);
      if (!names.contains(topic.name)) chosen.insert(place, std::move(topic));
    }
  }
  for (const TopicInfo& topic : chosen) {
    backup.topics.push_back(
        {topic.name, topic.memory, -1, topic.settings, std::vector<BackupPartition>(topic.partitions.size())});
    for (const PartitionInfo& partition : topic.partitions)
      backup.topics.back().leader_epoch = std::max(backup.topics.back().leader_epoch, partition.leader_epoch);
  }
  choose_topics(backup, [&](const std::string& name) { return names.contains(name); });
  warn_of_half_buckets(session, backup);
  return {};
}

Outcome copy_topics_and_buckets(BackupCopy& copy, const std::filesystem::path& directory, const Backup& backup,
                                const Crew& crew) {
  const std::vector<BackupBucket> buckets = buckets_of(backup);
  std::set<std::size_t> others;
  for (std::size_t at = 0; at < backup.topics.size(); ++at) others.insert(at);
  for (const BackupBucket& bucket : buckets)
    for (const std::size_t at : {bucket.index, bucket.data}) others.erase(at);
  // The buckets come last, because a record may name an object that was stored before it.
  Outcome problem = copy.copy(others);
  for (const BackupBucket& bucket : buckets)
    if (!problem && !crew.stopped()) problem = copy_bucket(copy, directory, backup, bucket, crew);
  return problem;
}

Outcome check_buckets(const Session& session, const Interrupt& interrupt, const std::filesystem::path& directory,
                      const Backup& backup) {
  Backup buckets;
  for (const BackupBucket& bucket : buckets_of(backup))
    for (const std::size_t at : {bucket.data, bucket.index}) buckets.topics.push_back(backup.topics[at]);
  if (buckets.topics.empty()) return {};
  Progress progress(session.terminal.err, "checked");
  Crew crew(interrupt, progress);
  const BackupCheck found = check_backup(directory, buckets, backup.time_ms, crew);
  progress.clear();
  for (const std::string& warning : found.warnings) session.note(warning);
  return found.problems.empty() ? Outcome() : found.problems.front();
}

}  // namespace sluice::cli
