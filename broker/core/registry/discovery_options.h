// The settings of discovery. The registry, Consul's API and DNS share them. Pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/core/registry/networks.h"
#include "protocol/base/words.h"

namespace sluice::broker {

struct Datacenter {
  std::string name = "default";
  bool is_set = false;  ///< otherwise `name` is the environment

  /// Many clients send Consul's default, `dc1`. It counts until the operator names the datacenter.
  bool has_name(std::string_view asked) const { return same_word(asked, name) || (!is_set && same_word(asked, "dc1")); }
};

struct DiscoveryOptions {
  Datacenter datacenter = {};
  Networks check_networks = {};  ///< checks may go there, whoever registers them
  bool unique_ids = false;       ///< in Consul's API, an id is the same instance from every address
};

}  // namespace sluice::broker
