#include "broker/core/tables/config_layers.h"

#include <fmt/format.h>

#include "protocol/platform/setting_name.h"

namespace sluice::broker {

ConfigLayers::ConfigLayers(std::vector<std::string> services, const std::vector<std::string>& profiles,
                           Ranking ranking) {
  const auto add = [this](std::string prefix) {
    std::erase(prefixes_, prefix);
    prefixes_.push_back(std::move(prefix));
  };
  services.emplace(services.begin(), kAllServices);
  std::erase(services, "");
  for (const std::string& owner : services) {
    add(fmt::format("config/{}/", owner));
    if (ranking == Ranking::by_service)
      for (const std::string& profile : profiles) add(fmt::format("config/{},{}/", owner, profile));
  }
  if (ranking == Ranking::by_profile)
    for (const std::string& profile : profiles)
      for (const std::string& owner : services) add(fmt::format("config/{},{}/", owner, profile));
}

std::optional<LayeredName> ConfigLayers::name_of(std::string_view key) const {
  if (key.ends_with('/')) return std::nullopt;
  for (std::size_t layer = 0; layer < prefixes_.size(); ++layer) {
    if (!key.starts_with(prefixes_[layer])) continue;
    return LayeredName{setting_name(key.substr(prefixes_[layer].size())), layer};
  }
  return std::nullopt;
}

}  // namespace sluice::broker
