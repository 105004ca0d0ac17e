// The documents of an outside issuer of tokens: its description (OpenID Connect Discovery 1.0), and its public keys
// (RFC 7517). Invariant: each key has one algorithm, whatever a token says. Owner: protocol/sasl. Pure.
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
  std::string id;         ///< `kid`; it may be empty
  std::string algorithm;  ///< RS256, PS256 or ES256
  /// As bytes: the modulus and the exponent of RSA, or the point on P-256.
  std::string first, second;

  bool is_rsa() const { return algorithm != "ES256"; }
  friend auto operator<=>(const OutsideKey&, const OutsideKey&) = default;
};

/// The message for a key set of which read_key_set() has kept nothing.
inline constexpr std::string_view kNoUsableKey =
    "it has no key for signatures with ES256, or with RS256 or PS256 and 2048 to 8192 bits";

/// Returns the keys that can check tokens, sorted. It skips all others, and all private parts. An RSA key without
/// `alg` is for RS256. Errors: invalid_argument.
base::Result<std::vector<OutsideKey>> read_key_set(std::string_view json);
/// The reverse.
std::string write_key_set(std::span<const OutsideKey> keys);

/// Whether documents may come from this URL: it has https, or http on loopback.
bool is_safe_to_fetch(std::string_view url);
std::string discovery_url(std::string_view issuer);
/// Returns `jwks_uri`. The document must name exactly this issuer. Errors: invalid_argument.
base::Result<std::string> key_set_url(std::string_view discovery_json, std::string_view issuer);

}  // namespace sluice::sasl
