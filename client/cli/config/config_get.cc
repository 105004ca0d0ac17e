// `sluice config get`, `explain` and `watch`: the settings that a service gets.
#include <fmt/format.h>
#include <sluice/discovery.h>

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>

#include "client/agent/setting_variables.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/config/config.h"
#include "client/cli/config/config_text.h"
#include "protocol/base/shell_word.h"
#include "protocol/platform/refusal_mark.h"
#include "protocol/platform/setting_lists.h"
#include "protocol/platform/setting_name.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct ConfigReadOptions {
  ConfigScope scope;
  std::optional<std::string> name, fallback;
  std::string output = "table";
  std::vector<std::string> allowed_variables;
};

/// Connects, reads the configuration, and returns the status of `use(client, config)`.
template <class Use>
int with_config(Session& session, const ConfigReadOptions& given, bool follow, Use use) {
  if (!given.scope.layer(session)) return kUsage;
  if (given.fallback && !given.name)
    return session.misused("--default needs the name of a setting",
                           "for example `sluice config get db.pool --default 8`");
  if (given.name == "") return session.misused("the name is empty", "give a name, or none for all settings");
  auto client = session.connect();
  if (!client) return kFailed;
  const auto config =
      client->config(given.scope.service.value_or(""), {given.scope.profile.value_or(""), follow}, session.timeout())
          .get();
  if (!config) return complain_of_config(session, "cannot read the configuration", config.error());
  return use(*client, *config);
}

int complain_of_missing(const Session& session, const Config& config, const std::string& name) {
  return session.complain(
      ErrorCode::not_found, visible(config.get(name).error().message),
      fmt::format("`sluice config history {}` shows where it has had one", shell_word(visible(name))));
}

void note_nothing_set(const Session& session, const ConfigReadOptions& given) {
  session.note(given.scope.service ? "this service has no settings; `sluice config set NAME=VALUE` makes one"
                                   : "nothing is set for all services; --service NAME shows the settings of one");
}

ordered_json entry_json(const ConfigEntry& entry) {
  ordered_json json = {{"name", entry.name}};
  put_bytes(json, "value", entry.value);
  json.update({{"key", entry.key},
               {"revision", entry.revision},
               {"time", moment_text(entry.changed_ms)},
               {"time_ms", entry.changed_ms},
               {"by", entry.by},
               {"from", entry.from},
               {"comment", entry.comment}});
  return json;
}

int print_variables(const Session& session, const ConfigReadOptions& given, const std::vector<ConfigEntry>& entries) {
  std::string text;
  for (const auto& [name, value] : agent::variables_of(session, entries, given.allowed_variables))
    text += name + "=" + (value.empty() ? "" : shell_word(value)) + "\n";
  return session.print(for_output(session, text));
}

