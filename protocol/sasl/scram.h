// The server's side of SCRAM (RFC 5802, and RFC 7677 for SHA-256), without channel binding:
//
//   client-first   n,,n=USER,r=CLIENT_NONCE                       begin()
//   server-first   r=CLIENT_NONCE+SERVER_NONCE,s=SALT,i=4096      challenge()
//   client-final   c=biws,r=CLIENT_NONCE+SERVER_NONCE,p=PROOF     finish()
//   server-final   v=SIGNATURE
//
// Invariants: the server never stretches a password. An exchange checks one proof at most. No error contains a part of
// a message. Owner: protocol/sasl. An object serves one login, on one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "protocol/sasl/crypto.h"

namespace sluice::sasl {

/// Clients accept no fewer iterations. Sluice's own secrets use this number.
inline constexpr std::uint32_t kMinScramIterations = 4096;
/// Kafka's tools allow no more.
inline constexpr std::uint32_t kMaxScramIterations = 16384;
/// The longest message of a client. The server keeps the first one until the login ends.
inline constexpr std::size_t kMaxScramMessageBytes = 4096;

/// A server stores these in place of a password. Each key is as long as a digest.
struct ScramKeys {
  std::string stored_key;
  std::string server_key;

  bool operator==(const ScramKeys&) const = default;
};

/// Takes milliseconds, so it belongs in the program that generates the secret.
ScramKeys scram_keys(Hash hash, std::string_view password, std::string_view salt, std::uint32_t iterations);
/// For a password that a client has salted and stretched already.
ScramKeys scram_keys_of_salted(Hash hash, std::string_view salted_password);

class ScramServer {
 public:
  struct Proven {
    std::size_t index = 0;  ///< of the candidate whose password the client knows
    std::string server_final;
  };

  explicit ScramServer(Hash hash) : hash_(hash) {}

  /// Reads the client's first message and returns the user name, which may contain any byte but NUL.
  Result<std::string> begin(std::string_view client_first);
  /// Returns the server's first message. Call it once, after begin() has succeeded.
  std::string challenge(std::string_view salt, std::uint32_t iterations, Random& random);
  /// Checks the client's proof against the keys of the user's secrets, which share the salt of the challenge.
  /// The check takes the same time with 0, 1 or 2 candidates. A wrong proof fails with `invalid_argument`.
  Result<Proven> finish(std::string_view client_final, std::span<const ScramKeys> candidates);

  Hash hash() const { return hash_; }

 private:
  enum class Step : std::uint8_t { begin, challenge, finish, ended };

  Result<void> check_final_fields(std::string_view without_proof) const;

  Hash hash_;
  Step next_ = Step::begin;
  std::string header_;  ///< the GS2 header as the client sent it
  std::string client_nonce_;
  std::string whole_nonce_;   ///< the client's part and the server's
  std::string auth_message_;  ///< the messages so far, which both sides sign
};

}  // namespace sluice::sasl
