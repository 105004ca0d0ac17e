#include "broker/service/locks/session_timers.h"

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr Millis kExpireAgainAfter{500};

/// Consul waits for twice the TTL, and Patroni relies on that.
Millis lifetime_of(const lock_pb::SessionRow& session) {
  return Millis(session.ttl_ms()) * (session.key().empty() ? 2 : 1);
}

}  // namespace

SessionTimers::SessionTimers(ServiceContext& context, PlatformService& platform, Submit submit)
    : context_(context), platform_(platform), submit_(std::move(submit)) {
  platform.follow_own_keys([this](const Row& row) { take(row); });
}

SessionTimers::~SessionTimers() {
  if (timer_ != 0) context_.clock.cancel(timer_);
}

void SessionTimers::set_reachable(bool reachable) {
  reachable_ = reachable;
  review_leader();
}

void SessionTimers::review_leader() {
  const GroupLeadership controller = context_.view.leadership(kControllerGroup);
  const bool decides = reachable_ && controller.ready && controller.leader == context_.options.node;
  const auto term = decides ? std::optional(controller.term) : std::nullopt;
  if (std::exchange(decides_in_, term) == term) return;
  timed_.clear();
  due_.clear();
  arm();
  platform_.table(nullptr, kConfigTable).for_each(kOwnKeys, [this](const RowPtr& row) { take(*row); });
}

void SessionTimers::take(const Row& row) {
  if (!decides_in_ || !(row.key.starts_with(kSessionKeys) || row.key.starts_with(kBarKeys))) return;
  Timed& timed = timed_[row.key];
  if (row.removed) {
    set_due(row.key, timed, std::nullopt);
    timed_.erase(row.key);
    return;
  }
  const bool is_new = std::exchange(timed.revision, row.revision) == 0;
  const auto end_after = [&](Millis time) {
    set_due(row.key, timed, time == Millis(0) ? std::nullopt : std::optional(context_.clock.steady() + time));
  };
  if (row.key.starts_with(kBarKeys)) return end_after(Millis(bar_of(row).delay_ms()));
  const lock_pb::SessionRow session = session_of(row);
  if (!timed.check_failed) end_after(lifetime_of(session));
  for (const lock_pb::SessionRow::Check& check : session.checks()) {
    if (!is_new || check.row().empty()) continue;
    timed.watches.push_back(platform_.watch(nullptr, kDiscoveryTable, check.row(),
                                            [this, key = row.key, check] { look_at_check(key, check); }));
    look_at_check(row.key, check);
  }
}

void SessionTimers::look_at_check(const std::string& key, const lock_pb::SessionRow::Check& check) {
  if (check_holds(platform_.registry(nullptr), check)) return;
  Timed& timed = timed_.at(key);
  if (!std::exchange(timed.check_failed, true)) set_due(key, timed, context_.clock.steady());
}

void SessionTimers::set_due(const std::string& key, Timed& timed, std::optional<SteadyTime> due) {
  if (timed.due) due_.erase({*timed.due, key});
  timed.due = due;
  if (due) due_.emplace(*due, key);
  arm();
}

void SessionTimers::arm() {
  if (timer_ != 0) context_.clock.cancel(std::exchange(timer_, 0));
  if (sending_ || due_.empty()) return;
  timer_ = context_.clock.call_at(due_.begin()->first, [this] {
    timer_ = 0;
    send_due();
  });
}

void SessionTimers::send_due() {
  sending_ = true;
  lock_pb::LockRequest request;
  const SteadyTime now = context_.clock.steady();
  const LockIndex& locks = platform_.table(nullptr, kConfigTable).locks();
  for (std::size_t steps = 0, keys = 0;
       steps < kMostLockSteps && keys < kMostLocksASession && due_.begin()->first <= now; ++steps) {
    const std::string key = due_.begin()->second;
    Timed& timed = timed_.at(key);
    lock_pb::LockStep& step = *request.add_steps();
    step.set_index(timed.check_failed ? 0 : timed.revision);
    if (key.starts_with(kBarKeys)) {
      step.set_verb(lock_pb::LockStep::END_DELAY);
      step.set_key(key.substr(kBarKeys.size()));
    } else {
      step.set_verb(lock_pb::LockStep::EXPIRE);
      step.set_session(key.substr(kSessionKeys.size()));
      keys += locks.keys_of(step.session()).size();
    }
    set_due(key, timed, now + kExpireAgainAfter);
  }
  submit_(std::move(request), [this](const Result<LockOutcome>& outcome) {
    if (outcome)
      for (const LockOutcome::Shown& ended : outcome->rows) note_ended(ended.row);
    sending_ = false;
    arm();
  });
}

void SessionTimers::note_ended(const Row& session) {
  ++expired_;
  if (!lines_.take(context_.clock.steady())) return;
  const lock_pb::SessionRow ended = session_of(session);
  log_info("the session {} ({:?} on {}) has ended: it was not renewed in time, or one of its checks has failed",
           session.key.substr(kSessionKeys.size()), ended.name(), ended.node());
}

}  // namespace sluice::broker
