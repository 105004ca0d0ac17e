// Finds out who a visit's caller is, whether its route admits that caller, and which records are the caller's.
//
// Invariants: an anonymous caller never passes `--allow`. A missing value never makes a key. Owner: client/gateway/routing.
#pragma once

#include <optional>
#include <string>

#include "client/gateway/visits/visit.h"

namespace sluice::gateway {

struct Unidentified {
  Refusal refusal = refusals::kLoginRequired;
  std::string_view detail = {};
  broker::CredentialRefusal check = {};  ///< of the first credential
};

/// Tries the request's credentials in turn: Authorization, X-Api-Key, `access_token`, the cookie and the certificate.
tl::expected<CallerPtr, Unidentified> identify(const Visit& visit, const Route& route);
/// Returns the reason why the route does not admit the caller; empty: it does.
std::string objection_to(const Caller& caller, const LiveRoute& route);
/// Fills the route's template; nullopt: the value is missing.
std::optional<std::string> key_of(const Visit& visit);

}  // namespace sluice::gateway
