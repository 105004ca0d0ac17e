#include "client/core/worker/job_desk.h"

#include <algorithm>

#include "client/core/errors.h"

namespace sluice {
namespace {

/// A late answer can bring more jobs than there are places. They wait so long for one, and then go to other workers.
constexpr Nanos kSurplusWaits = std::chrono::seconds(1);
/// After so many prompt returns, the program's thread sends its outcome itself, and reads the answer within next(). Then
/// a job wakes no other thread. If the program stays away after all, the answer waits for SharedLoop::kLeave.
constexpr std::uint64_t kPromptReturns = 16;

}  // namespace

Pending<Job> JobDesk::next(SteadyTime deadline) {
  Pending<Job> pending(runtime_->driver());
  if (!has_handler_)
    pending.when_unwanted(
        [](Result<Job> job, bool) { Job::Impl::of(*job)->desk->settle(Job::Impl::of(*job)->held, {}); });
  std::optional<Result<Job>> answer;
  bool wakes = false;
  {
    const MutexLock lock(mutex_);
    while (!waiters_.empty() && !waiters_.back().done.wanted()()) waiters_.pop_back();
    if (stopped_) {
      answer.emplace(*stopped_);
    } else if (auto job = waiters_.empty() ? hand_out(runtime_->any_steady()) : std::nullopt) {
      answer.emplace(std::move(*job));
    } else {
      waiters_.push_back({pending.finisher(), deadline});
      wakes = deadline < first_deadline_;
      first_deadline_ = std::min(first_deadline_, deadline);
    }
    wakes |= !decided_.empty() && !step_queued_;
    if (wakes) queue_step();
  }
  if (wakes) runtime_->rouse();
  if (answer) pending.finisher()(std::move(*answer));
  return pending;
}

std::optional<Job> JobDesk::hand_out(SteadyTime now) {
  while (!arrived_.empty() && out_ < parallel_) {
    HeldJobPtr job = std::move(arrived_.front());
    arrived_.pop_front();
    if (job->time_left(now) == Nanos(0)) {
      give_back(std::move(job));
      continue;
    }
    if (!job->by_key) job->extend(kNoDeadline);
    job->handed_out = true;
    ++out_;
    if (has_handler_) ++handlers_;
    return Job(std::make_shared<Job::Impl>(shared_from_this(), std::move(job)));
  }
  return std::nullopt;
}

void JobDesk::give_back(HeldJobPtr job) {
  job->verdict.emplace();
  decided_.push_back(std::move(job));
}

void JobDesk::settle(const HeldJobPtr& job, JobVerdict verdict, bool may_send) {
  Callback<void()> needless;
  WaitingLock lock(mutex_);
  if (job->verdict || ended_) {
    if (!verdict.confirmed) return;
    const Error why = ended_ ? *ended_
                      : job->lost_at.load() == HeldJob::kLost
                          ? make_error(ErrorCode::lease_lost, "job " + job->id() + " is lost")
                          : make_error(ErrorCode::invalid_argument, "job " + job->id() + " has an outcome already");
    lock.unlock();
    return sluice_detail::call_later(runtime_->driver(), [call = std::move(verdict.confirmed), why] { call(why); });
  }
  job->verdict = std::move(verdict);
  std::swap(needless, job->on_lost);
  if (job->handed_out) --out_;
  decided_.push_back(job);
  queue_step();
  // The step could refuse the outcome of a lost job at once, and a callback must not run within its own call.
  const bool sends = may_send && prompt_returns_ >= kPromptReturns && waiters_.empty() && !stopped_ &&
                     job->lost_at.load() != HeldJob::kLost;
  const auto runtime = runtime_;  // a callback may let go of all else
  lock.unlock();
  sends ? runtime->work_off() : runtime->rouse();
}

void JobDesk::on_lost(HeldJob& job, Callback<void()> call) {
  {
    const MutexLock lock(mutex_);
    if (job.lost_at.load() != HeldJob::kLost) {
      if (!job.verdict) std::swap(job.on_lost, call);
      return;
    }
  }
  sluice_detail::call_later(runtime_->driver(), std::move(call));
}

void JobDesk::set_parallel(std::uint32_t parallel) {
  {
    const MutexLock lock(mutex_);
    if (stopped_) return;
    parallel_ = parallel;
    shed_at_ = SteadyTime::min();
    queue_step();
  }
  runtime_->rouse();
}

void JobDesk::handler_returned() {
  {
    const MutexLock lock(mutex_);
    if (--handlers_ > 0 || !stopped_) return;
    queue_step();
  }
  runtime_->rouse();
}

void JobDesk::stop(const Error& why) {
  {
    const MutexLock lock(mutex_);
    if (stopped_) return;
    stopped_ = why;
    parallel_ = 0;
    queue_step();
  }
  runtime_->rouse();
}

void JobDesk::queue_step() {
  if (!std::exchange(step_queued_, true)) runtime_->queue(step_);
}

JobDesk::News JobDesk::look(SteadyTime now) {
  WaitingLock lock(mutex_);
  step_queued_ = false;
  Answers answers = answer_waiters(now);
  shed_surplus(now);
  const auto arrived = static_cast<std::uint32_t>(arrived_.size());
  News news{.decided = std::exchange(decided_, {}),
            .places = parallel_ - std::min(parallel_, out_ + arrived),
            .threads = std::min(parallel_, handlers_ + arrived),
            .stopped = stopped_.has_value(),
            .handlers_run = handlers_ > 0,
            .jobs_are_out = out_ > 0,
            .due = std::min(first_deadline_, shed_at_)};
  lock.unlock();
  for (auto& [done, answer] : answers) done(std::move(answer));
  return news;
}

JobDesk::Answers JobDesk::answer_waiters(SteadyTime now) {
  Answers answers;
  for (; !waiters_.empty(); waiters_.pop_front()) {
    if (!has_handler_ && !waiters_.front().done.wanted()()) continue;
    auto job = hand_out(now);
    if (!job) break;
    answers.emplace_back(std::move(waiters_.front().done), std::move(*job));
  }
  if (!stopped_ && now < first_deadline_) return answers;
  const Error why = stopped_.value_or(make_error(ErrorCode::timed_out, "no job came in time", true));
  first_deadline_ = kNoDeadline;
  for (auto waiter = waiters_.begin(); waiter != waiters_.end();) {
    if (stopped_ || waiter->deadline <= now) {
      answers.emplace_back(std::move(waiter->done), why);
      waiter = waiters_.erase(waiter);
    } else {
      first_deadline_ = std::min(first_deadline_, waiter->deadline);
      ++waiter;
    }
  }
  return answers;
}

void JobDesk::shed_surplus(SteadyTime now) {
  for (; !arrived_.empty() && out_ + arrived_.size() > parallel_; arrived_.pop_back()) {
    shed_at_ = std::min(shed_at_, now + kSurplusWaits);
    if (parallel_ > 0 && now < shed_at_) return;
    give_back(std::move(arrived_.back()));
  }
  shed_at_ = kNoDeadline;
}

void JobDesk::add(HeldJobPtr job) {
  const MutexLock lock(mutex_);
  arrived_.push_back(std::move(job));
}

bool JobDesk::lose(HeldJob& job) {
  WaitingLock lock(mutex_);
  job.lost_at = HeldJob::kLost;
  const bool runs = job.handed_out && !job.verdict;
  Callback<void()> call = std::exchange(job.on_lost, nullptr);
  lock.unlock();
  if (call) call_program("on_lost", std::move(call));
  return runs;
}

void JobDesk::note_answer() {
  const MutexLock lock(mutex_);
  prompt_returns_ = waiters_.empty() ? 0 : prompt_returns_ + 1;
}

std::vector<HeldJobPtr> JobDesk::end(const Error& why) {
  stop(why);
  {
    const MutexLock lock(mutex_);
    if (!ended_) ended_ = why;
    out_ = 0;
  }
  return look(runtime_->any_steady()).decided;
}

}  // namespace sluice
