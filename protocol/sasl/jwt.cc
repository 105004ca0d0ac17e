#include "protocol/sasl/jwt.h"

#include <algorithm>

#include "protocol/sasl/json_members.h"

namespace sluice::sasl {
namespace {

constexpr std::string_view kTokenType = "at+jwt";

auto refuse_token(std::string reason) { return fail(Errc::unauthenticated, std::move(reason)); }

Result<PublicKey> key_of_header(const Json& header, const TokenVerifier& verifier) {
  if (!header.is_object()) return refuse_token("the token's header is not a JSON object in base64url");
  auto key = verifier.key(text_member(header, "kid"));
  if (!key) return refuse_token("the token names no signing key of this cluster");
  if (text_member(header, "alg") != kTokenAlgorithm) return refuse_token("the token's algorithm is not ES256");
  if (header.contains("crit")) return refuse_token("the token requires an extension, and none is supported");
  if (text_member(header, "typ") != kTokenType) return refuse_token("the token's type is not at+jwt");
  return std::move(*key);
}

Result<Claims> claims_of_payload(const Json& payload, const TokenVerifier& verifier) {
  if (!payload.is_object()) return refuse_token("the token's claims are not a JSON object in base64url");
  const std::string_view issuer = text_member(payload, "iss");
  if (!verifier.issuer.empty() && issuer != verifier.issuer) return refuse_token("the token comes from another issuer");
  if (!member_has(payload, "aud", verifier.audience)) return refuse_token("the token is for another audience");
  const auto expires = time_member_ms(payload, "exp", 1000);
  const auto issued =
      payload.contains("iat_ms") ? time_member_ms(payload, "iat_ms", 1) : time_member_ms(payload, "iat", 1000);
  const auto not_before = payload.contains("nbf") ? time_member_ms(payload, "nbf", 1000) : issued;
  if (!expires || !issued || !not_before) return refuse_token("a time in the token is missing or not valid");
  const std::int64_t login_ms = time_member_ms(payload, "auth_time", 1000).value_or(0);
  const bool is_renewable =
      login_ms != 0 && verifier.renewable_ms != 0 && verifier.now_ms < login_ms + verifier.renewable_ms;
  if (verifier.now_ms >= *expires + kTokenToleranceMs && !is_renewable)
    return refuse_token("the token has expired; get a new one");
  if (verifier.now_ms < std::max(*issued, *not_before) - kTokenToleranceMs)
    return refuse_token("the token is not valid yet; compare the clocks of the nodes");
  const std::string_view subject = text_member(payload, "sub");
  const auto valid_from = verifier.valid_from_ms(subject);
  if (!valid_from) return refuse_token("the token's user is unknown or disabled");
  if (*issued < *valid_from) return refuse_token("the token was revoked; get a new one");
  return Claims{.issuer = std::string(issuer),
                .subject = std::string(subject),
                .audience = std::string(verifier.audience),
                .id = std::string(text_member(payload, "jti")),
                .issued_ms = *issued,
                .expires_ms = *expires,
                .login_ms = login_ms};
}

}  // namespace

Result<std::string> sign_token(const Claims& claims, std::string_view kid, std::string_view private_key) {
  Json payload;
  payload["iss"] = claims.issuer;
  payload["sub"] = claims.subject;
  payload["client_id"] = claims.subject;
  payload["aud"] = claims.audience;
  payload["jti"] = claims.id;
  payload["exp"] = claims.expires_ms / 1000;
  payload["iat"] = claims.issued_ms / 1000;
  payload["iat_ms"] = claims.issued_ms;
  if (claims.login_ms != 0) payload["auth_time"] = claims.login_ms / 1000;
  return sign_jws(private_key, kid, kTokenType, payload.dump(-1, ' ', false, Json::error_handler_t::replace));
}

Result<Claims> verify_token(std::string_view token, const TokenVerifier& verifier) {
  if (token.size() > kMaxTokenBytes) return refuse_token("the token is larger than 16 KiB");
  if (std::ranges::count(token, '.') != 2) return refuse_token("the token does not have three parts");
  const std::size_t first = token.find('.');
  const auto key = key_of_header(json_of_part(token.substr(0, first)), verifier);
  if (!key) return fail(key.error());
  auto claims = claims_of_payload(json_of_part(token.substr(first + 1, token.rfind('.') - first - 1)), verifier);
  if (claims && !verify_jws(*key, token)) return refuse_token("the token's signature is wrong");
  return claims;
}

}  // namespace sluice::sasl
