// Admin, the sessions of locks. See sluice/admin.h.
#include <sluice/lock.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "protocol/base/utf8.h"
#include "protocol/native/locks.pb.h"

namespace sluice {
namespace {

constexpr NoHandle kNoSessionsAdmin{"Admin", "Client::admin()"};

SessionInfo session_info_of(const native::pb::Sessions::Session& told) {
  SessionInfo info{told.id(),        told.name(),           told.node(),
                   told.user(),      Millis(told.ttl_ms()), Millis(told.delay_ms()),
                   told.created_ms()};
  for (const std::string& check : told.checks()) info.checks.push_back(check);
  for (const auto& lock : told.locks()) info.locks.push_back({lock.key(), lock.fence()});
  info.lock_count = told.lock_count();
  return info;
}

/// Adds the pages behind `all`.
void read_sessions(const std::shared_ptr<Core>& core, std::vector<SessionInfo> all, SteadyTime deadline,
                   const sluice_detail::Finisher<std::vector<SessionInfo>>& done) {
  auto question = std::make_shared<native::pb::ListSessions>();
  if (!all.empty()) question->set_after(all.back().id);
  core->cluster.ask(
      native::FrameKind::list_sessions, std::move(question), true, deadline,
      [core, all = std::move(all), deadline, done](const Result<native::Frame>& answer) mutable {
        if (!answer) return done(answer.error());
        native::pb::Sessions page;
        if (auto parsed = parse_header(*answer, page); !parsed) return done(to_public(parsed.error()));
        for (const auto& session : page.sessions()) all.push_back(session_info_of(session));
        if (page.more()) return read_sessions(core, std::move(all), deadline, done);
        done(std::move(all));
      },
      native::kFeatureLocks);
}

}  // namespace

Pending<std::vector<SessionInfo>> Admin::sessions(Timeout timeout) const {
  if (!impl_) return kNoSessionsAdmin;
  auto pending = impl_->core->pending<std::vector<SessionInfo>>();
  impl_->core->post([core = impl_->core, timeout, done = pending.finisher()] {
    read_sessions(core, {}, core->deadline(timeout), done);
  });
  return pending;
}

Pending<void> Admin::end_session(const std::string& id, Timeout timeout) const {
  if (!impl_) return kNoSessionsAdmin;
  auto question = std::make_shared<native::pb::EndSession>();
  question->set_id(to_utf8(id));
  return impl_->ask<void, native::pb::Done>(
      native::FrameKind::end_session, std::move(question), false, timeout,
      [](const native::pb::Done&) { return Result<void>(); }, native::kFeatureLocks);
}

}  // namespace sluice
