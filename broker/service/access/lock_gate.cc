#include "broker/service/access/lock_gate.h"

#include <optional>
#include <utility>

#include "broker/service/access/target_gate.h"

namespace sluice::broker {
namespace {

constexpr Right kToReadKey{Resource::config, Operation::read}, kToLockKey{Resource::config, Operation::alter};
constexpr Right kToUseAllSessions{Resource::cluster, Operation::alter};

std::optional<Error> denial_of_step(Sieve& sieve, const Access& rights, const lock_pb::LockStep& step) {
  using Step = lock_pb::LockStep;
  if (step.verb() == Step::GET_TREE)
    return rights.allows_below(kToReadKey, step.key()) ? std::nullopt
                                                       : std::optional(sieve.deny(kToReadKey, step.key(), true));
  if (step.verb() == Step::DELETE_TREE && !rights.allows_all_below(kToLockKey, step.key())) {
    Error denial = sieve.deny(kToLockKey, step.key(), true);
    if (rights.allows(kToLockKey, step.key()))
      denial = {
          denial.code,
          "the caller may not change every possible key with this prefix, so nothing was deleted; `sluice auth list` "
          "shows the rights"};
    return denial;
  }
  if (step.verb() <= Step::CHECK_NOT_EXISTS) return sieve.check(kToReadKey, step.key());
  if (step.verb() <= Step::LET_GO) {
    if (auto error = sieve.check(kToLockKey, step.key()); error || !sets_value(step)) return error;
    return check_target_of_key(sieve, rights, step.key(), step.value());
  }
  // A user who may lock some key may have sessions.
  if (rights.allows_any(kToLockKey)) return std::nullopt;
  if (step.verb() == Step::DESTROY) return sieve.check(kToUseAllSessions, kClusterName);
  return Error{Errc::unauthorized,
               "a session needs the right to change some key; an administrator gives it with "
               "`sluice auth allow USER --write-keys 'PREFIX>'`"};
}

}  // namespace

void LockGate::run_steps(const CallerPtr& caller, LockCall call, LockDone done) {
  Sieve sieve(context_, *caller);
  if (sieve.is_open()) return services_.locks().run_steps(caller, std::move(call), std::move(done));
  for (const lock_pb::LockStep& step : call.steps)
    if (auto error = denial_of_step(sieve, context_.auth.access_of(caller->login), step))
      return sieve.refuse(std::move(done), fail(*error));
  call.only_own = !sieve.allows(kToUseAllSessions, kClusterName);
  services_.locks().run_steps(caller, std::move(call),
                              [this, caller, done = std::move(done)](Result<LockOutcome> outcome) mutable {
                                const Access& rights = context_.auth.access_of(caller->login);
                                if (outcome)
                                  std::erase_if(outcome->rows, [&](const LockOutcome::Shown& shown) {
                                    return shown.is_read && !rights.allows(kToReadKey, shown.row.key);
                                  });
                                done(std::move(outcome));
                              });
}

}  // namespace sluice::broker
