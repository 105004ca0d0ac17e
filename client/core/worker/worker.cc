#include "client/core/worker/worker.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice_work {

using namespace sluice;

namespace {
Error worker_closed() { return make_error(ErrorCode::closed, "the worker was closed"); }
}  // namespace

Worker::Impl::Impl(std::shared_ptr<Core> on, WorkOptions options, AnyJobHandler handler, const sigset_t& signal_mask)
    : core(std::move(on)),
      has_handler(static_cast<bool>(handler)),
      options_(std::move(options)),
      desk_(std::make_shared<JobDesk>(core->runtime, options_.parallel, has_handler, stepper())),
      threads_(desk_, std::move(handler), signal_mask),
      leases_(core->cluster, *desk_),
      topics_(*core, options_, *this),
      sessions_({*core, *desk_, leases_, topics_, *this, connected_}, options_) {}

void Worker::Impl::start(Millis timeout, const Finisher<Worker>& started) {
  std::unique_lock lock(core->mutex);
  const bool closing = core->closing, stopped = core->stopped;
  if (!closing) core->workers.push_back(shared_from_this());
  lock.unlock();
  if (closing) return started(make_error(ErrorCode::closed, "the client was closed"));
  started_.emplace(started);
  start_by_ = core->runtime->any_steady() + core->limit(timeout);
  step_soon();
  if (stopped) return stop();
  if (const auto first = threads_.provide(1); !first) return fail(first.error());
  core->runtime->protect_heartbeats();
  core->cluster.observe_layout(this);
  topics_.enlist_all();
}

// ---- Events ----

void Worker::Impl::cluster_changed() {
  if (!topics_.stands()) return;
  topics_.layout_changed();
  sessions_.follow_layout();
  step_soon();
}

void Worker::Impl::queue_created(const std::string& hint) {
  {
    const MutexLock lock(mutex_);
    facts_.created = true;
    facts_.hint = hint;
  }
  // It is a warning, because a mistyped name repeats all jobs of the topics.
  core->cluster.log(LogLevel::warn, fmt::format("this worker has created the queue '{}'", options_.queue));
  if (!hint.empty()) core->cluster.log(LogLevel::warn, hint);
}

void Worker::Impl::enlisted() {
  for (auto next = leases_.all().begin(); next != leases_.all().end();) drop_if_orphan(*(next++)->second);
  if (topics_.all().empty()) session_opened();
  cluster_changed();
}

bool Worker::Impl::drop_if_orphan(HeldJob& job) {
  if (topics_.all().contains(job.partition.topic)) return false;
  const Error why = make_error(ErrorCode::lease_lost, fmt::format("topic '{}' has left the queue", job.record.topic));
  job.settling ? leases_.finish(job, why) : leases_.lose(job, why.message);
  return true;
}

void Worker::Impl::session_opened() {
  refusal_.clear();
  if (!started_ || failed_) return;
  const Finisher<Worker> started = std::move(*started_);
  started_.reset();
  started(Worker(handle_of(*core, shared_from_this())));
}

void Worker::Impl::session_refused(const Error& why) {
  // The node may lag. WorkerTopics finds out whether the queue or the topic is really gone.
  const bool passes = why.retriable || why.code == ErrorCode::unknown_queue || why.code == ErrorCode::unknown_topic ||
                      why.code == ErrorCode::unknown_topic_id;
  if (!passes && (started_ || why.code != ErrorCode::limit_reached)) return fail(why);
  if (std::exchange(refusal_, why.message) != why.message && !passes)
    core->cluster.log(LogLevel::warn, fmt::format("the worker of queue '{}' waits: {}", options_.queue, why.message));
}

void Worker::Impl::fail(const Error& why) {
  if (std::exchange(failed_, true)) return;
  outcome_ = why;
  {
    const MutexLock lock(mutex_);
    facts_.failure = why;
  }
  desk_->stop(why);
  step_soon();
  if (started_) return;
  core->cluster.log(LogLevel::error, fmt::format("the worker of queue '{}' ends: {}", options_.queue, why.text()));
  if (has_handler) core->fail_run(why);
}

// ---- Steps ----

std::function<void()> Worker::Impl::stepper() {
  return [this, running = std::weak_ptr(running_)] {
    if (!running.expired()) step();
  };
}

void Worker::Impl::step_soon() {
  if (!std::exchange(step_deferred_, true)) core->runtime->defer(stepper());
}

void Worker::Impl::step() {
  const auto self = shared_from_this();
  step_deferred_ = false;
  if (failed_) cut_off(outcome_.error());
  const SteadyTime now = core->runtime->any_steady();
  const JobDesk::News news = desk_->look(now);
  for (const HeldJobPtr& job : news.decided) {
    job->settling = true;
    if (job->verdict->warns) warn_of_failure(*job, now);
    if (!drop_if_orphan(*job)) sessions_.queue(job);
  }
  for (const HeldJobPtr& job : leases_.renewals(now)) sessions_.queue(job);
  if (const auto enough = threads_.provide(news.threads); !enough)
    core->cluster.log(LogLevel::warn, enough.error().message);
  expect_frames(news.places > 0 || news.stopped || started_);
  SteadyTime due = std::min({sessions_.step(news.places, now), leases_.due(), news.due, await_start(now)});
  if (news.stopped) due = std::min(due, wind_down(news, now));
  if (running_) step_at(due, now);
}

