// The documents of an outside issuer of tokens: its description (OpenID Connect Discovery 1.0), and its public keys
// (RFC 7517). Invariant: a key decides which algorithms it takes, whatever a token says. Owner: protocol/sasl. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"

namespace sluice::sasl {

inline constexpr std::size_t kMostDocumentBytes = 256U << 10;

struct OutsideKey {
  std::string id;  ///< `kid`; it may be empty
  std::string algorithm;
  std::string jwk = {};  ///< only its public members, in the strict form that cjose imports
  std::size_t signature_bytes = 0;
  bool takes_all_rsa = false;  ///< it is an RSA key without `alg`. Its `algorithm` is then RS256, as for older releases

  bool takes(std::string_view name) const;
  friend auto operator<=>(const OutsideKey&, const OutsideKey&) = default;
};

/// The message for a key set of which read_key_set() has kept nothing.
inline constexpr std::string_view kNoUsableKey =
    "it has no key for signatures with ECDSA on P-256, P-384 or P-521, or with RSA and 2048 to 8192 bits";

/// Whether it is one of the nine algorithms RS, PS and ES with 256, 384 or 512.
bool is_outside_algorithm(std::string_view name);

/// Returns the keys that can check tokens, sorted. It skips all others, and all private parts.
/// Errors: invalid_argument.
base::Result<std::vector<OutsideKey>> read_key_set(std::string_view json);
/// The reverse.
std::string write_key_set(std::span<const OutsideKey> keys);

/// Whether documents may come from this URL: it has https, or http on loopback.
bool is_safe_to_fetch(std::string_view url);
/// Entra's issuer for many tenants has this in its URL. Each token has its claim `tid` in that place.
inline constexpr std::string_view kAnyTenant = "{tenantid}";
std::string with_tenant(std::string_view issuer, std::string_view tenant);
std::string discovery_url(std::string_view issuer);
/// Returns `jwks_uri`. The document must name exactly this issuer. Errors: invalid_argument.
base::Result<std::string> key_set_url(std::string_view discovery_json, std::string_view issuer);

}  // namespace sluice::sasl
