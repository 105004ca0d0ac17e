// Decides which fields of a message may pass the gateway.
//
// Invariants: no target gets a credential that logs in to the broker, or a caller's field that could pass for the gateway's
// own. Many servers read `_` in a name as `-`, so both spellings count. Owner: client/gateway/visits.
#pragma once

#include <optional>

#include "client/gateway/visits/visit.h"

namespace sluice::gateway {

/// An instance's Envoy adds this field to its 503 if the program took no connection.
inline constexpr std::string_view kUnreachedField = "sluice-unreached";
/// Its other errors have their cause in this field.
inline constexpr std::string_view kProxyErrorField = "sluice-proxy-error";

/// Filters the parts of one request. Pure.
struct Passage {
  /// The caller's fields that a target may see.
  web::Fields fields(const web::Fields& request);
  /// Removes each private `access_token` from a path with its query.
  std::string target(std::string sent);

  const Logins& logins;
  const Caller* caller = nullptr;
  bool has_callers_trace = false;
  bool in_mesh = false;  ///< also drop the fields by which a caller could steer the service's Envoy
  /// Names the place of a credential that was dropped, although the caller has not logged in with it.
  std::string_view dropped = {};
};

/// These two use a Passage, and tell the visit's log what it has dropped.
web::Fields passed_request_fields(Visit& visit, bool in_mesh = false);
std::string passed_target(Visit& visit);
/// The passed fields for an instance, with the gateway's own.
web::Fields forwarded_fields(Visit& visit, bool in_mesh);
void add_upgrade(web::Fields& fields);
/// A service's fields that the caller may see.
web::Fields passed_answer_fields(const web::Fields& answer, const Route& route);

/// The credential in the value of Authorization, if that has the scheme Bearer or Basic.
std::optional<Credential> credential_in(std::string_view authorization);
/// Removes the first cookie from the value of a field Cookie. Its value has no quotes.
web::Field take_cookie(std::string_view& cookies);

}  // namespace sluice::gateway
