// `sluice config set`, `unset` and `export`.
#include "client/cli/config/config_set.h"

#include <fmt/format.h>
#include <unistd.h>

#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>

#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/base/whole_file.h"
#include "client/cli/config/config.h"
#include "client/cli/config/config_documents.h"
#include "protocol/base/base64.h"
#include "protocol/base/shell_word.h"
#include "protocol/platform/setting_name.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

constexpr std::size_t kMostKeys = 2'000, kMostBytes = 1U << 20, kMostKeysBytes = 200U << 10;  // of one write
constexpr std::size_t kMostSettingBytes = 512U << 10;

/// Turns names of settings into keys of a layer. `db.pool` may be stored as `db/pool` there. A new value goes to the
/// key that wins, and a removal takes all spellings.
ConfigWrites in_layer(const ConfigWrites& named, const std::string& layer, const ConfigKeys& present) {
  std::map<std::string, std::vector<const ConfigEntry*>> spellings;
  for (const ConfigEntry& entry : present.entries)
    if (!entry.key.ends_with('/')) spellings[setting_name(entry.key.substr(layer.size()))].push_back(&entry);
  std::map<std::string, const ConfigWrite*> last;
  for (const ConfigWrite& write : named) last[setting_name(write.key)] = &write;
  ConfigWrites writes;
  for (const auto& [name, write] : last) {
    const std::vector<const ConfigEntry*>& keys = spellings[name];
    if (!write->value)
      for (const ConfigEntry* const entry : keys) writes.push_back({entry->key});
    else if (keys.empty())
      writes.push_back({layer + write->key, write->value});
    else
      writes.push_back({keys.back()->key, write->value, {}, keys.back()->flags});
  }
  return writes;
}

void remove_replaced(ConfigWrites& named, const std::string& layer, const ConfigKeys& present) {
  std::vector<std::string> stored;
  for (const ConfigEntry& entry : present.entries) stored.push_back(setting_name(entry.key.substr(layer.size())));
  for (std::string& name : replaced_elements(named, stored)) named.push_back({std::move(name)});
}

/// Leaves out the writes that would change nothing.
void drop_same(ConfigWrites& writes, const ConfigKeys& present) {
  std::erase_if(writes, [&](const ConfigWrite& write) {
    const auto entry = std::ranges::lower_bound(present.entries, write.key, {}, &ConfigEntry::key);
    return entry != present.entries.end() && entry->key == write.key && entry->value == write.value &&
           entry->flags == write.flags;
  });
}

int report_written(const Session& session, const ConfigSetOptions& given, const std::vector<ConfigWrites>& parts,
                   std::uint64_t revision) {
  std::vector<std::string> keys;
  for (const ConfigWrites& part : parts)
    for (const ConfigWrite& write : part) keys.push_back(write.key);
  if (given.output == "json") return session.print(config_json({{"revision", revision}, {"changed", keys}}));
  if (given.dry_run && !keys.empty()) {
    std::string text;
    for (const ConfigWrites& part : parts)
      for (const ConfigWrite& write : part)
        text +=
            fmt::format("{} {}\n", visible(write.key), write.value ? "= " + value_text(*write.value) : "is removed");
    return session.print(text);
  }
  if (keys.empty())
    session.note("nothing has changed");
  else if (session.terminal.err)
    session.note(fmt::format("revision {}: {} changed", revision,
                             keys.size() == 1 ? visible(keys.front()) : count_of(keys.size(), "key")));
  return kDone;
}

/// Reads the keys that the writes concern. It reads the whole layer only if their names do not fit into one question.
Result<ConfigKeys> read_present(const Session& session, const Admin& admin, const std::string& layer,
                                const ConfigWrites& writes) {
  std::vector<std::string> names;
  std::size_t bytes = 0;
  for (const ConfigWrite& write : writes) bytes += names.emplace_back(write.key).size();
  if (names.empty() || names.size() > kMostKeys || bytes > kMostKeysBytes)
    return admin.read_config({layer}, session.timeout()).get();
  return admin.read_settings(layer, std::move(names), session.timeout()).get();
}

