// A gateway serves routes and webhooks with its own login, so their authors need the right on the target too. Pure.
// Owners: the gate checks each write. Gateways and `sluice gateway status` review what is stored.
#pragma once

#include "broker/core/access/auth_view.h"
#include "protocol/gateway/item_key.h"
#include "protocol/gateway/route_map.h"

namespace sluice::broker {

struct ItemTarget {
  Right right = {};
  std::string name = {};    ///< empty: the route needs no right
  bool is_subject = false;  ///< it belongs to each service that its first words name

  /// Errors: invalid_argument.
  static Result<ItemTarget> of(const gateway::ItemKey& item, std::string_view value);
  /// The name on which the right is missing; empty: it is not.
  std::string missing_in(const Access& access) const;
};

/// Whether the user may write all keys of the set. Such a user may open all that no rule denies to it.
bool runs_set(const Access& access, std::string_view set);

/// The services in lower case, by HOST:PORT.
using ServicesByAddress = std::map<std::string, std::set<std::string>>;

/// Finds the stored routes and webhooks of one set that a write would have to justify.
class ItemReview {
 public:
  struct Finding {
    std::string code, text, advice;
  };
  /// Of each list.
  static constexpr std::size_t kMostFindings = 100;

  void set(const std::string& key, std::string_view value, const std::string& by, std::uint64_t flags);
  void remove(const std::string& key);

  /// Items that were written without a login have no author.
  bool has_authors() const { return !authored_.empty(); }
  /// The items whose authors lack the right on their target, or on a route whose calls they take.
  std::vector<Finding> unentitled(const AuthView& auth) const;
  std::vector<Finding> opened() const;
  /// Whether a route to a service has an author who is no administrator. Only then do addresses matter.
  bool needs_addresses(const AuthView& auth) const;
  /// The routes whose service shares an address with one that their author may not call. Nothing tells who really listens
  /// there, so a refusal would let the wrong team stop the right one.
  std::vector<Finding> misdirected(const AuthView& auth, const ServicesByAddress& addresses) const;

 private:
  struct Authored {
    std::string principal;
    ItemTarget target;
  };
  void add_taken(const AuthView& auth, std::vector<Finding>& all) const;

  std::map<std::string, Authored> authored_;  ///< by key
  gateway::RouteClaims claims_;
  std::set<std::string> taking_over_;  ///< names of routes
};

}  // namespace sluice::broker
