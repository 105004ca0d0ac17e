#include "client/cli/config/config.h"

#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "protocol/base/base64.h"
#include "protocol/base/utf8.h"

namespace sluice::cli {

std::vector<Flag> ConfigScope::flags() {
  return {{"--service", "NAME", "the service [all services]", &service},
          {"--profile", "NAME", "the profile [to read: the broker's environment; to write: none]", &profile}};
}

std::optional<std::string> ConfigScope::layer(const Session& session) const {
  // An unset variable in a script must not change the settings of all services.
  if (service == "" || profile == "") {
    session.misused(fmt::format("{} is empty", service == "" ? "--service" : "--profile"),
                    "give a name, or leave the flag out");
    return std::nullopt;
  }
  auto prefix = config_layer(service.value_or(""), profile.value_or(""));
  if (prefix) return std::move(*prefix);
  session.misused(prefix.error().message, "for example --service orders --profile prod");
  return std::nullopt;
}

Flag comment_flag(std::string& into) {
  return known_as("-m,--message", {"--comment", "TEXT", "the reason, for the history", &into});
}

int complain_of_config(const Session& session, std::string_view attempt, const Error& error) {
  const std::string problem = fmt::format("{}: {}", attempt, visible(error.message));
  switch (error.code) {
    case ErrorCode::too_large: return session.complain(problem, "write less at once; keep large files elsewhere");
    case ErrorCode::limit_reached: return session.complain(problem, "remove keys that nobody needs");
    case ErrorCode::conflict:
      return session.complain(problem, "somebody else has just changed it; run the command again");
    case ErrorCode::timed_out:
    case ErrorCode::connection_lost:
      return session.complain(problem, "try again; `sluice config history` shows whether a change was made");
    default: return session.complain(attempt, Error{error.code, visible(error.message), error.retriable, 0});
  }
}

std::string value_text(std::string_view value) {
  constexpr std::size_t kShown = 200;
  if (value.empty()) return "\"\"";
  if (value.size() <= kShown) return visible(value);
  std::size_t end = kShown;
  while (end > 0 && (static_cast<unsigned char>(value[end]) & 0xc0) == 0x80) --end;
  return fmt::format("{}... ({})", visible(value.substr(0, end)), size_text(value.size()));
}

std::string for_output(const Session& session, std::string_view bytes) {
  if (!session.terminal.out) return std::string(bytes);
  std::string text;
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, bytes.find_first_of("\n\t"));
    text.append(visible(part)).append(bytes.substr(part.size(), 1));
    bytes.remove_prefix(std::min(part.size() + 1, bytes.size()));
  }
  return text;
}

void put_bytes(nlohmann::ordered_json& into, const std::string& name, const std::optional<std::string>& bytes) {
  if (!bytes)
    into[name] = nullptr;
  else if (is_utf8(*bytes))
    into[name] = *bytes;
  else
    into[name + "_base64"] = to_base64(*bytes);
}

std::string config_json(const nlohmann::ordered_json& json, int indent) {
  return json.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

Command config_verbs(Session& session) {
  Command family;
  family.name = "config";
  family.summary = "keep the configuration of services, with who changed it and why";
  family.details = {
      "A setting can have a value in four layers: for all services, for all services with a profile, for one service, "
      "and for one service with a profile. The later layer wins. A service gets the profile that is named like the "
      "broker's environment (`sluiced --environment`), unless it asks for another.",
      "Clients of Consul and Spring see the same settings as keys, such as config/orders,prod/db.pool. The broker's "
      "own settings are those of `sluiced --help`, and a topic's are in `sluice topic alter`."};
  family.examples = {{"sluice config set db.pool=64 --service orders --comment 'black friday'", "change a setting"},
                     {"sluice config get --service orders", "everything that the service gets"},
                     {"sluice config history db.pool", "who changed it, when and why"}};
  family.commands = {config_get_verb(session),      config_explain_verb(session), config_set_verb(session),
                     config_unset_verb(session),    config_watch_verb(session),   config_history_verb(session),
                     config_rollback_verb(session), config_import_verb(session),  config_export_verb(session)};
  return family;
}

}  // namespace sluice::cli
