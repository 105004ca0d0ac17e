// The names of the domains `sluice` and `consul`, and their records. Pure.
//
//   [TAG.]SERVICE.service[.ENVIRONMENT[.dc]].DOMAIN     A, AAAA and SRV of the instances that are up
//   _SERVICE._tcp.service..., _SERVICE._TAG.service...  the same, as in RFC 2782
//   0a000007.addr[.ENVIRONMENT[.dc]].DOMAIN             the address 10.0.0.7; it is the target of SRV records
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/core/registry/registry_view.h"

namespace sluice::broker {

/// The place of one instance.
struct DnsTarget {
  std::string address;  ///< 4 or 16 bytes; empty: the instance has only a name
  std::string name;     ///< of an instance without an address
  std::uint16_t port = 0, weight = 1;
};

struct ZoneEntry {
  enum class Kind : std::uint8_t {
    foreign,  ///< the name is in another domain
    missing,
    apex,
    address,
    service,  ///< also a name that only has others below it
  };
  Kind kind = Kind::missing;
  std::string domain = {};
  std::vector<DnsTarget> targets = {};  ///< in the order of the instances' keys
};

/// `labels` are in lower case.
ZoneEntry look_up(const RegistryView& registry, std::string_view environment, std::vector<std::string> labels);
/// The name that an SRV record has for the target.
std::string name_of(const DnsTarget& target, std::string_view domain);

}  // namespace sluice::broker