/// Returns why a name can't be that of a setting; empty: it can.
std::string fault_of_name(const std::string& name) {
  if (name.empty()) return "the name of a setting is empty";
  if (name.ends_with('/')) return fmt::format("'{}' ends with /, so it would be a folder", visible(name));
  if (name.front() == ' ' || name.back() == ' ') return fmt::format("'{}' begins or ends with a space", visible(name));
  return "";
}

int set_settings(Session& session, const ConfigSetOptions& given, bool remove) {
  const auto layer = given.scope.layer(session);
  if (!layer) return kUsage;
  const std::string_view example =
      remove ? "for example `sluice config unset db.pool --service orders`"
             : "for example `sluice config set db.pool=64 --service orders`, or `cert @FILE` for a file's content";
  ConfigWrites writes;
  if (std::ranges::count(given.words, "@-") > 1) return session.misused("standard input has only one value", example);
  for (auto word = given.words.begin(); word != given.words.end(); ++word) {
    if (remove) {
      writes.push_back({*word});
    } else if (const std::size_t equals = word->find('='); equals != std::string::npos) {
      const std::string name = word->substr(0, equals), value = word->substr(equals + 1);
      if (value.starts_with('@') && ::access(value.c_str() + 1, F_OK) == 0)
        session.note(
            visible(fmt::format("the value is the text '{}'; `sluice config set {} {}` stores the file's content",
                                value, shell_word(name), shell_word(value))));
      writes.push_back({name, value});
    } else if (word + 1 != given.words.end() && word[1].starts_with('@')) {
      const std::string name = *word++, path = word->substr(1);
      auto bytes = read_whole_file(path, kMostSettingBytes);
      if (!bytes)
        return session.complain(fmt::format("cannot read {}: {}", visible(path), bytes.error().message),
                                "name a file of up to 512 KiB, or - for standard input");
      writes.push_back({name, std::move(*bytes)});
    } else {
      return session.misused(fmt::format("'{}' is not NAME=VALUE", value_text(*word)), example);
    }
    if (const std::string fault = fault_of_name(writes.back().key); !fault.empty())
      return session.misused(fault, example);
  }
  return write_keys(session, given, {{*layer, std::move(writes)}}, true);
}

int export_keys(Session& session, const ConfigSetOptions& given) {
  const auto layer = given.scope.layer(session);
  if (!layer) return kUsage;
  auto client = session.connect();
  if (!client) return kFailed;
  const bool one_layer = given.scope.service || given.scope.profile;
  const auto keys = client->admin().read_config({one_layer ? *layer : ""}, session.timeout()).get();
  if (!keys) return complain_of_config(session, "cannot read the configuration", keys.error());
  ordered_json all = ordered_json::array();
  for (const ConfigEntry& entry : keys->entries)
    all.push_back({{"key", entry.key}, {"flags", entry.flags}, {"value", to_base64(entry.value)}});
  return session.print(config_json(all));
}

}  // namespace

std::vector<ConfigWrites> in_parts(ConfigWrites writes, std::size_t comment_bytes) {
  constexpr std::size_t kOtherBytes = 400;  // the author, the address and the framing of a key
  std::vector<ConfigWrites> parts;
  std::size_t bytes = 0, keys_bytes = 0;
  for (ConfigWrite& write : writes) {
    const std::size_t size = write.key.size() + (write.value ? write.value->size() : 0) + comment_bytes + kOtherBytes;
    if (parts.empty() || parts.back().size() == kMostKeys || bytes + size > kMostBytes || keys_bytes > kMostKeysBytes) {
      parts.emplace_back();
      bytes = keys_bytes = 0;
    }
    bytes += size;
    keys_bytes += write.key.size();
    parts.back().push_back(std::move(write));
  }
  return parts;
}

