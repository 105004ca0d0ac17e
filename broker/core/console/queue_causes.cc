#include "broker/core/console/queue_causes.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/console/phrases.h"
#include "protocol/base/rounded_wait.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/size_text.h"

namespace sluice::broker {
namespace {

/// A shorter wait or run explains nothing.
constexpr std::int64_t kNoticeableMs = 5'000;
constexpr std::int64_t kLongStallMs = 300'000, kLongRunMs = 3'600'000;
/// One bad job fails so often by default, and that is no fault of its queue.
constexpr std::uint64_t kFailuresOfOneJob = 10;
/// A loss has no repair that the broker could see, so its warning ends after this time.
constexpr std::int64_t kNewEventMs = 3'600'000;
constexpr std::int64_t kRecentFailureMs = 60'000, kLossIsToldMs = 7 * 86'400'000LL;

/// `1 job is`, `2 jobs are`
std::string jobs_are(std::uint64_t count) { return phrase::count(count, "job") + (count == 1 ? " is" : " are"); }

std::string reason_suffix(const SampleJob& job) {
  return job.reason.empty() ? "" : fmt::format(": \"{}\"", job.reason);
}

struct QueueCauseList {
  const QueueFigures& queue;
  const JobSums& jobs;
  std::vector<QueueCause> found = {};

  /// People paste these commands, so a name with special characters stays out of them.
  std::string command(std::string_view verb, std::string_view rest = {}) const {
    const bool is_plain = shell_word(queue.name) == queue.name && !queue.name.starts_with('-');
    return fmt::format("`sluice queue {} {}{}{}`", verb, is_plain ? queue.name : "QUEUE", rest.empty() ? "" : " ",
                       rest);
  }

  /// These two mark a sum that lacks a partition. The first one begins a sentence.
  std::string sum_is(std::uint64_t count) const { return (jobs.is_whole() ? "" : "At least ") + jobs_are(count); }
  std::string sum_text(const std::string& amount) const { return (jobs.is_whole() ? "" : "at least ") + amount; }

  void add(QueueCause cause) {
    const auto place = cause.is_warning ? std::ranges::find(found, false, &QueueCause::is_warning) : found.end();
    found.insert(place, std::move(cause));
  }

  bool has_stopped_reading() const {
    return !jobs.at_blocked_limit.empty() || !jobs.at_memory_limit.empty() || !jobs.at_open_limit.empty();
  }
  /// The time for which jobs have been ready while their partitions finished none.
  std::int64_t stalled_ms() const { return jobs.ready == 0 ? 0 : std::min(jobs.oldest_ready_ms, jobs.ready_idle_ms); }
  /// Running jobs explain a stall for as long as the earlier jobs of this queue suggest.
  std::int64_t tolerated_stall_ms() const {
    constexpr std::int64_t kMargin = 5;
    if (jobs.running == 0) return kLongStallMs;
    if (jobs.longest_work_ms <= 0) return kLongRunMs;
    return std::clamp(jobs.longest_work_ms, kLongStallMs / kMargin, kLongRunMs / kMargin) * kMargin;
  }

  void service() {
    if (!jobs.is_whole())
      add({"not_served", true,
           fmt::format("No leader has answered for {} of {}, so the figures are too low.",
                       phrase::number(jobs.partitions - jobs.answered), phrase::count(jobs.partitions, "partition")),
           "A failover takes some seconds. If this lasts, `sluice status` says why."});
    if (!jobs.unreadable.empty())
      add({"unreadable",
           true,
           fmt::format("The jobs in {} can't be read: {}.", jobs.unreadable, jobs.read_error),
           "`sluice status` and the broker's log name the fault.",
           {},
           true});
    if (!jobs.disk_full.empty())
      add({"disk_full", true,
           fmt::format("The disk with {} is full. New jobs are refused, and waiting and dead jobs stay in memory. {}",
                       jobs.disk_full,
                       has_stopped_reading() ? "They fill a limit, so further jobs wait too." : "Workers go on."),
           "Make room on the disk; `sluice status` says how. The queue then goes on by itself."});
    if (!jobs.recreated.empty())
      add({"topic_recreated",
           true,
           fmt::format("Its topic {} was deleted and created again, and the queue does not read the new one. The "
                       "unfinished jobs of the old one were deleted with it.",
                       jobs.recreated),
           fmt::format("{} adds it, and {} ends this warning without it.", command("set", "--topic " + jobs.recreated),
                       command("set", "--remove-topic " + jobs.recreated)),
           {},
           true});
    else if (jobs.partitions == 0)
      add({"no_topics", false, "The queue has no topic that you may see.",
           command("set", "--topic TOPIC") + " adds one."});
    if (queue.rules.paused)
      add({"paused",
           true,
           "The queue is paused, so no job starts.",
           command("resume") + " ends that.",
           {},
           stalled_ms() >= kLongStallMs});
  }

