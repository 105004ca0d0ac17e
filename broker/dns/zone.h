// The names of the domains `sluice` and `consul`, and their records. Pure.
//
//   [TAG.]SERVICE.service[.DATACENTER[.dc]].DOMAIN      A, AAAA and SRV of the instances that are up
//   _SERVICE._tcp.service..., _SERVICE._TAG.service...  the same, as in RFC 2782; `.service` may be left out
//   0a000007.addr[.DATACENTER[.dc]].DOMAIN              the address 10.0.0.7; it is the target of SRV records
//   NODE.node[.DATACENTER[.dc]].DOMAIN                  the address of a node
//   7.0.0.10.in-addr.arpa, and ip6.arpa                 PTR: the node with this address, or else the service
//
// SERVICE may have dots. It is the longest ending that names a service, and the words before it are the TAG.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/registry/discovery_options.h"
#include "broker/dns/service_targets.h"

namespace sluice::broker {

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
  PickedTargets picked = {};
};

/// The end of a chain of host names. Both members are empty if it leads nowhere, or in a circle.
struct AliasEnd {
  std::vector<DnsTarget> addresses = {};  ///< a sample that fits into a plain UDP response
  std::string foreign_name = {};          ///< the chain leaves the domains at this name
};

/// Owner: DnsResponder.
class Zone {
 public:
  Zone(const RegistryView& registry, const ClusterView& cluster, Datacenter datacenter, Random& random)
      : registry_(registry), cluster_(cluster), datacenter_(std::move(datacenter)), random_(random) {}

  /// `labels` are in lower case.
  ZoneEntry look_up(std::vector<std::string> labels, DnsWish wish);
  /// Follows the host name of an instance through the domains. `name` is in lower case.
  AliasEnd follow(std::string name, DnsWish::Type type);

 private:
  struct Kept {
    std::uint64_t revision = 0;
    ServiceTargets targets;
  };
  void find_service(std::vector<std::string> labels, DnsWish wish, ZoneEntry& entry);
  /// Empty: there is no such node.
  std::string host_of(const std::string& node) const;
  ZoneEntry find_pointer(std::vector<std::string> labels, DnsWish wish) const;
  ServiceTargets& targets_of(const std::string& service, std::uint64_t revision);

  const RegistryView& registry_;
  const ClusterView& cluster_;
  const Datacenter datacenter_;
  Random& random_;
  std::map<std::string, Kept> kept_;  ///< the services that somebody has asked for
  std::size_t kept_size_ = 0;         ///< the number of these services and of their targets
};

/// The name that an SRV record has for the target.
std::string name_of(const DnsTarget& target, std::string_view domain);

}  // namespace sluice::broker
