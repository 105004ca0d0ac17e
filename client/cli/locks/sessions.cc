// `sluice session`: lists and ends the sessions that hold locks.
#include <fmt/format.h>
#include <sluice/lock.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct SessionVerbOptions {
  std::string id, output = "table";
  bool yes = false;
};

nlohmann::ordered_json session_as_json(const SessionInfo& one) {
  auto locks = nlohmann::ordered_json::array();
  for (const HeldLock& lock : one.locks) locks.push_back({{"key", lock.key}, {"fence", lock.fence}});
  return {{"id", one.id},
          {"name", one.name},
          {"node", one.node},
          {"user", one.user},
          {"ttl_ms", one.ttl.count()},
          {"delay_ms", one.delay.count()},
          {"created_ms", one.created_ms},
          {"checks", one.checks},
          {"locks", locks},
          {"lock_count", one.lock_count}};
}

std::string held_keys_text(const SessionInfo& one) {
  std::string text;
  for (const HeldLock& lock : one.locks) text += (text.empty() ? "" : ", ") + visible(lock.key);
  if (one.lock_count > one.locks.size()) text += fmt::format(" and {} more", one.lock_count - one.locks.size());
  return text.empty() ? "-" : text;
}

int list_sessions(Session& session, const SessionVerbOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto all = client->admin().sessions(session.timeout()).get();
  if (!all) return session.complain("cannot list the sessions", all.error());
  if (given.output == "json") {
    auto json = nlohmann::ordered_json::array();
    for (const SessionInfo& one : *all) json.push_back(session_as_json(one));
    return session.print(json.dump(2) + "\n");
  }
  if (all->empty()) {
    session.note("there is no session that you may see; `sluice lock NAME -- COMMAND` makes one");
    return kDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const SessionInfo& one : *all)
    rows.push_back({one.id, one.name.empty() ? "-" : visible(one.name), visible(one.node),
                    one.ttl.count() == 0 ? "none" : duration_text(one.ttl.count()),
                    age_text(wall_ms() - one.created_ms), held_keys_text(one)});
  return session.print(table({{"SESSION"}, {"NAME"}, {"NODE"}, {"TTL"}, {"AGE"}, {"LOCKS"}}, std::move(rows),
                             session.terminal.colour_out));
}

int end_session(Session& session, const SessionVerbOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const std::string id = visible(given.id);
  if (!session.may_destroy(given.yes, fmt::format("End the session {}, so that it loses its locks?", id)))
    return kFailed;
  const auto ended = client->admin().end_session(given.id, session.timeout()).get();
  if (!ended && ended.error().code == ErrorCode::not_found && session.options.if_exists)
    return session.skipped(given.id);
  if (!ended && ended.error().code == ErrorCode::not_found)
    return session.complain(ErrorCode::not_found, fmt::format("there is no session '{}'", id),
                            "`sluice session list` shows the ids");
  if (!ended) return session.complain("cannot end the session", ended.error());
  session.note(fmt::format("the session {} has ended; others get its locks after its delay", id));
  return kDone;
}

}  // namespace

Command session_verbs(Session& session) {
  auto given = std::make_shared<SessionVerbOptions>();
  Command list;
  list.name = "list";
  list.summary = "list the sessions, and the locks that they hold";
  list.flags = {output_flag(given->output)};
  list.examples = {{"sluice session list", "the holder of each lock"}};
  list.run = [given, &session] { return list_sessions(session, *given); };

  Command end;
  end.name = "end";
  end.also = {"destroy", "delete"};
  end.summary = "end a session, so that others can get its locks";
  end.details = {"Its locks stay barred for its delay, so that the holder can stop."};
  end.arguments = {{"ID", "the id that `sluice session list` shows", &given->id}};
  end.flags = {known_as("-y", {"--yes", "", "do not ask", &given->yes})};
  end.examples = {{"sluice session end 5c1f0a7e-3b2d-4e61-9a08-7d4c2f6b1e93", "free the locks of a dead host"}};
  end.run = [given, &session] { return end_session(session, *given); };

  Command family;
  family.name = "session";
  family.also = {"sessions", "locks"};
  family.summary = "see who holds locks, and end their sessions";
  family.examples = list.examples;
  family.commands = {std::move(list), std::move(end)};
  return family;
}

}  // namespace sluice::cli
