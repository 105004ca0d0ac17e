// The place where a worker's loop and the program's threads meet: jobs go out, and their outcomes come in.
//
//   add() --> arrived --next()--> handed out --settle()--> decided --look()--> Leases
//
// Invariants: a job gets one verdict. A job is handed out only while fewer than `parallel` are out, and never if it is lost.
// No code of the program runs under the mutex.
// Thread safety: see the two groups of functions. Owners: Worker::Impl, its threads, and each Job.
#pragma once

#include <deque>
#include <functional>
#include <list>
#include <vector>

#include "client/core/mutex.h"
#include "client/core/runtime.h"
#include "client/core/worker/held_job.h"

namespace sluice {

class JobDesk : public std::enable_shared_from_this<JobDesk> {
 public:
  /// `step` is posted to the loop when look() has news.
  JobDesk(std::shared_ptr<Runtime> runtime, std::uint32_t parallel, bool has_handler, std::function<void()> step)
      : runtime_(std::move(runtime)), step_(std::move(step)), has_handler_(has_handler), parallel_(parallel) {}

  // ---- Any thread ----
  Runtime& runtime() const { return *runtime_; }
  Pending<Job> next(SteadyTime deadline) EXCLUDES(mutex_);
  /// `may_send`: the program has called this, so its thread may turn the loop.
  void settle(const HeldJobPtr& job, JobVerdict verdict, bool may_send = false) EXCLUDES(mutex_);
  void on_lost(HeldJob& job, Callback<void()> call) EXCLUDES(mutex_);
  void set_parallel(std::uint32_t parallel) EXCLUDES(mutex_);
  void handler_returned() EXCLUDES(mutex_);
  /// Hands out no more jobs. next() returns this error.
  void stop(const Error& why) EXCLUDES(mutex_);

  // ---- The loop's thread ----
  struct News {
    std::vector<HeldJobPtr> decided;
    std::uint32_t places = 0;   ///< that are free
    std::uint32_t threads = 0;  ///< that would have work
    bool stopped = false, handlers_run = false, jobs_are_out = false;
    SteadyTime due = kNoDeadline;  ///< of the next look
  };
  /// Answers the calls of next() that wait, and returns the news.
  News look(SteadyTime now) EXCLUDES(mutex_);
  void add(HeldJobPtr job) EXCLUDES(mutex_);
  /// Returns whether the program has the job, and has given no outcome.
  bool lose(HeldJob& job) EXCLUDES(mutex_);
  /// A node has answered outcomes.
  void note_answer() EXCLUDES(mutex_);
  /// Later outcomes get this error. Returns the jobs that were decided since the last look.
  std::vector<HeldJobPtr> end(const Error& why) EXCLUDES(mutex_);

 private:
  struct Waiter {
    sluice_detail::Finisher<Job> done;
    SteadyTime deadline;
  };
  using Answers = std::vector<std::pair<sluice_detail::Finisher<Job>, Result<Job>>>;
  std::optional<Job> hand_out(SteadyTime now) REQUIRES(mutex_);
  void give_back(HeldJobPtr job) REQUIRES(mutex_);
  void shed_surplus(SteadyTime now) REQUIRES(mutex_);
  Answers answer_waiters(SteadyTime now) REQUIRES(mutex_);
  /// The caller rouses the loop after the lock.
  void queue_step() REQUIRES(mutex_);

  const std::shared_ptr<Runtime> runtime_;
  const std::function<void()> step_;
  const bool has_handler_;

  Mutex mutex_;
  std::uint32_t parallel_ GUARDED_BY(mutex_);
  std::uint32_t out_ GUARDED_BY(mutex_) = 0;
  std::uint32_t handlers_ GUARDED_BY(mutex_) = 0;  ///< that have not returned
  std::deque<HeldJobPtr> arrived_ GUARDED_BY(mutex_);
  std::vector<HeldJobPtr> decided_ GUARDED_BY(mutex_);
  std::list<Waiter> waiters_ GUARDED_BY(mutex_);
  SteadyTime first_deadline_ GUARDED_BY(mutex_) = kNoDeadline;  ///< no waiter has an earlier one
  SteadyTime shed_at_ GUARDED_BY(mutex_) = kNoDeadline;
  std::uint64_t prompt_returns_ GUARDED_BY(mutex_) = 0;  ///< answers in a row that found the program in next()
  bool step_queued_ GUARDED_BY(mutex_) = false;
  std::optional<Error> stopped_ GUARDED_BY(mutex_);
  std::optional<Error> ended_ GUARDED_BY(mutex_);
};

}  // namespace sluice

namespace sluice_work {

/// Its end retries a job without an outcome.
struct Job::Impl {
  Impl(std::shared_ptr<sluice::JobDesk> from, sluice::HeldJobPtr job) : desk(std::move(from)), held(std::move(job)) {}
  ~Impl();
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;
  static const std::shared_ptr<Impl>& of(const Job& job) { return job.impl_; }
  /// Retries the job with a warning, unless it has an outcome.
  void fail(std::string_view reason);

  const std::shared_ptr<sluice::JobDesk> desk;
  const sluice::HeldJobPtr held;
  std::string exception;  ///< the text of what its handler has thrown
  std::atomic<bool> has_outcome{false};
};

}  // namespace sluice_work
