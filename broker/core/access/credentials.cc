#include "broker/core/access/credentials.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/platform/mesh_names.h"
#include "protocol/sasl/client_certificate.h"
#include "protocol/sasl/crypto.h"
#include "protocol/sasl/outside_token.h"
#include "protocol/sasl/secret.h"

namespace sluice::broker {
namespace {

using RefusalKind = CredentialRefusal::Kind;
using NamedIssuer = AuthView::ByName<Issuer>::value_type;

/// Timers count nanoseconds, so the year 9999 would overflow them.
constexpr Millis kLongestLogin = std::chrono::days(3'650);
constexpr const char* kOnlyGateways = "the issuer has no --logins, so only gateways accept it";

auto refused_by(std::string_view issuer, std::string why, RefusalKind kind = RefusalKind::failed) {
  return tl::unexpected(CredentialRefusal{kind, std::string(issuer), std::move(why)});
}

std::string shown_claim(std::string_view text) { return fmt::format("{:?}", text.substr(0, kMostSubjectBytes)); }

tl::expected<const NamedIssuer*, CredentialRefusal> issuer_of_token(const AuthView& view,
                                                                    const sasl::ClaimSet& claims) {
  const NamedIssuer *chosen = nullptr, *with_url = nullptr;
  for (const bool of_tenants : {false, true}) {  // a tenant's own issuer comes first
    for (const NamedIssuer& one : view.issuers()) {
      if (one.second.has_tenants() != of_tenants || !one.second.is_named_in(claims)) continue;
      with_url = &one;
      if (!one.second.has_audience_in(claims)) continue;
      if (chosen != nullptr)
        return refused_by({}, fmt::format("the token has audiences of both '{}' and '{}'", chosen->first, one.first));
      chosen = &one;
    }
    if (chosen != nullptr) return chosen;
  }
  if (with_url == nullptr)
    return refused_by({},
                      "no issuer has the URL of the token's claim iss, " + shown_claim(claims.text("iss").value_or("")),
                      RefusalKind::no_issuer);
  const auto& [name, issuer] = *with_url;
  const std::vector<std::string_view> audiences = claims.values(issuer.audience_claim);
  if (audiences.empty())
    return refused_by(name,
                      fmt::format("the token has no audience in the claim {}; --audience-claim names another claim",
                                  issuer.audience_claim));
  return refused_by(name, fmt::format("the token is for the audience {}, and not for {}",
                                      shown_claim(audiences.front()), shown_claim(*issuer.audiences.begin())));
}

/// Returns nullptr if the token passes.
const char* fault_of_claims(const sasl::OutsideToken& token, WallTime now) {
  if (token.claims.has("typ", "ID")) return "the token is an ID token; send the access token";
  if (!token.expires_ms) return "the token has no valid claim exp";
  if (now.count() >= *token.expires_ms + sasl::kTokenToleranceMs) return "the token has expired; get a new one";
  if (now.count() < token.valid_from_ms - sasl::kTokenToleranceMs)
    return "the token is not valid yet; compare the clocks of the issuer and of this machine";
  if (!sasl::is_outside_algorithm(token.algorithm))
    return "the token's algorithm is not RS, PS or ES with 256, 384 or 512";
  return nullptr;
}

/// A token that has passed the checks before that of its signature.
struct SelectedToken {
  sasl::OutsideToken token;
  const NamedIssuer* issuer = nullptr;
  const sasl::OutsideKey* key = nullptr;
};

tl::expected<SelectedToken, CredentialRefusal> select_key(const AuthView& view, std::string_view text, WallTime now,
                                                          Entrance entrance) {
  auto token = sasl::read_outside_token(text);
  if (!token) return refused_by({}, token.error().message, RefusalKind::no_issuer);
  const auto chosen = issuer_of_token(view, token->claims);
  if (!chosen) return tl::unexpected(chosen.error());
  const auto& [name, issuer] = **chosen;
  if (entrance == Entrance::broker && !issuer.logins) return refused_by(name, kOnlyGateways);
  if (const char* const fault = fault_of_claims(*token, now)) return refused_by(name, fault);
  const IssuerKeys& known = view.keys_of(name);
  bool has_id = false;
  for (const sasl::OutsideKey& key : known.keys) {
    // An issuer with one key need not name it.
    if (key.id != token->key_id && !(token->key_id.empty() && known.keys.size() == 1)) continue;
    if (key.takes(token->algorithm)) return SelectedToken{std::move(*token), *chosen, &key};
    has_id = true;
  }
  if (has_id) return refused_by(name, "the token's algorithm is not that of its key");
  return refused_by(name,
                    fmt::format("the issuer has no key {}{}{}", shown_claim(token->key_id),
                                known.failure.empty() ? "" : "; its keys can't be fetched: ", known.failure),
                    issuer.fetches_keys() ? RefusalKind::unknown_key : RefusalKind::failed);
}

/// The last step for tokens and certificates. The issuer has signed `claims`.
CheckedIdentity identity_of(const AuthView& view, const NamedIssuer& named, sasl::ClaimSet claims,
                            std::int64_t expires_ms, WallTime now) {
  const auto& [name, issuer] = named;
  for (const ClaimMatch& match : issuer.requirements)
    if (!claims.has(match.claim, match.value))
      return refused_by(name, fmt::format("the claim {} lacks the value '{}' of --require", match.claim, match.value));
  OutsideIdentity identity{.issuer = name,
                           .subject = std::string(claims.text(issuer.name_claim).value_or("")),
                           .expires_ms = std::min(expires_ms, (now + kLongestLogin).count())};
  // Each tenant chooses its own names.
  if (issuer.has_tenants() && !identity.subject.empty())
    identity.subject = fmt::format("{}/{}", claims.text("tid").value_or(""), identity.subject);
  if (const auto legal = check_subject_name(identity.subject); !legal)
    return refused_by(name,
                      fmt::format("the claim {} must have one value: {}", issuer.name_claim, legal.error().message));
  identity.user = view.linked_user(name, identity.subject);
  std::set<std::string> roles;
  if (identity.user.empty()) {
    identity.principal = subject_principal(name, identity.subject);
    for (const ClaimMatch& match : issuer.roles)
      if (claims.has(match.claim, match.value)) roles.insert(match.role);
  } else {
    if (const User* const user = view.user(identity.user); user == nullptr || !user->enabled)
      return refused_by(name, fmt::format("the subject is linked to the user '{}', which is disabled", identity.user));
    identity.principal = std::string(kUserPrefix) + identity.user;
    roles = view.roles_of(identity.user);
  }
  identity.roles.assign(roles.begin(), roles.end());
  identity.claims = std::move(claims);
  return identity;
}

}  // namespace

CheckedIdentity check_outside_token(const AuthView& view, std::string_view token, WallTime now, Entrance entrance) {
  auto selected = select_key(view, token, now, entrance);
  if (!selected) return tl::unexpected(std::move(selected.error()));
  if (!sasl::is_signed_by(*selected->key, token))
    return refused_by(selected->issuer->first, "the token's signature is wrong");
  const std::int64_t ends_ms = token_login_end_ms(*selected->token.expires_ms, now);
  return identity_of(view, *selected->issuer, std::move(selected->token.claims), ends_ms, now);
}

std::string issuer_lacking_key(const AuthView& view, std::string_view token, WallTime now, Entrance entrance) {
  if (view.issuers().empty()) return {};
  const auto selected = select_key(view, token, now, entrance);
  return !selected && selected.error().kind == RefusalKind::unknown_key ? selected.error().issuer : std::string();
}

bool is_of_mesh(const sasl::ClaimSet& claims) { return claims.text("cn") == kMeshUserSubject; }

CheckedIdentity check_client_certificate(const AuthView& view, std::span<const std::string> chain, WallTime now,
                                         Entrance entrance) {
  const auto shown = sasl::ClientChain::read(chain);
  if (!shown) return refused_by({}, shown.error().message, RefusalKind::no_issuer);
  const NamedIssuer* chosen = nullptr;
  sasl::ClientChain::Verdict nearest;
  for (const NamedIssuer& one : view.issuers()) {
    if (one.second.issues_tokens()) continue;
    auto verdict = shown->verify(one.second.authorities, now.count());
    if (verdict.length == 0 || (chosen != nullptr && verdict.length >= nearest.length)) continue;
    chosen = &one;
    nearest = std::move(verdict);
  }
  if (chosen == nullptr)
    return refused_by({}, "no issuer has the certificate's CA, or an intermediate certificate is missing",
                      RefusalKind::no_issuer);
  if (entrance == Entrance::broker && !chosen->second.logins) return refused_by(chosen->first, kOnlyGateways);
  sasl::ClaimSet claims = shown->claims();
  if (entrance == Entrance::broker && is_of_mesh(claims))
    return refused_by(chosen->first, "a certificate of the mesh does not log in, because it could then renew itself");
  if (nearest.fault.empty() && nearest.expires_ms <= now.count()) nearest.fault = "it has just expired";
  if (!nearest.fault.empty())
    return refused_by(chosen->first, "the certificate is not valid for a client: " + nearest.fault);
  return identity_of(view, *chosen, std::move(claims), nearest.expires_ms, now);
}

// ---- Sluice's own tokens ----

std::optional<sasl::PublicKey> verifying_key(const AuthView& view, std::string_view id, WallTime now) {
  const auto found = view.signing_keys().find(id);
  if (found == view.signing_keys().end() || now >= WallTime(found->second.signs_until_ms) + kKeyMargin)
    return std::nullopt;
  return sasl::PublicKey{found->second.x, found->second.y};
}

bool is_own_token(const AuthView& view, std::string_view token) {
  return !view.signing_keys().empty() && view.signing_keys().contains(sasl::key_id_of_token(token));
}

bool is_unknown_credential(const AuthView& view, std::string_view text, WallTime now) {
  if (!sasl::looks_like_token(text))
    return text.starts_with(sasl::kSecretPrefix) &&
           view.secret_with_hash(sasl::digest(sasl::Hash::sha256, text)) == nullptr;
  if (is_own_token(view, text)) return false;
  if (view.issuers().empty()) return true;
  const auto selected = select_key(view, text, now, Entrance::gateway);
  return !selected && selected.error().kind == RefusalKind::no_issuer;
}

base::Result<sasl::Claims> check_own_token(const AuthView& view, std::string_view token, WallTime now,
                                           const OwnTokenCheck& check) {
  const auto valid_from_ms = [&](std::string_view name) {
    const User* const user = view.user(name);
    return user && user->enabled ? std::optional(user->valid_from_ms) : std::nullopt;
  };
  return sasl::verify_token(token, {.issuer = check.issuer,
                                    .audience = check.audience,
                                    .now_ms = now.count(),
                                    .key = [&](std::string_view id) { return verifying_key(view, id, now); },
                                    .valid_from_ms = valid_from_ms,
                                    .renewable_ms = check.renewable_ms});
}

}  // namespace sluice::broker
