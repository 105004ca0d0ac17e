#include "broker/core/registry/placement.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// Each machine means itself by these. Debian gives a machine's own name the address 127.0.1.1.
bool means_oneself(std::string_view host) {
  return same_word(host, "localhost") || host == "127.0.0.1" || host == "127.0.1.1" || host == "::1";
}

/// Containers and laptops have such names, which no name server knows.
bool is_private_name(std::string_view name) {
  const std::string_view domain = name.substr(std::min(name.find('.'), name.size()));
  return domain.empty() || same_word(domain, ".local") || same_word(domain, ".localdomain");
}

bool is_name_to_place(const Instance& instance, const std::string& host) {
  return !instance.external && !means_oneself(host) && !same_word(host, instance.node) && address_bytes(host).empty();
}

struct Placement {
  const Instance& instance;
  const RegistrationOrigin& origin;

  std::vector<std::string> addresses_of(const std::string& host) const {
    if (!address_bytes(host).empty()) return {host};
    const auto found = origin.names.find(host);
    return found == origin.names.end() ? std::vector<std::string>() : found->second;
  }
  /// The other loopback addresses can play different hosts, as in node_of().
  bool is_of_node(const std::string& address) const {
    return is_loopback(address) ? means_oneself(address) : origin.is_of_node(address);
  }
  bool stands_for_caller(const std::string& host) const {
    return means_oneself(host) || same_word(host, instance.node) || (is_loopback(host) && !is_loopback(origin.address));
  }
  /// `if_unknown` is the result for a name without addresses.
  bool is_callers(const std::string& host, bool if_unknown) const {
    if (stands_for_caller(host)) return true;
    const std::vector<std::string> addresses = addresses_of(host);
    if (addresses.empty()) return if_unknown;
    return std::ranges::any_of(addresses, [&](const std::string& address) { return is_callers_address(address); });
  }
  bool is_callers_address(const std::string& address) const {
    return address_bytes(address) == address_bytes(origin.address) ||
           (is_of_node(origin.address) && is_of_node(address));
  }
  /// An external instance runs anywhere. So no name stands for the caller, unless it has the caller's address.
  Result<void> place_external(Probe& probe, const Networks& allowed) const {
    const std::vector<std::string> addresses = addresses_of(probe.address);
    if (means_oneself(probe.address)) {
      if (!is_loopback(origin.address) || !is_loopback(probe.address)) probe.address = origin.address;
    } else if (const auto reached = address_to_check(probe.address, addresses, allowed); !reached) {
      const auto own = std::ranges::find_if(addresses, [&](const std::string& one) { return is_callers_address(one); });
      if (own == addresses.end()) return fail(reached.error());
      probe.address = *own;
    }
    if (is_loopback(probe.address)) probe.loopback_of = origin.node;
    return {};
  }
};

}  // namespace

std::set<std::string> names_to_place(const Instance& instance) {
  std::set<std::string> names;
  if (const InstanceEndpoint* const first = instance.endpoint();
      first != nullptr && is_name_to_place(instance, first->host))
    names.insert(first->host);
  for (const InstanceCheck& check : instance.checks)
    if (is_probe(check.by) && (instance.external ? address_bytes(check.probe.address).empty()
                                                 : is_name_to_place(instance, check.probe.address)))
      names.insert(check.probe.address);
  return names;
}

Result<void> place_instance(Instance& instance, const RegistrationOrigin& origin, const Networks& allowed) {
  const Placement placement{instance, origin};
  const std::string& home = instance.endpoints.empty() ? instance.node : instance.endpoints.front().host;
  const auto runs_at_caller = [&] { return placement.is_callers(home, is_private_name(home)); };
  instance.foreign_name = is_name_to_place(instance, home) && !runs_at_caller();
  for (InstanceCheck& check : instance.checks) {
    if (!is_probe(check.by)) continue;
    if (instance.external) {
      if (auto placed = placement.place_external(check.probe, allowed); !placed) return placed;
      continue;
    }
    std::string& host = check.probe.address;
    // An unknown name in a check is one of the instance's own, such as that of its certificate.
    if (placement.is_callers(host, runs_at_caller())) {
      const std::string bytes = address_bytes(host);
      // Spring names its machine's address, also if it listens only on loopback.
      const bool keeps_loopback = is_loopback(origin.address) && !allowed.contain(host);
      if (keeps_loopback || placement.stands_for_caller(host) || bytes.empty() ||
          bytes == address_bytes(origin.address))
        host = origin.address;
    } else if (const auto address = address_to_check(host, placement.addresses_of(host), allowed); !address) {
      return fail(Errc::invalid_argument,
                  fmt::format("the registration comes from {}, and its check names another host. {}. Or register from "
                              "the instance's own address, or use a TTL check",
                              origin.address, address.error().message));
    }
  }
  return {};
}

Result<std::string> address_to_check(const std::string& host, const std::vector<std::string>& addresses,
                                     const Networks& allowed) {
  if (addresses.empty())
    return fail(Errc::invalid_argument,
                fmt::format("The broker finds no address for '{}': add the name to its DNS", host));
  const auto found = std::ranges::find_if(addresses, [&](const std::string& one) { return allowed.contain(one); });
  if (found != addresses.end()) return *found;
  return fail(Errc::invalid_argument,
              fmt::format("The broker may not check {}: add {} to its setting discovery.check_networks", host,
                          addresses.front()));
}

}  // namespace sluice::broker
