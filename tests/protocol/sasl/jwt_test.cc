// Tokens: the example of RFC 7515, and each check of a verifier. A refusal's message shows which check came first.
#include "protocol/sasl/jwt.h"

#include <gtest/gtest.h>
#include <openssl/err.h>

#include <nlohmann/json.hpp>

#include "protocol/sasl/base64url.h"
#include "protocol/sasl/secret.h"

namespace sluice::sasl {
namespace {

using nlohmann::json;

constexpr std::int64_t kIssuedMs = 1'800'000'000'500, kExpiresMs = 1'800'000'900'000;

class Tokens : public testing::Test {
 protected:
  std::string verdict(std::string_view token) const {
    const auto claims = verify_token(token, verifier_);
    EXPECT_EQ(ERR_peek_error(), 0U);
    return claims ? "valid" : claims.error().message;
  }
  json part(std::size_t index) const {
    const std::size_t begin = index == 0 ? 0 : token_.find('.') + 1;
    return json::parse(from_base64url(token_.substr(begin, token_.find('.', begin) - begin)).value());
  }
  /// The token with changed claims and a right signature. null removes a claim.
  std::string with_claims(const char* changes) const {
    json claims = part(1);
    claims.merge_patch(json::parse(changes));
    return sign_jws(pair_.private_key, kid_, "at+jwt", claims.dump()).value();
  }
  /// The token with a changed header and its old signature.
  std::string with_header(const char* changes) const {
    json header = part(0);
    header.merge_patch(json::parse(changes));
    return to_base64url(header.dump()) + token_.substr(token_.find('.'));
  }

