#include "broker/core/config_layers.h"

#include <fmt/core.h>

#include <algorithm>

namespace sluice::broker {

ConfigLayers::ConfigLayers(std::vector<std::string> services, const std::vector<std::string>& profiles) {
  const auto add = [this](std::string prefix) {
    std::erase(prefixes_, prefix);
    prefixes_.push_back(std::move(prefix));
  };
  services.emplace(services.begin(), kAllServices);
  for (const std::string& owner : services) {
    if (owner.empty()) continue;
    add(fmt::format("config/{}/", owner));
    for (const std::string& profile : profiles) add(fmt::format("config/{},{}/", owner, profile));
  }
}

std::optional<LayeredName> ConfigLayers::name_of(std::string_view key) const {
  if (key.ends_with('/')) return std::nullopt;
  for (std::size_t layer = 0; layer < prefixes_.size(); ++layer) {
    if (!key.starts_with(prefixes_[layer])) continue;
    LayeredName found{std::string(key.substr(prefixes_[layer].size())), layer};
    std::ranges::replace(found.name, '/', '.');
    return found;
  }
  return std::nullopt;
}

}  // namespace sluice::broker
