#include "broker/core/console/queue_figures.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>

#include "broker/core/console/figures.h"
#include "broker/core/console/phrases.h"
#include "broker/core/queues/queue_description.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostReportedQueues = 1'000;

std::string runner_text(const pb::LedWorker& worker) {
  constexpr std::size_t kMostNameBytes = 100;
  // A member's id is random, so its client's id says more.
  const bool by_client = (worker.kafka() || worker.name().empty()) && !worker.client_id().empty();
  return fmt::format("{} ({})", phrase::shortened(by_client ? worker.client_id() : worker.name(), kMostNameBytes),
                     phrase::shortened(worker.address()));
}

void take_sample_jobs(std::string_view topic, const pb::LedQueue& led, JobSums& into) {
  const auto sample = [&](const pb::LedJob& job) {
    return SampleJob{fmt::format("{}/{}/{}", topic, led.partition(), job.offset()), job.attempts(), job.age_ms(),
                     static_cast<JobState>(job.state()), phrase::shortened(job.reason(), kMostReasonBytes)};
  };
  if (led.has_longest_running()) into.longest_running = sample(led.longest_running());
  if (led.has_last_retried()) into.last_retried = sample(led.last_retried());
  if (led.dead() > 0 && led.has_last_dead()) into.last_dead = sample(led.last_dead());
  if (led.has_last_lost()) into.last_lost = sample(led.last_lost());
  if (led.has_blocker()) into.blocker = sample(led.blocker());
  into.blocked_by_it = led.blocked_by_it();
}

void take_obstacles(std::string_view topic, const pb::LedQueue& led, JobSums& into) {
  const auto here_if = [&](bool holds) {
    return holds ? fmt::format("partition {} of {}", led.partition(), topic) : std::string();
  };
  into.without_worker = here_if(into.unattended > 0);
  into.disk_full = here_if(led.disk_full());
  into.at_open_limit = here_if(led.at_open_limit());
  into.at_memory_limit = here_if(led.at_memory_limit());
  into.at_blocked_limit = here_if(led.at_blocked_limit());
  into.at_running_limit = here_if(led.at_running_limit());
  into.at_spool_limit = here_if(led.at_spool_limit());
  into.at_run_limit = here_if(led.at_run_limit());
  into.unreadable = here_if(!led.read_error().empty());
  into.read_error = phrase::shortened(led.read_error());
}

}  // namespace

JobSums JobSums::of_partition(std::string_view topic, const pb::LedQueue& led, const pb::LedWorker* runner) {
  JobSums sums{.answered = 1,
               .ready = led.ready(),
               .running = led.running(),
               .waiting = led.waiting(),
               .blocked = led.blocked(),
               .dead = led.dead(),
               .unattended = led.workers() == 0 ? led.ready() : 0,
               .unstable = led.unstable(),
               .oldest_ready_ms = led.oldest_ready_ms(),
               .oldest_unattended_ms = led.workers() == 0 ? led.oldest_ready_ms() : 0,
               .oldest_dead_ms = led.oldest_dead_ms(),
               .done_total = led.done_total(),
               .retried_total = led.retried_total(),
               .dead_total = led.dead_total(),
               .purged_total = led.purged_total(),
               .expired_total = led.expired_total(),
               .lost_total = led.lost_total(),
               .held_bytes = led.held_bytes(),
               .spool_bytes = led.spool_bytes(),
               .idle_ms = led.idle_ms(),
               .ready_idle_ms = led.ready() > 0 ? led.idle_ms() : INT64_MAX,
               .failures_in_a_row = led.failures_in_a_row(),
               .failing_ms = led.failing_ms(),
               .longest_work_ms = led.longest_work_ms()};
  if (led.waiting() > 0) sums.next_due_in_ms = led.next_due_in_ms();
  take_sample_jobs(topic, led, sums);
  take_obstacles(topic, led, sums);
  if (sums.longest_running && runner != nullptr) sums.longest_running->worker = runner_text(*runner);
  return sums;
}