int write_keys(Session& session, const ConfigSetOptions& given, std::map<std::string, ConfigWrites> by_layer,
               bool atomic) {
  auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  ConfigWrites writes;
  std::uint64_t revision = 0, keys = 0;
  for (auto& [layer, wanted] : by_layer) {
    const auto present = given.replaces_lists ? admin.read_config({layer}, session.timeout()).get()
                                              : read_present(session, admin, layer, wanted);
    if (!present) return complain_of_config(session, "cannot read the configuration", present.error());
    if (given.replaces_lists) remove_replaced(wanted, layer, *present);
    if (!layer.empty()) wanted = in_layer(wanted, layer, *present);
    drop_same(wanted, *present);
    for (ConfigWrite& write : wanted) writes.push_back(std::move(write));
    revision = present->revision;
  }
  const bool as_one = atomic && !writes.empty();
  const std::vector<ConfigWrites> parts =
      as_one ? std::vector<ConfigWrites>{std::move(writes)} : in_parts(std::move(writes), given.comment.size());
  if (parts.size() > 1 || given.dry_run)
    for (const ConfigWrites& part : parts)
      if (const auto sound = admin.write_config(part, {given.comment, true}, session.timeout()).get(); !sound)
        return complain_of_config(session, "nothing was changed", sound.error());
  if (given.dry_run) return report_written(session, given, parts, revision);
  for (const ConfigWrites& part : parts) {
    const auto written = admin.write_config(part, {given.comment}, session.timeout()).get();
    if (!written)
      return complain_of_config(session,
                                keys == 0 ? "cannot change the configuration"
                                          : fmt::format("the import stopped after {} or more", count_of(keys, "key")),
                                written.error());
    revision = *written;
    keys += part.size();
  }
  return report_written(session, given, parts, revision);
}

Command write_verb(std::string name, std::string summary, ConfigSetOptions& given) {
  Command verb;
  verb.name = std::move(name);
  verb.summary = std::move(summary);
  verb.flags = given.scope.flags();
  verb.flags.push_back(comment_flag(given.comment));
  verb.flags.push_back(cli::output_flag(given.output));
  return verb;
}

Command config_set_verb(Session& session) {
  auto given = std::make_shared<ConfigSetOptions>();
  Command verb = write_verb("set", "give settings a value in one layer", *given);
  verb.also = {"put"};
  verb.details = {
      "All values change together, and are on disk when the command ends. "
      R"(json is {"revision", "changed": [KEY]}.)",
      "The two words NAME @FILE take the bytes of a file, and NAME @- those of standard input. NAME=@TEXT stores that "
      "text."};
  auto file = std::make_shared<std::optional<std::string>>();
  verb.flags.push_back({"--file",
                        "PATH",
                        "the value of one NAME is the bytes of this file; - is standard input",
                        file.get(),
                        {},
                        Completes::files});
  verb.arguments = {{"NAME=VALUE", "the settings; or NAME @FILE", &given->words}};
  verb.examples = {
      {"sluice config set log.level=info", "for all services"},
      {"sluice config set tls.cert --file cert.pem --service orders", "the content of a file"},
      {"sluice config set db.pool=64 db.host=db-2 --service orders --profile prod", "for one, in production"}};
  verb.run = [given, file, &session] {
    if (*file && (given->words.size() != 1 || given->words[0].find('=') != std::string::npos))
      return session.misused("--file needs one NAME without a value",
                             "for example `sluice config set cert --file cert.pem`");
    if (*file) given->words.push_back("@" + **file);
    return set_settings(session, *given, false);
  };
  return verb;
}

Command config_unset_verb(Session& session) {
  auto given = std::make_shared<ConfigSetOptions>();
  Command verb = write_verb("unset", "remove settings from one layer", *given);
  verb.also = {"delete", "rm", "remove", "del"};
  verb.details = {"The service then gets the value of a weaker layer, if there is one."};
  verb.arguments = {{"NAME", "the settings", &given->words}};
  verb.examples = {{"sluice config unset db.pool --service orders", "back to the value for all services"}};
  verb.run = [given, &session] { return set_settings(session, *given, true); };
  return verb;
}

Command config_export_verb(Session& session) {
  auto given = std::make_shared<ConfigSetOptions>();
  Command verb;
  verb.name = "export";
  verb.summary = "print all keys, or those of one layer, as `consul kv export` does";
  verb.details = {R"(The output is [{"key", "flags", "value"}], with the values in base64. It has no history.)"};
  verb.flags = given->scope.flags();
  verb.flags.push_back(known_as("--format,-o", {"--output", "FORMAT", "json [json]", &given->output, {"json"}}));
  verb.examples = {{"sluice config export > config.json", "a copy that `sluice config import` reads"}};
  verb.run = [given, &session] { return export_keys(session, *given); };
  return verb;
}

}  // namespace sluice::cli
