// `sluice config history` and `rollback`. The history is the topic `_config`, which has a record for each change.
#include <fmt/format.h>

#include <charconv>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/feed.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/period_flags.h"
#include "client/cli/base/values.h"
#include "client/cli/config/config.h"
#include "protocol/platform/setting_name.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

constexpr char kHistoryTopic[] = "_config";

struct PastChange {
  std::string key;
  std::optional<std::string> value;
  std::uint64_t revision = 0, flags = 0;
  std::int64_t time_ms = 0;
  std::string by, from, comment;
};

PastChange past_change(const Record& record) {
  const auto text = [&](std::string_view name) { return std::string(record.header(name).value_or("")); };
  const auto number = [&](std::string_view name) {
    const std::string digits = text(name);
    std::uint64_t value = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), value);
    return value;
  };
  return {std::string(record.key.value_or("")),
          record.value ? std::optional<std::string>(*record.value) : std::nullopt,
          number("revision"),
          number("flags"),
          record.timestamp_ms,
          text("by"),
          text("from"),
          text("comment")};
}

/// Calls `take(change, complete)` for each change, the oldest first, as long as it returns true. `complete` is false
/// if older changes have been deleted.
Result<void> read_history(const Session& session, const Client& client,
                          const std::function<bool(PastChange, bool)>& take, const std::function<void()>& at_gap) {
  // An older broker has no such topic either, and must not seem to have an empty history.
  if (auto keys = client.admin().read_config({".sluice/"}, session.timeout()).get(); !keys) return keys.error();
  return read_feed(
      session, client, kHistoryTopic,
      [&](const Record& record, bool complete) { return take(past_change(record), complete); }, at_gap);
}

struct HistoryOptions {
  ConfigScope scope;
  std::vector<std::string> names;
  std::optional<std::string> name;
  std::optional<std::int64_t> to;
  PeriodFlags times;
  std::string comment, output = "table";
  bool all = false, dry_run = false;
};

/// Selects keys by their layers and by the names of their settings. An empty list selects everything.
struct KeyChoice {
  std::vector<std::string> layers, names;

  bool has(const std::string& key) const {
    const auto in_layer = [&](const std::string& layer) { return key.starts_with(layer); };
    if (!layers.empty() && std::ranges::none_of(layers, in_layer)) return false;
    constexpr std::string_view kRoot = "config/";
    const std::size_t layer_end = key.starts_with(kRoot) ? key.find('/', kRoot.size()) : std::string::npos;
    const std::string setting = layer_end == std::string::npos ? "" : setting_name(key.substr(layer_end + 1));
    const auto is_named = [&](const std::string& name) {
      return name == key || (!name.empty() && setting_name(name) == setting);
    };
    return names.empty() || std::ranges::any_of(names, is_named);
  }
};

std::string step_text(const std::string& key, const std::optional<std::string>& before, bool before_is_known,
                      const std::optional<std::string>& after) {
  const auto text = [](const std::optional<std::string>& value) { return value ? value_text(*value) : "(unset)"; };
  return fmt::format("  {}: {} -> {}\n", visible(key), before_is_known ? text(before) : "(unknown)", text(after));
}

/// Writes changes as they are read, because a history can be large.
class HistoryWriter {
 public:
  HistoryWriter(bool json, Period period) : json_(json), period_(period) {}

  bool take(PastChange change, bool complete) {
    const auto [last, is_first] = values_.try_emplace(change.key);
    if (change.time_ms < period_.since_ms.value_or(INT64_MIN) ||
        change.time_ms > period_.until_ms.value_or(INT64_MAX)) {
      last->second = std::move(change.value);
      return true;
    }
    const bool known = complete || !is_first;
    output.write(json_ ? (count_ == 0 ? "[\n" : ",\n") + as_json(change, last->second, known)
                       : heading(change) + step_text(change.key, last->second, known, change.value));
    last->second = std::move(change.value);
    revision_ = change.revision;
    ++count_;
    return output.usable();
  }
  void forget_values() { values_.clear(); }
  std::uint64_t finish() {
    if (json_) output.write(count_ == 0 ? "[]\n" : "\n]\n");
    output.flush();
    return count_;
  }

  Output output;

