// Consul's sessions, /v1/session/...
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "broker/core/registry/catalog_nodes.h"
#include "broker/http/platform/body_fields.h"
#include "broker/http/platform/consul_locks.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr Millis kShortestSessionTtl{10'000}, kUsualLockDelay{15'000};
constexpr std::size_t kMostSessionBodyBytes = 16U << 10, kSessionJsonBytes = 300;
/// Consul's agents have this check. Sluice has no agents, so it always passes.
constexpr std::string_view kAgentCheck = "serfHealth";

// ---- A new session ----

/// A number below 1,000 means seconds, and a higher one nanoseconds.
Millis lock_delay_in(const BodyFields& fields) {
  const nlohmann::json* const given = fields.find("LockDelay");
  if (given == nullptr) return kUsualLockDelay;
  const bool is_seconds = given->is_number_unsigned() && given->get<std::uint64_t>() < 1'000;
  return std::min(is_seconds ? Millis(given->get<int>() * 1'000) : fields.duration("LockDelay").value_or(Millis(0)),
                  kLongestLockDelay);
}

void read_session_checks(const nlohmann::json& body, const BodyFields& fields, lock_pb::SessionRow& into) {
  constexpr auto kArray = nlohmann::json::value_t::array;
  const auto add = [&](std::string id, bool of_service) {
    lock_pb::SessionRow::Check& check = *into.add_checks();
    check.set_id(std::move(id));
    check.set_of_service(of_service);
  };
  bool names_node_checks = false;
  for (const std::string_view list : {"NodeChecks", "Checks"}) {
    for (const auto& id : fields.all(list, kArray)) add(fields.string_in(id, list), false);
    for (const auto& field : body.items())
      names_node_checks |= same_word(field.key(), list) && field.value().is_array();
  }
  if (!names_node_checks) add(std::string(kAgentCheck), false);
  for (const auto& check : fields.all("ServiceChecks", kArray)) add(fields.nested(check).text("ID"), true);
  if (std::cmp_greater(into.checks_size(), kMostSessionChecks))
    fields.refuse(fmt::format("a session may have {} checks", kMostSessionChecks));
}

Result<lock_pb::SessionRow> wanted_session(const std::string& text) {
  if (text.size() > kMostSessionBodyBytes)
    return fail(Errc::too_large, fmt::format("the body of a session may have {} bytes", kMostSessionBodyBytes));
  auto body = nlohmann::json::parse(text.empty() ? "{}" : text, nullptr, false);
  if (body.is_null()) body = nlohmann::json::object();
  std::optional<Error> error;
  const BodyFields fields(body, error);
  if (error) return fail(*error);
  lock_pb::SessionRow session;
  session.set_name(fields.text("Name"));
  session.set_node(fields.text("Node"));
  session.set_ttl_text(fields.text("TTL"));
  session.set_delay_ms(static_cast<std::uint32_t>(lock_delay_in(fields).count()));
  const std::string behavior = fields.text("Behavior");
  if (!behavior.empty() && behavior != "release" && behavior != "delete")
    fields.refuse("Invalid Behavior setting: it is release or delete", Errc::config);
  session.set_deletes(behavior == "delete");
  const auto ttl = parse_go_duration(session.ttl_text().empty() ? "0" : session.ttl_text());
  if (ttl && (*ttl == Millis(0) || (*ttl >= kShortestSessionTtl && *ttl <= kLongestSessionTtl)))
    session.set_ttl_ms(static_cast<std::uint32_t>(ttl->count()));
  else
    fields.refuse(fmt::format("Invalid Session TTL '{}': it is 10s to 24h", session.ttl_text()), Errc::config);
  read_session_checks(body, fields, session);
  if (error) return fail(*error);
  return session;
}

bool is_known_node(const PlatformCall& call, const std::string& node) {
  return node == call.callers_node() || !call.registry().rows_of(node).empty() ||
         call.registry().node(node) != nullptr || std::ranges::any_of(call.cluster().nodes(), [&](const auto& broker) {
           return same_word(broker.second.kafka_host, node);
         });
}

/// Finds the session's node, and the rows of its checks.
Result<void> place_session(const PlatformCall& call, lock_pb::SessionRow& session) {
  session.set_node(stored_node_name(call.cluster(), session.node()));
  const std::optional<std::string> of_checks = session.node().empty() ? call.agents_node() : session.node();
  if (session.node().empty()) session.set_node(call.callers_node());
  if (!is_known_node(call, session.node()))
    return fail(Errc::config, fmt::format("Missing node registration for '{}': leave out Node, or take a name of "
                                          "/v1/catalog/nodes",
                                          session.node()));
  const auto is_seen = [sight = call.sight()](const Row& row) { return sight.shows(kDiscoveryTable, row.key); };
  for (lock_pb::SessionRow::Check& check : *session.mutable_checks()) {
    if (check.id() == kAgentCheck) continue;
    const Row* row = call.registry().row_of_check(of_checks, check.id(), call.is_own());
    if (row == nullptr) row = call.registry().row_of_check(of_checks, check.id(), is_seen);
    if (row == nullptr)
      return fail(Errc::config, fmt::format("Missing check '{}' registration: register it first", check.id()));
    check.set_row(row->key);
    if (!check_holds(call.registry(), check))
      return fail(Errc::config, fmt::format("Check '{}' is in critical state: try again when it passes", check.id()));
  }
  return {};
}

// ---- Lists ----

/// In Consul a renewal changes no index. Older clients read `Checks`.
std::string consul_session_json(const ClusterView& cluster, const Row& row) {
  const lock_pb::SessionRow session = session_of(row);
  std::string of_node, of_services;
  for (const lock_pb::SessionRow::Check& check : session.checks()) {
    std::string& list = check.of_service() ? of_services : of_node;
    if (!list.empty()) list += ',';
    list += check.of_service() ? fmt::format(R"({{"ID":{},"Namespace":""}})", json_string(check.id()))
                               : json_string(check.id());
  }
  return fmt::format(
      R"({{"ID":{0},"Name":{1},"Node":{2},"LockDelay":{3},"Behavior":"{4}","TTL":{5},"Checks":[{6}],"NodeChecks":[{6}],)"
      R"("ServiceChecks":{7},"CreateIndex":{8},"ModifyIndex":{8}}})",
      json_string(row.key.substr(kSessionKeys.size())), json_string(session.name()),
      json_string(shown_node_name(cluster, session.node())), Nanos(Millis(session.delay_ms())).count(),
      session.deletes() ? "delete" : "release",
      json_string(session.key().empty() ? session.ttl_text() : fmt::format("{}s", session.ttl_ms() / 1e3)), of_node,
      of_services.empty() ? "null" : "[" + of_services + "]", row.created);
}

/// An empty `id` or `node` stands for all.
void answer_sessions(PlatformCall& call, const std::string& id, const std::string& node) {
  const PlatformCall::Sight sight = call.sight();
  const std::string prefix = session_key(id);
  const auto measure = [prefix](const TableView& view) {
    Query::Measure found{view.last_removal(prefix, true), 0};
    view.for_each(prefix, [&](const RowPtr& row) {
      found.index = std::max(found.index, row->created);
      found.bytes += kSessionJsonBytes + row->value.size();
    });
    return found;
  };
  const auto render = [=, &cluster = call.cluster(), user = session_user(call.caller->login)](const TableView& view) {
    QueryResponse response;
    view.for_each(prefix, [&](const RowPtr& row) {
      const auto listed = listed_session(view, *row, sight.rights, user);
      if (!listed || (!id.empty() && listed->id != id) || (!node.empty() && !same_word(listed->row.node(), node)))
        return;
      response.add(response.bytes == 0 ? "[" : ",");
      response.add(consul_session_json(cluster, *row));
    });
    response.add(response.bytes == 0 ? "[]" : "]");
    return response;
  };
  call.answer_blocking({fmt::format("{}sessions {} {}{}", sight.id, id.size(), id, node), prefix, measure, render});
}

bool refuses_empty_rest(PlatformCall& call, std::string_view what) {
  if (call.rest.empty()) call.done(http_error(400, fmt::format("the path names no {}", what)));
  return call.rest.empty();
}

lock_pb::LockStep step_for_session(lock_pb::LockStep::Verb verb, std::string_view id) {
  lock_pb::LockStep step;
  step.set_verb(verb);
  step.set_session(lower_cased(id));
  return step;
}

/// Each session is a request of its own, because it may hold many keys. One that the caller may not end spares no other.
void end_each_session(LockApi& locks, const CallerPtr& caller, std::vector<std::string> ids, HttpReply reply,
                      HttpDone done) {
  if (ids.empty()) return done(std::move(reply));
  LockCall asked{{step_for_session(lock_pb::LockStep::DESTROY, ids.back())}};
  ids.pop_back();
  locks.run_steps(
      caller, std::move(asked),
      [&locks, caller, ids = std::move(ids), reply = std::move(reply),
       done = std::move(done)](Result<LockOutcome> told) mutable {
        if (!told) ids.clear();
        if (const auto ended = unless_refused(std::move(told)); !ended && ended.error().code != Errc::not_found)
          reply = http_error(
              Error{ended.error().code, "the node is removed, but not all of its sessions: " + ended.error().message});
        end_each_session(locks, caller, std::move(ids), std::move(reply), std::move(done));
      });
}

}  // namespace

