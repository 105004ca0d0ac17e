// The sessions that hold locks.
#include <fmt/format.h>

#include <algorithm>

#include "broker/api/lock_api.h"
#include "broker/core/console/phrases.h"
#include "broker/http/api/plan.h"

namespace sluice::broker {
namespace {

JsonText listed_session_json(const ListedSession& one) {
  JsonText checks = JsonText::list();
  for (const auto& check : one.row.checks())
    if (!check.row().empty()) checks.add(check.id());
  const auto lock_json = [](const ListedSession::Held& held) {
    return JsonText::object({{"key", held.key}, {"fence", held.fence}});
  };
  return JsonText::object({{"id", one.id},
                           {"name", one.row.name()},
                           {"node", one.row.node()},
                           {"user", one.row.user()},
                           {"ttl_ms", one.row.ttl_ms()},
                           {"delay_ms", one.row.delay_ms()},
                           {"created_ms", one.row.created_ms()},
                           {"checks", checks},
                           {"locks", JsonText::list(one.locks, lock_json)},
                           {"lock_count", one.lock_count}});
}

}  // namespace

void get_sessions(const ApiCallPtr& call) {
  const ListPage page(call->given);
  if (call->refuses_arguments()) return;
  const TableView& view = call->views.table(call->caller, kConfigTable);
  const std::string user = session_user(call->caller->login);
  const auto is_found = [&](const ListedSession::Held& held) { return page.finds(held.key); };
  std::vector<ListedSession> shown;
  view.for_each(kSessionKeys, [&](const RowPtr& row) {
    auto one = listed_session(view, *row, call->rights(), user);
    if (one && (page.finds(one->id) || page.finds(one->row.name()) || page.finds(one->row.node()) ||
                std::ranges::any_of(one->locks, is_found)))
      shown.push_back(std::move(*one));
  });
  const auto before = [](const ListedSession& a, const ListedSession& b) {
    if (a.locks.empty() != b.locks.empty()) return b.locks.empty();
    return a.locks.empty() ? a.id < b.id : a.locks.front().key < b.locks.front().key;
  };
  call->reply(page.of(std::move(shown), before, listed_session_json));
}

void post_session_end(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string id = call->given.text("id"), user = session_user(call->caller->login);
  if (call->refuses_arguments()) return;
  const TableView& view = call->views.table(call->caller, kConfigTable);
  const Row* const row = view.find(session_key(id));
  const bool is_own = row != nullptr && !user.empty() && session_of(*row).user() == user;
  if (!is_own && call->lacks(Resource::cluster, Operation::alter, kClusterName)) return;
  if (row == nullptr)
    return call->fail({Errc::not_found, "there is no such session; it may have ended"}, "sluice session list");
  const std::size_t locks = view.locks().keys_of(id).size();
  plan->command = "sluice session end " + id;
  plan->is_logged = true;
  plan->effects = {fmt::format("The session ends, and loses {}.", phrase::count(locks, "lock"))};
  if (locks != 0 && session_of(*row).deletes()) plan->effects.emplace_back("The keys of its locks are deleted.");
  if (locks != 0) plan->effects.emplace_back("Others get its locks after its delay, so that the holder can stop.");
  plan->depends_on(plan->command + plan->effects.front());
  if (!plan->goes_ahead(*call)) return;
  lock_pb::LockStep step;
  step.set_verb(lock_pb::LockStep::DESTROY);
  step.set_session(id);
  call->broker.locks().run_steps(call->caller, {{std::move(step)}}, [call, plan](Result<LockOutcome> outcome) {
    plan->report(*call, unless_refused(std::move(outcome)).map([](const LockOutcome&) {}));
  });
}

}  // namespace sluice::broker
