#include "client/core/platform/lock.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "client/core/no_handle.h"
#include "protocol/base/utf8.h"

namespace sluice_lock {

using namespace sluice;

namespace {

constexpr NoHandle kNoLock{"Lock", "Client::lock()"};
constexpr Millis kLockWait{1'000}, kLockAttemptLimit{5'000}, kLockAgainAfter{100}, kLongestRenewalPause{2'000};
constexpr int kRenewalsATtl = 5;

bool is_passing_failure(const Error& why) { return why.retriable || why.code == ErrorCode::not_connected; }
Nanos renewal_pause(const LockOptions& options) { return std::min(options.ttl / kRenewalsATtl, kLongestRenewalPause); }

}  // namespace

void Lock::Impl::ask(Nanos limit, Answered answered) {
  core->cluster.ask(
      native::FrameKind::lock, std::make_shared<native::pb::Lock>(frame_), true,
      core->runtime->clock().steady() + limit,
      [self = shared_from_this(), answered, sent = core->runtime->any_steady()](const Result<native::Frame>& answer) {
        // The broker may have taken this question behind the release.
        if (self->ended_ && answer && self->fence == 0) self->unlock({}, nullptr);
        if (self->ended_) return;
        if (!answer) return ((*self).*answered)(answer.error(), sent);
        native::pb::Locked locked;
        if (auto parsed = parse_header(*answer, locked); !parsed)
          return ((*self).*answered)(to_public(parsed.error()), sent);
        ((*self).*answered)(locked, sent);
      },
      native::kFeatureLocks);
}

void Lock::Impl::set_timer(Clock::TimerId& timer, Nanos after, void (Impl::*then)()) {
  if (timer != 0) core->runtime->clock().cancel(timer);
  timer = core->runtime->clock().call_after(after, [self = shared_from_this(), then] { ((*self).*then)(); });
}

// ---- Waiting ----

void Lock::Impl::start(std::chrono::milliseconds timeout, Taken taken) {
  if (ended_) return taken(make_error(ErrorCode::closed, "the client was closed"));
  taken_.emplace(std::move(taken));
  frame_.set_key(key);
  frame_.set_session_high(core->runtime->random().next());
  frame_.set_session_low(core->runtime->random().next());
  frame_.set_value(std::exchange(options_.value, {}));
  frame_.set_ttl_ms(static_cast<std::uint32_t>(options_.ttl.count()));
  frame_.set_delay_ms(static_cast<std::uint32_t>(options_.delay.count()));
  if ((timeout.count() != 0 && timeout != kForever) || !options_.wait)
    set_timer(deadline_, core->limit(timeout), &Impl::time_out);
  core->runtime->protect_heartbeats();
  core->cluster.follow_nodes();  // so the client leaves a node that hangs
  try_to_take();
}

void Lock::Impl::try_to_take() {
  if (!taken_->wanted()()) return give_up(make_error(ErrorCode::cancelled, "the call was cancelled"));
  ask(kLockAttemptLimit, &Impl::tried);
}

void Lock::Impl::tried(const Result<native::pb::Locked>& answer, SteadyTime sent) {
  if (!answer) {
    obstacle_ = answer.error().message;
    if (answer.error().code == ErrorCode::in_use && options_.wait) {
      frame_.set_wait_ms(kLockWait.count());
      return try_to_take();
    }
    if (!is_passing_failure(answer.error())) return give_up(answer.error());
    return set_timer(next_question_, kLockAgainAfter, &Impl::try_to_take);
  }
  // A late answer leaves too little of the TTL. The same question renews the session.
  if (core->runtime->any_steady() - sent > options_.ttl / 2 || !taken_->wanted()()) return try_to_take();
  fence = answer->fence();
  session = answer->session();
  frame_.set_fence(fence);
  frame_.set_value("");
  held_until_ = (sent + options_.ttl).count();
  set_timer(next_question_, renewal_pause(options_), &Impl::renew);
  set_timer(deadline_, options_.ttl / 2, &Impl::watch_lease);
  const Taken taken = std::move(*taken_);
  taken_.reset();
  taken(Lock(handle_of(*core, shared_from_this())));
}

void Lock::Impl::time_out() {
  give_up(make_error(ErrorCode::timed_out, "the lock was not taken in time: " + obstacle_, true));
}

/// An attempt without an answer may have taken the lock.
void Lock::Impl::give_up(const Error& why) {
  end(why);
  unlock({}, nullptr);
}

// ---- Holding ----

bool Lock::Impl::held() {
  std::int64_t until = held_until_;
  while (until != 0 && core->runtime->any_steady().count() >= until)
    if (held_until_.compare_exchange_weak(until, 0)) return false;
  return until != 0 && !releases_;
}

std::chrono::milliseconds Lock::Impl::time_left() {
  const Nanos left = SteadyTime(held_until_.load()) - core->runtime->any_steady();
  return std::max(std::chrono::duration_cast<Millis>(left), Millis(0));
}

/// It does not wait for the last answer, because the next question may go to a better node.
void Lock::Impl::renew() {
  if (!held()) return watch_lease();
  set_timer(next_question_, renewal_pause(options_), &Impl::renew);
  ask(kRenewalsATtl * renewal_pause(options_), &Impl::renewed);
}

void Lock::Impl::renewed(const Result<native::pb::Locked>& answer, SteadyTime sent) {
  if (!held()) return watch_lease();
  if (std::int64_t until = held_until_; answer && until != 0)
    held_until_.compare_exchange_strong(until, std::max(until, (sent + options_.ttl).count()));
  if (answer || is_passing_failure(answer.error())) return;
  lose(answer.error().code == ErrorCode::not_found ? make_error(ErrorCode::not_found, "somebody has ended its session")
                                                   : answer.error());
}

void Lock::Impl::watch_lease() {
  if (held())
    return set_timer(deadline_, SteadyTime(held_until_.load()) - core->runtime->any_steady(), &Impl::watch_lease);
  lose(make_error(ErrorCode::timed_out, fmt::format("no broker has confirmed it for {} ms", options_.ttl.count())));
}

/// It sends no UNLOCK, because the program may still be at work.
void Lock::Impl::lose(const Error& why) {
  if (releases_) return;
  const Callback<void(const Error&)> on_lost = options_.on_lost;
  end(why);
  if (on_lost) return call_program("on_lost", [on_lost, why] { on_lost(why); });
  core->cluster.log(LogLevel::warn, fmt::format("the lock '{}' is lost: {}", key, why.message));
}

// ---- The end ----

void Lock::Impl::await_end(Done done) {
  if (ended_) return done(*ended_);
  awaiting_end_.push_back(std::move(done));
}

void Lock::Impl::end(const Result<void>& how) {
  if (ended_) return;
  ended_ = how;
  held_until_ = 0;
  for (const Clock::TimerId timer : {next_question_, deadline_})
    if (timer != 0) core->runtime->clock().cancel(timer);
  options_.on_lost = nullptr;  // it may hold handles
  if (taken_) (*taken_)(how ? make_error(ErrorCode::closed, "the client was closed") : how.error());
  taken_.reset();
  for (const Done& done : std::exchange(awaiting_end_, {})) done(how);
}

Pending<void> Lock::Impl::release(std::chrono::milliseconds timeout) {
  auto pending = core->pending<void>();
  releases_ = true;
  core->post([self = shared_from_this(), timeout, done = pending.finisher()] {
    self->end({});
    self->unlocked_ ? done(Result<void>()) : self->unlock(timeout, done);
  });
  return pending;
}

void Lock::Impl::unlock(std::chrono::milliseconds timeout, Done done) {
  auto question = std::make_shared<native::pb::Unlock>();
  question->set_key(key);
  question->set_session_high(frame_.session_high());
  question->set_session_low(frame_.session_low());
  core->cluster.ask(
      native::FrameKind::unlock, std::move(question), true, core->deadline(timeout),
      [self = shared_from_this(), done = std::move(done)](const Result<native::Frame>& answer) {
        self->unlocked_ = self->unlocked_ || static_cast<bool>(answer);
        {
          const std::lock_guard lock(self->core->mutex);
          Core::drop(self->core->locks, self.get());
        }
        done(answer ? Result<void>() : answer.error());
      },
      native::kFeatureLocks);
}

// ---- The handle ----

bool Lock::held() const { return impl_ && !impl_->core->runtime->inherited() && impl_->held(); }
std::chrono::milliseconds Lock::time_left() const { return held() ? impl_->time_left() : Millis(0); }
std::uint64_t Lock::fence() const { return impl_ ? impl_->fence : 0; }
std::string Lock::key() const { return impl_ ? impl_->key : std::string(); }
std::string Lock::session() const { return impl_ ? impl_->session : std::string(); }

Pending<void> Lock::ended() const {
  if (!impl_) return kNoLock;
  auto pending = impl_->core->pending<void>();
  if (impl_->core->runtime->inherited()) return pending;
  impl_->core->post([self = impl_->shared_from_this(), done = pending.finisher()] { self->await_end(done); });
  return pending;
}

Pending<void> Lock::release(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoLock;
  return impl_->core->runtime->inherited() ? impl_->core->pending<void>() : impl_->release(timeout);
}

}  // namespace sluice_lock

namespace sluice {

Pending<Lock> start_lock(const std::shared_ptr<Core>& core, std::string name, LockOptions options,
                         std::chrono::milliseconds timeout) {
  using namespace std::chrono_literals;
  auto pending = core->pending<Lock>();
  if (core->runtime->inherited()) return pending;
  const auto refuse = [&](const char* why) { return core->refuse<Lock>(make_error(ErrorCode::invalid_argument, why)); };
  // `consul lock` drops the same slashes.
  name.erase(0, name.find_first_not_of('/'));
  if (name.empty() || !is_printable(name)) return refuse("a lock needs a name in UTF-8, without control characters");
  if (!options.name_is_key) {
    name += "/.lock";
    name.erase(std::unique(name.begin(), name.end(), [](char a, char b) { return a == '/' && b == '/'; }), name.end());
  }
  if (options.ttl < 1s || options.ttl > 24h || options.delay < 0s || options.delay > 60s)
    return refuse("a lock has a ttl of 1 s to 24 h, and a delay of 0 to 60 s");
  auto impl = std::make_shared<Lock::Impl>(core, std::move(name), std::move(options));
  {
    const std::lock_guard lock(core->mutex);
    if (core->closing) return core->refuse<Lock>(make_error(ErrorCode::closed, "the client was closed"));
    core->locks.push_back(impl);
  }
  core->post([impl, timeout, taken = pending.finisher()] { impl->start(timeout, taken); });
  return pending;
}

void release_locks(Core& core, std::chrono::milliseconds timeout, bool waits) {
  constexpr Millis kMostWait{2'000};  // after that, the TTL frees them
  std::vector<std::shared_ptr<Lock::Impl>> locks;
  {
    const std::lock_guard lock(core.mutex);
    locks = core.locks;
  }
  // Waits end first. Otherwise one could get a lock that this client has just released.
  std::ranges::partition(locks, [](const auto& lock) { return !lock->held(); });
  std::vector<Pending<void>> releases;
  for (const auto& lock : locks) releases.push_back(lock->release(std::clamp(timeout, Millis(1), kMostWait)));
  for (const auto& release : releases) waits ? void(release.get()) : release.forget();
}

}  // namespace sluice