int print_settings(const Session& session, const ConfigReadOptions& given, const Config& config) {
  std::vector<ConfigEntry> entries = config.entries();
  if (given.name) {
    auto entry = config.find(*given.name);
    if (!entry && given.fallback) {
      entry.emplace();
      entry->name = setting_name(*given.name);
      entry->value = *given.fallback;
    }
    if (!entry) return complain_of_missing(session, config, *given.name);
    if (given.output == "table")
      return session.print(for_output(session, entry->value) + (entry->value.ends_with('\n') ? "" : "\n"));
    entries = {*entry};
  }
  if (given.output == "env") return print_variables(session, given, entries);
  if (given.output == "json") {
    nlohmann::json values = nlohmann::json::object();
    for (const ConfigEntry& entry : entries) values[entry.name] = entry.value;
    return session.print(values.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n");
  }
  if (entries.empty()) note_nothing_set(session, given);
  std::vector<std::vector<std::string>> rows;
  rows.reserve(entries.size());
  for (const ConfigEntry& entry : entries) rows.push_back({visible(entry.name), value_text(entry.value)});
  return rows.empty() ? kDone
                      : session.print(table({{"NAME"}, {"VALUE"}}, std::move(rows), session.terminal.colour_out));
}

/// The entry that /spring puts first, among those with the name of `entries[first]`. There, each profile wins.
std::size_t spring_winner(const std::vector<ConfigEntry>& entries, std::size_t first) {
  for (std::size_t nth = first; nth < entries.size() && entries[nth].name == entries[first].name; ++nth)
    if (agent::layer_rank(entries[nth].key).of_profile) return nth;
  return first;
}

std::size_t spring_layer(const ConfigEntry& entry) {
  const agent::LayerRank rank = agent::layer_rank(entry.key);
  return (rank.of_profile ? 2U : 0U) + (rank.of_service ? 1U : 0U);
}

SettingLists spring_lists(const Config& config) {
  SettingLists::Names names;
  for (const ConfigEntry& entry : config.explain("")) names.emplace_back(entry.name, spring_layer(entry));
  return SettingLists(names);
}

/// The running instances that the user may see, by the marks of the values that they refuse.
std::map<std::string, std::vector<Instance>> instances_by_refusal(const Session& session, Client client) {
  std::map<std::string, std::vector<Instance>> by_mark;
  const auto catalog = client.admin().catalog({}, session.timeout()).get();
  if (!catalog) {
    session.note("cannot tell whether instances refuse a value: " + visible(catalog.error().message));
    return by_mark;
  }
  for (const Instance& one : catalog->instances)
    for (const std::string& mark : refusal_marks(one.meta))
      if (one.state != InstanceState::down) by_mark[mark].push_back(one);
  return by_mark;
}

int print_layers(const Session& session, const ConfigReadOptions& given, const Client& client, const Config& config) {
  const std::vector<ConfigEntry> entries = config.explain(given.name.value_or(""));
  if (entries.empty() && given.name) return complain_of_missing(session, config, *given.name);
  ordered_json all = ordered_json::array();
  std::string text;
  std::size_t in_spring = 0;
  const SettingLists lists = spring_lists(config);
  auto refusing = instances_by_refusal(session, client);
  for (std::size_t nth = 0; nth < entries.size(); ++nth) {
    const ConfigEntry& entry = entries[nth];
    const bool is_first = nth == 0 || entries[nth - 1].name != entry.name, wins = is_first && config.find(entry.name);
    if (is_first) in_spring = spring_winner(entries, nth);
    const bool wins_in_spring = nth == in_spring && !lists.is_replaced(entry.name, spring_layer(entry));
    all.emplace_back(entry_json(entry)).update({{"wins", wins}, {"wins_in_spring", wins_in_spring}});
    if (is_first)
      text += fmt::format("{}{} {}\n", nth == 0 ? "" : "\n", visible(entry.name),
                          wins ? "= " + value_text(entry.value) : "is unset: a stronger layer replaces its list");
    text += wins ? fmt::format("  from      {}\n", visible(entry.key))
                 : fmt::format("  overrides {} = {}\n", visible(entry.key), value_text(entry.value));
    text += fmt::format("            revision {}, {}, by {}\n", entry.revision, moment_text(entry.changed_ms),
                        visible(entry.by.empty() ? entry.from : entry.by));
    if (!entry.comment.empty()) text += fmt::format("            {}\n", visible(entry.comment));
    ordered_json& refused_by = all.back()["refused_by"] = ordered_json::array();
    for (const Instance& one : refusing[refusal_mark(entry.key, entry.revision)]) {
      refused_by.push_back({{"service", one.service}, {"id", one.id}, {"node", one.node}});
      text += fmt::format("            refused by {} at {}\n", visible(one.id), visible(one.node));
    }
    if (wins_in_spring && !wins)
      text += "            Spring Config's clients get this value: at /spring, a profile wins over a service\n";
  }
  if (entries.empty() && given.output != "json") note_nothing_set(session, given);
  return session.print(given.output == "json" ? config_json(all) : text);
}

/// The latest change of each setting that is not printed yet. A slow reader of the output misses steps in between.
struct UnprintedChanges {
  std::mutex mutex;
  std::condition_variable added;
  std::map<std::string, ConfigChange> by_name;
};

std::string change_line(const ConfigChange& change, bool json) {
  if (!json)
    return change.after ? fmt::format("{}={}\n", visible(change.name), visible(change.after->value))
                        : fmt::format("{} is unset\n", visible(change.name));
  return config_json(change.after
                         ? entry_json(*change.after)
                         : ordered_json{{"name", change.name}, {"value", nullptr}, {"revision", change.revision}},
                     -1);
}

int print_changes(const Session& session, const ConfigReadOptions& given, const Client& client, const Config& config) {
  const Interrupt interrupt;
  const auto unprinted = std::make_shared<UnprintedChanges>();
  config.watch(given.name.value_or(""), [unprinted](const ConfigChange& change) {
    const std::lock_guard lock(unprinted->mutex);
    unprinted->by_name[change.name] = change;
    unprinted->added.notify_one();
  });
  Output output;
  for (const ConfigEntry& entry : config.entries())
    if (!given.name || entry.name == setting_name(*given.name))
      output.write(change_line({entry.name, {}, entry}, given.output == "json"));
  ConnectionNotes notes(session, client);
  Progress none(false, "");
  for (output.flush(); output.usable() && !interrupt.raised(); output.flush()) {
    std::unique_lock lock(unprinted->mutex);
    unprinted->added.wait_for(lock, std::chrono::milliseconds(100), [&] { return !unprinted->by_name.empty(); });
    const auto changes = std::exchange(unprinted->by_name, {});
    lock.unlock();
    if (const auto why = config.failure(); why && changes.empty())
      return session.complain("cannot follow the settings", *why);
    for (const auto& [name, change] : changes) output.write(change_line(change, given.output == "json"));
    output.look();
    notes.look(none);
  }
  return output.failure() == 0 ? kDone : session.complain("cannot write to standard output", "look at where it goes");
}

Command read_verb(std::string name, std::string summary, ConfigReadOptions& given) {
  Command verb;
  verb.name = std::move(name);
  verb.summary = std::move(summary);
  verb.arguments = {{"NAME", "a setting [all]", &given.name, false}};
  verb.flags = given.scope.flags();
  return verb;
}

}  // namespace

