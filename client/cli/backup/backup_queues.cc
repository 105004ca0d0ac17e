#include "client/cli/backup/backup_queues.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "client/cli/backup/backup_partition.h"
#include "protocol/platform/job_id.h"
#include "protocol/platform/job_key.h"

namespace sluice::cli {
namespace {

/// The jobs of a partition, with their reasons, must fit into one request.
constexpr std::size_t kMostSavedJobs = 5'000, kMostSavedReasonBytes = 32U << 10;

/// The jobs that a queue has read in one partition, by offset.
struct SeenJobs {
  std::int64_t next_offset = 0;
  std::map<std::int64_t, SavedJobs::Job> jobs = {};
};
using SeenPartitions = std::map<std::pair<std::string, std::int32_t>, SeenJobs>;

/// A queue that a Kafka client has created has other defaults than the restored one. The lease follows the node in both.
std::vector<Setting> settings_to_save(const std::vector<SettingInfo>& all) {
  const auto from = std::ranges::find(all, "from", &SettingInfo::name);
  const bool is_kafkas = from != all.end() && from->default_value == "end";
  std::vector<Setting> saved;
  for (const SettingInfo& one : all)
    if (!one.is_default || (is_kafkas && one.name != "lease")) saved.push_back({one.name, one.value});
  return saved;
}

SavedJobs::Job job_to_save(const JobInfo& job, std::int64_t offset) {
  SavedJobs::Job saved{offset, "ready", job.attempts, std::max<std::int64_t>(job.time_ms, 0), 0, job.reason};
  if (job.state == "waiting" || job.state == "dead") saved.state = job.state;
  if (job.state == "running" && saved.attempts != 0) --saved.attempts;
  if (job.record && job.record->key) saved.key_hash = job_key_of(as_bytes(*job.record->key));
  return saved;
}

/// Walks through the queue once. Returns whether it has found a new job.
Result<bool> see_jobs(const Session& session, const Admin& admin, const std::string& queue, SeenPartitions& seen) {
  bool found = false;
  PeekOptions peek{.limit = 1'000, .without_unread = true};
  do {
    const auto page = admin.peek_jobs(queue, peek, session.timeout()).get();
    if (!page) return page.error();
    for (const JobInfo& job : page->jobs) {
      const JobIdParts id = split_job_id(job.id).value_or(JobIdParts());
      if (const auto of = seen.find({id.topic, id.partition}); of != seen.end() && id.offset < of->second.next_offset)
        found |= of->second.jobs.insert_or_assign(id.offset, job_to_save(job, id.offset)).second;
    }
    peek.cursor = page->cursor;
  } while (!peek.cursor.empty());
  return found;
}

Result<BackupQueue> ask_queue(const Session& session, const Admin& admin, const std::string& name,
                              const Backup& backup) {
  const auto told = admin.describe_queue(name, session.timeout()).get();
  if (!told) return told.error();
  SeenPartitions seen;
  for (const QueueDescription::Partition& one : told->partitions) {
    if (backup.find(one.topic) == nullptr) continue;
    if (one.error) return *one.error;
    seen[{one.topic, one.partition}].next_offset = one.next_offset;
  }
  // A walk can miss a job that leaves the spool meanwhile. So the walks go on until a further one adds nothing.
  for (int walks = 1; !seen.empty(); ++walks) {
    const auto found = see_jobs(session, admin, name, seen);
    if (!found) return found.error();
    if (!*found && walks > 1) break;
  }
  BackupQueue queue{name, settings_to_save(told->settings)};
  for (auto& [place, one] : seen) {
    queue.partitions.push_back({place.first, place.second, one.next_offset});
    for (auto& [offset, job] : one.jobs) queue.partitions.back().jobs.push_back(std::move(job));
  }
  return queue;
}

struct UnsavedJobs {
  std::uint64_t without_record = 0, dead = 0, repeated = 0;
};

/// A job in the spool outlives the compaction of its record. Returns the number of such jobs, and removes them.
std::uint64_t drop_compacted_jobs(const std::filesystem::path& directory, const BackupPartition& records,
                                  SavedJobs& saved) {
  if (records.gaps == 0 || saved.jobs.empty()) return 0;
  std::set<std::int64_t> missing;
  for (const SavedJobs::Job& job : saved.jobs) missing.insert(job.offset);
  ReadMemory memory;
  const Outcome unreadable = read_partition(directory, saved.topic, static_cast<std::size_t>(saved.partition), records,
                                            memory, [&](const RecordView& record) {
                                              missing.erase(record.offset.value);
                                              return record.offset.value < saved.jobs.back().offset;
                                            });
  return unreadable ? 0 : std::erase_if(saved.jobs, [&](const auto& job) { return missing.contains(job.offset); });
}

void fit_jobs(const std::filesystem::path& directory, const BackupPartition& records, SavedJobs& saved,
              UnsavedJobs& unsaved) {
  std::vector<SavedJobs::Job>& jobs = saved.jobs;
  saved.next_offset = std::min(saved.next_offset, records.end);
  unsaved.without_record +=
      std::erase_if(jobs, [&](const auto& job) { return job.offset < records.start || job.offset >= records.end; });
  unsaved.without_record += drop_compacted_jobs(directory, records, saved);
  std::size_t excess = jobs.size() - std::min(jobs.size(), kMostSavedJobs);
  unsaved.dead += std::erase_if(jobs, [&](const auto& job) {
    const bool goes = excess != 0 && job.state == "dead";
    if (goes) --excess;
    return goes;
  });
  if (excess != 0) {
    unsaved.repeated += static_cast<std::uint64_t>(saved.next_offset - jobs[kMostSavedJobs].offset) - excess;
    saved.next_offset = jobs[kMostSavedJobs].offset;
    jobs.resize(kMostSavedJobs);
  }
  for (std::size_t bytes = 0; SavedJobs::Job & job : jobs) {
    bytes += job.reason.size();
    if (bytes > kMostSavedReasonBytes) job.reason.clear();
  }
}

}  // namespace

void ask_queues(const Session& session, const Admin& admin, Backup& backup) {
  const auto queues = admin.list_queues({}, session.timeout()).get();
  if (!queues && queues.error().code != ErrorCode::unsupported) backup.lacks("all queues", queues.error().message);
  if (!queues) return;
  // The broker's lists leave out what the user may not see, without an error.
  if (const auto own = admin.auth_status(false, session.timeout()).get(); own && own->requires_login && !own->complete)
    backup.warnings.push_back(
        fmt::format("the backup has only the queues and consumer groups that {} may see, so the jobs of others can run "
                    "again after a restore. The right --monitor shows all",
                    own->principal));
  const auto is_copied = [&](const std::string& topic) { return backup.find(topic) != nullptr; };
  for (const QueueInfo& listed : *queues) {
    if (!backup.platform && std::ranges::none_of(listed.topics, is_copied)) continue;
    auto queue = ask_queue(session, admin, listed.name, backup);
    if (queue) backup.queues.push_back(std::move(*queue));
    if (queue || queue.error().code == ErrorCode::unknown_queue) continue;
    const Error& why = queue.error();
    backup.warnings.push_back(
        fmt::format("the backup lacks the queue '{}', whose done jobs can run again after a restore: {}", listed.name,
                    why.message));
    // An older broker, or a user with rights only for topics, still gets all that it can have.
    backup.incomplete |= why.code != ErrorCode::unsupported && why.code != ErrorCode::unauthorized;
  }
}

void fit_queues(const std::filesystem::path& directory, Backup& backup) {
  for (BackupQueue& queue : backup.queues) {
    // The topic may have grown since it was listed.
    std::erase_if(queue.partitions, [&](const SavedJobs& saved) {
      const BackupTopic* const topic = backup.find(saved.topic);
      return topic == nullptr || saved.partition >= std::ssize(topic->partitions);
    });
    UnsavedJobs unsaved;
    for (SavedJobs& saved : queue.partitions)
      fit_jobs(directory, backup.find(saved.topic)->partitions[static_cast<std::size_t>(saved.partition)], saved,
               unsaved);
    backup.incomplete |= unsaved.without_record != 0 || unsaved.dead != 0 || unsaved.repeated != 0;
    if (unsaved.without_record != 0)
      backup.warnings.push_back(
          fmt::format("the backup lacks {} of the queue '{}', because the topic has deleted the records",
                      count_of(unsaved.without_record, "waiting or dead job"), queue.name));
    if (unsaved.dead != 0 || unsaved.repeated != 0)
      backup.warnings.push_back(
          fmt::format("the queue '{}' has more than {} open jobs in a partition. So the backup lacks {}, and up to {} "
                      "will run again after a restore",
                      queue.name, count_text(kMostSavedJobs), count_of(unsaved.dead, "dead job"),
                      count_of(unsaved.repeated, "finished job")));
  }
}

}  // namespace sluice::cli
