#include "broker/service/locks/lock_service.h"

#include <fmt/format.h>

#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/service/tables/row_checks.h"
#include "broker/service/tables/shared_key_writes.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostLockWaiters = 50'000, kMostSessionIdBytes = 64, kSessionPageBytes = 64U << 10;

Result<void> check_lock_step(const lock_pb::LockStep& step) {
  using Step = lock_pb::LockStep;
  if (step.session().size() > kMostSessionIdBytes || !is_printable(step.session()))
    return fail(Errc::invalid_argument, "this is not the id of a session; `sluice session list` shows the ids");
  if (step.wanted().name().size() > kMostSessionNameBytes)
    return fail(Errc::too_large, fmt::format("the name of a session may have {} bytes", kMostSessionNameBytes));
  const bool is_tree = step.verb() == Step::GET_TREE || step.verb() == Step::DELETE_TREE;
  if (step.verb() > Step::LET_GO || (is_tree && step.key().empty())) return {};
  return check_row({step.key(), step.value()});
}

/// All steps take effect or none, so the last step for a key decides.
SharedKeyWrite shared_keys_in(const Login& login, const lock_pb::LockRequest& request, const TableView& config) {
  using Step = lock_pb::LockStep;
  SharedKeyWrite write{login};
  for (const Step& step : request.steps())
    if (step.verb() == Step::DELETE_TREE) {
      for (auto& [key, change] : write.changes)
        if (key.starts_with(step.key())) change.value.reset();
      for (const std::string_view key : KeyDraft(config).keys_below(step.key(), kMostTreeKeys))
        if (is_shared_key(key)) write.changes.try_emplace(std::string(key));
    } else if (is_shared_key(step.key())) {
      if (sets_value(step)) write.changes[step.key()] = {step.value(), step.flags(), step.verb() == Step::CAS};
      if (step.verb() == Step::DELETE || step.verb() == Step::DELETE_CAS) write.changes[step.key()].value.reset();
    }
  return write;
}

}  // namespace

LockService::LockService(ServiceContext& context, PlatformService& platform)
    : context_(context),
      platform_(platform),
      view_(platform.table(nullptr, kConfigTable)),
      timers_(context, platform,
              [this](lock_pb::LockRequest request, LockDone done) { submit(std::move(request), std::move(done)); }) {
  context.offer(*this);
}

LockService::~LockService() {
  for (const auto& [number, waiter] : waiters_) context_.clock.cancel(waiter.timer);
}

// ---- Any thread ----

template <class Value, class Work>
void LockService::pass_on(Callbacks<Value> LockService::* kept, UniqueFunction<void(Result<Value>)> done, Work work) {
  if (context_.draining)
    return context_.defer([done = std::move(done)]() mutable { done(fail(Errc::shutting_down, "the node stops")); });
  (this->*kept).emplace(++last_number_, std::move(done));
  context_.post_to<LockService>(context_.platform, [kept, work = std::move(work), origin = context_.id,
                                                    number = last_number_](LockService& there) mutable {
    work(there, [&there, kept, origin, number](Result<Value> result) {
      there.context_.post_to<LockService>(origin,
                                          [kept, number, result = std::move(result)](LockService& back) mutable {
                                            (back.*kept).extract(number).mapped()(std::move(result));
                                          });
    });
  });
}

void LockService::run_steps(const CallerPtr& caller, LockCall call, LockDone done) {
  pass_on(&LockService::calls_, std::move(done),
          [caller, call = std::move(call)](LockService& there, LockDone answer) mutable {
            there.run_here(*caller, std::move(call), std::move(answer));
          });
}

void LockService::list_sessions(const CallerPtr& caller, std::string after,
                                UniqueFunction<void(Result<SessionPage>)> done) {
  pass_on(&LockService::lists_, std::move(done), [caller, after = std::move(after)](LockService& there, auto answer) {
    there.platform_.catch_up([&there, caller, after, answer](const Result<void>& newest) {
      answer(newest.map([&] { return there.page_for(*caller, after); }));
    });
  });
}

// ---- Requests ----

void LockService::run_here(const Caller& caller, LockCall call, LockDone done) {
  lock_pb::LockRequest request;
  for (lock_pb::LockStep& step : call.steps) {
    if (auto sound = check_lock_step(step); !sound)
      return done(LockOutcome{{}, {{static_cast<std::size_t>(request.steps_size()), sound.error()}}});
    if (step.verb() == lock_pb::LockStep::CREATE) {
      const std::uint64_t high = context_.random.next();
      step.set_session(session_id(high, context_.random.next()));
    }
    *request.add_steps() = std::move(step);
  }
  store_attributes(attributes_of(caller), request);
  request.set_user(session_user(caller.login));
  request.set_only_own(call.only_own);
  if (only_reads(request)) return done(plan_locks(KeyDraft(view_), request, 0).outcome);
  if (std::ranges::any_of(request.steps(), [](const lock_pb::LockStep& step) {
        return sets_value(step) && is_shared_key(step.key());
      })) {
    SharedKeyWrite shared = shared_keys_in(caller.login, request, view_);
    return write_shared_keys(std::move(shared), std::move(request), std::move(done));
  }
  if (request.steps(0).verb() != lock_pb::LockStep::HOLD || request.steps(0).index() != 0)
    return submit(std::move(request), std::move(done));
  platform_.catch_up([this, request = std::move(request), wait = call.wait,
                      done = std::move(done)](const Result<void>& newest) mutable {
    if (!newest) return done(fail(newest.error()));
    try_to_hold(std::move(request), wait, std::move(done));
  });
}

