#include "broker/core/console/queue_problems.h"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "broker/core/console/phrases.h"
#include "broker/core/console/queue_causes.h"
#include "protocol/base/size_text.h"

namespace sluice::broker {

std::vector<Problem> problems_of_queues(const Figures& figures, const Access& rights, std::size_t most) {
  using enum Problem::Severity;
  std::multimap<std::pair<bool, std::uint64_t>, Problem, std::greater<>> gravest;
  for (const QueueFigures& queue : figures.queues) {
    if (!may_see_group(rights, queue.name)) continue;
    const JobSums jobs = queue.seen_by(rights);
    for (const QueueCause& cause : causes_of(queue, jobs)) {
      const bool loses_jobs = cause.code == "lost" || cause.code == "unreadable" || cause.code == "topic_recreated";
      if (!cause.is_problem || (queue.muted && !loses_jobs)) continue;
      // The other jobs move beside these four.
      const bool is_fault =
          cause.code != "dead" && cause.code != "long_running" && cause.code != "retention" && cause.code != "blocked";
      gravest.emplace(std::pair(is_fault, jobs.unfinished()),
                      Problem{"queue_" + cause.code, is_fault ? warning : notice,
                              fmt::format("queue '{}': {}", phrase::shortened(queue.name), phrase::clause(cause.text)),
                              phrase::clause(cause.advice), is_fault, "queue", queue.name});
      if (gravest.size() > most + 1) gravest.erase(std::prev(gravest.end()));
    }
  }
  std::vector<Problem> problems;
  for (auto& [rank, problem] : gravest) problems.push_back(std::move(problem));
  if (problems.size() > most)
    problems.back() = {"more_queues",
                       notice,
                       fmt::format("queues have more than {} problems, and the others are left out", most),
                       "`sluice queue list` shows the jobs and the workers of all queues",
                       false,
                       "queues"};
  return problems;
}

void name_queue_on_disk(const Figures& figures, const Access& rights, Problem& problem) {
  const QueueFigures* largest = nullptr;
  JobSums most;
  for (const QueueFigures& queue : figures.queues) {
    JobSums jobs = queue.seen_by(rights);
    if (!may_see_group(rights, queue.name) || jobs.held_bytes + jobs.spool_bytes <= most.held_bytes + most.spool_bytes)
      continue;
    largest = &queue;
    most = std::move(jobs);
  }
  // A purge destroys jobs, so it is no advice for a queue that frees next to nothing.
  const pb::NodeFigures* const node = figures.node(problem.node.value_or(figures.self));
  const std::uint64_t least_bytes =
      node == nullptr ? 0 : std::min<std::uint64_t>(node->disk_total_bytes() / 100, 64U << 20);
  if (largest == nullptr || most.held_bytes + most.spool_bytes < least_bytes) return;
  problem.text += fmt::format(". The queue '{}' {} {}{} for its jobs", phrase::shortened(largest->name),
                              most.held_bytes > 0 ? "delays retention, and keeps" : "keeps",
                              most.is_whole() ? "" : "at least ", size_text(most.held_bytes + most.spool_bytes));
  problem.advice += ". The queue frees its space when workers finish the jobs, or after `sluice queue purge`";
}

}  // namespace sluice::broker
