// `sluice config import`.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <sstream>
#include <utility>

#include "client/cli/base/whole_file.h"
#include "client/cli/config/config_doubt.h"
#include "client/cli/config/config_folder.h"
#include "client/cli/config/config_set.h"
#include "client/cli/config/config_text.h"
#include "protocol/base/saved_text.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostImportBytes = 256U << 20;

struct ConfigImportOptions : ConfigSetOptions {
  std::string file, input_format;
  std::optional<std::string> profiles;
};

std::optional<std::set<std::string>> listed_profiles(const std::optional<std::string>& list) {
  if (!list) return std::nullopt;
  std::set<std::string> profiles;
  std::istringstream words(*list);
  for (std::string word; std::getline(words, word, ',');)
    if (!trim_saved_text(word).empty()) profiles.emplace(trim_saved_text(word));
  return profiles;
}

/// The `spring.application.name` in the first document of a file. The import reports a faulty file later.
std::optional<std::string> application_name(const std::string& path) {
  const auto text = read_whole_file(path, kMostImportBytes);
  if (!text) return std::nullopt;
  const auto file = parse_config_file(*text, path, "");
  if (!file || file->documents.empty()) return std::nullopt;
  for (const ConfigWrite& write : file->documents.front().writes)
    if (write.key == "spring.application.name" && !write.value.value_or("").empty() &&
        config_layer(write.value.value_or("")))
      return write.value;
  return std::nullopt;
}

/// One run of the verb. It reads all files before it writes anything. Its functions return an exit status.
class Importing {
 public:
  Importing(Session& session, ConfigImportOptions given) : session_(session), given_(std::move(given)) {}

  int run() {
    if (!given_.scope.layer(session_)) return kUsage;
    // `consul kv import` has an @ before the name of its file.
    if (given_.file.starts_with('@') && ::access(given_.file.c_str(), F_OK) != 0) given_.file.erase(0, 1);
    std::error_code ignored;
    is_folder_ = given_.file != "-" && std::filesystem::is_directory(given_.file, ignored);
    if (is_folder_ ? !given_.input_format.empty() : given_.profiles.has_value())
      return session_.misused("--input-format is for a file, and --profiles for a folder", "leave the flag out");
    const ConfigSource named{given_.file, given_.scope.service.value_or(""), given_.scope.profile.value_or("")};
    if (const int status = is_folder_ ? read_folder(named) : read_file(named); status != kDone) return status;
    for (const auto& [service, documents] : by_service_) {
      auto layers = layers_of_documents(documents, service);
      if (!layers)
        return refuse(given_.file, layers.error().message,
                      "put that document into a file without the condition, and import it with --profile NAME");
      if (!layers->warning.empty()) note(given_.file, layers->warning);
      by_layer_.merge(layers->by_layer);
    }
    return write_keys(session_, given_, std::move(by_layer_), false);
  }

 private:
  void note(const std::string& path, std::string_view text) const {
    session_.note(visible(fmt::format("{}: {}", path, text)));
  }
  int refuse(const std::string& path, std::string_view why, std::string_view advice) const {
    return session_.complain(visible(fmt::format("nothing was imported from {}: {}", path, why)), advice);
  }

  /// A project's own name wins over that of its folder.
  int name_services(std::vector<ConfigSource>& sources) const {
    std::map<std::string, std::string> names, projects;  // by folder; by service
    for (const ConfigSource& source : sources)
      if (source.of_project && source.profile.empty())
        if (const auto name = application_name(source.path)) names[source.named_by] = *name;
    for (ConfigSource& source : sources) {
      if (source.named_by.empty()) continue;
      if (names.try_emplace(source.named_by, source.service).second)
        note(source.named_by,
             fmt::format("this folder is taken as the service {}; if it is none, import it alone", source.service));
      source.service = names.at(source.named_by);
      if (!source.of_project) continue;
      if (const std::string& first = projects.try_emplace(source.service, source.named_by).first->second;
          first != source.named_by)
        return refuse(given_.file,
                      fmt::format("{} and {} are both the service {}", first, source.named_by, source.service),
                      "import each alone, with --service");
    }
    return kDone;
  }

  int read_folder(const ConfigSource& named) {
    constexpr std::string_view kNames =
        "the files of a folder are application[-PROFILE].yml, SERVICE[-PROFILE].yml or appsettings[.PROFILE].json";
    constexpr std::size_t kMostNamed = 20;
    auto folder = list_config_folder(named.path, named.service, listed_profiles(given_.profiles));
    if (!folder) return refuse(named.path, folder.error().message, kNames);
    if (const std::size_t count = folder->left_out.size(); count > 0) {
      folder->left_out.resize(std::min(count, kMostNamed));
      note(named.path, fmt::format("these names give no layer, and are left out: {}{}",
                                   fmt::join(folder->left_out, ", "), count > kMostNamed ? ", and more" : ""));
    }
    for (const std::string& path : folder->unplaced)
      note(path, "not imported, because its place gives no clear layer; import it or its folder alone");
    if (const int status = name_services(folder->sources); status != kDone) return status;
    for (ConfigSource& source : folder->sources) {
      if (source.profile.empty()) source.profile = named.profile;
      if (!named.profile.empty() && source.profile != named.profile)
        return refuse(source.path, "it is for another profile than --profile", "leave the flag out");
      if (const int status = read_file(source); status != kDone) return status;
    }
    return by_service_.empty() ? refuse(named.path, "no file in it gives settings for a clear layer", kNames) : kDone;
  }

