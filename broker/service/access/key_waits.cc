#include "broker/service/access/key_waits.h"

#include <utility>

#include "broker/core/access/credentials.h"
#include "broker/service/cluster/leaders.h"

namespace sluice::broker {

KeyWaits::~KeyWaits() {
  for (const Waiting& one : waiting_) context_.clock.cancel(one.timer);
}

/// Issuers without logins count, too, because `sluice auth issuer test` waits here.
std::string KeyWaits::issuer_of(std::string_view token) const {
  return issuer_lacking_key(context_.auth, token, context_.cluster_time(), Entrance::gateway);
}

bool KeyWaits::lacks_key(std::string_view token) const {
  return waiting_.size() < kMostWaiting && !issuer_of(token).empty();
}

void KeyWaits::await_key(std::string token, UniqueFunction<void()> then) {
  ask_for_fetch(issuer_of(token));
  end_after(waiting_.insert(waiting_.end(), {std::move(token), std::move(then)}), kMostWait);
}

void KeyWaits::end_after(std::list<Waiting>::iterator waiting, Nanos delay) {
  context_.clock.cancel(waiting->timer);
  waiting->timer = context_.clock.call_after(delay, [this, waiting] {
    auto then = std::move(waiting->then);
    waiting_.erase(waiting);
    then();
  });
}

void KeyWaits::ask_for_fetch(const std::string& issuer) {
  const Issuer* const row = context_.auth.issuer(issuer);
  const SteadyTime now = context_.clock.steady();
  if (row == nullptr || !row->fetches_keys() || now < next_question_[issuer]) return;
  next_question_[issuer] = now + std::chrono::seconds(1);
  pb::Question question;
  question.set_fetch_keys(issuer);
  ask_any_leader(context_, kControllerGroup, std::move(question), [](const pb::Answer&) {});
}

void KeyWaits::issuers_changed() {
  next_question_.clear();
  for (auto one = waiting_.begin(); one != waiting_.end(); ++one)
    if (issuer_of(one->token).empty()) end_after(one, Nanos(0));
}

}  // namespace sluice::broker
