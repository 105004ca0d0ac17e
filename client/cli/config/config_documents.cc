#include "client/cli/config/config_documents.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "client/cli/base/errors.h"
#include "protocol/base/saved_text.h"
#include "protocol/base/words.h"
#include "protocol/platform/setting_lists.h"
#include "protocol/platform/setting_name.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostProfilesAFile = 256;

/// Spring Boot before 2.4 has the second name.
bool names_profiles(std::string_view relaxed) {
  return relaxed == "spring.config.activate.onprofile" || relaxed == "spring.profiles";
}

std::string document_text(const ConfigDocument& document) {
  return fmt::format("the document at line {}{}{}", document.line, document.file.empty() ? "" : " of ", document.file);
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
        return invalid_argument(fmt::format("{} has the condition {}={}, which no layer expresses",
                                            document_text(document), write.key, list));
      profiles.emplace(profile);
    }
  }
  return profiles;
}

/// The writes of one value or of one list, by their names.
using PropertyWrites = std::map<std::string, const ConfigWrite*>;
/// The keys are the results of property_of().
using Properties = std::map<std::string, PropertyWrites>;

bool has_first_element(const PropertyWrites& writes) {
  return std::ranges::any_of(writes, [](const auto& one) { return is_in_first_element(one.first); });
}

/// A list begins at `[0]`, or is one value with commas. Other numbers alone are keys of a map, and Spring merges maps.
bool replaces_list(const PropertyWrites& earlier, const PropertyWrites& later) {
  return has_first_element(later) ||
         (list_index_at(later.begin()->first) == std::string_view::npos && has_first_element(earlier));
}

void override_property(PropertyWrites& earlier, const PropertyWrites& later) {
  if (replaces_list(earlier, later)) earlier.clear();
  for (const auto& [name, write] : later) earlier[name] = write;
}

Properties properties_of(const ConfigDocument& document) {
  Properties properties;
  for (const ConfigWrite& write : document.writes)
    if (const std::string name = setting_name(write.key); !is_spring_condition(name))
      properties[property_of(name)][name] = &write;
  return properties;
}

/// Names the settings for which two profiles have different values.
std::string warning_of_order(const std::map<std::string, Properties>& by_profile) {
  constexpr std::size_t kMostNamed = 5;
  const auto same_value = [](const auto& a, const auto& b) { return a.second->value == b.second->value; };
  std::map<std::string, std::string> first_profiles;
  std::set<std::string> differing;
  std::string places;
  for (const auto& [profile, properties] : by_profile) {
    if (profile.empty()) continue;
    for (const auto& [property, writes] : properties) {
      const std::string& first = first_profiles.try_emplace(property, profile).first->second;
      if (std::ranges::equal(by_profile.at(first).at(property), writes, same_value)) continue;
      if (differing.insert(property).second && differing.size() <= kMostNamed)
        places += fmt::format("{}{} in {} and {}", places.empty() ? "" : ", ", writes.begin()->first, first, profile);
    }
  }
  if (places.empty()) return {};
  return fmt::format(
      "{}{}: if both profiles are active, the later profile wins, not the later document; "
      "list the active profiles in the order of their documents",
      places, differing.size() > kMostNamed ? ", and more" : "");
}

}  // namespace

bool is_spring_condition(std::string_view name) {
  if (name.empty() || lower_case(name.front()) != 's') return false;
  const std::string relaxed = relaxed_name(name);
  return names_profiles(relaxed) || relaxed.starts_with("spring.config.activate.");
}

std::vector<std::string> replaced_elements(const std::vector<ConfigWrite>& writes,
                                           const std::vector<std::string>& stored) {
  Properties earlier, later;
  for (const std::string& name : stored) earlier[property_of(name)][name] = nullptr;
  for (const ConfigWrite& write : writes) later[property_of(write.key)][setting_name(write.key)] = &write;
  std::vector<std::string> names;
  for (const auto& [property, parts] : later)
    if (replaces_list(earlier[property], parts))
      for (const auto& [name, none] : earlier[property])
        if (!parts.contains(name)) names.push_back(name);
  return names;
}

Result<DocumentLayers> layers_of_documents(const std::vector<ConfigDocument>& documents, const std::string& service) {
  std::size_t conditional = 0;
  std::map<std::string, Properties> by_profile;
  for (const ConfigDocument& document : documents) {
    const std::string& profile = document.profile;
    auto profiles = profiles_of(document);
    if (!profiles) return profiles.error();
    const bool always = profiles->empty();
    if (!always && !profile.empty() && !profiles->contains(profile))
      return invalid_argument(fmt::format("{} is for the profile {}, and its file for {}; no layer has both",
                                          document_text(document), *profiles->begin(), profile));
    if (!always && profile.empty()) ++conditional;
    if (always || !profile.empty()) *profiles = {profile};
    for (const auto& [property, writes] : properties_of(document)) {
      for (const std::string& one : *profiles) override_property(by_profile[one][property], writes);
      if (by_profile.size() > kMostProfilesAFile)
        return invalid_argument(
            fmt::format("with {}, it has more than {} layers", document_text(document), kMostProfilesAFile));
      for (auto& [earlier, settings] : by_profile)
        if (always && profile.empty() && settings.contains(property)) override_property(settings[property], writes);
    }
  }
  if (by_profile.empty()) by_profile.try_emplace(documents.empty() ? "" : documents.front().profile);
  DocumentLayers layers{.warning = conditional > 1 ? warning_of_order(by_profile) : ""};
  for (const auto& [one, settings] : by_profile) {
    const auto layer = config_layer(service, one);
    if (!layer) return layer.error();
    std::vector<ConfigWrite>& writes = layers.by_layer[*layer];
    PropertyWrites by_name;
    for (const auto& [property, parts] : settings) by_name.insert(parts.begin(), parts.end());
    for (const auto& [name, write] : by_name) writes.push_back(*write);
  }
  return layers;
}

}  // namespace sluice::cli
