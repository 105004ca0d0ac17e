// The figures of a work queue, summed over its partitions. Plain values. Owner: Figures, or the reader of a description.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/access/access.h"
#include "broker/core/queues/queue_types.h"

namespace sluice::broker {

namespace pb {
class LedQueue;
class LedWorker;
}  // namespace pb
struct DescribedQueue;

/// A job that stands for others in an explanation.
struct SampleJob {
  std::string id;  ///< topic/partition/offset
  std::uint32_t attempts = 0;
  std::int64_t age_ms = 0;  ///< in its state, or since its event
  JobState state = JobState::unknown;
  std::string reason = {};
  std::string worker = {};  ///< of a running job; empty: it has no session
};

struct JobSums {
  std::uint32_t partitions = 0, answered = 0;  ///< the rest covers only those whose leaders have answered
  std::uint64_t ready = 0, running = 0, waiting = 0, blocked = 0, dead = 0;
  std::uint64_t unattended = 0;  ///< ready jobs in partitions without a worker
  std::uint64_t unstable = 0;    ///< offsets behind open transactions
  std::int64_t oldest_ready_ms = 0, oldest_unattended_ms = 0, oldest_dead_ms = 0;
  std::optional<std::int64_t> next_due_in_ms = {};
  std::uint64_t done_total = 0, retried_total = 0, dead_total = 0, purged_total = 0, expired_total = 0, lost_total = 0;
  double done_a_second = 0, failed_a_second = 0;  ///< only a survey has rates
  std::uint64_t held_bytes = 0, spool_bytes = 0;
  /// The time since the last done job: in all partitions, and in those with ready jobs.
  std::int64_t idle_ms = INT64_MAX, ready_idle_ms = INT64_MAX;
  std::uint64_t failures_in_a_row = 0;  ///< since the last done job of each partition
  std::int64_t failing_ms = 0;          ///< since the first of them
  std::int64_t longest_work_ms = 0;     ///< that a done job has taken; 0 = it is not known

  std::optional<SampleJob> longest_running = {}, last_retried = {}, last_dead = {}, last_lost = {};
  std::optional<SampleJob> blocker = {};  ///< it blocks most others
  std::uint64_t blocked_by_it = 0;

  // Each of these names one partition in which it holds, or is empty.
  std::string without_worker = {}, disk_full = {};
  std::string at_open_limit = {}, at_memory_limit = {}, at_blocked_limit = {}, at_running_limit = {};
  std::string at_spool_limit = {}, at_run_limit = {};
  std::string unreadable = {}, read_error = {};
  std::string recreated = {};  ///< one of QueueFigures::recreated

  /// `runner` is the worker of the job that has run longest, if it is known. The caller counts `partitions`.
  static JobSums of_partition(std::string_view topic, const pb::LedQueue& led, const pb::LedWorker* runner);
  void add(const JobSums& other);
  bool is_whole() const { return answered >= partitions; }
  std::uint64_t unfinished() const { return ready + running + waiting + blocked + dead; }
  std::uint64_t failed_total() const { return retried_total + dead_total; }
};

struct QueueFigures {
  struct Topic {
    std::string name;
    JobSums jobs = {};
  };
  std::string name;
  QueueId id = {};
  QueueRules rules = {};
  std::vector<Topic> topics = {};  ///< by name
  std::size_t workers = 0;
  /// This node leads `first_answered`. So one node reports its metrics, and a failover does not disturb the counters.
  /// All nodes report a queue of which no partition has answered.
  bool is_reported_here = false;
  std::optional<std::pair<std::ptrdiff_t, std::int32_t>> first_answered = {};  ///< a place in `topics`, and a partition
  std::vector<std::string> recreated = {};                                     ///< see recreated_topics()
  bool muted = false;
  std::uint64_t left_topics = 0;  ///< each took its outcomes out of the sums; only a survey has it

  static QueueFigures of(const DescribedQueue& described);
  const JobSums* in_topic(std::string_view topic) const;
  /// Leaves out the topics that the reader may not describe.
  JobSums seen_by(const Access& rights) const;
};

/// The backlog of a queue or a consumer group in the metrics.
struct ReportedBacklog {
  std::string name;
  bool is_queue = false;
  std::uint64_t backlog = 0;
};

/// One queue in the metrics.
struct ReportedQueue {
  std::string name;
  std::size_t workers = 0;
  JobSums jobs = {};
  bool muted = false;
  std::uint64_t left_topics = 0;
};
/// The 1,000 queues with most jobs among those that this node reports.
std::vector<ReportedQueue> reported_queues(const std::vector<QueueFigures>& queues);

}  // namespace sluice::broker
