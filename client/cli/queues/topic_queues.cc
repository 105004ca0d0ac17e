#include "client/cli/queues/topic_queues.h"

#include <fmt/core.h>

#include "client/cli/queues/queue.h"

namespace sluice::cli {

std::vector<QueueInfo> queues_of_topic(const Session& session, const Admin& admin, const std::string& topic) {
  auto queues = admin.list_queues(topic, session.timeout()).get();
  if (queues) return std::move(*queues);
  if (queues.error().code != ErrorCode::unsupported)
    session.note("cannot look for queues: " + visible(queues.error().message));
  return {};
}

void warn_of_unfinished_jobs(const Session& session, const Admin& admin, const std::string& topic,
                             std::string_view fate) {
  for (const QueueInfo& queue : queues_of_topic(session, admin, topic)) {
    if (queue.complete && !has_jobs(queue.jobs)) continue;
    session.note(fmt::format("warning: the queue '{}' has unfinished jobs in '{}' ({}); {}", visible(queue.name), topic,
                             jobs_text(queue), fate));
  }
}

}  // namespace sluice::cli
