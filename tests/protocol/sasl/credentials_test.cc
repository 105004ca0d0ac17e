// The primitives against their RFCs' examples, secrets, and the messages of PLAIN and OAUTHBEARER.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "protocol/sasl/base64url.h"
#include "protocol/sasl/crypto.h"
#include "protocol/sasl/oauthbearer.h"
#include "protocol/sasl/plain.h"
#include "protocol/sasl/secret.h"

namespace sluice::sasl {
namespace {

std::string hex_of(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return text;
}

/// Writes `separator` for each '|'.
std::string with(char separator, std::string text) {
  std::ranges::replace(text, '|', separator);
  return text;
}

TEST(Crypto, MatchesPublishedExamples) {
  EXPECT_EQ(hex_of(digest(Hash::sha256, "abc")), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  EXPECT_EQ(hex_of(digest(Hash::sha512, "abc")).substr(0, 32), "ddaf35a193617abacc417349ae204131");
  // RFC 4231, test case 2.
  EXPECT_EQ(hex_of(hmac(Hash::sha256, "Jefe", "what do ya want for nothing?")),
            "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
  EXPECT_EQ(hex_of(hmac(Hash::sha512, "Jefe", "what do ya want for nothing?")).substr(0, 32),
            "164b7a7bfcf819e2e395fbe73b56e0a3");
  EXPECT_EQ(hex_of(hmac(Hash::sha256, {}, {})).substr(0, 16), "b613679a0814d9ec");
}

TEST(Crypto, SecretsAreTheSameOnlyWithTheSameLength) {
  EXPECT_TRUE(same_secret("abc", "abc"));
  EXPECT_TRUE(same_secret({}, {}));
  EXPECT_FALSE(same_secret("abc", "abd"));
  EXPECT_FALSE(same_secret("ab", "abc"));
}

TEST(Crypto, UnsealNoticesEveryChange) {
  SecureRandom random;
  const std::string key = random_bytes(random, kSealKeyBytes);
  const std::string sealed = seal(key, "private", "row", random);
  EXPECT_EQ(unseal(key, sealed, "row").value(), "private");
  EXPECT_EQ(sealed.find("private"), std::string::npos);
  EXPECT_NE(seal(key, "private", "row", random), sealed);
  EXPECT_EQ(unseal(key, seal(key, {}, {}, random), {}).value(), "");
  EXPECT_FALSE(unseal(key, sealed, "other row"));
  EXPECT_FALSE(unseal(random_bytes(random, kSealKeyBytes), sealed, "row"));
  EXPECT_FALSE(unseal("short", sealed, "row"));
  for (std::size_t index = 0; index < sealed.size(); ++index) {
    std::string changed = sealed;
    changed[index] = static_cast<char>(changed[index] ^ 1);
    EXPECT_FALSE(unseal(key, changed, "row")) << index;
    EXPECT_FALSE(unseal(key, sealed.substr(0, index), "row")) << index;
  }
}

TEST(Base64Url, HasOneTextForEachValue) {
  EXPECT_EQ(to_base64url("\xfb\xff"), "-_8");
  EXPECT_EQ(from_base64url("-_8"), "\xfb\xff");
  EXPECT_EQ(from_base64url(""), "");
  for (const char* text : {"+/8", "-_8=", "-_9", "A", "AA A"}) EXPECT_FALSE(from_base64url(text)) << text;
}

TEST(Secret, HasThePrefixAnd32RandomBytes) {
  SecureRandom random;
  const std::string secret = make_secret(random);
  EXPECT_TRUE(secret.starts_with("slu_"));
  EXPECT_EQ(from_base64url(secret.substr(4)).value().size(), 32U);
  EXPECT_NE(make_secret(random), secret);
  EXPECT_FALSE(looks_like_token(secret));
}

TEST(Secret, DotsAloneDoNotMakeAToken) {
  const std::string header = to_base64url(R"({"alg":"ES256"})");
  EXPECT_TRUE(looks_like_token(header + ".e30.AAAA"));
  EXPECT_FALSE(looks_like_token(header + ".e30"));
  EXPECT_FALSE(looks_like_token("made.somewhere.else-with-32-characters"));
  EXPECT_FALSE(looks_like_token("eyJx.abcd.efgh"));
  EXPECT_FALSE(looks_like_token(".."));
}

TEST(Plain, AcceptsNoAuthzidOrTheUsersOwn) {
  for (const std::string& message : {with('\0', "|anna|secret"), with('\0', "anna|anna|secret")}) {
    const auto login = parse_plain(message);
    ASSERT_TRUE(login);
    EXPECT_EQ(login->user, "anna");
    EXPECT_EQ(login->secret, "secret");
  }
  for (const char* text : {"", "||", "anna|secret", "||secret", "|anna|", "|anna|secret|", "root|anna|secret"})
    EXPECT_FALSE(parse_plain(with('\0', text))) << text;
}

TEST(OAuthBearer, ReadsTheExampleOfRfc7628) {
  const std::string message = with('\x01',
                                   "n,a=user@example.com,|host=server.example.com|port=143|auth=Bearer "
                                   "vF9dft4qmTc2Nvb3RlckBhbHRhdmlzdGEuY29tCg==||");
  const auto login = parse_oauthbearer(message);
  ASSERT_TRUE(login);
  EXPECT_EQ(login->authzid, "user@example.com");
  EXPECT_EQ(login->token, "vF9dft4qmTc2Nvb3RlckBhbHRhdmlzdGEuY29tCg==");
}

TEST(OAuthBearer, NeedsExactlyOneBearerToken) {
  for (const char* text : {"n,,|auth=Bearer a.b.c||", "y,,|auth=bearer  a.b.c|traceId=1||"})
    EXPECT_EQ(parse_oauthbearer(with('\x01', text)).value().token.size(), 5U) << text;
  for (const char* text : {"", "|", "n,,", "n,,|", "n,,||", "n,,|||", "n,,|auth=Bearer a|", "n,,auth=Bearer a||",
                           "n,,|auth=Bearer ||", "n,,|auth=Basic a||", "n,,|auth=Bearer a b||", "n,,|host=a||",
                           "n,,|auth=Bearer a|auth=Bearer b||", "n,,|auth=Bearer a|word||", "p=x,,|auth=Bearer a||"})
    EXPECT_FALSE(parse_oauthbearer(with('\x01', text))) << text;
}

}  // namespace
}  // namespace sluice::sasl