  SeededRandom random_{1};
  const KeyPair pair_ = make_key_pair(random_);
  const std::string kid_ = key_id(pair_.public_key);
  const Claims claims_{"https://issuer", "anna", "sluice:c", "id", kIssuedMs, kExpiresMs};
  const std::string token_ = sign_token(claims_, kid_, pair_.private_key).value();
  std::int64_t valid_from_ms_ = 0;
  TokenVerifier verifier_{
      .issuer = "https://issuer",
      .audience = "sluice:c",
      .now_ms = kIssuedMs,
      .key = [this](std::string_view kid) { return kid == kid_ ? std::optional(pair_.public_key) : std::nullopt; },
      .valid_from_ms =
          [this](std::string_view user) { return user == "anna" ? std::optional(valid_from_ms_) : std::nullopt; }};
};

TEST(Jws, VerifiesTheExampleOfRfc7515) {
  PublicKey key{from_base64url("f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU").value(),
                from_base64url("x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0").value()};
  const std::string jws =
      "eyJhbGciOiJFUzI1NiJ9."
      "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ."
      "DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q";
  EXPECT_TRUE(verify_jws(key, jws));
  key.y[0] ^= 1;  // no longer on the curve
  EXPECT_FALSE(verify_jws(key, jws));
  EXPECT_FALSE(verify_jws({}, jws));
  EXPECT_EQ(ERR_peek_error(), 0U);
}

TEST(Jws, NumbersWithLeadingZerosKeepTheirLength) {
  SeededRandom random(1);
  int short_numbers = 0;
  for (int round = 0; round < 300; ++round) {
    const KeyPair pair = make_key_pair(random);
    short_numbers += pair.public_key.x[0] == 0 || pair.public_key.y[0] == 0 ? 1 : 0;
    ASSERT_TRUE(verify_jws(pair.public_key, sign_jws(pair.private_key, "k", "t", "{}").value())) << round;
  }
  EXPECT_GT(short_numbers, 0);
  for (const std::string& bad : {std::string(), std::string(32, '\0'), std::string(32, '\xff'), std::string(31, 'x')})
    EXPECT_EQ(sign_jws(bad, "k", "t", "{}").error().code, Errc::corrupt);
}

TEST_F(Tokens, HaveTheFormOfRfc9068) {
  EXPECT_EQ(part(0), (json{{"alg", "ES256"}, {"typ", "at+jwt"}, {"kid", kid_}}));
  EXPECT_EQ(part(1), json::parse(R"({"iss": "https://issuer", "sub": "anna", "client_id": "anna", "aud": "sluice:c",
      "jti": "id", "iat": 1800000000, "iat_ms": 1800000000500, "exp": 1800000900})"));
  EXPECT_EQ(verify_token(token_, verifier_).value(), claims_);
  EXPECT_TRUE(looks_like_token(token_));
}

TEST_F(Tokens, TheKeySetHasOnlyPublicParts) {
  const std::array keys{pair_.public_key, make_key_pair(random_).public_key};
  const json set = json::parse(key_set_json(keys));
  ASSERT_EQ(set.at("keys").size(), 2U);
  EXPECT_EQ(set["keys"][0], (json{{"kty", "EC"},
                                  {"crv", "P-256"},
                                  {"use", "sig"},
                                  {"alg", "ES256"},
                                  {"kid", kid_},
                                  {"x", to_base64url(keys[0].x)},
                                  {"y", to_base64url(keys[0].y)}}));
  EXPECT_EQ(key_set_json({}), R"({"keys":[]})");
}

TEST_F(Tokens, TheHeaderChoosesNeitherKeyNorAlgorithm) {
  for (const char* change : {R"({"alg": "none"})", R"({"alg": "HS256"})", R"({"alg": "ES384"})", R"({"alg": null})"})
    EXPECT_EQ(verdict(with_header(change)), "the token's algorithm is not ES256") << change;
  for (const char* change : {R"({"kid": "other"})", R"({"kid": 1})", R"({"kid": null, "jwk": {"kty": "EC"}})"})
    EXPECT_EQ(verdict(with_header(change)), "the token names no signing key of this cluster") << change;
  EXPECT_EQ(verdict(with_header(R"({"crit": []})")), "the token requires an extension, and none is supported");
  EXPECT_EQ(verdict(with_header(R"({"typ": "JWT"})")), "the token's type is not at+jwt");
}

TEST_F(Tokens, NeedTheRightIssuerAudienceAndUser) {
  EXPECT_EQ(verdict(with_claims(R"({"iss": "https://issuer/"})")), "the token comes from another issuer");
  EXPECT_EQ(verdict(with_claims(R"({"aud": ["other", "sluice:c"]})")), "valid");
  for (const char* change :
       {R"({"aud": "payments"})", R"({"aud": []})", R"({"aud": null})", R"({"aud": [["sluice:c"]]})"})
    EXPECT_EQ(verdict(with_claims(change)), "the token is for another audience") << change;
  EXPECT_EQ(verdict(with_claims(R"({"sub": "bob"})")), "the token's user is unknown or disabled");
}

TEST_F(Tokens, HoldFromIssueToExpiryWithATolerance) {
  const auto at = [&](std::int64_t now_ms, const std::string& token) {
    verifier_.now_ms = now_ms;
    return verdict(token);
  };
  EXPECT_EQ(at(kExpiresMs + 29'999, token_), "valid");
  EXPECT_EQ(at(kExpiresMs + 30'000, token_), "the token has expired; get a new one");
  EXPECT_EQ(at(kIssuedMs - 30'000, token_), "valid");
  EXPECT_TRUE(at(kIssuedMs - 30'001, token_).starts_with("the token is not valid yet"));
  EXPECT_TRUE(at(kIssuedMs, with_claims(R"({"nbf": 1800000031})")).starts_with("the token is not valid yet"));
  for (const char* change : {R"({"exp": null})", R"({"exp": "never"})", R"({"exp": 1e300})", R"({"exp": -1})",
                             R"({"exp": 9223372036854775807})", R"({"iat": null, "iat_ms": null})", R"({"nbf": true})"})
    EXPECT_EQ(at(kIssuedMs, with_claims(change)), "a time in the token is missing or not valid") << change;
}

TEST_F(Tokens, RevokingTellsTokensOfTheSameSecondApart) {
  valid_from_ms_ = kIssuedMs;
  EXPECT_EQ(verdict(token_), "valid");
  valid_from_ms_ = kIssuedMs + 1;
  EXPECT_EQ(verdict(token_), "the token was revoked; get a new one");
}

TEST_F(Tokens, AnyChangeAndAnyOtherKeyIsRefused) {
  EXPECT_EQ(verdict(sign_token(claims_, kid_, make_key_pair(random_).private_key).value()),
            "the token's signature is wrong");
  for (std::size_t index = 0; index < token_.size(); ++index) {
    std::string changed = token_;
    changed[index] = changed[index] == 'A' ? 'B' : 'A';
    EXPECT_NE(verdict(changed), "valid") << index;
    EXPECT_NE(verdict(token_.substr(0, index)), "valid") << index;
  }
  const std::string signed_part = token_.substr(0, token_.rfind('.') + 1);
  const std::string signature = from_base64url(token_.substr(signed_part.size())).value();
  for (const std::string& other : {'\0' + signature.substr(0, 32) + '\0' + signature.substr(32), std::string(64, '\0')})
    EXPECT_EQ(verdict(signed_part + to_base64url(other)), "the token's signature is wrong");
}

TEST_F(Tokens, LargeAndDeepOnesAreRefused) {
  EXPECT_EQ(verdict(token_ + std::string(kMaxTokenBytes, 'A')), "the token is larger than 16 KiB");
  const std::string deep = to_base64url(std::string(5000, '[') + std::string(5000, ']'));
  EXPECT_EQ(verdict(deep + ".e30.AA"), "the token's header is not a JSON object in base64url");
}

}  // namespace
}  // namespace sluice::sasl