  void losses() {
    if (!jobs.last_lost || jobs.last_lost->age_ms >= kLossIsToldMs) return;
    const bool is_new = jobs.last_lost->age_ms < kNewEventMs;
    add({"lost",
         is_new,
         fmt::format("{} lost, because retention, compaction or a trim deleted the records first. The latest loss was "
                     "{} ago, at {}.",
                     sum_is(jobs.lost_total), phrase::duration(jobs.last_lost->age_ms), jobs.last_lost->id),
         "Publish these jobs again, unless they were meant to expire or their transaction was aborted. Trim only "
         "finished jobs, and add workers if retention.bytes overtakes them." +
             (queue.rules.keep ? ""
                               : " Only retention.ms and compaction wait after " + command("set", "keep=true") + "."),
         {},
         is_new});
  }

  void workers() {
    if (queue.rules.paused) return;
    if (jobs.unattended > 0)
      add({"no_workers",
           true,
           fmt::format("{} ready, and no worker {}. The oldest has waited for {}.", sum_is(jobs.unattended),
                       queue.workers == 0 ? "is there" : "takes those in " + jobs.without_worker,
                       phrase::duration(jobs.oldest_unattended_ms)),
           fmt::format("Start a worker, or look at its log. {} is for a queue that nobody needs, and {} for one whose "
                       "workers run only now and then.{}",
                       command("delete"), command("mute"),
                       queue.workers == 0 ? ""
                                          : " " + command("set", "--remove-topic TOPIC") +
                                                " drops a topic that was added by mistake."),
           {},
           jobs.oldest_unattended_ms >= kLongStallMs});
    else if (stalled_ms() >= tolerated_stall_ms() && !has_stopped_reading() && !has("unreadable") && !has("failing"))
      add({"stuck",
           true,
           fmt::format("{} ready, and none has been done for {}. {} running at {}.", sum_is(jobs.ready),
                       phrase::duration(stalled_ms()), sum_is(jobs.running), phrase::count(queue.workers, "worker")),
           fmt::format("Look at the workers' logs, and restart those that hang. {} names them.", command("describe")),
           {},
           true});
    else if (jobs.ready > 0 && jobs.oldest_ready_ms >= kNoticeableMs && !has("limit") && !has("unreadable"))
      add({"workers_busy", false,
           fmt::format("{} ready, and the oldest has waited for {}. {} running at {}.", sum_is(jobs.ready),
                       phrase::duration(jobs.oldest_ready_ms), sum_is(jobs.running),
                       phrase::count(queue.workers, "worker")),
           jobs.running > 0 ? "Start more workers, or let each run more jobs at once."
                            : "Look at the workers' logs if they take no jobs."});
  }

  bool has(std::string_view code) const { return std::ranges::count(found, code, &QueueCause::code) > 0; }

  std::string blocker_text() const {
    const JobState state = jobs.blocker->state;
    return fmt::format("Job {} {}, and blocks {} of its key.", jobs.blocker->id,
                       state == JobState::running   ? "is running"
                       : state == JobState::waiting ? "waits for its next attempt"
                                                    : "is ready",
                       phrase::count(jobs.blocked_by_it, "job"));
  }

