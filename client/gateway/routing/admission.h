// The checks between a request and its target, in this order: route, preflight, login, key, size, quota and limit.
//
// Invariants: only a call that passes all checks counts for a limit or a quota. No check waits for the broker, except that a
// token with an unknown key waits for a fetch. Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include <map>
#include <string>

#include "client/gateway/base/followed_keys.h"
#include "client/gateway/metering/limits.h"
#include "client/gateway/routing/route_table.h"
#include "client/gateway/visits/visit.h"

namespace sluice::gateway {

class Admission {
 public:
  Admission(Desk& desk, const RouteTable& table, const FollowedKeys& auth)
      : desk_(desk), table_(table), auth_(auth), limits_(desk.context) {}

  /// Begins to follow the counts that a new route needs.
  void prepare(const LiveRoute& route);
  /// Refuses the visit, or passes it to its target.
  void admit(Visit& visit);
  /// Checks a visit again after a change of `_auth`.
  void review(Visit& visit);
  /// Checks a visit again after a change of the routes. A forwarded one goes on while its target and its caller's
  /// right stay. The change is a revocation if the new route does not admit the caller.
  void reroute(Visit& visit) const;
  /// Whether the copy of `_auth` is recent enough.
  bool trusts_logins() const { return auth_.stale_for() <= desk_.context.options.trust_stale; }
  /// Has the broker fetch an issuer's keys, at most once a second.
  void ask_for_keys(const std::string& issuer);

 private:
  // Each of these returns false if it has dealt with the visit.
  bool find_route(Visit& visit) const;
  bool check_caller(Visit& visit, bool has_waited);
  bool count_call(Visit& visit);

  Desk& desk_;
  const RouteTable& table_;
  const FollowedKeys& auth_;
  Limits limits_;
  std::map<std::string, SteadyTime> asked_until_;  ///< by issuer
};

}  // namespace sluice::gateway
