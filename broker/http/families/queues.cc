// The metrics of work queues. The leader of a queue's first served partition reports the whole queue.
#include "broker/http/families/family.h"

namespace sluice::broker::metrics {
namespace {

/// Zeros would tell an autoscaler that the queue is empty.
bool is_unanswered(const ReportedQueue& queue) { return queue.jobs.answered == 0 && !queue.jobs.is_whole(); }

MetricFamily queue_jobs(const FamilySource& source) {
  MetricFamily family{
      "sluice_queue_jobs", "Jobs of the 1,000 largest queues. The ready ones include unread records.", kGauge, {}};
  for (const ReportedQueue& queue : source.node.queues) {
    if (is_unanswered(queue)) continue;
    const auto state = [&](const char* name, std::uint64_t count) {
      add_sample(family, {{"queue", queue.name}, {"state", name}}, static_cast<double>(count));
    };
    state("ready", queue.jobs.ready);
    state("running", queue.jobs.running);
    state("waiting", queue.jobs.waiting);
    state("blocked", queue.jobs.blocked);
    state("dead", queue.jobs.dead);
  }
  return family;
}

MetricFamily queue_oldest(const FamilySource& source) {
  MetricFamily family{
      "sluice_queue_oldest_seconds", "Longest time that a job has been ready, running or dead.", kGauge, {}};
  for (const ReportedQueue& queue : source.node.queues) {
    if (is_unanswered(queue)) continue;
    const auto state = [&](const char* name, std::int64_t age_ms) {
      add_sample(family, {{"queue", queue.name}, {"state", name}}, static_cast<double>(age_ms) / 1000);
    };
    state("ready", queue.jobs.oldest_ready_ms);
    state("running", queue.jobs.longest_running ? queue.jobs.longest_running->age_ms : 0);
    state("dead", queue.jobs.oldest_dead_ms);
  }
  return family;
}

MetricFamily queue_workers(const FamilySource& source) {
  MetricFamily family{"sluice_queue_workers", "Workers of a queue, including Kafka's members.", kGauge, {}};
  for (const ReportedQueue& queue : source.node.queues)
    if (!is_unanswered(queue)) add_sample(family, {{"queue", queue.name}}, static_cast<double>(queue.workers));
  return family;
}

MetricFamily queue_muted(const FamilySource& source) {
  MetricFamily family{"sluice_queue_muted", "1 for each queue that an operator has muted.", kGauge, {}};
  for (const ReportedQueue& queue : source.node.queues)
    if (queue.muted) add_sample(family, {{"queue", queue.name}}, 1.0);
  return family;
}

MetricFamily queue_held_bytes(const FamilySource& source) {
  MetricFamily family{"sluice_queue_held_bytes", "Records that retention would delete without the queue.", kGauge, {}};
  for (const ReportedQueue& queue : source.node.queues)
    if (!is_unanswered(queue)) add_sample(family, {{"queue", queue.name}}, static_cast<double>(queue.jobs.held_bytes));
  return family;
}

MetricFamily queue_outcomes(const FamilySource& source) {
  MetricFamily family{
      "sluice_queue_outcomes_total", "Jobs that were done, retried, dead, purged, expired or lost.", kCounter, {}};
  for (const ReportedQueue& queue : source.node.queues) {
    // A sum that lacks a partition would look like a reset of the counter.
    if (!queue.jobs.is_whole()) continue;
    const auto outcome = [&](const char* name, std::uint64_t count) {
      const auto value = static_cast<double>(count);
      if (queue.left_topics == 0) return add_sample(family, {{"queue", queue.name}, {"outcome", name}}, value);
      // A topic that leaves takes its counts along. So the rest is a new series, because a counter must not fall.
      add_sample(family,
                 {{"queue", queue.name}, {"outcome", name}, {"removed_topics", std::to_string(queue.left_topics)}},
                 value);
    };
    outcome("done", queue.jobs.done_total);
    outcome("retried", queue.jobs.retried_total);
    outcome("dead", queue.jobs.dead_total);
    outcome("purged", queue.jobs.purged_total);
    outcome("expired", queue.jobs.expired_total);
    outcome("lost", queue.jobs.lost_total);
  }
  return family;
}

MetricFamily queue_unknown_partitions(const FamilySource& source) {
  MetricFamily family{
      "sluice_queue_unknown_partitions", "Partitions that the other metrics of a queue leave out.", kGauge, {}};
  for (const ReportedQueue& queue : source.node.queues)
    if (!queue.jobs.is_whole())
      add_sample(family, {{"queue", queue.name}}, static_cast<double>(queue.jobs.partitions - queue.jobs.answered));
  return family;
}

}  // namespace

void list_queue_families(Families& all) {
  all.insert(all.end(), {queue_jobs, queue_oldest, queue_workers, queue_muted, queue_held_bytes, queue_outcomes,
                         queue_unknown_partitions});
}

}  // namespace sluice::broker::metrics
