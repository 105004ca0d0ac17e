// `sluice cluster defaults`: shows and changes the settings of topics that have no value of their own.
#include <fmt/format.h>

#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>

#include "broker/core/topics/topic_defaults.h"
#include "client/cli/base/output.h"
#include "client/cli/base/set_flag.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/verbs.h"

namespace sluice::cli {

namespace {

struct DefaultsOptions {
  std::vector<std::string> set, settings, unset;
  std::string output = "table";
  bool yes = false, dry_run = false;
};

int show_defaults(const Session& session, const std::vector<SettingInfo>& defaults, bool as_json) {
  auto json = nlohmann::ordered_json::object();
  std::vector<std::vector<std::string>> rows;
  for (const SettingInfo& one : defaults) {
    json[one.name] = {{"value", one.value}, {"default", one.default_value}, {"is_default", one.is_default}};
    rows.push_back({visible(one.name), visible(one.value), visible(one.default_value)});
  }
  return session.print(
      as_json ? json.dump(2) + "\n"
              : table({{"SETTING"}, {"VALUE"}, {"BUILT IN"}}, std::move(rows), session.terminal.colour_out));
}

bool lowers_retention(const std::vector<SettingInfo>& defaults, const std::vector<SettingChange>& changes) {
  for (const SettingChange& change : changes) {
    const broker::DefaultName* const name = broker::find_default(change.name);
    for (const SettingInfo& one : defaults) {
      if (name == nullptr || one.name != name->topic) continue;
      if (starts_deleting(one, change)) return true;
      if (!one.name.starts_with("retention.")) continue;
      const std::int64_t before = std::strtoll(one.value.c_str(), nullptr, 10);
      const std::int64_t after = std::strtoll(change.value.value_or(one.default_value).c_str(), nullptr, 10);
      if (after >= 0 && (before < 0 || after < before)) return true;
    }
  }
  return false;
}

int run_defaults(Session& session, const DefaultsOptions& given) {
  std::vector<SettingChange> changes;
  for (const std::string& text : given.set) {
    const auto setting = topic_setting_of(session, text);
    if (!setting) return kUsage;
    changes.push_back({setting->name, setting->value});
  }
  for (const std::string& name : given.unset) changes.push_back({name, std::nullopt});
  session.administers = true;
  const auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  const auto defaults = admin.topic_defaults(session.timeout()).get();
  if (!defaults) return session.complain("cannot read the defaults for topics", defaults.error());
  if (changes.empty()) return show_defaults(session, *defaults, given.output == "json");

  auto changed = admin.alter_topic_defaults(changes, true, session.timeout()).get();
  if (changed && lowers_retention(*defaults, changes)) {
    if (given.dry_run)
      session.note("all topics without a retention of their own would lose the records beyond the new one");
    else if (!session.may_destroy(given.yes,
                                  "Delete the records beyond the new retention, in all topics without their own?"))
      return kFailed;
  }
  if (changed && !given.dry_run) changed = admin.alter_topic_defaults(changes, false, session.timeout()).get();
  if (!changed) return session.complain("cannot change the defaults for topics", changed.error());
  if (session.terminal.err) session.note(given.dry_run ? "the defaults could be changed" : "the defaults are changed");
  return session.done();
}

}  // namespace

Command cluster_defaults_verb(Session& session) {
  auto given = std::make_shared<DefaultsOptions>();
  Command verb;
  verb.name = "defaults";
  verb.summary = "show or change the defaults for the settings of all topics";
  verb.details = {
      "A default applies at once to each topic without a value of its own, on all nodes. A lower retention asks first. "
      "`sluice changes` has the history."};
  verb.arguments = {{"NAME=VALUE", "new defaults [show them]", &given->settings, false}};
  verb.flags = {
      known_as("-c,--config,--add-config", {"--set", "NAME=VALUE", "a default, as often as needed", &given->set}),
      known_as("--delete-config", {"--unset", "NAME", "back to the built-in default", &given->unset}),
      {"--dry-run", "", "only say whether they could be changed", &given->dry_run},
      known_as("-y", {"--yes", "", "do not ask", &given->yes}),
      output_flag(given->output)};
  verb.examples = {{"sluice cluster defaults", "what can be set"},
                   {"sluice cluster defaults retention.ms=30d", "keep records for 30 days"}};
  verb.run = [given, &session] {
    given->set.insert(given->set.end(), given->settings.begin(), given->settings.end());
    return run_defaults(session, *given);
  };
  return verb;
}

}  // namespace sluice::cli
