// The layers of a service's configuration. Its keys are Consul's, in Spring's layout. Pure.
//
//   0  config/application/NAME           all services
//   1  config/application,PROFILE/NAME   all services with a profile
//   2  config/SERVICE/NAME               one service
//   3  config/SERVICE,PROFILE/NAME       one service with a profile
//
// The later layer wins. Spring's Config Server swaps 1 and 2 (`Ranking`). If a layer has several spellings of a name
// (protocol/platform/setting_name.h), the key that sorts later wins.
// A key that ends with `/` is a folder and not a value.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::broker {

/// The name that stands for all services.
inline constexpr std::string_view kAllServices = "application";

/// A setting that a key gives a value to.
struct LayeredName {
  std::string name;
  std::size_t layer = 0;  ///< its index in prefixes()
};

class ConfigLayers {
 public:
  enum class Ranking {
    by_service,  ///< all layers of a service win over those of all services, as in Spring Cloud Consul
    by_profile,  ///< all layers of a profile win over those without one, as in Spring's Config Server
  };

  /// An empty service means all services. A later profile wins over an earlier one. Names are not checked.
  ConfigLayers(std::string_view service, const std::vector<std::string>& profiles)
      : ConfigLayers(std::vector{std::string(service)}, profiles, Ranking::by_service) {}
  /// A later service wins over an earlier one.
  ConfigLayers(std::vector<std::string> services, const std::vector<std::string>& profiles, Ranking ranking);

  /// The beginnings of the layers' keys, from the weakest to the strongest. Each ends with `/`.
  const std::vector<std::string>& prefixes() const { return prefixes_; }
  /// nullopt: the key is in none of the layers, or is a folder.
  std::optional<LayeredName> name_of(std::string_view key) const;

 private:
  std::vector<std::string> prefixes_;
};

}  // namespace sluice::broker
