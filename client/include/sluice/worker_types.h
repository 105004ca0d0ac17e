// The classes behind sluice/worker.h. They have a namespace of their own, because many programs have a `Job` or a `Worker`.
#pragma once

#include <sluice/handler.h>
#include <sluice/pending.h>
#include <sluice/record.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// The classes of workers. sluice/worker.h makes them `sluice::Worker` and so on.
namespace sluice_work {

/// The options of Client::work(). Leases, attempts and back-off are settings of the queue.
struct WorkOptions {
  /// Names or patterns, as in SubscribeOptions. A topic that appears later joins from its start.
  std::vector<std::string> topics = {};
  std::string queue = {};      ///< the queue's name; no consumer group may have it
  std::uint32_t parallel = 1;  ///< the most jobs without an outcome, up to 100,000
  bool create = true;          ///< creates the queue and attaches its topics. Otherwise a missing one gives not_found
  bool create_topics = true;   ///< with `create`: creates missing topics, if the node allows it
  std::string name = {};       ///< for `sluice queue describe`; empty = the host and the process id
};

/// Learns on the library's thread whether an outcome is durable. After an error the job may run again.
/// Errors: lease_lost, closed or the worker's failure, invalid_argument (the job has an outcome already).
using Confirmation = sluice::Callback<void(sluice::Result<void>)>;

/// A record that this worker holds under a lease. The library renews the lease until the job has an outcome. The first
/// outcome counts, and none of them waits. A job that is destroyed without one is retried, with a warning.
/// Any thread may call any function.
class Job {
 public:
  /// An object without a job. A Worker makes usable ones.
  Job() = default;
  Job(Job&&) noexcept = default;
  Job& operator=(Job&&) noexcept = default;
  ~Job() = default;

  /// The record. Its views are valid for as long as the job exists.
  const sluice::Record& record() const;
  /// `TOPIC/PARTITION/OFFSET`. It is the same in each attempt.
  std::string id() const;
  /// The id by which to recognise a repeat. It is `TOPIC_ID/PARTITION/OFFSET`, because a name can get a new topic.
  /// Records from after `sluiced recover` add `@EPOCH`, because they have the offsets of lost ones.
  std::string unique_id() const;
  /// The number of this attempt, from 1.
  std::uint32_t attempt() const;
  /// Whether another worker may get the job, so that this one should stop. With `per_key` it reads the clock, and is
  /// therefore also right after a pause of the process. Once it is true, it stays true.
  bool lost() const;
  /// The time until lost(), if no further renewal succeeds. Without `per_key` it is milliseconds::max() until then.
  std::chrono::milliseconds time_left() const;
  /// Calls `call` once on the library's thread if the job is lost before it has an outcome, or was lost already.
  void on_lost(sluice::Callback<void()> call) const;

  /// The job is finished. It never comes again after the confirmation.
  void done(Confirmation confirmed = {}) const;
  /// The attempt has failed. The job comes again after `after`, or else after the queue's back-off. After the last
  /// attempt it is dead. The queue keeps the first 256 bytes of `reason`.
  void retry(std::string_view reason, std::optional<std::chrono::milliseconds> after = {},
             Confirmation confirmed = {}) const;
  /// The job is dead at once.
  void reject(std::string_view reason, Confirmation confirmed = {}) const;
  /// The job comes again after `after`, and uses no attempt. 0 gives it back at once.
  void postpone(std::chrono::milliseconds after, Confirmation confirmed = {}) const;

  struct Impl;
  explicit Job(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

/// A type for variables that hold a handler of Client::work().
using JobHandler = sluice::Callback<void(Job)>;
/// Any handler of Client::work().
using AnyJobHandler = sluice::sluice_detail::AnyHandler<sluice::sluice_detail::HandlerOf::work, Job>;

/// Counters since the worker began. `held` is a present value.
struct WorkerStatistics {
  std::uint64_t taken = 0;                                           ///< jobs that the broker has sent
  std::uint64_t done = 0, retried = 0, rejected = 0, postponed = 0;  ///< confirmed outcomes
  std::uint64_t lost = 0;                                            ///< jobs that ended without one
  std::uint64_t held = 0;                                            ///< all other jobs
};

/// Takes the jobs of a queue. It keeps them through lost connections and changes of leaders. Copies are handles of one
/// worker. With a handler it runs until close(), or until its client stops. Without one, the end of the last handle
/// closes it, too. Any thread may call any function.
class Worker {
 public:
  /// An object without a queue. Client::work() makes usable ones.
  Worker() = default;

  /// Returns the next job of a worker without a handler. The worker takes up to `parallel` jobs before this call asks
  /// for them. Without a `timeout` it waits until there is a job. Errors: timed_out, closed, failure().
  sluice::Pending<Job> next(std::chrono::milliseconds timeout = {}) const;
  /// Changes the most jobs without an outcome. 0 stops taking jobs. The program keeps those that it has.
  void set_parallel(std::uint32_t parallel) const;

  /// Takes no more jobs, and waits up to `timeout` for handlers and outcomes. The remaining jobs are then lost(), and go
  /// back without using an attempt. The broker gets up to 5 seconds more to confirm that. A further call can shorten
  /// the wait. Within a handler the call completes at once. Errors: timed_out (jobs or outcomes were left), failure().
  sluice::Pending<void> close(std::chrono::milliseconds timeout = {}) const;
  /// Completes when the worker has ended: by close(), by Client::stop(), or with a failure(). It has no time limit.
  sluice::Pending<void> ended() const;
  /// Waits for ended(), and returns its error, if it has one.
  std::optional<sluice::Error> wait() const;
  /// Returns the error that stopped the worker, such as unknown_queue or unauthorized. Its jobs are lost() then.
  /// If the worker has a handler, Client::run() returns the error, too.
  std::optional<sluice::Error> failure() const;

  /// Whether this worker has created its queue. The library logs that, too.
  bool created() const;
  /// The broker's advice on the new queue, such as the command that turns on `keep`. The library logs it as a warning.
  std::string hint() const;
  /// Returns the worker's counters.
  WorkerStatistics statistics() const;

  struct Impl;
  explicit Worker(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice_work
