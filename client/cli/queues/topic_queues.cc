#include "client/cli/queues/topic_queues.h"

#include <fmt/format.h>
#include <sluice/auth.h>
#include <sluice/inspection.h>

#include "client/cli/queues/queue.h"
#include "protocol/base/plain_text.h"

namespace sluice::cli {

std::vector<QueueInfo> queues_of_topic(const Session& session, const Admin& admin, const std::string& topic) {
  auto queues = admin.list_queues(topic, session.timeout()).get();
  if (queues) return std::move(*queues);
  if (queues.error().code != ErrorCode::unsupported)
    session.note("cannot look for queues: " + visible(queues.error().message));
  return {};
}

HeldRecords held_by_transactions(const Session& session, const Admin& admin, const std::vector<QueueInfo>& queues) {
  // Each queue costs a request. So many queues are asked only if the caller sees an open transaction.
  constexpr std::size_t kFewQueues = 32;
  HeldRecords held;
  if (queues.size() > kFewQueues)
    if (const auto open = admin.list_transactions({}, session.timeout()).get(); !open || open->total == 0) return held;
  for (const QueueInfo& queue : queues) {
    if (!queue.complete) continue;
    const auto backlog = admin.backlog(queue.name, session.timeout()).get();
    if (!backlog) break;
    if (backlog->uncommitted != 0) held[queue.name] = backlog->uncommitted;
  }
  return held;
}

std::string held_records_text(std::uint64_t records) {
  return count_of(records, "record") + " held back by an open transaction";
}

void warn_of_unfinished_jobs(const Session& session, const Admin& admin, const std::string& topic,
                             std::string_view fate, bool has_transaction) {
  const std::vector<QueueInfo> queues = queues_of_topic(session, admin, topic);
  const HeldRecords held = has_transaction ? held_by_transactions(session, admin, queues) : HeldRecords();
  for (const QueueInfo& queue : queues) {
    std::string jobs = queue.complete && !has_jobs(queue.jobs) ? "" : jobs_text(queue);
    if (held.contains(queue.name)) jobs += (jobs.empty() ? "" : ", ") + held_records_text(held.at(queue.name));
    if (jobs.empty()) continue;
    session.note(fmt::format("warning: the queue '{}' has unfinished jobs in '{}' ({}); {}", visible(queue.name), topic,
                             jobs, fate));
  }
  if (const auto caller = admin.auth_status(false, session.timeout()).get(); caller && !caller->complete)
    session.note(fmt::format(
        "warning: queues that you may not see can lose jobs in '{}'; the right --monitor shows them", topic));
}

}  // namespace sluice::cli