  std::string blocker_advice() const {
    if (jobs.blocker->state != JobState::waiting) return "They go on when a worker has finished that job.";
    const std::string job = "--job " + jobs.blocker->id;
    return fmt::format("{} runs it now, and {} drops it.", command("redrive", "--waiting " + job),
                       command("purge", job));
  }

  /// The cure is that of the thing that keeps jobs in memory.
  void reading_stops(const std::string& where, std::string_view limit, std::string advice) {
    std::string text = fmt::format("Reading has stopped in {}, because {}.", where, limit);
    if (jobs.blocker) {
      text += " " + blocker_text();
      advice = blocker_advice() + " " + advice;
    }
    if (!jobs.at_spool_limit.empty()) {
      text +=
          fmt::format(" The waiting and dead jobs in {} fill the topic's retention.bytes, and their share of the disk.",
                      jobs.at_spool_limit);
      advice = fmt::format("Raise the topic's retention.bytes, or run {}.", command("purge", "--dead"));
    } else if (!jobs.at_run_limit.empty()) {
      text += " The broker has no room for more waiting and dead jobs.";
      advice = fmt::format("Raise the broker's setting queues.memory_bytes, or run {}.", command("purge", "--dead"));
    }
    add({"limit", true, std::move(text), std::move(advice), jobs.blocker ? jobs.blocker->id : "", true});
  }

  void limits() {
    const char* const more_memory = "The broker's setting queues.memory_bytes raises the limit.";
    if (queue.rules.paused) return;
    if (!jobs.at_blocked_limit.empty())
      reading_stops(jobs.at_blocked_limit, "blocked jobs fill their share of the memory", more_memory);
    else if (!jobs.at_memory_limit.empty())
      reading_stops(jobs.at_memory_limit, "the open jobs of all queues fill their memory", more_memory);
    else if (!jobs.at_open_limit.empty())
      reading_stops(jobs.at_open_limit, "the queue has reached its limit of open jobs there",
                    "More partitions allow more open jobs.");
    else if (!jobs.at_running_limit.empty())
      add({"limit", false,
           fmt::format("{} running in {}, and the queue allows no more.", jobs_are(queue.rules.running),
                       jobs.at_running_limit),
           command("set", "running=NUMBER") + " raises the limit."});
    else if (jobs.blocker)
      add({"blocked", false, fmt::format("{} blocked by per_key. {}", sum_is(jobs.blocked), blocker_text()),
           blocker_advice(), jobs.blocker->id, jobs.blocker->attempts > kFailuresOfOneJob});
  }

  void long_run() {
    const std::int64_t lease_ms = queue.rules.lease.count();
    const auto& job = jobs.longest_running;
    if (!job || job->age_ms < (lease_ms > 0 ? std::min(lease_ms, kNoticeableMs) : kNoticeableMs)) return;
    const bool is_long = job->age_ms >= kLongRunMs;
    std::string advice = job->worker.empty() ? "The attempt fails when its lease ends, unless the worker returns."
                                             : "If that worker hangs, stop it, so that another one gets the job. ";
    if (!job->worker.empty())
      advice += queue.rules.timeout > Millis(0) ? fmt::format("The queue's timeout ends it after {}.",
                                                              phrase::duration(queue.rules.timeout.count()))
                                                : command("set", "timeout=DURATION") + " limits each attempt.";
    add({"long_running", is_long,
         fmt::format("Job {} has been running for {} at {}.", job->id, phrase::duration(job->age_ms),
                     job->worker.empty() ? "a worker that has lost its connection" : "the worker " + job->worker),
         std::move(advice), job->id, is_long});
  }

