// The limits or the quotas of one route, and the choice among them for a caller. Pure. Owner: a LiveRoute.
#pragma once

#include <string>
#include <vector>

#include "client/gateway/logins/caller.h"
#include "protocol/base/hash.h"
#include "protocol/gateway/allowance.h"

namespace sluice::gateway {

/// One number for a pair of ids, such as a route and a caller.
constexpr std::uint64_t joined_id(std::uint64_t first, std::uint64_t second) {
  return spread_hash(spread_hash(first) ^ second);
}

class Allowances {
 public:
  /// `texts` are those of a complete route.
  Allowances(Allowance::Kind kind, const std::vector<std::string>& texts);
  bool empty() const { return all_.empty(); }

  /// Calls `use(allowance, id)` for those of the whole route, with the id 0, and for those of the caller, with its id.
  /// The caller's own go first, then those of its most generous role or issuer, and then the general ones.
  template <class Use>
  void for_each(const Caller* caller, std::uint64_t id, Use use) const {
    const std::string_view chosen = caller != nullptr ? choose(*caller) : "";
    for (const Allowance& allowance : all_)
      if (allowance.who == chosen || allowance.who == Allowance::kAll) use(allowance, allowance.who == chosen ? id : 0);
  }

 private:
  std::string_view choose(const Caller& caller) const;

  std::vector<Allowance> all_;  ///< in the order of choice
};

}  // namespace sluice::gateway
