// See poller.h: the application waits for records, and close() waits for the application.
#include <algorithm>

#include "client/core/subscriber/poller.h"
#include "client/core/subscriber/queue_group_claims.h"

namespace sluice {

void Poller::offer_later() {
  core_.post([self = shared_from_this()] { self->owner_.offer(); });
}

void Poller::wake_waiters() {
  if (polls_waiting_ > 0) inbox_.changed.notify_all();
  if (next_waits_) offer_later();
}

std::optional<Error> Poller::why_ended() const {
  if (inbox_.ended || !inbox_.halted) return inbox_.ended;
  return make_error(ErrorCode::closed, "the subscriber was stopped");
}

void Poller::offer() {
  bool needs_claim = false;
  {
    const MutexLock lock(inbox_.mutex);
    // After the unlock, the poll may return with the claimed records. A further claim would then be for nobody.
    needs_claim = polls_waiting_ > 0 && !has_claimed();
    if (polls_waiting_ > 0) inbox_.changed.notify_all();
  }
  if (!waiting_) return needs_claim ? claims_.claim() : void();
  if (!wanted_()) return void(stop_waiting());
  if (HeldPtr held = take(Use::batch)) return stop_waiting()(batch_of(std::move(held)));
  claims_.claim();
  std::optional<Error> ended;
  {
    const MutexLock lock(inbox_.mutex);
    ended = why_ended();
    if (!ended && (!overdue_ || claims_.is_claiming())) return;
  }
  // The batch is empty if none of the claimed records could be read.
  stop_waiting()(ended ? Result<Batch>(*ended) : Batch());
}

void Poller::answer_overdue() {
  if (overdue_ && waiting_) stop_waiting()(Batch());
}

/// Returns the function that answers the waiting call.
UniqueFunction<void(Result<Batch>)> Poller::stop_waiting() {
  if (wait_timer_ != 0) core_.runtime->clock().cancel(std::exchange(wait_timer_, 0));
  overdue_ = false;
  next_waits_ = false;
  return std::exchange(waiting_, nullptr);
}

void Poller::next(SteadyTime deadline, UniqueFunction<void(Result<Batch>)> done, UniqueFunction<bool()> wanted) {
  if (waiting_ && !wanted_()) stop_waiting();
  if (waiting_) return done(make_error(ErrorCode::invalid_argument, "next() is called while another one waits"));
  waiting_ = std::move(done);
  next_waits_ = true;
  wanted_ = std::move(wanted);
  wait_timer_ = core_.runtime->clock().call_at(deadline, [self = shared_from_this()] {
    self->wait_timer_ = 0;
    {
      // The node gives claimed records to no other member. They arrive in a moment.
      const MutexLock lock(self->inbox_.mutex);
      self->overdue_ = self->waiting_ && self->claims_.is_claiming();
      if (self->overdue_) return;
    }
    if (self->waiting_) self->stop_waiting()(Batch());
  });
  offer();
}

Result<Poller::HeldPtr> Poller::poll(Use use, std::chrono::milliseconds timeout) {
  constexpr std::chrono::seconds kClaimTime{1};  // that it may wait longer for a claim
  if (core_.runtime->inherited()) return inherited_error();
  if (use == Use::records) has_loops_ = true;
  asked_again();
  timeout = core_.or_default(timeout);
  const auto deadline = std::chrono::steady_clock::now() + std::min(timeout, kLongest);
  while (true) {
    if (HeldPtr held = take(use)) return held;
    WaitingLock lock(inbox_.mutex);
    if (auto ended = why_ended()) return std::move(*ended);
    // Records are here, and only the node's answer to the CLAIM is missing. So a short wait beyond the deadline pays.
    const bool claims = claims_.under_way() && (use == Use::batch || timeout.count() > 0);
    if (claims && !has_claimed()) claims_.post_claim();
    if (std::chrono::steady_clock::now() >= (claims && !core_.runtime->here() ? deadline + kClaimTime : deadline))
      return HeldPtr();
    if (core_.runtime->here()) return sluice_detail::would_deadlock();
    if (has_ready()) continue;
    ++polls_waiting_;
    lock.wait_until(inbox_.changed, claims ? deadline + kClaimTime : deadline);
    --polls_waiting_;
  }
}

// ---- Stopping ----

void Poller::halt() {
  if (core_.runtime->inherited()) return;
  const MutexLock lock(inbox_.mutex);
  inbox_.halted = true;
  for (Inbox::Held* const held : inbox_.held) held->interrupt();
  wake_waiters();
}

bool Poller::works_on_this_thread() const {
  if (core_.runtime->inherited()) return false;
  const MutexLock lock(inbox_.mutex);
  return std::ranges::count(turns_, std::this_thread::get_id(), &Turn::thread) != 0;
}

void Poller::excuse_this_thread() {
  const MutexLock lock(inbox_.mutex);
  std::erase_if(turns_, [](const Turn* turn) { return turn->thread == std::this_thread::get_id(); });
}

void Poller::when_idle(std::chrono::milliseconds limit, UniqueFunction<void(Result<void>)> done) {
  idle_waiters_.push_back(std::move(done));
  WaitingLock lock(inbox_.mutex);
  const bool idle = turns_.empty();
  lock.unlock();
  if (idle) return tell_idle({});
  core_.runtime->clock().call_after(limit, [weak = std::weak_ptr(shared_from_this())] {
    const auto self = weak.lock();
    if (!self) return;
    {
      const MutexLock late(self->inbox_.mutex);
      self->turns_.clear();
    }
    self->tell_idle(make_error(ErrorCode::timed_out, "a handler or a loop has not finished its record in time"));
  });
}

void Poller::tell_idle(const Result<void>& outcome) {
  for (auto& done : std::exchange(idle_waiters_, {})) done(outcome);
}

}  // namespace sluice