 private:
  std::string heading(const PastChange& change) const {
    if (change.revision == revision_) return "";
    return fmt::format("revision {}, {}, by {}{}{}\n", change.revision, moment_text(change.time_ms),
                       visible(change.by.empty() ? change.from : change.by), change.comment.empty() ? "" : ": ",
                       visible(change.comment));
  }
  static std::string as_json(const PastChange& change, const std::optional<std::string>& before, bool known) {
    ordered_json json = {{"revision", change.revision},
                         {"time", moment_text(change.time_ms)},
                         {"time_ms", change.time_ms},
                         {"by", change.by},
                         {"from", change.from},
                         {"comment", change.comment},
                         {"key", change.key}};
    if (known) put_bytes(json, "before", before);
    put_bytes(json, "after", change.value);
    std::string text = config_json(json, -1);
    text.pop_back();
    return text;
  }

  const bool json_;
  const Period period_;
  std::map<std::string, std::optional<std::string>> values_;
  std::uint64_t revision_ = 0, count_ = 0;
};

int show_history(Session& session, const HistoryOptions& given) {
  const auto period = given.times.period(session);
  if (!period || !given.scope.layer(session)) return kUsage;
  auto client = session.connect();
  if (!client) return kFailed;
  KeyChoice choice;
  if (given.name) choice.names = {*given.name};
  if (given.scope.service || given.scope.profile) {
    const auto config = client->config("", {given.scope.profile.value_or(""), false}, session.timeout()).get();
    if (!config) return complain_of_config(session, "cannot read the history", config.error());
    for (const std::string& service : {std::string(), given.scope.service.value_or("")})
      for (const std::string& profile : {std::string(), config->profile()})
        if (auto layer = config_layer(service, profile)) choice.layers.push_back(std::move(*layer));
  }
  HistoryWriter writer(given.output == "json", *period);
  const auto read = read_history(
      session, *client,
      [&](PastChange change, bool complete) {
        return !choice.has(change.key) || writer.take(std::move(change), complete);
      },
      [&] { writer.forget_values(); });
  if (!read) return complain_of_config(session, "cannot read the history", read.error());
  if (writer.finish() == 0 && given.output != "json") session.note("the history has no such change");
  return writer.output.failure() == 0 ? kDone
                                      : session.complain("cannot write to standard output", "look at where it goes");
}

/// The chosen keys that have changed since a revision, with the values that they had then.
struct EarlierValues {
  std::map<std::string, ConfigWrite> changed;
  std::optional<std::string> unknown;  ///< a key whose value of that time is not in the history any more
  bool others_changed = false;
  bool any_chosen = false;  ///< the history has one of the chosen keys
};

Result<EarlierValues> values_at(const Session& session, const Client& client, const KeyChoice& choice,
                                std::uint64_t revision) {
  EarlierValues found;
  std::map<std::string, ConfigWrite> then;
  bool first = true, has_gap = false;
  const auto take = [&](PastChange change, bool complete) {
    // Changes between the revision and the start of the history could have touched any key.
    if (std::exchange(first, false) && !complete && change.revision > revision + 1) found.unknown = "some keys";
    const bool later = change.revision > revision;
    const bool chosen = choice.has(change.key);
    found.any_chosen |= chosen;
    if (!chosen) {
      found.others_changed |= later;
    } else if (!later) {
      then[change.key] = {change.key, std::move(change.value), {}, change.flags};
    } else {
      if (!complete && !then.contains(change.key)) found.unknown = change.key;
      found.changed.try_emplace(change.key, then.try_emplace(change.key, ConfigWrite{change.key}).first->second);
    }
    return true;
  };
  const auto read = read_history(session, client, take, [&] {
    first = has_gap = true;
    then.clear();
  });
  if (!read) return read.error();
  if (first && has_gap) found.unknown = "some keys";
  return found;
}

