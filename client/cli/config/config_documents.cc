#include "client/cli/config/config_documents.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <utility>

#include "client/cli/base/errors.h"
#include "protocol/base/saved_text.h"
#include "protocol/base/setting_name.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostProfilesAFile = 256;

/// Spring ignores the letter case, `-` and `_` in a name. The index of a list is left out, too.
std::string relaxed_name(std::string_view name) {
  std::string plain = lower_cased(setting_name(name.substr(0, name.find('['))));
  std::erase_if(plain, [](char c) { return c == '-' || c == '_'; });
  return plain;
}

/// Spring Boot before 2.4 has the second name.
bool names_profiles(std::string_view relaxed) {
  return relaxed == "spring.config.activate.onprofile" || relaxed == "spring.profiles";
}

/// The document applies if one of these profiles is active. None: it always applies.
Result<std::set<std::string>> profiles_of(const ConfigDocument& document) {
  std::set<std::string> profiles;
  for (const ConfigWrite& write : document.writes) {
    if (!is_spring_condition(write.key)) continue;
    const std::string_view list = *write.value;
    for (std::size_t at = 0, end = 0; at <= list.size(); at = end + 1) {
      end = std::min(list.find_first_of(",|", at), list.size());
      const std::string_view profile = trim_saved_text(list.substr(at, end - at));
      if (!names_profiles(relaxed_name(write.key)) || profile.empty() || !config_layer("", profile))
        return invalid_argument(fmt::format("the document at line {} has the condition {}={}, which no layer expresses",
                                            document.line, write.key, list));
      profiles.emplace(profile);
    }
  }
  return profiles;
}

}  // namespace

bool is_spring_condition(std::string_view name) {
  if (name.empty() || lower_case(name.front()) != 's') return false;
  const std::string relaxed = relaxed_name(name);
  return names_profiles(relaxed) || relaxed.starts_with("spring.config.activate.");
}

Result<std::map<std::string, std::vector<ConfigWrite>>> layers_of_documents(
    const std::vector<ConfigDocument>& documents, const std::string& service, const std::string& profile) {
  std::map<std::string, std::map<std::string, const ConfigWrite*>> by_profile;
  for (const ConfigDocument& document : documents) {
    auto profiles = profiles_of(document);
    if (!profiles) return profiles.error();
    const bool always = profiles->empty();
    if (!always && !profile.empty() && !profiles->contains(profile))
      return invalid_argument(
          fmt::format("the document at line {} is for the profile {}, and --profile is {}; no layer has both",
                      document.line, *profiles->begin(), profile));
    if (always || !profile.empty()) *profiles = {profile};
    for (const ConfigWrite& write : document.writes) {
      if (is_spring_condition(write.key)) continue;
      const std::string name = setting_name(write.key);
      for (const std::string& one : *profiles) by_profile[one][name] = &write;
      if (by_profile.size() > kMostProfilesAFile)
        return invalid_argument(
            fmt::format("with the document at line {}, it has more than {} layers", document.line, kMostProfilesAFile));
      for (auto& [earlier, settings] : by_profile)
        if (always && settings.contains(name)) settings[name] = &write;
    }
  }
  if (by_profile.empty()) by_profile.try_emplace(profile);
  std::map<std::string, std::vector<ConfigWrite>> by_layer;
  for (const auto& [one, settings] : by_profile) {
    const auto layer = config_layer(service, one);
    if (!layer) return layer.error();
    std::vector<ConfigWrite>& writes = by_layer[*layer];
    for (const auto& [name, write] : settings) writes.push_back(*write);
  }
  return by_layer;
}

}  // namespace sluice::cli