HttpReply bare_error(int status, std::string text) {
  HttpReply reply;
  reply.status = status;
  reply.text = std::move(text);
  return reply;
}

void answer_step(PlatformCall& call, lock_pb::LockStep step,
                 UniqueFunction<HttpReply(const Result<LockOutcome>&)> reply) {
  call.broker.locks().run_steps(
      call.caller, {{std::move(step)}},
      [reply = std::move(reply), done = std::move(call.done)](Result<LockOutcome> outcome) mutable {
        done(reply(unless_refused(std::move(outcome))));
      });
}

void end_sessions_of_node(LockApi& locks, const TableView& view, const CallerPtr& caller, std::string_view node,
                          HttpDone done) {
  std::vector<std::string> ids;
  view.for_each(kSessionKeys, [&](const RowPtr& row) {
    if (const lock_pb::SessionRow session = session_of(*row); session.key().empty() && same_word(session.node(), node))
      ids.push_back(row->key.substr(kSessionKeys.size()));
  });
  end_each_session(locks, caller, std::move(ids), json_reply("true"), std::move(done));
}

void put_session_create(PlatformCall& call) {
  auto session = wanted_session(call.request.body);
  // Consul answers a session that it can read, and can't make, with status 500.
  if (const auto placed = session ? place_session(call, *session) : fail(session.error()); !placed)
    return call.done(placed.error().code == Errc::config ? bare_error(500, placed.error().message)
                                                         : http_error(placed.error()));
  lock_pb::LockStep step = step_for_session(lock_pb::LockStep::CREATE, {});
  *step.mutable_wanted() = std::move(*session);
  answer_step(call, std::move(step), [](const Result<LockOutcome>& outcome) {
    if (!outcome) return http_error(outcome.error());
    return json_reply(fmt::format(R"({{"ID":"{}"}})", outcome->rows.front().row.key.substr(kSessionKeys.size())));
  });
}