Command config_get_verb(Session& session) {
  auto given = std::make_shared<ConfigReadOptions>();
  Command verb = read_verb("get", "show the settings that a service gets, or print one value", *given);
  verb.also = {"list", "ls", "show"};
  verb.details = {
      "With a NAME it prints the value alone, and fails if there is none. json is {NAME: VALUE}; bytes that are not "
      "UTF-8 are replaced there.",
      "env prints DB_POOL=64 for db.pool, quoted for a shell where that is needed. Dots become _, dashes are removed, "
      "and letters become capitals. A name such as http_proxy is also printed as it is. Variables that can load code, "
      "such as PATH or NODE_OPTIONS, are left out."};
  verb.flags.push_back(known_as(
      "-o", {"--output,--format", "FORMAT", "table, json or env [table]", &given->output, {"table", "json", "env"}}));
  verb.flags.push_back(
      {"--default", "VALUE", "print this if NAME has no value; an outage is still an error", &given->fallback});
  verb.flags.push_back({"--allow-variable", "NAME",
                        "env prints this variable, although it can load code; the flag may be repeated",
                        &given->allowed_variables});
  verb.examples = {{"sluice config get db.pool --service orders", "one value"},
                   {"set -a; eval \"$(sluice config get --service orders --format env)\"; ./orders",
                    "start a program with its settings as variables"}};
  verb.run = [given, &session] {
    return with_config(session, *given, false,
                       [&](const Client&, const Config& config) { return print_settings(session, *given, config); });
  };
  return verb;
}

Command config_explain_verb(Session& session) {
  auto given = std::make_shared<ConfigReadOptions>();
  Command verb = read_verb("explain", "show where each value comes from, and which values it overrides", *given);
  verb.details = {R"(json is [{"name", "value", "key", "revision", "time", "by", "from", "comment", "wins", )"
                  R"("wins_in_spring", "refused_by"}]. Clients of Spring Config may get another layer than others. )"
                  "refused_by lists the instances that can't use the value."};
  verb.flags.push_back(output_flag(given->output));
  verb.examples = {{"sluice config explain db.pool --service orders", "why the service has this value"}};
  verb.run = [given, &session] {
    return with_config(session, *given, false, [&](const Client& client, const Config& config) {
      return print_layers(session, *given, client, config);
    });
  };
  return verb;
}

Command config_watch_verb(Session& session) {
  auto given = std::make_shared<ConfigReadOptions>();
  Command verb = read_verb("watch", "print the settings of a service, and then each change", *given);
  verb.details = {
      "It goes on over restarts of the broker, until Ctrl-C. json is one object a line, as in `explain`. "
      "A setting that was removed has the value null."};
  verb.flags.push_back(output_flag(given->output));
  verb.examples = {{"sluice config watch --service orders", "see changes as the service does"}};
  verb.run = [given, &session] {
    return with_config(session, *given, true, [&](const Client& client, const Config& config) {
      return print_changes(session, *given, client, config);
    });
  };
  return verb;
}

}  // namespace sluice::cli
