#include "client/cli/config/config.h"

#include <fmt/format.h>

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

Command config_verbs(Session& session) {
  Command family;
  family.name = "config";
  family.also = {"settings"};
  family.summary = "keep the configuration of services, with who changed it and why";
  family.details = {
      "A setting can have a value in four layers: for all services, for all services with a profile, for one service, "
      "and for one service with a profile. The later layer wins. A service gets the profile that is named like the "
      "broker's environment (`sluiced --environment`), unless it asks for another.",
      "Clients of Consul and Spring see the same settings as keys, such as config/orders,prod/db.pool. The broker's "
      "own settings are those of `sluiced --help`, and a topic's are in `sluice topic set`."};
  family.examples = {{"sluice config set db.pool=64 --service orders --comment 'black friday'", "change a setting"},
                     {"sluice config get --service orders", "everything that the service gets"},
                     {"sluice config history db.pool", "who changed it, when and why"}};
  family.commands = {config_get_verb(session),      config_explain_verb(session), config_set_verb(session),
                     config_unset_verb(session),    config_watch_verb(session),   config_history_verb(session),
                     config_rollback_verb(session), config_import_verb(session),  config_export_verb(session)};
  return family;
}

}  // namespace sluice::cli
