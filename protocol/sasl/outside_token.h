// A JWT of an outside issuer, with any `typ`. Its own claims select the issuer, so it is read first and verified later.
//
// Invariants: only the caller chooses the key; `jku`, `x5u` and `jwk` in a header mean nothing. No error contains a part
// of the token. Owner: protocol/sasl. No I/O and no clock. All functions may be called from any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/sasl/claim_set.h"
#include "protocol/sasl/key_set.h"

namespace sluice::sasl {

/// Nobody has signed any of this until is_signed_by() says so.
struct OutsideToken {
  std::string key_id, algorithm;
  ClaimSet claims;
  std::optional<std::int64_t> expires_ms;
  std::int64_t valid_from_ms = 0;  ///< the later one of `nbf` and `iat`
};

/// Errors: unauthenticated.
base::Result<OutsideToken> read_outside_token(std::string_view token);
/// The `kid` of any token; empty: it has none.
std::string key_id_of_token(std::string_view token);
/// Whether the token has an algorithm of the key, and its signature.
bool is_signed_by(const OutsideKey& key, std::string_view token);

}  // namespace sluice::sasl