void LockService::write_shared_keys(SharedKeyWrite shared, lock_pb::LockRequest request, LockDone done) {
  const auto finish = [this, kept = std::make_shared<LockDone>(std::move(done))](Result<LockOutcome> result) {
    (*kept)(std::move(result));
    platform_.shared_key_writes().end();
  };
  auto attempt = [this, finish, asked = std::move(request)](const Result<SharedKeyWrites::Turn>& turn) {
    if (!turn) return finish(fail(turn.error()));
    const SharedKeyWrites::Turn& row = *turn;
    if (!row) return submit(asked, finish);
    lock_pb::LockRequest with_turn = asked;
    lock_pb::LockStep& step = *with_turn.add_steps();
    step.set_verb(lock_pb::LockStep::CAS);
    step.set_key(row->key);
    step.set_value(row->value.value_or(""));
    step.set_index(row->expected_revision.value_or(0));
    submit(std::move(with_turn),
           [this, finish, last = static_cast<std::size_t>(asked.steps_size())](Result<LockOutcome> outcome) {
             if (outcome && outcome->refusals.empty())
               outcome->rows.pop_back();
             else if (outcome && outcome->refusals.back().step == last)
               return platform_.shared_key_writes().repeat();
             finish(std::move(outcome));
           });
  };
  platform_.shared_key_writes().add(std::move(shared), std::move(attempt));
}

void LockService::submit(lock_pb::LockRequest request, LockDone done) {
  const std::uint64_t token = context_.random.next();
  request.set_origin(context_.options.node.value);
  request.set_token(token);
  const std::uint32_t level = context_.view.level();
  request.set_keeps_authors(level == 0 ? !platform_.may_lag() : level >= kLevelOfKeptAuthors);
  outcomes_.emplace(token, std::nullopt);
  platform_.submit(
      {.table = std::string(kConfigTable), .writes = {}, .lock_request = request.SerializeAsString()},
      [this, token, done = std::move(done)](const Result<std::uint64_t>& revision) mutable {
        std::optional<LockOutcome> outcome = std::move(outcomes_.extract(token).mapped());
        if (outcome) return done(std::move(*outcome));
        if (!revision) return done(fail(revision.error()));
        done(fail(Errc::leadership_lost, "this node is behind the others. The change may have been made; retry"));
      });
}

void LockService::take_outcome(std::uint64_t token, LockOutcome outcome) {
  if (const auto awaited = outcomes_.find(token); awaited != outcomes_.end()) awaited->second = std::move(outcome);
}

// ---- Waiting for a lock ----

bool LockService::is_taken(const std::string& key, const std::string& session) const {
  return is_kept_from(session, view_.find(key), view_.find(bar_key(key)));
}

/// A client that waits writes nothing. It never gets the lock at the end of a wait, because it may have gone by then.
void LockService::try_to_hold(lock_pb::LockRequest request, Millis wait, LockDone done) {
  const std::string key = request.steps(0).key(), session = request.steps(0).session();
  if (!is_taken(key, session)) return submit(std::move(request), std::move(done));
  if (waiters_.size() >= kMostLockWaiters) return done(fail(Errc::busy, "too many clients wait for locks; retry"));
  const std::uint64_t number = ++last_number_;
  const auto look = [this, number, key, session] {
    if (!is_taken(key, session)) end_wait(number);
  };
  waiters_[number] = {
      [refusal = plan_locks(KeyDraft(view_), request, 0).outcome, done = std::move(done)]() mutable { done(refusal); },
      context_.clock.call_after(wait, [this, number] { end_wait(number); }),
      platform_.watch(nullptr, kConfigTable, key, look), platform_.watch(nullptr, kConfigTable, bar_key(key), look)};
}

void LockService::end_wait(std::uint64_t number) {
  Waiter waiter = std::move(waiters_.extract(number).mapped());
  context_.clock.cancel(waiter.timer);
  waiter.answer();
}

// ---- Lists ----

SessionPage LockService::page_for(const Caller& caller, const std::string& after) const {
  const Access& rights = context_.auth.access_of(caller.login);
  const std::string user = session_user(caller.login);
  SessionPage page;
  std::size_t bytes = 0;
  for (auto at = view_.rows().upper_bound(session_key(after));
       at != view_.rows().end() && at->first.starts_with(kSessionKeys) && !page.more; ++at) {
    auto listed = listed_session(view_, *at->second, rights, user);
    if (!listed) continue;
    bytes += at->first.size() + at->second->value.size();
    for (const ListedSession::Held& held : listed->locks) bytes += sizeof held + held.key.size();
    page.sessions.push_back(std::move(*listed));
    page.more = bytes >= kSessionPageBytes;
  }
  return page;
}

LockStats LockService::stats() const { return {view_.locks().sessions(), view_.locks().locks(), timers_.expired()}; }

}  // namespace sluice::broker
