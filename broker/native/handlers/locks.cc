// LOCK, UNLOCK, LIST_SESSIONS and END_SESSION.
#include <algorithm>
#include <utility>

#include "broker/api/lock_api.h"
#include "broker/native/handlers.h"
#include "protocol/base/utf8.h"
#include "protocol/native/locks.pb.h"

namespace sluice::broker {
namespace {

constexpr Millis kShortestLockTtl{1'000}, kLongestLockWait{5'000};

/// Only a HOLD has a row in its outcome.
void run_lock_step(NativeCallPtr call, lock_pb::LockStep step, Millis wait = {}) {
  LockApi& locks = call->broker().locks();
  const CallerPtr caller = call->caller();
  locks.run_steps(caller, {{std::move(step)}, wait}, [call = std::move(call)](Result<LockOutcome> told) {
    const Result<LockOutcome> outcome = unless_refused(std::move(told));
    if (!outcome) return call->fail(outcome.error());
    if (outcome->rows.empty()) return call->reply(native::FrameKind::done, native::pb::Done());
    const Row& row = outcome->rows.front().row;
    native::pb::Locked locked;
    locked.set_fence(fence_of(row));
    locked.set_session(std::string(holder_of(&row)));
    call->reply(native::FrameKind::locked, locked);
  });
}

/// The admin socket counts as loopback.
std::string node_of_holder(const NativeCall& call) {
  const auto& nodes = call.cluster().nodes();
  const auto self = nodes.find(call.broker().self());
  const std::string_view host = call.caller()->host();
  return node_of(host == "unix" ? "127.0.0.1" : host, self == nodes.end() ? "" : self->second.kafka_host);
}

void fill_session(const ListedSession& session, native::pb::Sessions::Session& into) {
  into.set_id(session.id);
  into.set_name(to_utf8(session.row.name()));
  into.set_node(to_utf8(session.row.node()));
  into.set_user(session.row.user());
  into.set_ttl_ms(session.row.ttl_ms());
  into.set_delay_ms(session.row.delay_ms());
  into.set_created_ms(session.row.created_ms());
  for (const auto& check : session.row.checks())
    if (!check.row().empty()) into.add_checks(to_utf8(check.id()));
  for (const ListedSession::Held& held : session.locks) {
    auto& lock = *into.add_locks();
    lock.set_key(held.key);
    lock.set_fence(held.fence);
  }
  into.set_lock_count(static_cast<std::uint32_t>(session.lock_count));
}

}  // namespace

void handle_lock(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::Lock>();
  if (!asked) return;
  lock_pb::LockStep step;
  step.set_verb(lock_pb::LockStep::HOLD);
  step.set_key(asked->key());
  step.set_session(session_id(asked->session_high(), asked->session_low()));
  step.set_index(asked->fence());
  if (asked->fence() != 0) return run_lock_step(std::move(call), std::move(step));
  if (const Millis ttl(asked->ttl_ms());
      ttl < kShortestLockTtl || ttl > kLongestSessionTtl || Millis(asked->delay_ms()) > kLongestLockDelay)
    return call->fail(Errc::invalid_argument, "a lock has a TTL of 1 s to 24 h, and a delay of at most 60 s");
  step.set_value(asked->value());
  step.set_flags(kLockFlags);
  lock_pb::SessionRow& session = *step.mutable_wanted();
  session.set_name(call->caller()->client_id);
  session.set_node(node_of_holder(*call));
  session.set_ttl_ms(asked->ttl_ms());
  session.set_delay_ms(asked->delay_ms());
  session.set_deletes(true);
  run_lock_step(std::move(call), std::move(step), std::min(Millis(asked->wait_ms()), kLongestLockWait));
}

void handle_unlock(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::Unlock>();
  if (!asked) return;
  lock_pb::LockStep step;
  step.set_verb(lock_pb::LockStep::LET_GO);
  step.set_key(asked->key());
  step.set_session(session_id(asked->session_high(), asked->session_low()));
  run_lock_step(std::move(call), std::move(step));
}

void handle_end_session(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::EndSession>();
  if (!asked) return;
  lock_pb::LockStep step;
  step.set_verb(lock_pb::LockStep::DESTROY);
  step.set_session(asked->id());
  run_lock_step(std::move(call), std::move(step));
}

void handle_list_sessions(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::ListSessions>();
  if (!asked) return;
  LockApi& locks = call->broker().locks();
  const CallerPtr caller = call->caller();
  locks.list_sessions(caller, asked->after(), [call = std::move(call)](const Result<SessionPage>& page) {
    if (!page) return call->fail(page.error());
    native::pb::Sessions told;
    for (const ListedSession& session : page->sessions) fill_session(session, *told.add_sessions());
    told.set_more(page->more);
    call->reply(native::FrameKind::sessions, told);
  });
}

}  // namespace sluice::broker