void Worker::Impl::warn_of_failure(const HeldJob& job, SteadyTime now) {
  if (job.lost_at.load() == HeldJob::kLost) return;  // its outcome does not count
  const auto left_out = failure_lines_.take(now);
  if (!left_out) return;
  core->cluster.log(
      LogLevel::warn,
      fmt::format("attempt {} of job {} in queue '{}' has failed: {}{}", job.attempt, job.id(), options_.queue,
                  job.verdict->reason,
                  *left_out == 0 ? "" : fmt::format(" ({} more have failed since the last such line)", *left_out)));
}

SteadyTime Worker::Impl::await_start(SteadyTime now) {
  if (!started_) return kNoDeadline;
  if (now < start_by_) return start_by_;
  const std::string& cause = refusal_.empty() ? topics_.obstacle() : refusal_;
  fail(make_error(ErrorCode::timed_out,
                  fmt::format("the worker of queue '{}' did not start in time{}{}", options_.queue,
                              cause.empty() ? "" : ": ", cause),
                  true));
  return kNoDeadline;
}

void Worker::Impl::step_at(SteadyTime due, SteadyTime now) {
  if (due >= timer_due_) return;
  Clock& clock = core->runtime->clock();
  if (timer_ != 0) clock.cancel(timer_);
  timer_due_ = due;
  timer_ = clock.call_after(due - now, [this] {
    timer_ = 0;
    timer_due_ = kNoDeadline;
    step();
  });
}

/// A worker without a free place needs no thread on the loop, so its own thread may take the loop for the next job.
void Worker::Impl::expect_frames(bool expects) {
  if (std::exchange(expects_, expects) != expects) core->runtime->expect(expects ? 1 : -1);
}

// ---- The end ----

void Worker::Impl::stop() { desk_->stop(worker_closed()); }

void Worker::Impl::let_go() {
  if (!has_handler) stop();
}

void Worker::Impl::close(Millis grace, Millis more) {
  stop();
  core->post([this, self = shared_from_this(), until = core->runtime->any_steady() + grace, more] {
    grace_ends_ = std::min(grace_ends_, until);
    end_by_ = std::min(end_by_, until + more);
    step_soon();
  });
}

Pending<void> Worker::Impl::ended() {
  auto pending = core->pending<void>();
  core->post([this, self = shared_from_this(), done = pending.finisher()] {
    awaiting_end_.remove_if([](const Finisher<void>& other) { return !other.wanted()(); });
    running_ ? awaiting_end_.push_back(done) : done(outcome_);
  });
  return pending;
}

SteadyTime Worker::Impl::wind_down(const JobDesk::News& news, SteadyTime now) {
  const auto too_late = [this](std::string_view what) {
    if (outcome_)
      outcome_ =
          make_error(ErrorCode::timed_out, fmt::format("the worker of queue '{}' was closed {}", options_.queue, what));
  };
  const bool works = news.handlers_run || news.jobs_are_out;
  if (works && now < grace_ends_) return grace_ends_;
  if (!std::exchange(grace_is_over_, true)) {
    end_by_ = std::min(end_by_, now + core->limit({}));
    if (works) too_late("before its jobs had ended");
    for (const auto& [number, job] : leases_.all()) {
      leases_.lose(*job, "the worker was closed");
      desk_->settle(job, {});
    }
  }
  if (leases_.all().empty() && connected_) {
    connected_.reset();
    sessions_.end([this, running = std::weak_ptr(running_)] {
      if (running.expired()) return;
      left_ = true;
      step_soon();
    });
  }
  if (!left_ && now < end_by_) return end_by_;
  if (!leases_.all().empty()) too_late(fmt::format("before {} outcomes were confirmed", leases_.all().size()));
  finish();
  return kNoDeadline;
}

/// The program may still work on the jobs. So they are not given back, and their leases end by themselves.
void Worker::Impl::cut_off(const Error& why) {
  connected_.reset();
  left_ = true;
  core->cluster.forget(this);
  topics_.end();
  sessions_.end(nullptr);
  leases_.end(why);
}

void Worker::Impl::abandon() {
  if (!running_) return;
  if (outcome_ && !leases_.all().empty())
    outcome_ = make_error(ErrorCode::closed, "the client was closed while its worker had jobs");
  finish();
}

void Worker::Impl::finish() {
  running_.reset();
  cut_off(worker_closed());
  threads_.end();
  expect_frames(false);
  if (timer_ != 0) core->runtime->clock().cancel(timer_);
  {
    const std::lock_guard lock(core->mutex);
    Core::drop(core->workers, this);
  }
  if (started_) (*started_)(outcome_.error_or(make_error(ErrorCode::closed, "the client was stopped")));
  started_.reset();
  for (const auto& done : std::exchange(awaiting_end_, {})) done(outcome_);
}

Worker::Impl::Facts Worker::Impl::facts() const {
  if (core->runtime->inherited()) return {false, {}, inherited_error()};
  const MutexLock lock(mutex_);
  return facts_;
}

}  // namespace sluice_work
