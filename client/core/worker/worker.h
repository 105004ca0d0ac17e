// A worker of a queue. It owns the parts, and takes their steps. See sluice/worker_types.h.
//
//   starting --> working --stop(), close()--> waits for the program --> waits for confirmations --> leaves --> ended
//                   +------fail()--> its jobs are lost, and it waits for its handlers ---------------------------^
//
// Invariant: only step() and abandon() end sessions or the worker, so no part is changed from within its own call.
// Thread safety: the loop's thread, unless a comment says otherwise. Owners: Core, until the end, and the handles.
#pragma once

#include "client/core/worker/handler_threads.h"
#include "client/core/worker/worker_sessions.h"
#include "protocol/base/line_budget.h"

namespace sluice_work {

struct Worker::Impl final : std::enable_shared_from_this<Impl>,
                            sluice::ClusterObserver,
                            sluice::WorkerTopics::Owner,
                            sluice::SessionOwner {
  template <class T>
  using Finisher = sluice::sluice_detail::Finisher<T>;
  struct Facts {
    bool created = false;
    std::string hint;
    std::optional<sluice::Error> failure;
  };

  Impl(std::shared_ptr<sluice::Core> on, WorkOptions options, AnyJobHandler handler, const sigset_t& signal_mask);
  void start(sluice::Millis timeout, const Finisher<Worker>& started);
  /// The client ends now.
  void abandon();

  // ---- Any thread ----
  void stop();
  /// The program has `grace` for its jobs, and the broker has `more` for their confirmations.
  void close(sluice::Millis grace, sluice::Millis more);
  sluice::Pending<void> ended();
  void let_go();
  Facts facts() const;
  WorkerStatistics statistics() const { return leases_.statistics(); }
  sluice::JobDesk& desk() const { return *desk_; }

  const std::shared_ptr<sluice::Core> core;
  const bool has_handler;

 private:
  void cluster_changed() override;
  void queue_created(const std::string& hint) override;
  void enlisted() override;
  void fail(const sluice::Error& why) override;
  void step_soon() override;
  void session_opened() override;
  void session_refused(const sluice::Error& why) override;

  /// Returns a function that takes a step, unless the worker has ended.
  std::function<void()> stepper();
  void step();
  void warn_of_failure(const sluice::HeldJob& job, sluice::SteadyTime now);
  /// Returns whether the job's topic is gone. The job is lost then.
  bool drop_if_orphan(sluice::HeldJob& job);
  /// These return the time for the next step.
  sluice::SteadyTime await_start(sluice::SteadyTime now);
  sluice::SteadyTime wind_down(const sluice::JobDesk::News& news, sluice::SteadyTime now);
  void step_at(sluice::SteadyTime due, sluice::SteadyTime now);
  void expect_frames(bool expects);
  void cut_off(const sluice::Error& why);
  void finish();

  const WorkOptions options_;
  std::shared_ptr<int> running_ = std::make_shared<int>(0);    ///< until the end
  std::shared_ptr<int> connected_ = std::make_shared<int>(0);  ///< while the nodes' answers count
  const std::shared_ptr<sluice::JobDesk> desk_;
  sluice::HandlerThreads threads_;
  sluice::Leases leases_;
  sluice::WorkerTopics topics_;
  sluice::WorkerSessions sessions_;

  std::optional<Finisher<Worker>> started_;
  sluice::LineBudget failure_lines_{10, std::chrono::seconds(1)};
  std::string refusal_;  ///< the last one of a session
  sluice::SteadyTime start_by_{0}, grace_ends_ = sluice::kNoDeadline, end_by_ = sluice::kNoDeadline;
  sluice::Clock::TimerId timer_ = 0;
  sluice::SteadyTime timer_due_ = sluice::kNoDeadline;
  bool step_deferred_ = false, expects_ = false, failed_ = false, grace_is_over_ = false, left_ = false;
  sluice::Result<void> outcome_;  ///< of ended()
  std::list<Finisher<void>> awaiting_end_;

  mutable sluice::Mutex mutex_;
  Facts facts_ GUARDED_BY(mutex_);
};

}  // namespace sluice_work
