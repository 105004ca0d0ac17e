// `sluice config set`, `unset`, `import` and `export`.
#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>

#include "client/cli/base/errors.h"
#include "client/cli/base/output.h"
#include "client/cli/config/config.h"
#include "client/cli/config/config_documents.h"
#include "client/cli/config/config_text.h"
#include "protocol/base/base64.h"
#include "protocol/base/setting_name.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;
using ConfigWrites = std::vector<ConfigWrite>;

constexpr std::size_t kMostKeys = 2'000, kMostBytes = 1U << 20, kMostKeysBytes = 200U << 10;  // of one write

struct ConfigSetOptions {
  ConfigScope scope;
  std::vector<std::string> words;
  std::string file, comment, input_format, output = "table";
};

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

/// Leaves out the writes that would change nothing.
void drop_same(ConfigWrites& writes, const ConfigKeys& present) {
  std::erase_if(writes, [&](const ConfigWrite& write) {
    const auto entry = std::ranges::lower_bound(present.entries, write.key, {}, &ConfigEntry::key);
    return entry != present.entries.end() && entry->key == write.key && entry->value == write.value &&
           entry->flags == write.flags;
  });
}

/// Cuts the writes into parts that the broker takes.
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

int report_written(const Session& session, const ConfigSetOptions& given, const std::vector<ConfigWrites>& parts,
                   std::uint64_t revision) {
  std::vector<std::string> keys;
  for (const ConfigWrites& part : parts)
    for (const ConfigWrite& write : part) keys.push_back(write.key);
  if (given.output == "json") return session.print(config_json({{"revision", revision}, {"changed", keys}}));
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

/// Writes the settings of each layer. The empty layer has whole keys. `atomic` refuses what does not fit into one write.
int write_keys(Session& session, const ConfigSetOptions& given, std::map<std::string, ConfigWrites> by_layer,
               bool atomic) {
  auto client = connect_as_author(session);
  if (!client) return kFailed;
  const Admin admin = client->admin();
  ConfigWrites writes;
  std::uint64_t revision = 0, keys = 0;
  for (auto& [layer, wanted] : by_layer) {
    const auto present = read_present(session, admin, layer, wanted);
    if (!present) return complain_of_config(session, "cannot read the configuration", present.error());
    if (!layer.empty()) wanted = in_layer(wanted, layer, *present);
    drop_same(wanted, *present);
    for (ConfigWrite& write : wanted) writes.push_back(std::move(write));
    revision = present->revision;
  }
  const bool as_one = atomic && !writes.empty();
  const std::vector<ConfigWrites> parts =
      as_one ? std::vector<ConfigWrites>{std::move(writes)} : in_parts(std::move(writes), given.comment.size());
  if (parts.size() > 1)
    for (const ConfigWrites& part : parts)
      if (const auto sound = admin.write_config(part, {given.comment, true}, session.timeout()).get(); !sound)
        return complain_of_config(session, "nothing was changed", sound.error());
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
  const std::string_view example = remove ? "for example `sluice config unset db.pool --service orders`"
                                          : "for example `sluice config set db.pool=64 --service orders`";
  ConfigWrites writes;
  for (const std::string& word : given.words) {
    const std::size_t equals = remove ? std::string::npos : word.find('=');
    if (!remove && equals == std::string::npos)
      return session.misused(fmt::format("'{}' is not NAME=VALUE", value_text(word)), example);
    writes.push_back({word.substr(0, equals), remove ? std::nullopt : std::optional(word.substr(equals + 1))});
    if (const std::string fault = fault_of_name(writes.back().key); !fault.empty())
      return session.misused(fault, example);
  }
  return write_keys(session, given, {{*layer, std::move(writes)}}, true);
}

Result<std::string> read_config_file(const std::string& path) {
  constexpr std::size_t kMostFileBytes = 256U << 20;
  const int fd = path == "-" ? STDIN_FILENO : ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return invalid_argument(std::strerror(errno));
  std::string text;
  std::array<char, 64U << 10> buffer{};
  ssize_t got = 0;
  while (text.size() <= kMostFileBytes && (got = ::read(fd, buffer.data(), buffer.size())) > 0)
    text.append(buffer.data(), static_cast<std::size_t>(got));
  const int why = errno;
  if (fd != STDIN_FILENO) ::close(fd);
  if (got != 0) return invalid_argument(got < 0 ? std::strerror(why) : "it is larger than any configuration can be");
  return text;
}

int import_keys(Session& session, const ConfigSetOptions& given) {
  const auto layer = given.scope.layer(session);
  if (!layer) return kUsage;
  // `consul kv import` has an @ before the name of its file.
  const bool marked = given.file.starts_with('@') && ::access(given.file.c_str(), F_OK) != 0;
  const std::string path = given.file.substr(marked ? 1 : 0);
  const auto text = read_config_file(path);
  if (!text)
    return session.complain(fmt::format("cannot read {}: {}", visible(path), text.error().message),
                            "name a file, or - for standard input");
  const auto refuse = [&](const Error& why, std::string_view advice) {
    return session.complain(fmt::format("nothing was imported from {}: {}", visible(path), visible(why.message)),
                            advice);
  };
  auto file = parse_config_file(*text, path, given.input_format);
  if (!file)
    return refuse(file.error(),
                  "give a .env file, a .properties file, or the output of `consul kv export`; --input-format "
                  "names the format if the file's name does not");
  if (file->whole_keys && (given.scope.service || given.scope.profile))
    return session.misused("the keys of an export name their layers themselves", "leave out --service and --profile");
  std::map<std::string, ConfigWrites> by_layer;
  if (file->whole_keys) {
    by_layer[""] = std::move(file->documents.front().writes);
  } else {
    auto layers =
        layers_of_documents(file->documents, given.scope.service.value_or(""), given.scope.profile.value_or(""));
    if (!layers)
      return refuse(layers.error(),
                    "put that document into a file without the condition, and import it with --profile NAME");
    by_layer = std::move(layers->by_layer);
    if (!layers->warning.empty()) file->warnings.push_back(std::move(layers->warning));
  }
  for (const std::string& warning : file->warnings)
    session.note(fmt::format("{}: {}", visible(path), visible(warning)));
  return write_keys(session, given, std::move(by_layer), false);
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

Command write_verb(std::string name, std::string summary, ConfigSetOptions& given) {
  Command verb;
  verb.name = std::move(name);
  verb.summary = std::move(summary);
  verb.flags = given.scope.flags();
  verb.flags.push_back(comment_flag(given.comment));
  verb.flags.push_back(cli::output_flag(given.output));
  return verb;
}

}  // namespace

Command config_set_verb(Session& session) {
  auto given = std::make_shared<ConfigSetOptions>();
  Command verb = write_verb("set", "give settings a value in one layer", *given);
  verb.also = {"put"};
  verb.details = {
      "All values change together, and are on disk when the command ends. "
      R"(json is {"revision", "changed": [KEY]}.)"};
  verb.arguments = {{"NAME=VALUE", "the settings", &given->words}};
  verb.examples = {
      {"sluice config set log.level=info", "for all services"},
      {"sluice config set db.pool=64 db.host=db-2 --service orders --profile prod", "for one, in production"}};
  verb.run = [given, &session] { return set_settings(session, *given, false); };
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

Command config_import_verb(Session& session) {
  auto given = std::make_shared<ConfigSetOptions>();
  Command verb = write_verb("import", "set the settings of a file, or the keys that Consul has exported", *given);
  verb.details = {
      "The settings of a file go to one layer. A file NAME.properties is read as Java reads it. Any other file has "
      "lines NAME=VALUE, as in .env files: values may be quoted, and # begins a comment. The output of `consul kv "
      "export` and of `sluice config export` has whole keys.",
      "In properties, a line #--- begins a new document. One with spring.config.activate.on-profile goes to the layer "
      "of that profile.",
      "Other keys stay. A large file is checked first, and then written in several steps."};
  verb.flags.push_back({"--input-format",
                        "FORMAT",
                        "env, properties or consul [by the file's name and beginning]",
                        &given->input_format,
                        {"env", "properties", "consul"}});
  verb.arguments = {{"FILE", "the file; - is standard input", &given->file, true, Completes::files}};
  verb.examples = {
      {"sluice config import orders.properties --service orders", "the settings of a service"},
      {"consul kv export | sluice config import - --comment 'from Consul'", "everything in Consul's store"}};
  verb.run = [given, &session] { return import_keys(session, *given); };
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
