#include "broker/service/tables/shared_key_writes.h"

#include <utility>

#include "broker/core/cluster/levels.h"

namespace sluice::broker {

void SharedKeyWrites::add(SharedKeyWrite write, Attempt attempt) {
  waiting_.push_back(std::make_shared<Waiting>(Waiting{std::move(write), std::move(attempt)}));
  go_on();
}

void SharedKeyWrites::end() {
  waiting_.pop_front();
  repeat();
}

void SharedKeyWrites::repeat() {
  is_under_way_ = false;
  go_on();
}

void SharedKeyWrites::go_on() {
  if (std::exchange(is_going_on_, true)) return;
  while (!is_under_way_ && !waiting_.empty()) {
    is_under_way_ = true;
    const std::shared_ptr<Waiting> first = waiting_.front();
    if (failing_ > 0) {
      --failing_;
      first->attempt(Result<Turn>(fail(failure_)));
      continue;
    }
    views_.catch_up([this, first, behind = waiting_.size() - 1](const Result<void>& newest) {
      if (newest) return first->attempt(verdict_on(*first));
      failing_ = behind;
      failure_ = newest.error();
      first->attempt(Result<Turn>(fail(failure_)));
    });
  }
  is_going_on_ = false;
}

Result<SharedKeyWrites::Turn> SharedKeyWrites::verdict_on(Waiting& waiting) {
  constexpr int kMostAttempts = 100;
  const SharedKeyWrite& write = waiting.write;
  if (++waiting.attempts > kMostAttempts) return fail(Errc::busy, "other nodes keep changing the routes; retry");
  if (auto allowed = keys_.check(write, context_.auth.access_of(write.login)); !allowed) return fail(allowed.error());
  const bool stores_item = std::ranges::any_of(write.changes, [this](const auto& one) {
    const Row* const row = config_.find(one.first);
    return one.second.value && gateway::ItemKey::parse(one.first) &&
           (row == nullptr || row->value != *one.second.value);
  });
  if (!stores_item || !views_.may_lag() || context_.view.level() < kLevelOfRouteTurns) return Turn();
  const std::string key = std::string(kOwnKeys) + "route-turn";
  const Row* const turn = config_.find(key);
  const std::uint64_t revision = turn == nullptr ? 0 : turn->revision;
  return Turn(TableWrite{key, std::to_string(revision), revision});
}

}  // namespace sluice::broker
