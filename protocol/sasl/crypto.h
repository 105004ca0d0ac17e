// Hashes, random bytes and encryption for logins, as thin wrappers of OpenSSL. Bytes are strings.
// Invariants: OpenSSL is not initialised before the first call. A failure inside OpenSSL, which means that there is no
// memory or no entropy, ends the process: no caller could continue safely.
// Owner: protocol/sasl. All functions may be called from any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/random.h"

namespace sluice::sasl {

using base::Error, base::Result;

enum class Hash : std::uint8_t { sha256, sha512 };

constexpr std::size_t digest_bytes(Hash hash) { return hash == Hash::sha256 ? 32 : 64; }

std::string digest(Hash hash, std::string_view data);
std::string hmac(Hash hash, std::string_view key, std::string_view data);
/// PBKDF2 with HMAC (RFC 8018), as long as one digest. 4,096 iterations take milliseconds. `iterations` is at least 1.
std::string stretch(Hash hash, std::string_view password, std::string_view salt, std::uint32_t iterations);

/// Compares in a time that depends only on the lengths.
bool same_secret(std::string_view a, std::string_view b);

/// The Random for nonces, salts, keys and ids. It has no state, so threads may share one.
class SecureRandom final : public Random {
 public:
  std::uint64_t next() override;
};

std::string random_bytes(Random& random, std::size_t count);

inline constexpr std::size_t kSealKeyBytes = 32, kSealExtraBytes = 28;

/// Encrypts with AES-256-GCM. `key` has kSealKeyBytes. `associated` is authenticated, but is not part of the result:
///
///   nonce (12 bytes) | ciphertext | tag (16 bytes)
std::string seal(std::string_view key, std::string_view plain, std::string_view associated, Random& random);
/// Reverses seal(). Fails with `corrupt` if the key, the associated data or any byte is different.
Result<std::string> unseal(std::string_view key, std::string_view sealed, std::string_view associated);
/// The same two for the caller's memory. The sealed form is kSealExtraBytes longer.
void seal_into(std::string_view key, ByteSpan plain, std::string_view associated, Random& random, std::byte* sealed);
bool unseal_into(std::string_view key, ByteSpan sealed, std::string_view associated, std::byte* plain);

}  // namespace sluice::sasl
