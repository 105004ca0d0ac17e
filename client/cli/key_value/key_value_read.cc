// `sluice kv get`, `list` and `watch`.
#include <fmt/format.h>

#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/key_value/key_value.h"
#include "protocol/base/shell_word.h"

namespace sluice::cli {
namespace {

nlohmann::ordered_json key_json(const std::string& key, const std::optional<KeyValueEntry>& entry) {
  nlohmann::ordered_json json;
  put_bytes(json, "key", key);
  put_bytes(json, "name", key);
  put_bytes(json, "value", entry ? std::optional(entry->value) : std::nullopt);
  if (entry)
    json.update({{"revision", entry->revision},
                 {"partition", entry->partition},
                 {"time", moment_text(entry->timestamp_ms)},
                 {"time_ms", entry->timestamp_ms}});
  return json;
}

int print_key(const Session& session, const KeyOptions& given, const KeyValue& view) {
  const auto entry = view.get(given.key);
  if (!entry) {
    session.complain(ErrorCode::not_found, fmt::format("'{}' has no key '{}'", given.topic, visible(given.key)),
                     fmt::format("`sluice kv list {}` shows its keys", shell_word(given.topic)));
    return kNoSuchKey;
  }
  if (given.output == "json") return session.print(config_json(key_json(given.key, entry)));
  const bool adds_line_end = given.output == "table" && !entry->value.ends_with('\n');
  return session.print(for_output(session, entry->value) + (adds_line_end ? "\n" : ""));
}

int print_keys(const Session& session, const KeyOptions& given, const KeyValue& view) {
  if (given.output == "json") {
    auto all = nlohmann::ordered_json::array();
    for (const KeyValueEntry& entry : view.entries()) all.push_back(key_json(entry.key, entry));
    return session.print(config_json(all));
  }
  std::vector<std::vector<std::string>> rows;
  for (const KeyValueEntry& entry : view.entries())
    rows.push_back({visible(entry.key), std::to_string(entry.revision), value_text(entry.value)});
  if (!rows.empty())
    return session.print(table({{"KEY"}, {"REVISION", true}, {"VALUE"}}, std::move(rows), session.terminal.colour_out));
  session.note(fmt::format("'{}' has no keys{}", given.topic, given.key.empty() ? "" : " with this prefix"));
  return kDone;
}

std::string key_change_line(const KeyValueChange& change, bool json) {
  if (json) return config_json(key_json(change.key, change.after), -1);
  return visible(change.key) + (change.after ? "=" + visible(change.after->value) : " is deleted") + "\n";
}

int print_key_changes(const Session& session, const KeyOptions& given, const KeyValue& view) {
  return print_view_changes(session, view, given.key, [json = given.output == "json"](const KeyValueChange& change) {
    return key_change_line(change, json);
  });
}

std::function<int()> run_on_view(Session& session, std::shared_ptr<const KeyOptions> given,
                                 int (*print)(const Session&, const KeyOptions&, const KeyValue&)) {
  return [&session, given = std::move(given), print] {
    return with_view(session, *given, false, [&](const KeyValue& view) { return print(session, *given, view); });
  };
}

Argument key_prefix_argument(KeyOptions& given) {
  return {"PREFIX", "only the keys that begin with it [all]", &given.key, false};
}

}  // namespace

/// The library's thread writes the lines. So a slow reader of the output slows the view down, and no lines pile up.
int print_view_changes(const Session& session, const KeyValue& view, const std::string& prefix,
                       const std::function<std::string(const KeyValueChange&)>& line_of) {
  const Interrupt interrupt;
  struct Lines {
    std::mutex mutex;
    Output output;
  };
  const auto lines = std::make_shared<Lines>();
  view.watch(prefix, [lines, line_of](const KeyValueChange& change) {
    const std::lock_guard lock(lines->mutex);
    lines->output.write(line_of(change));
    lines->output.flush();
  });
  while (interrupt.sleep(std::chrono::milliseconds(100))) {
    if (const auto why = view.failure()) return session.complain("cannot follow the keys", *why);
    const std::lock_guard lock(lines->mutex);
    lines->output.look();
    if (lines->output.failure() != 0)
      return session.complain("cannot write to standard output", "look at where it goes");
    if (lines->output.closed()) break;
  }
  return kDone;
}

Command key_get_verb(Session& session) {
  auto given = std::make_shared<KeyOptions>();
  Command verb = key_verb("get", "print the value of a key", *given);
  verb.details = {
      "The exit status is 3 if the key does not exist. raw adds no line feed. "
      R"(json is {"key", "name", "value", "revision", "partition", "time", "time_ms"}. )"
      "Bytes that are not UTF-8 are in key_base64 or value_base64 there."};
  verb.arguments.push_back({"KEY", "the key", &given->key});
  verb.flags.front().help = "table, json or raw [table]";
  verb.flags.front().choices.emplace_back("raw");
  verb.examples = {{"sluice kv get prices apple", "the value"},
                   {"sluice kv get prices apple --json", "with the revision, for a conditional write"}};
  verb.run = run_on_view(session, given, print_key);
  return verb;
}

Command key_list_verb(Session& session) {
  auto given = std::make_shared<KeyOptions>();
  Command verb = key_verb("list", "show the keys with their revisions and values", *given);
  verb.also = {"keys"};
  verb.details = {"The table cuts long values. json is a list of the objects that `get` prints."};
  verb.arguments.push_back(key_prefix_argument(*given));
  verb.examples = {{"sluice kv list prices fruit/", "the keys that begin with fruit/"}};
  verb.run = run_on_view(session, given, print_keys);
  return verb;
}

Command key_watch_verb(Session& session) {
  auto given = std::make_shared<KeyOptions>();
  Command verb = key_verb("watch", "print the keys, and then each change", *given);
  verb.details = {
      "It goes on over restarts of the broker, until Ctrl-C. json is one object a line, as in `get`. "
      "A key that was deleted has the value null."};
  verb.arguments.push_back(key_prefix_argument(*given));
  verb.examples = {{"sluice kv watch prices", "see changes as a program does"}};
  verb.run = run_on_view(session, given, print_key_changes);
  return verb;
}

}  // namespace sluice::cli
