// Checks tokens and client certificates against a view of `_auth`. The broker and the gateway share this code.
//
// Invariants: `iss` and `aud` select one issuer, and only its keys count. No issuer can name a local user, except
// through a link. A result holds until `expires_ms`, or until the view changes. The text of a refusal may quote claims
// that nobody has signed: it belongs in a log, and not in an answer. Pure. Thread safety: the view's thread.
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/access/auth_view.h"
#include "protocol/sasl/claim_set.h"
#include "protocol/sasl/jwt.h"

namespace sluice::broker {

/// The holder of an outside issuer's token or certificate.
struct OutsideIdentity {
  std::string principal = {};  ///< `User:ISSUER:SUBJECT`, or that of `user`
  std::string issuer = {}, subject = {};
  std::string user = {};                ///< the linked local user, which is enabled; empty: there is no link
  std::vector<std::string> roles = {};  ///< ascending: those of `user`, or else those that the issuer's `--role` gives
  std::int64_t expires_ms = 0;          ///< in the future, by ten years at most
  sasl::ClaimSet claims = {};           ///< text(path), has(path, value) and scopes()
};

struct CredentialRefusal {
  enum class Kind : std::uint8_t {
    no_issuer,    ///< the credential is of no known issuer
    unknown_key,  ///< the issuer may have a new key: ask for a fetch, and check again when the view changes
    failed,       ///< another check has failed
  };
  Kind kind = Kind::failed;
  std::string issuer = {};  ///< empty: none was selected
  std::string why = {};
};
using CheckedIdentity = tl::expected<OutsideIdentity, CredentialRefusal>;

/// The place where a credential is shown. The broker takes only issuers with `--logins`.
enum class Entrance : std::uint8_t { broker, gateway };

CheckedIdentity check_outside_token(const AuthView& view, std::string_view token, WallTime now, Entrance entrance);
/// `chain` is as Stream::peer_certificates() has it. The issuer with the nearest CA counts.
CheckedIdentity check_client_certificate(const AuthView& view, std::span<const std::string> chain, WallTime now,
                                         Entrance entrance);
/// Whether these are the claims of a certificate that a mesh has issued. It never logs in to the broker.
bool is_of_mesh(const sasl::ClaimSet& claims);
/// The issuer for which check_outside_token() would say `unknown_key`; empty: none. It checks no signature.
std::string issuer_lacking_key(const AuthView& view, std::string_view token, WallTime now, Entrance entrance);

// ---- Sluice's own tokens ----

/// A signing key is published for so long before and after its time.
inline constexpr Millis kKeyMargin = std::chrono::days(1);
/// The key with this id, unless it is due for removal.
std::optional<sasl::PublicKey> verifying_key(const AuthView& view, std::string_view id, WallTime now);

/// Whether the token names a signing key of this cluster. All others go to check_outside_token().
bool is_own_token(const AuthView& view, std::string_view token);
/// Whether the text is a generated secret that no user has, or a token of neither a signing key nor an issuer of the view.
bool is_unknown_credential(const AuthView& view, std::string_view text, WallTime now);

struct OwnTokenCheck {
  std::string_view audience;      ///< a service, or `sluice:` and the cluster's id
  std::string_view issuer = {};   ///< empty: any
  std::int64_t renewable_ms = 0;  ///< as in sasl::TokenVerifier
};
/// The subject of the result is a user that is enabled, and has not revoked the token. Errors: unauthenticated.
base::Result<sasl::Claims> check_own_token(const AuthView& view, std::string_view token, WallTime now,
                                           const OwnTokenCheck& check);
/// The end of a login by a token. A token that passes only by the tolerance lasts to the end of the tolerance.
inline std::int64_t token_login_end_ms(std::int64_t expires_ms, WallTime now) {
  return expires_ms + (expires_ms > now.count() ? 0 : sasl::kTokenToleranceMs);
}

}  // namespace sluice::broker
