// `sluice context`: names for brokers. One of them is the current context.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/contexts.h"
#include "client/cli/base/errors.h"
#include "client/cli/base/output.h"
#include "client/cli/verbs.h"
#include "protocol/native/connection_line.h"

namespace sluice::cli {
namespace {

struct ContextOptions {
  std::string name, broker, output = "table";
  bool use = false, yes = false;
};

Error no_context(const std::string& name) {
  return {ErrorCode::not_found, fmt::format("there is no context '{}'", name)};
}

/// Warns users who choose a context while SLUICE_BROKER is set, since the variable takes precedence.
int chosen(const Session& session, int status) {
  const char* broker = std::getenv("SLUICE_BROKER");
  if (status == kDone && broker && *broker && session.terminal.err)
    session.note(
        fmt::format("SLUICE_BROKER is set to {}, and goes before it; `unset SLUICE_BROKER`, or use --context", broker));
  return status;
}

int changed(const Session& session, const Result<void>& outcome, const std::string& done) {
  if (!outcome)
    return session.complain(outcome.error().code, outcome.error().message,
                            "`sluice context list` shows those that there are");
  if (session.terminal.err) session.note(done);
  return kDone;
}

/// Makes paths absolute, because a context is used in any directory.
Result<std::string> stored_form(const std::string& named) {
  std::error_code ignored;
  const auto whole = [&](std::string_view path) {
    return std::filesystem::absolute(path, ignored).lexically_normal().string();
  };
  const native::BrokerForm form = native::form_of_broker(named);
  if (form == native::BrokerForm::socket) return whole(named);
  if (form == native::BrokerForm::file)
    return std::string(native::kLineFile) + whole(named.substr(native::kLineFile.size()));
  if (addresses_are_sound(named)) return named;
  auto line = native::parse_connection_line(named);
  if (!line)
    return invalid_argument(named.starts_with(native::kLineScheme) ? line.error().message
                                                                   : fmt::format("'{}' is no broker's address", named));
  for (std::string* const path : line->paths()) *path = whole(*path);
  return native::line_text(*line);
}

int add(Session& session, const ContextOptions& given) {
  if (holds_secret(given.name) || holds_secret(given.broker)) return refuse_secret_argument(session);
  if (!is_context_name(given.name))
    return session.misused(fmt::format("'{}' is no name for a context", given.name),
                           "use letters, digits, '.', '_' and '-'");
  const auto broker = stored_form(given.broker);
  if (!broker)
    return session.misused(broker.error().message, "write HOST or HOST:PORT, several by commas; or file:PATH");
  bool in_use = false, stays = false;
  auto outcome = change_contexts([&](Contexts& contexts) -> Result<void> {
    stays = session.options.if_missing && contexts.brokers.contains(given.name);
    if (stays) return {};
    if (auto set = contexts.set(given.name, *broker); !set) return set;
    if (given.use || contexts.current.empty()) contexts.current = given.name;
    in_use = contexts.current == given.name;
    return {};
  });
  if (outcome && stays) return session.skipped(given.name);
  const int status =
      changed(session, outcome, fmt::format("'{}' is {}{}", given.name, given.broker, in_use ? ", and in use" : ""));
  return in_use ? chosen(session, status) : status;
}

int use(Session& session, const ContextOptions& given) {
  auto outcome = change_contexts([&](Contexts& contexts) -> Result<void> {
    if (!contexts.brokers.contains(given.name)) return no_context(given.name);
    contexts.current = given.name;
    return {};
  });
  return chosen(session, changed(session, outcome, fmt::format("'{}' is in use", given.name)));
}

int remove(Session& session, const ContextOptions& given) {
  auto contexts = read_contexts();
  if (contexts && contexts->brokers.contains(given.name) &&
      !session.may_destroy(given.yes,
                           fmt::format("Remove the context '{}' ({})?", given.name, contexts->brokers[given.name])))
    return kFailed;
  auto outcome = change_contexts([&](Contexts& all) -> Result<void> {
    if (all.brokers.erase(given.name) == 0) return no_context(given.name);
    if (all.current == given.name) all.current.clear();
    return {};
  });
  if (!outcome && outcome.error().code == ErrorCode::not_found && session.options.if_exists)
    return session.skipped(given.name);
  return changed(session, outcome, fmt::format("'{}' is removed", given.name));
}

int list(Session& session, const ContextOptions& given) {
  auto contexts = read_contexts();
  if (!contexts) return session.complain("cannot list the contexts", contexts.error());
  for (auto& [name, broker] : contexts->brokers) broker = native::without_secrets(broker);
  if (given.output == "json") {
    nlohmann::ordered_json all = nlohmann::ordered_json::array();
    for (const auto& [name, broker] : contexts->brokers)
      all.push_back({{"name", name}, {"broker", broker}, {"in_use", name == contexts->current}});
    return session.print(all.dump(2) + "\n");
  }
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, broker] : contexts->brokers)
    rows.push_back({name == contexts->current ? "*" : "", name, broker});
  if (rows.empty()) {
    if (session.terminal.err) session.note("there is none; `sluice context create NAME HOST:PORT` makes one");
    return kDone;
  }
  return session.print(table({{""}, {"NAME"}, {"BROKER"}}, rows, session.terminal.colour_out));
}

Command verb_of(std::string name, std::string summary, Session& session, int (*act)(Session&, const ContextOptions&),
                const std::shared_ptr<ContextOptions>& given) {
  Command verb;
  verb.name = std::move(name);
  verb.summary = std::move(summary);
  verb.run = [given, &session, act] { return act(session, *given); };
  return verb;
}

}  // namespace

Command context_verbs(Session& session) {
  Command family;
  family.name = "context";
  family.also = {"contexts"};
  family.summary = "name brokers, and choose the one in use";
  family.details = {
      "Contexts are kept in $XDG_CONFIG_HOME/sluice/contexts.json, or below ~/.config. --context NAME takes one for a "
      "single command; SLUICE_BROKER goes before the one in use. `sluice login` adds a context with a secret."};
  auto given = std::make_shared<ContextOptions>();
  Command added =
      verb_of("create", "note a broker under a name, or another broker under that name", session, add, given);
  added.arguments = {{"NAME", "letters, digits, '.', '_', '-'", &given->name},
                     {"BROKER", "HOST[:PORT], several by commas; file:PATH; a data directory; a line without a secret",
                      &given->broker}};
  added.flags = {{"--use", "", "and use it from now on; the first one is used anyway", &given->use}};
  added.examples = {
      {"sluice context create staging broker.staging.example --use", "the broker of every command from now on"}};
  given = std::make_shared<ContextOptions>();
  Command used = verb_of("use", "use a context from now on", session, use, given);
  used.also = {"select", "set"};
  used.arguments = {{"NAME", "one that was added", &given->name, true, Completes::contexts}};
  used.examples = {{"sluice context use staging", "every command goes there"}};
  given = std::make_shared<ContextOptions>();
  Command listed = verb_of("list", "list the contexts; * is in use", session, list, given);
  listed.flags = {output_flag(given->output)};
  listed.examples = {{"sluice context list", "which are there, and which is in use"}};
  given = std::make_shared<ContextOptions>();
  Command removed = verb_of("delete", "forget a context", session, remove, given);
  removed.arguments = {{"NAME", "one that was added", &given->name, true, Completes::contexts}};
  removed.flags = {{"--yes", "", "do not ask", &given->yes}};
  removed.examples = {{"sluice context delete staging --yes", "without a question"}};
  family.commands = {std::move(added), std::move(used), std::move(listed), std::move(removed)};
  return family;
}

}  // namespace sluice::cli
