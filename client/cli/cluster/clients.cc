// `sluice client`: lists and closes the connections of all nodes.
#include <fmt/format.h>
#include <sluice/inspection.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "client/cli/base/figures.h"
#include "client/cli/base/output.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct ClientVerbOptions {
  std::string find, id, sort = "name", output = "table";
  bool yes = false;
};

Result<std::vector<ClientConnection>> all_connections(const Session& session, const Admin& admin,
                                                      const std::string& find) {
  std::vector<ClientConnection> all;
  std::set<std::int32_t> missing;
  for (bool has_more = true; has_more;) {
    auto page = admin.connections(find, all.empty() ? "" : all.back().id, session.timeout()).get();
    if (!page) return page.error();
    std::ranges::move(page->connections, std::back_inserter(all));
    missing.insert(page->missing_nodes.begin(), page->missing_nodes.end());
    has_more = page->has_more;
  }
  note_missing_nodes(session, {missing.begin(), missing.end()});
  return all;
}

std::string connections_json(const std::vector<ClientConnection>& all) {
  auto json = nlohmann::ordered_json::array();
  for (const ClientConnection& one : all)
    json.push_back({{"id", one.id},
                    {"node", one.node},
                    {"protocol", one.protocol},
                    {"name", one.name},
                    {"principal", one.principal},
                    {"software", one.software},
                    {"address", one.address},
                    {"tls", one.tls},
                    {"age_ms", one.age_ms},
                    {"idle_ms", one.idle_ms},
                    {"received_bytes", one.received_bytes},
                    {"sent_bytes", one.sent_bytes},
                    {"received_bytes_per_second", one.received_bytes_a_second},
                    {"sent_bytes_per_second", one.sent_bytes_a_second},
                    {"requests_per_second", one.requests_a_second}});
  return json.dump(2) + "\n";
}

int list_connections(Session& session, const ClientVerbOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  auto all = all_connections(session, client->admin(), given.find);
  if (!all) return session.complain("cannot list the connections", all.error());
  const auto rate_of = [&](const ClientConnection& one) {
    if (given.sort == "sent") return static_cast<double>(one.sent_bytes_a_second);
    if (given.sort == "received") return static_cast<double>(one.received_bytes_a_second);
    return given.sort == "requests" ? one.requests_a_second : 0;
  };
  std::ranges::sort(*all, {}, [&](const ClientConnection& one) {
    return std::tuple(-rate_of(one), std::string_view(one.name), std::string_view(one.id));
  });
  if (given.output == "json") return session.print(connections_json(*all));
  if (all->empty()) {
    session.note(fmt::format("no connection has '{}' in its texts", visible(given.find)));
    return kDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const ClientConnection& one : *all)
    rows.push_back({visible(one.id), text_or_dash(one.name),
                    text_or_dash(one.principal.substr(one.principal.find(':') + 1)), visible(one.protocol),
                    text_or_dash(one.software), visible(one.address), request_rate_text(one.requests_a_second),
                    size_text(one.received_bytes_a_second), size_text(one.sent_bytes_a_second)});
  return session.print(table({{"ID"},
                              {"NAME"},
                              {"USER"},
                              {"PROTOCOL"},
                              {"SOFTWARE"},
                              {"ADDRESS"},
                              {"REQUESTS/S", true},
                              {"IN/S", true},
                              {"OUT/S", true}},
                             std::move(rows), session.terminal.colour_out));
}

int close_connection(Session& session, const ClientVerbOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  if (!session.may_destroy(given.yes, fmt::format("Close the connection {}?", visible(given.id)))) return kFailed;
  const std::string attempt = fmt::format("cannot close '{}'", visible(given.id));
  const auto closed = client->admin().close_connection(given.id, session.timeout()).get();
  if (!closed && closed.error().code == ErrorCode::not_found)
    return session.complain(closed.error().code, attempt + ": " + closed.error().message,
                            "`sluice client list` shows the ids");
  if (!closed) return session.complain(attempt, closed.error());
  if (session.terminal.err) session.note("the connection is closed; its client may connect again");
  return kDone;
}

Command client_list_verb(Session& session) {
  auto given = std::make_shared<ClientVerbOptions>();
  Command verb;
  verb.name = "list";
  verb.summary = "list the connections of native and Kafka clients at all nodes";
  verb.details = {
      "An id begins with the connection's node. IN is received by the node, and OUT is sent. The rates cover the last "
      "4 to 10 seconds."};
  verb.arguments = {{"TEXT", "a part of the name, user, software, address, protocol or id [all]", &given->find, false}};
  verb.flags = {{"--sort",
                 "BY",
                 "name, received, sent or requests [name]",
                 &given->sort,
                 {"name", "received", "sent", "requests"}},
                output_flag(given->output)};
  verb.examples = {{"sluice client list billing", "the connections of one program or user"},
                   {"sluice client list --sort received", "the busiest producers first"}};
  verb.run = [given, &session] { return list_connections(session, *given); };
  return verb;
}

Command client_close_verb(Session& session) {
  auto given = std::make_shared<ClientVerbOptions>();
  Command verb;
  verb.name = "close";
  verb.also = {"kill", "kick"};
  verb.summary = "close one connection";
  verb.details = {
      "Its requests under way get no answer. Most clients connect again; disable the user to keep one out."};
  verb.arguments = {{"ID", "the id that `sluice client list` shows", &given->id}};
  verb.flags = {known_as("-y", {"--yes", "", "do not ask", &given->yes})};
  verb.examples = {{"sluice client close 1-5f0c2a9e41b7", "asks first"}};
  verb.run = [given, &session] { return close_connection(session, *given); };
  return verb;
}

}  // namespace

Command client_verbs(Session& session) {
  Command family;
  family.name = "client";
  family.also = {"clients", "connections"};
  family.summary = "list the connections of clients, and close one";
  family.commands = {client_list_verb(session), client_close_verb(session)};
  return family;
}

}  // namespace sluice::cli
