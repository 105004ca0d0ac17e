// Access tokens: JWTs with ES256 and the type `at+jwt` (RFC 9068), checked as RFC 8725 advises.
//
// The claims are iss, sub, aud, exp, iat, jti, client_id and iat_ms. The last one is the time of issue in milliseconds:
// with whole seconds, a revocation could not tell the tokens just before it from those just after it.
//
// Invariants: only the verifier chooses keys; `jku`, `x5u` and `jwk` in a header mean nothing. No error contains a part
// of the token. Owner: protocol/sasl. No I/O and no clock. All functions may be called from any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/sasl/signing_key.h"

namespace sluice::sasl {

inline constexpr std::size_t kMaxTokenBytes = 16 * 1024;
/// The clocks of issuer and verifier may differ by this much.
inline constexpr std::int64_t kTokenToleranceMs = 30'000;

/// Times count milliseconds since 1970.
struct Claims {
  std::string issuer;
  std::string subject;  ///< the user's name; also the `client_id`
  std::string audience;
  std::string id;
  std::int64_t issued_ms = 0;
  std::int64_t expires_ms = 0;  ///< a token holds whole seconds, so this is rounded down
  std::int64_t login_ms = 0;    ///< `auth_time`, in whole seconds; 0: the token is not one of the console

  bool operator==(const Claims&) const = default;
};

/// The texts of `claims` must be UTF-8. Fails with `corrupt` if the key is not valid.
Result<std::string> sign_token(const Claims& claims, std::string_view kid, std::string_view private_key);

/// A verifier's expectations.
struct TokenVerifier {
  std::string_view issuer;  ///< empty: any
  std::string_view audience;
  std::int64_t now_ms = 0;
  /// Returns nothing for an unknown `kid`.
  std::function<std::optional<PublicKey>(std::string_view kid)> key;
  /// The time before which the subject's tokens are void. Returns nothing if none of its tokens is valid.
  std::function<std::optional<std::int64_t>(std::string_view subject)> valid_from_ms;
  /// A token with `auth_time` passes until so long after that time, even if it has expired.
  std::int64_t renewable_ms = 0;
};

/// Checks size, key, algorithm, header, issuer, audience, times, revocation and signature. The order begins with the
/// cheapest check, so an error's message may stem from claims that nobody has signed: it belongs in a log, and not in
/// an answer. Fails with `unauthenticated`.
Result<Claims> verify_token(std::string_view token, const TokenVerifier& verifier);

}  // namespace sluice::sasl
