// The keys that sign tokens: points on P-256, their JSON form (RFC 7517), and ES256 signatures, which cjose computes.
// Owner: protocol/sasl. All functions may be called from any thread.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "protocol/sasl/crypto.h"

namespace sluice::sasl {

/// The only algorithm, because all keys are on P-256.
inline constexpr std::string_view kTokenAlgorithm = "ES256";
/// The size of a coordinate and of a private key, both big-endian.
inline constexpr std::size_t kKeyPartBytes = 32;

struct PublicKey {
  std::string x, y;

  bool operator==(const PublicKey&) const = default;
};

struct KeyPair {
  PublicKey public_key;
  std::string private_key;
};

KeyPair make_key_pair(Random& random);

/// The key's thumbprint (RFC 7638), which serves as its `kid`: 43 characters of base64url.
std::string key_id(const PublicKey& key);

/// The content of `jwks.json`.
std::string key_set_json(std::span<const PublicKey> keys);

/// Returns a compact JWS (RFC 7515) with the header {alg, kid, typ}. Fails with `corrupt` if the key is not valid.
Result<std::string> sign_jws(std::string_view private_key, std::string_view kid, std::string_view type,
                             std::string_view payload);
/// Whether the key has signed this compact JWS. The caller must have compared the header's `alg` with kTokenAlgorithm,
/// because cjose uses the algorithm that the header names.
bool verify_jws(const PublicKey& key, std::string_view jws);
/// The same for any public key as JSON. The caller must have checked that the key takes the header's `alg`.
bool verify_jws(std::string_view jwk, std::size_t signature_bytes, std::string_view jws);

}  // namespace sluice::sasl