void put_session_destroy(PlatformCall& call) {
  if (refuses_empty_rest(call, "session")) return;
  answer_step(call, step_for_session(lock_pb::LockStep::DESTROY, call.rest), [](const Result<LockOutcome>& outcome) {
    return outcome || outcome.error().code == Errc::not_found ? json_reply("true") : http_error(outcome.error());
  });
}

void put_session_renew(PlatformCall& call) {
  if (refuses_empty_rest(call, "session")) return;
  answer_step(call, step_for_session(lock_pb::LockStep::RENEW, call.rest),
              [id = call.rest, &cluster = call.cluster()](const Result<LockOutcome>& outcome) {
                if (outcome) return json_reply("[" + consul_session_json(cluster, outcome->rows.front().row) + "]");
                return outcome.error().code == Errc::not_found
                           ? bare_error(404, fmt::format("Session id '{}' not found", id))
                           : http_error(outcome.error());
              });
}

void get_session_info(PlatformCall& call) {
  if (!refuses_empty_rest(call, "session")) answer_sessions(call, lower_cased(call.rest), {});
}

void get_session_node(PlatformCall& call) {
  if (!refuses_empty_rest(call, "node")) answer_sessions(call, {}, stored_node_name(call.cluster(), call.rest));
}

void get_session_list(PlatformCall& call) { answer_sessions(call, {}, {}); }

}  // namespace sluice::broker