  void deaths() {
    if (jobs.dead == 0) return;
    const auto& job = jobs.last_dead;
    std::string text = sum_is(jobs.dead) + " dead.";
    if (job)
      text += fmt::format(
          " Job {} died last, {} ago and {}{}.", job->id, phrase::duration(job->age_ms),
          job->attempts == 0 ? "before its first attempt" : "after " + phrase::count(job->attempts, "attempt"),
          reason_suffix(*job));
    add({"dead", true, std::move(text),
         fmt::format("{} shows the reasons. After a repair, {} runs the jobs again. {} drops them.",
                     command("peek", "--dead"), command("redrive"), command("purge", "--dead")),
         job ? job->id : "", true});
  }

  /// A failure explains something while its job may still wait for the next attempt.
  bool is_retrying() const {
    const auto& job = jobs.last_retried;
    if (!job || jobs.unfinished() == jobs.dead) return false;
    const auto& steps = queue.rules.backoff;
    const std::int64_t backoff_ms = jobs.waiting == 0 || steps.empty()
                                        ? 0
                                        : steps[std::clamp<std::size_t>(job->attempts, 1, steps.size()) - 1].count();
    return job->age_ms < kRecentFailureMs + 2 * backoff_ms;
  }

  void only_failures() {
    const std::int64_t failing_ms = std::min(jobs.failing_ms, jobs.idle_ms);
    if (jobs.failures_in_a_row <= kFailuresOfOneJob || failing_ms < kLongStallMs) return;
    if (!is_retrying() && jobs.dead == 0 && !(jobs.last_dead && jobs.last_dead->age_ms < kNewEventMs)) return;
    add({"failing",
         true,
         fmt::format("No job has been done for {}, and {} have failed.", phrase::duration(failing_ms),
                     phrase::count(jobs.failures_in_a_row, "attempt")),
         fmt::format("{} shows the reasons. {} saves the attempts while you repair the cause.", command("peek"),
                     command("pause")),
         {},
         true});
  }

  void failures() {
    if (!is_retrying()) return;
    const auto& job = jobs.last_retried;
    add({"retrying", false,
         fmt::format("Attempt {} of job {} failed {} ago{}.", job->attempts, job->id, phrase::duration(job->age_ms),
                     reason_suffix(*job)),
         queue.rules.attempts == 0
             ? fmt::format("A job that always fails is retried for ever. {} sets a limit.",
                           command("set", "attempts=10"))
             : fmt::format("A job is dead after {}.", phrase::count(queue.rules.attempts, "attempt")),
         job->id});
  }

  void waits() {
    if (jobs.ready > 0) return;
    if (jobs.unstable > 0)
      add({"transaction", false,
           fmt::format("An open transaction holds back {}.", sum_text(phrase::count(jobs.unstable, "record"))),
           "The queue reads on when it ends. `sluice transaction list` shows the open ones."});
    if (jobs.next_due_in_ms && jobs.running == 0)
      add({"waiting", false,
           fmt::format("{} waiting for a retry or a due time. The next is due in {}.", sum_is(jobs.waiting),
                       phrase::duration(rounded_wait(*jobs.next_due_in_ms))),
           fmt::format("They become ready by themselves. {} shows them, and {} runs one now.",
                       command("peek", "--waiting"), command("redrive", "--waiting --job ID"))});
  }

  void retention() {
    if (jobs.held_bytes == 0) return;
    add({"retention",
         true,
         fmt::format("Unfinished jobs keep {} from retention or compaction.", sum_text(size_text(jobs.held_bytes))),
         fmt::format("Let workers finish them, or drop them with {}. The topic's retention.bytes limits the space.",
                     command("purge")),
         {},
         true});
  }
};

}  // namespace

std::vector<QueueCause> causes_of(const QueueFigures& queue, const JobSums& jobs) {
  QueueCauseList list{queue, jobs};
  list.service();
  list.losses();
  list.limits();
  list.long_run();
  list.only_failures();
  list.workers();
  list.deaths();
  list.failures();
  list.waits();
  list.retention();
  return std::move(list.found);
}

std::vector<QueueCause> causes_of(const DescribedQueue& described) {
  const QueueFigures queue = QueueFigures::of(described);
  return causes_of(queue, queue.seen_by(Access::of_administrator()));
}

}  // namespace sluice::broker
