#include "tests/sim/nodes/lock_users.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {
namespace {

constexpr Millis kLockTtl{1'000}, kLockDelay{200}, kLockAnswerLimit{700};

lock_pb::LockStep step_on_lock(lock_pb::LockStep::Verb verb, const std::string& session, std::uint64_t fence = 0) {
  lock_pb::LockStep step;
  step.set_verb(verb);
  if (verb <= lock_pb::LockStep::LET_GO) step.set_key("leader/.lock");
  step.set_session(session);
  step.set_index(fence);
  step.mutable_wanted()->set_ttl_ms(verb == lock_pb::LockStep::HOLD ? kLockTtl.count() : kLockTtl.count() / 2);
  step.mutable_wanted()->set_delay_ms(kLockDelay.count());
  step.mutable_wanted()->set_deletes(verb == lock_pb::LockStep::HOLD);
  return step;
}

}  // namespace

void LockUsers::begin() {
  contend();
  contend();
  disturb();
}

void LockUsers::ask(const lock_pb::LockStep& step, const Then& then) {
  const Then once = [this, then, called = std::make_shared<bool>(false)](const Result<LockOutcome>& outcome) {
    if (!std::exchange(*called, true))
      world_.scheduler().schedule_after(Millis(1 + world_.random().below(300)), 0, [=] { then(outcome); });
  };
  const auto give_up = [once] { once(fail(Errc::timed_out, "no answer")); };
  ShardServices* const api = world_.any_api();
  if (api == nullptr) return give_up();
  world_.scheduler().schedule_after(kLockAnswerLimit, 0, give_up);
  api->locks().run_steps(
      Users::caller(), {{step}, Millis(300)},
      [=, this, sent = world_.scheduler().now(), before = highest()](Result<LockOutcome> told) {
        const Result<LockOutcome> outcome = unless_refused(std::move(told));
        if (outcome && (step.verb() == lock_pb::LockStep::HOLD || step.verb() == lock_pb::LockStep::LOCK))
          judge(step, fence_of(outcome->rows.front().row), sent, before);
        once(outcome);
      });
}

void LockUsers::judge(const lock_pb::LockStep& step, std::uint64_t fence, SteadyTime sent,
                      std::uint64_t highest_before) {
  const auto [own, is_new] = holders_.emplace(fence, Holder{step.session()});
  world_.counts().locks += is_new ? 1 : 0;
  if (own->second.session != step.session())
    world_.blame_for_user(fmt::format("the fencing number {} has two holders", fence));
  if (fence < highest_before)
    world_.blame_for_user(fmt::format("the fencing number {} is confirmed after {}", fence, highest_before));
  for (auto earlier = holders_.begin(); earlier != own; ++earlier)
    if (const Holder& other = earlier->second; other.safe_until > world_.scheduler().now() &&
                                               other.session != step.session() && !released_.contains(other.session))
      world_.blame_for_user(
          fmt::format("the lock is given as {} while its holder relies on {}", fence, earlier->first));
  if (step.verb() == lock_pb::LockStep::HOLD)
    own->second.safe_until = std::max<SteadyTime>(own->second.safe_until, sent + kLockTtl + kLockDelay);
}

void LockUsers::contend() {
  if (winding_down_) return;
  world_.random().one_in(4) ? hold_as_in_consul() : hold(session_id(0, ++sessions_), 0);
}

void LockUsers::hold(const std::string& session, std::uint64_t fence) {
  if (winding_down_ || (fence != 0 && world_.random().one_in(12))) return contend();
  if (fence != 0 && world_.random().one_in(6)) {
    released_.insert(session);
    return ask(step_on_lock(lock_pb::LockStep::LET_GO, session), [this](const auto&) { contend(); });
  }
  ask(step_on_lock(lock_pb::LockStep::HOLD, session, fence), [=, this](const Result<LockOutcome>& outcome) {
    hold(session, outcome ? fence_of(outcome->rows.front().row) : fence);
  });
}

void LockUsers::hold_as_in_consul() {
  ask(step_on_lock(lock_pb::LockStep::CREATE, {}), [this](const Result<LockOutcome>& made) {
    if (!made) return contend();
    const std::string session = made->rows.front().row.key.substr(kSessionKeys.size());
    ask(step_on_lock(lock_pb::LockStep::LOCK, session), [=, this](const auto&) {
      ask(step_on_lock(world_.random().one_in(2) ? lock_pb::LockStep::UNLOCK : lock_pb::LockStep::RENEW, session),
          [this](const auto&) { contend(); });
    });
  });
}

void LockUsers::disturb() {
  world_.scheduler().schedule_after(Millis(world_.random().below(6'000)), 0, [this] {
    if (winding_down_) return;
    const bool deletes = holders_.empty() || world_.random().one_in(2);
    ask(deletes ? step_on_lock(lock_pb::LockStep::DELETE, {})
                : step_on_lock(lock_pb::LockStep::DESTROY, holders_.rbegin()->second.session),
        [this](const auto&) { disturb(); });
  });
}

void LockUsers::take_once_more() {
  takes_once_more_ = true;
  ask(step_on_lock(lock_pb::LockStep::HOLD, session_id(0, ++sessions_)), [this](const Result<LockOutcome>& outcome) {
    takes_once_more_ = false;
    if (!outcome) take_once_more();
  });
}

}  // namespace sluice::broker::sim
