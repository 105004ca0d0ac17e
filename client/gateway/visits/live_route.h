// One version of a route, prepared for calls. A change makes a new one, and calls under way keep theirs.
// Thread safety: the loop's thread. Owner: Routes, and the route's visits.
#pragma once

#include <memory>
#include <string>

#include "client/gateway/metering/allowances.h"
#include "client/gateway/visits/route_counts.h"
#include "protocol/base/words.h"
#include "protocol/gateway/key_template.h"
#include "protocol/gateway/route.h"

namespace sluice::gateway {

class Visit;

/// The work behind a route.
class Target {
 public:
  virtual ~Target() = default;
  /// The caller has passed all checks.
  virtual void serve(Visit& visit) = 0;
  /// Whether it is a service, and a call would find an instance.
  virtual bool has_instance() const { return false; }
  /// Calls succeed again, perhaps only at another gateway.
  virtual void note_repair() {}
};

/// Returns Problem::about for the route's target. A subject belongs to the service that its first word names.
inline std::string culprit_of(const Route& route) {
  return lower_cased(route.service + route.request.substr(0, route.request.find('.'))) + route.publish + route.stream;
}

struct LiveRoute {
  const std::string name;
  const Route given;  ///< empty if the route has an error
  const Place place = claimed_place(given);
  std::shared_ptr<RouteCounts> counts = std::make_shared<RouteCounts>();
  std::unique_ptr<Target> target = {};  ///< null: the route has an error
  bool is_retired = false;

  const std::uint64_t id = id_of(name);
  const KeyTemplate key = KeyTemplate::parse(given.key).value();
  const std::string issuer = sole_issuer(given).value_or("");
  const Allowances limits{Allowance::Kind::limit, given.limits}, quotas{Allowance::Kind::quota, given.quotas};

  /// The part of a matching path or target that follows the route's own path. It may lack a first slash.
  std::string_view rest_of(std::string_view path) const {
    return place.path == "/" ? path : path.substr(place.path.size());
  }
};

using RoutePtr = std::shared_ptr<LiveRoute>;

}  // namespace sluice::gateway
