// The routes of one set by their places, and the ways in which one route takes the calls of another.
// Invariant: it follows the order of the gateway's RouteTable. Pure. Owners: the broker, the gateway and the command line.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "protocol/gateway/route.h"

namespace sluice::gateway {

/// The parts of a route that concern other routes.
struct RouteClaim {
  Place place = {};
  bool has_error = false;  ///< it then blocks its path for all methods
  std::string target = {};
  std::vector<std::string> allow = {}, scopes = {};
  std::string key = {};  ///< it may confine each caller to its own records

  bool collides_with(const RouteClaim& other) const;
  /// Whether it admits callers that the other route refuses, or confines to a key.
  bool is_wider_than(const RouteClaim& other) const;
  /// The same, and both have one target.
  bool opens(const RouteClaim& other) const { return target == other.target && is_wider_than(other); }
  /// `--take-over` travels as the flags of the route's key. They fit only this claim, so no later change inherits them.
  /// The result differs from `present`, so that an unchanged route gets a new author.
  std::uint64_t take_over_flags(std::uint64_t present) const;
  bool takes_over(std::uint64_t flags) const { return flags == take_over_flags(flags ^ 1); }
  friend bool operator==(const RouteClaim&, const RouteClaim&) = default;
};
using RouteClaimPtr = std::shared_ptr<const RouteClaim>;
/// By the routes' names. Null: the route is removed, or not even its path is known.
using RouteClaims = std::map<std::string, RouteClaimPtr>;

RouteClaimPtr claim_of(const Route& route);
RouteClaimPtr claim_of(std::string_view name, std::string_view value);

class RouteMap {
 public:
  using Found = std::vector<const RouteClaims::value_type*>;
  /// `claims` outlives the map.
  explicit RouteMap(const RouteClaims& claims);

  /// The routes that share the calls of this host and path.
  Found serving(const std::string& host, std::string_view path) const;
  /// The routes without a host, at or below this place of the map, whose calls it gets on its host.
  /// `matters` spares the look-ups for the other routes.
  Found hidden_by(const Place& place, const std::function<bool(const RouteClaims::value_type*)>& matters) const;
  /// The routes that would get calls of this place of the map if it had no route.
  Found displaced_by(const Place& place) const;

 private:
  std::map<std::string, Found, std::less<>> places_;  ///< by `HOST/PATH/` in lower case
};

/// A route gets calls that would be another route's without it.
struct Overlap {
  enum class Kind : std::uint8_t {
    collides,  ///< both answer 503
    takes,     ///< it lies below the other route, shares its path, or hides it on a host
    opens,     ///< it hides the other route on a host, and admits more callers to the same target
  };
  Kind kind;
  const RouteClaims::value_type &route, &other;

  std::string text() const;
};
/// Returns whether the search goes on.
using OverlapSink = std::function<bool(const Overlap&)>;
/// Finds the overlaps that the changed routes begin. Between two changed routes, it looks only for `opens`.
void find_overlaps(const RouteClaims& before, const RouteClaims& changes, const OverlapSink& take);

}  // namespace sluice::gateway