void JobSums::add(const JobSums& other) {
  partitions += other.partitions;
  answered += other.answered;
  done_a_second += other.done_a_second;
  failed_a_second += other.failed_a_second;
  for (const auto count : {&JobSums::ready, &JobSums::running, &JobSums::waiting, &JobSums::blocked, &JobSums::dead,
                           &JobSums::unattended, &JobSums::unstable, &JobSums::done_total, &JobSums::retried_total,
                           &JobSums::dead_total, &JobSums::purged_total, &JobSums::expired_total, &JobSums::lost_total,
                           &JobSums::held_bytes, &JobSums::spool_bytes, &JobSums::failures_in_a_row})
    this->*count += other.*count;
  for (const auto age : {&JobSums::oldest_ready_ms, &JobSums::oldest_unattended_ms, &JobSums::oldest_dead_ms,
                         &JobSums::failing_ms, &JobSums::longest_work_ms})
    this->*age = std::max(this->*age, other.*age);
  for (const auto age : {&JobSums::idle_ms, &JobSums::ready_idle_ms}) this->*age = std::min(this->*age, other.*age);
  if (other.next_due_in_ms) next_due_in_ms = std::min(next_due_in_ms.value_or(INT64_MAX), *other.next_due_in_ms);

  const auto choose = [&](std::optional<SampleJob> JobSums::* job, auto is_better) {
    if (other.*job && (!(this->*job) || is_better((other.*job)->age_ms, (this->*job)->age_ms))) this->*job = other.*job;
  };
  choose(&JobSums::longest_running, std::greater());
  for (const auto latest : {&JobSums::last_retried, &JobSums::last_dead, &JobSums::last_lost})
    choose(latest, std::less());
  if (other.blocked_by_it > blocked_by_it) {
    blocker = other.blocker;
    blocked_by_it = other.blocked_by_it;
  }
  for (const auto text : {&JobSums::without_worker, &JobSums::disk_full, &JobSums::at_open_limit,
                          &JobSums::at_memory_limit, &JobSums::at_blocked_limit, &JobSums::at_running_limit,
                          &JobSums::at_spool_limit, &JobSums::at_run_limit, &JobSums::unreadable, &JobSums::read_error})
    if ((this->*text).empty()) this->*text = other.*text;
}

QueueFigures QueueFigures::of(const DescribedQueue& described) {
  const QueueDefinition& definition = described.definition;
  QueueFigures queue{definition.name, definition.id, definition.rules, {}, described.workers.size()};
  queue.recreated = described.recreated;
  std::map<std::uint64_t, const pb::LedWorker*> runners;
  for (const pb::LedWorker& worker : described.workers) runners[worker.id()] = &worker;
  for (const DescribedQueue::Part& part : described.partitions) {
    if (queue.topics.empty() || queue.topics.back().name != part.topic) queue.topics.push_back({part.topic});
    JobSums& jobs = queue.topics.back().jobs;
    ++jobs.partitions;
    if (!part.error)
      jobs.add(JobSums::of_partition(part.topic, part.figures, runners[part.figures.longest_running().worker()]));
  }
  return queue;
}

const JobSums* QueueFigures::in_topic(std::string_view topic) const {
  const auto found = std::ranges::lower_bound(topics, topic, {}, &Topic::name);
  return found != topics.end() && found->name == topic ? &found->jobs : nullptr;
}

JobSums QueueFigures::seen_by(const Access& rights) const {
  JobSums all;
  for (const Topic& topic : topics)
    if (may_see_topic(rights, topic.name)) all.add(topic.jobs);
  for (const std::string& topic : recreated)
    if (may_see_topic(rights, topic)) all.recreated = topic;
  return all;
}

std::vector<ReportedQueue> reported_queues(const std::vector<QueueFigures>& queues) {
  std::vector<std::pair<std::uint64_t, const QueueFigures*>> order;
  for (const QueueFigures& queue : queues) {
    std::uint64_t jobs = 0;
    for (const QueueFigures::Topic& topic : queue.topics) jobs += topic.jobs.unfinished();
    if (queue.is_reported_here) order.emplace_back(~jobs, &queue);
  }
  std::ranges::sort(order);
  order.resize(std::min(order.size(), kMostReportedQueues));
  std::vector<ReportedQueue> reported;
  for (const auto& [rank, queue] : order)
    reported.push_back({phrase::shortened(queue->name), queue->workers, queue->seen_by(Access::of_administrator()),
                        queue->muted, queue->left_topics});
  return reported;
}

}  // namespace sluice::broker