int roll_back(Session& session, const HistoryOptions& given) {
  const auto layer = given.scope.layer(session);
  if (!layer) return kUsage;
  if (!given.to || *given.to < 1)
    return session.misused("--to names the revision to go back to", "`sluice config history` shows the revisions");
  if (given.all && (given.scope.service || given.scope.profile))
    return session.misused("--all means all layers", "leave out --service and --profile, or --all");
  const auto to = static_cast<std::uint64_t>(*given.to);
  auto client = session.connect();
  if (!client) return kFailed;
  const KeyChoice choice{{given.all ? "" : *layer}, given.names};
  const auto present = client->admin().read_config(choice.layers, session.timeout()).get();
  if (!present) return complain_of_config(session, "cannot read the configuration", present.error());
  if (to > present->revision)
    return session.complain(ErrorCode::not_found,
                            fmt::format("there is no revision {}; the latest one is {}", to, present->revision),
                            "`sluice config history` shows the revisions");
  auto earlier = values_at(session, *client, choice, to);
  if (!earlier) return complain_of_config(session, "cannot read the history", earlier.error());
  if (earlier->unknown)
    return session.complain(fmt::format("the history does not reach back to the value of {} at revision {}",
                                        visible(*earlier->unknown), to),
                            "choose a later revision, name other settings, or set the value");
  if (!given.names.empty() && !earlier->any_chosen)
    return session.complain(ErrorCode::not_found,
                            fmt::format("the history of {} has no such setting", given.all ? "the keys" : *layer),
                            "check the name, --service and --profile with `sluice config history`");
  std::vector<ConfigWrite> writes;
  std::vector<std::string> keys;
  std::string text;
  for (auto& [key, write] : earlier->changed) {
    const auto entry = std::ranges::lower_bound(present->entries, key, {}, &ConfigEntry::key);
    const bool exists = entry != present->entries.end() && entry->key == key;
    if (exists ? entry->value == write.value && entry->flags == write.flags : !write.value) continue;
    text += step_text(key, exists ? std::optional(entry->value) : std::nullopt, true, write.value);
    write.expected_revision = exists ? entry->revision : 0;
    keys.push_back(key);
    writes.push_back(std::move(write));
  }
  Result<std::uint64_t> revision = present->revision;
  const std::string comment =
      fmt::format("rollback to revision {}{}{}", to, given.comment.empty() ? "" : ": ", given.comment);
  if (!writes.empty())
    revision = client->admin().write_config(std::move(writes), {comment, given.dry_run}, session.timeout()).get();
  if (!revision && revision.error().code == ErrorCode::too_large)
    return session.complain(
        fmt::format("a rollback is one write, and these {} don't fit", count_of(keys.size(), "key")),
        "go back in several steps: name some settings, or choose a later revision first");
  if (!revision) return complain_of_config(session, "cannot roll back", revision.error());
  if (given.output == "json") return session.print(config_json({{"revision", *revision}, {"changed", keys}}));
  if (!keys.empty())
    return session.print(
        (given.dry_run ? "this would change:\n" : fmt::format("revision {}: {}\n", *revision, visible(comment))) +
        text);
  const std::string subject = !given.names.empty() ? "the named settings are"
                              : given.all          ? "the keys are"
                                                   : *layer + " is";
  session.note(
      fmt::format("nothing has changed: {} as at revision {}{}", subject, to,
                  earlier->others_changed && !given.all ? "; --service, --profile and --all select other layers" : ""));
  return kDone;
}

}  // namespace

Command config_history_verb(Session& session) {
  auto given = std::make_shared<HistoryOptions>();
  Command verb;
  verb.name = "history";
  verb.also = {"log"};
  verb.summary = "show who changed settings, when and why";
  verb.details = {
      "It shows the oldest change first. Without --service and --profile it covers all keys; with them, the four "
      "layers of that service. The broker keeps the last 256 MiB of changes.",
      R"(json is [{"revision", "time", "by", "from", "comment", "key", "before", "after"}]. null means no value.)"};
  verb.arguments = {{"NAME", "a setting, or a whole key [all]", &given->name, false}};
  verb.flags = given->scope.flags();
  verb.flags.insert(verb.flags.end(), {{"--since", "TIME", "5m, 2h or 1d ago, or a time [start]", &given->times.since},
                                       {"--until", "TIME", "the last time to show [now]", &given->times.until},
                                       output_flag(given->output)});
  verb.examples = {{"sluice config history db.pool --service orders", "the changes of one setting"}};
  verb.run = [given, &session] { return show_history(session, *given); };
  return verb;
}

Command config_rollback_verb(Session& session) {
  auto given = std::make_shared<HistoryOptions>();
  Command verb;
  verb.name = "rollback";
  verb.summary = "give the settings of a layer the values that they had at a revision";
  verb.details = {
      "Settings that are younger are removed. The rollback is one more change in the history, so it can be "
      "rolled back, too. It changes nothing if somebody else changes one of its keys meanwhile."};
  verb.arguments = {{"NAME", "only these settings", &given->names, false}};
  verb.flags = given->scope.flags();
  verb.flags.insert(verb.flags.end(), {{"--to", "REVISION", "the revision; 1 is before the first change", &given->to},
                                       {"--all", "", "all keys, and not only one layer", &given->all},
                                       {"--dry-run", "", "only show what would change", &given->dry_run},
                                       comment_flag(given->comment),
                                       output_flag(given->output)});
  verb.examples = {
      {"sluice config rollback --service orders --to 90", "undo revision 91 and later ones in this layer"}};
  verb.run = [given, &session] { return roll_back(session, *given); };
  return verb;
}

}  // namespace sluice::cli
