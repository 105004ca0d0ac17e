// A route: the value of the configuration's key NAME/route/ROUTE. docs/reference/gateway.md lists its fields.
// Pure. Owner: client/gateway.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"

namespace sluice::gateway {

/// The requests that a route claims.
struct Place {
  std::string path = {};
  std::string host = {};                  ///< empty: any
  std::vector<std::string> methods = {};  ///< empty: all that no other route with this host and path names
  friend bool operator==(const Place&, const Place&) = default;
};

/// An empty member, and the number 0, mean that the flag was not given.
struct Route {
  Place place = {};
  // A route has one of these targets.
  std::string service = {}, request = {}, publish = {}, stream = {};
  bool check = false;

  bool strip = false, sticky = false, affinity = false;
  std::string key = {};
  std::vector<std::string> headers = {};
  std::int64_t deadline_ms = 0, replay_ms = 0, max_body_bytes = 0;

  bool is_public = false;
  std::vector<std::string> allow = {}, scopes = {}, origins = {};
  std::string cookie = {};

  std::vector<std::string> limits = {}, quotas = {};
  bool meter = false;

  std::uint64_t most_body_bytes() const {
    if (max_body_bytes != 0) return static_cast<std::uint64_t>(max_body_bytes);
    return publish.empty() && request.empty() ? UINT64_MAX : 1U << 20;
  }
  friend bool operator==(const Route&, const Route&) = default;
};

/// Checks the route, and gives each member its usual spelling. Errors: invalid_argument, in the words of the flags.
base::Result<void> complete_route(Route& route);
std::string encode_route(Route route);
/// The result is complete. Errors: invalid_argument.
base::Result<Route> decode_route(std::string_view value);

/// The place of a complete route, with the methods that its target implies. GET includes HEAD.
Place claimed_place(const Route& route);
/// The place that a value with an error seems to mean, with all methods.
std::optional<Place> salvaged_place(std::string_view value);
/// Whether two claimed places leave open which route gets a request.
bool collide(const Place& a, const Place& b);
/// The issuer of all callers that `allow` names. It is empty for users and roles, and nullopt for a mixture.
std::optional<std::string> sole_issuer(const Route& route);
/// Returns a field Host in lower case, and without its port and its final dot.
std::string plain_host(std::string_view host);

}  // namespace sluice::gateway