  int read_file(ConfigSource source) {
    const auto text = read_whole_file(source.path, kMostImportBytes);
    if (!text)
      return session_.complain(fmt::format("cannot read {}: {}", visible(source.path), text.error().message),
                               "name a file or a folder, or - for standard input");
    if (is_folder_ && trim_saved_text(without_byte_order_mark(*text)).empty()) return kDone;
    auto file = parse_config_file(*text, source.path, given_.input_format);
    if (!file)
      for (const auto& [line, cure] : marks_of_pasting(*text)) note(source.path, line_error(line, cure).message);
    if (!file)
      return refuse(source.path, file.error().message,
                    "give YAML, JSON, a .env file, a .properties file, or the output of `consul kv export`; "
                    "--input-format names the format if the file's name does not");
    for (const std::string& warning : file->warnings) note(source.path, warning);
    if (!file->whole_keys) return add_documents(std::move(source), std::move(*file));
    if (is_folder_) return refuse(source.path, "it is a list of whole keys", "import this file alone");
    if (given_.scope.service || given_.scope.profile)
      return session_.misused("the keys of an export name their layers themselves",
                              "leave out --service and --profile");
    by_layer_[""] = std::move(file->documents.front().writes);
    return kDone;
  }

  int add_documents(ConfigSource source, ConfigFile file) {
    given_.replaces_lists = is_folder_ || file.nested;
    const std::string in_name =
        is_folder_ || given_.scope.profile ? "" : profile_of_file(source.path, source.service).value_or("");
    // Scripts rely on it that only the flags choose the layer of a single file of properties.
    if (!in_name.empty() && file.nested) source.profile = in_name;
    const auto layer = config_layer(source.service, source.profile);
    if (!layer)
      return refuse(source.path, layer.error().message, "rename it, or import it alone with --service and --profile");
    if (is_folder_ || !in_name.empty()) note(source.path, "its layer is " + *layer);
    std::vector<ConfigDocument>& documents = by_service_[source.service == "application" ? "" : source.service];
    for (ConfigDocument& document : file.documents) {
      for (const ConfigWrite& write : document.writes) {
        bytes_ += sizeof write + write.key.size() + write.value->size();
        if (write.key.starts_with("spring.profiles.include") || write.key.starts_with("spring.profiles.group") ||
            write.key.starts_with("spring.config.import"))
          note(source.path, write.key + " is only stored; Sluice adds no profiles or files for it");
      }
      document.profile = source.profile;
      if (is_folder_) document.file = source.path;
      documents.push_back(std::move(document));
    }
    return bytes_ <= kMostImportBytes
               ? kDone
               : refuse(given_.file, "it is larger than any configuration can be", "leave out the large files");
  }

  Session& session_;
  ConfigImportOptions given_;
  bool is_folder_ = false;
  std::size_t bytes_ = 0;
  std::map<std::string, std::vector<ConfigDocument>> by_service_;
  std::map<std::string, ConfigWrites> by_layer_;
};

}  // namespace

Command config_import_verb(Session& session) {
  auto given = std::make_shared<ConfigImportOptions>();
  Command verb = write_verb("import", "set the settings of a file or a folder, or the keys of Consul's export", *given);
  verb.details = {
      "YAML and properties are read as Spring reads them. JSON may be nested, and may have comments. Any other file "
      "has lines NAME=VALUE, as in .env files. The output of `consul kv export` and of `sluice config export` has "
      "whole keys.",
      "The flags name the layer of a file. A document with spring.config.activate.on-profile goes to the layer of that "
      "profile, and so does a file application-PROFILE.yml or appsettings.PROFILE.json.",
      "In a folder, application.yml is for all services, and orders-prod.yml is for orders with the profile prod. With "
      "--service, the whole folder belongs to that service. In a repository of projects, each src/main/resources is "
      "one service.",
      "A list in YAML, JSON or a folder replaces the stored list. Other keys stay. A large import is checked first, "
      "and then written in several steps."};
  verb.flags.push_back({"--input-format",
                        "FORMAT",
                        "yaml, json, properties, env or consul [by the file's name and beginning]",
                        &given->input_format,
                        {"yaml", "json", "properties", "env", "consul"}});
  verb.flags.push_back({"--profiles", "A,B",
                        "all profiles in the names of a folder's files [dev, test, prod and the like]",
                        &given->profiles});
  verb.flags.push_back({"--dry-run", "", "only show the keys that would change", &given->dry_run});
  verb.arguments = {{"FILE", "the file or the folder; - is standard input", &given->file, true, Completes::files}};
  verb.examples = {
      {"sluice config import application.yml --service orders", "the settings of a service"},
      {"sluice config import config-repo --dry-run", "try the folder of Spring's Config Server"},
      {"consul kv export | sluice config import - --comment 'from Consul'", "everything in Consul's store"}};
  verb.run = [given, &session] { return Importing(session, *given).run(); };
  return verb;
}

}  // namespace sluice::cli
