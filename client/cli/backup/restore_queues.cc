#include "client/cli/backup/restore_queues.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/cli/gateway/webhook_queue.h"

namespace sluice::cli {
namespace {

/// A webhook that exists may post another topic by now.
bool has_its_webhook(const Backup& backup, const BackupQueue& queue, const QueueInfo* there) {
  return there == nullptr ? backup.platform.has_value() : there->topics.empty() && !queue.partitions.empty();
}

/// A gateway becomes a worker of a webhook's queue as soon as its topic is back.
bool has_running_gateway(const Session& session, const Admin& admin, const std::string& webhook_queue) {
  const auto set = admin.catalog(webhook_queue.substr(0, webhook_queue.find('.')), session.timeout()).get();
  return set && !set->instances.empty();
}

Problem queue_not_restored(const BackupQueue& queue, const Error& why) {
  return {fmt::format("the queue '{}' cannot be restored: {}", visible(queue.name), why.message),
          "correct that, or leave the queues and the positions out with --without-groups"};
}

}  // namespace

Outcome check_queues(const Session& session, const Admin& admin, Backup& backup) {
  if (!backup.knows_queues)
    session.note(
        "this backup of an earlier release has no queues. A queue begins in a restored topic as its `from` says, so "
        "done jobs run again unless that is `end`");
  for (BackupQueue& queue : std::exchange(backup.queues, {})) {
    const auto told = admin.describe_queue(queue.name, session.timeout()).get();
    if (!told && told.error().code != ErrorCode::unknown_queue) return queue_not_restored(queue, told.error());
    if (told && queue.partitions.empty()) continue;
    if (is_webhook_queue(queue.name) && !has_its_webhook(backup, queue, told ? &told->queue : nullptr)) {
      session.note(fmt::format("the queue '{}' is left out, because its webhook is missing or has another topic",
                               visible(queue.name)));
      continue;
    }
    if (told && is_webhook_queue(queue.name) && has_running_gateway(session, admin, queue.name))
      return Problem{
          fmt::format("a gateway works on the queue '{}', so its jobs cannot be restored", visible(queue.name)),
          "stop the gateways, or remove the webhook and add it again after the restore"};
    if (told && !told->workers.empty())
      return Problem{fmt::format("the queue '{}' has {}, so its jobs cannot be restored", visible(queue.name),
                                 count_of(told->workers.size(), "worker")),
                     "stop them first, or leave the queues and the positions out with --without-groups"};
    backup.queues.push_back(std::move(queue));
  }
  return {};
}

Outcome create_queues(const Session& session, const Admin& admin, const Backup& backup) {
  for (const BackupQueue& queue : backup.queues) {
    const auto made = admin.create_queue({queue.name, {}, queue.settings}, session.timeout()).get();
    if (!made && made.error().code != ErrorCode::queue_exists) return queue_not_restored(queue, made.error());
  }
  return {};
}

Outcome restore_jobs_of(const std::string& topic, const Admin& admin, std::chrono::milliseconds timeout,
                        const std::vector<BackupQueue>& queues) {
  for (const BackupQueue& queue : queues)
    for (const SavedJobs& saved : queue.partitions) {
      if (saved.topic != topic) continue;
      // The broker adds the topic with its first partition.
      if (const auto set = admin.restore_jobs(queue.name, saved, timeout).get(); !set)
        return queue_not_restored(queue, set.error());
    }
  return {};
}

void warn_of_jobs_without_room(const Session& session, const Admin& admin, const BackupQueue& queue) {
  const auto told = admin.describe_queue(queue.name, session.timeout()).get();
  if (!told) return;
  for (const SavedJobs& saved : queue.partitions)
    for (const QueueDescription::Partition& now : told->partitions)
      if (now.partition == saved.partition && now.topic == saved.topic && !now.error &&
          now.next_offset < saved.next_offset)
        session.note(
            fmt::format("warning: the queue '{}' has not taken all its jobs, so those from {}/{}/{} on run again",
                        visible(queue.name), now.topic, now.partition, now.next_offset));
}

}  // namespace sluice::cli
