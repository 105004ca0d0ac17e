// The instances of one service that are up, as DNS needs them. A query takes time only for the targets that it gets.
// A target is an instance's first endpoint. The tag `mesh` selects the endpoints of that name.
// A tag has only its instances with the lowest rank_of() in the service's split.
// Pure. Owner: Zone, which makes a new object when the service has changed.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/core/registry/registry_view.h"
#include "protocol/base/random.h"

namespace sluice::broker {

/// The place of one instance.
struct DnsTarget {
  std::string address;  ///< 4 or 16 bytes; empty: the instance has only a name
  std::string name;     ///< of an instance without an address; it has no dot at its end
  std::uint16_t port = 0, weight = 1;
};

struct DnsWish {
  enum class Type : std::uint8_t { other, a, aaaa, any, cname, srv, ptr };
  Type type = Type::other;
  std::size_t most = 0;  ///< more targets do not fit into the response

  /// Whether an address of 4 or 16 bytes belongs into the answer.
  bool takes(const std::string& address) const {
    return type == Type::any || type == (address.size() == 4 ? Type::a : Type::aaaa);
  }
};

struct PickedTargets {
  std::vector<DnsTarget> targets = {};
  bool has_more = false;
};

bool is_dns_name(std::string_view name);

class ServiceTargets {
 public:
  ServiceTargets(const RegistryView& registry, std::string_view service);
  explicit ServiceTargets(const std::vector<Instance>& instances);

  /// `tag` is in lower case; empty: all instances count. Addresses are a random sample. SRV records are the first ones in
  /// the order of the keys, because HAProxy takes a truncated response for the whole list.
  PickedTargets pick(const std::string& tag, DnsWish wish, Random& random);
  std::size_t size() const { return targets_.size(); }

 private:
  using List = std::vector<std::uint32_t>;  ///< places in targets_
  struct Tagged {
    List all;
    std::size_t rank = SIZE_MAX;
    bool has_address = false;
    std::map<DnsWish::Type, List> by_type;  ///< each is made for its first query
  };
  void add(const Instance& instance, std::size_t rank);
  void add(DnsTarget target, const std::vector<std::string>& tags, std::size_t rank);
  List list_for(const Tagged& tagged, DnsWish wish) const;

  std::vector<DnsTarget> targets_;
  std::map<std::string, Tagged> by_tag_;
};

}  // namespace sluice::broker
