#include "broker/service/access/key_waits.h"

#include <utility>

#include "broker/core/access/credentials.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/on_shard.h"
#include "broker/service/tables/table_home.h"

namespace sluice::broker {

KeyWaits::~KeyWaits() {
  for (const Waiting& one : waiting_) context_.clock.cancel(one.timer);
}

/// Issuers without logins count, too, because `sluice auth issuer test` waits here.
std::string KeyWaits::issuer_of(std::string_view token) const {
  return issuer_lacking_key(context_.auth, token, context_.cluster_time(), Entrance::gateway);
}

bool KeyWaits::lacks_key(std::string_view credential) const {
  if (waiting_.size() + catching_up_ >= kMostWaiting) return false;
  const bool may_lag = context_.view.node_rows().size() > 1;
  return !issuer_of(credential).empty() ||
         (may_lag && is_unknown_credential(context_.auth, credential, context_.cluster_time()));
}

void KeyWaits::await_key(std::string credential, UniqueFunction<void()> then) {
  const std::string issuer = issuer_of(credential);
  if (issuer.empty()) return await_controller(std::move(then));
  ask_for_fetch(issuer);
  end_after(waiting_.insert(waiting_.end(), {std::move(credential), std::move(then)}), kMostWait);
}

/// The wait also outlasts an election, because a controller can die before it has told the others of its last commit.
void KeyWaits::await_controller(UniqueFunction<void()> then) {
  ++catching_up_;
  UniqueFunction<void(Result<void>)> end = [this, then = std::move(then)](const Result<void>&) mutable {
    --catching_up_;
    then();
  };
  on_shard_of(context_, kControllerGroup, std::chrono::duration_cast<Millis>(kMostWait), std::move(end),
              [](ServiceContext& there, auto answer) {
                there.service<Leaders>().catch_up([&there, answer = std::move(answer)](Result<void> newest) mutable {
                  there.service<TableHome>().flush();  // so the rows reach each thread before the answer
                  answer(std::move(newest));
                });
              });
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
