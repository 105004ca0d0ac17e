// Decides which machines the hosts in a registration are: the caller's, or others. Pure.
//
// A check reaches the machine that it names, or its registration is refused. No client can make the node connect to
// another machine than its own, unless the operator allows that machine's network.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/core/registry/instance.h"
#include "broker/core/registry/networks.h"

namespace sluice::broker {

struct RegistrationOrigin {
  std::string address;                                         ///< of the caller
  std::map<std::string, std::vector<std::string>> names = {};  ///< the addresses of names_to_place()
  /// Whether the node's machine has an address. It is not asked about loopback.
  std::function<bool(const std::string&)> is_of_node = [](const std::string&) { return false; };
  std::string node = {};  ///< the NODE of the caller
};

/// The host names whose addresses place_instance() needs. Both functions come after complete_instance().
std::set<std::string> names_to_place(const Instance& instance);
/// Sets `foreign_name`, and the addresses of the probes. Errors: invalid_argument.
Result<void> place_instance(Instance& instance, const RegistrationOrigin& origin, const Networks& allowed);
/// The one of a host's addresses that a check may reach. Errors: invalid_argument.
Result<std::string> address_to_check(const std::string& host, const std::vector<std::string>& addresses,
                                     const Networks& allowed);

}  // namespace sluice::broker
