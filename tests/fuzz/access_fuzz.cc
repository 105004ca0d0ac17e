// Fuzzes what a client sends to log in, and the rows of `_auth`. The first byte chooses the target, and a line feed
// separates the parts of the rest.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/access/credentials.h"
#include "protocol/base/check.h"
#include "protocol/sasl/base64url.h"
#include "protocol/sasl/client_certificate.h"
#include "protocol/sasl/jwt.h"
#include "protocol/sasl/oauthbearer.h"
#include "protocol/sasl/outside_token.h"
#include "protocol/sasl/plain.h"
#include "protocol/sasl/scram.h"
#include "protocol/sasl/secret.h"

namespace {

using namespace sluice;
using namespace sluice::broker;
using namespace sluice::sasl;

std::string_view take_line(std::string_view& rest) {
  const std::string_view line = rest.substr(0, rest.find('\n'));
  rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  return line;
}

/// A `$` in the last message stands for the nonce, which the fuzzer could not guess.
void fuzz_scram(std::string_view input) {
  SeededRandom random(1);
  ScramServer server(Hash::sha256);
  const auto user = server.begin(take_line(input));
  if (!user) return;
  CHECK(!user->empty() && user->find('\0') == std::string::npos);
  const std::string challenge = server.challenge("salt", kMinScramIterations, random);
  std::string last(input);
  if (const std::size_t at = last.find('$'); at != std::string::npos)
    last.replace(at, 1, challenge.substr(2, challenge.find(',') - 2));
  const std::vector keys{scram_keys_of_salted(Hash::sha256, "unknown to the fuzzer")};
  CHECK(!server.finish(last, keys), "nobody logs in without the password");
}

void fuzz_single_messages(std::string_view input) {
  if (const auto login = parse_plain(input)) CHECK(!login->user.empty() && input.ends_with(login->secret));
  if (const auto login = parse_oauthbearer(input)) CHECK(!login->token.empty() && login->token.size() < input.size());
  if (const auto bytes = from_base64url(input)) CHECK(to_base64url(*bytes) == input);
  if (looks_like_token(input)) CHECK(!input.starts_with(kSecretPrefix));
}

Result<Claims> verify_with(const PublicKey& key, std::string_view token) {
  return verify_token(token, {.issuer = "i",
                              .audience = "a",
                              .now_ms = 1'000'000,
                              .key = [&](std::string_view) { return std::optional(key); },
                              .valid_from_ms = [](std::string_view) { return std::optional<std::int64_t>(5); }});
}

const KeyPair& signing_pair() {
  static const KeyPair kPair = [] {
    SeededRandom random(1);
    return make_key_pair(random);
  }();
  return kPair;
}

/// The parts are header, claims and signature, as they are before base64url.
void fuzz_token(std::string_view input) {
  const KeyPair& pair = signing_pair();
  CHECK(!verify_with(pair.public_key, input), "nobody makes a token without the key");
  const std::string_view header = take_line(input), claims = take_line(input);
  const std::string forged = to_base64url(header) + "." + to_base64url(claims) + "." + to_base64url(input);
  CHECK(!verify_with(pair.public_key, forged), "nobody makes a token without the key");
  if (const auto token = sign_jws(pair.private_key, "k", "at+jwt", claims))
    if (const auto valid = verify_with(pair.public_key, *token))
      CHECK(valid->issued_ms >= 5 && valid->expires_ms + kTokenToleranceMs > 1'000'000);
}

/// Keys come from a disk, which may hold anything.
void fuzz_keys(std::string_view input) {
  const std::string_view private_key = take_line(input);
  const PublicKey key{std::string(take_line(input)), std::string(take_line(input))};
  if (const auto jws = sign_jws(private_key, key_id(key), "t", "{}")) verify_jws(key, *jws);
  CHECK(!unseal(std::string(kSealKeyBytes, 'k'), input, "row"));
}

template <class Row>
void check_row_survives(base::Result<Row> (*decode)(std::string_view), std::string_view value) {
  if (const auto row = decode(value)) {
    const auto again = decode(encode_row(*row));
    CHECK(again && *again == *row, "a row that was accepted is read as it was written");
  }
}

/// The parts are keys and values in turn. An empty value removes the row.
void fuzz_rows(std::string_view input) {
  AuthView view;
  view.apply(user_key("anna"), encode_row(User{}));
  while (!input.empty()) {
    const std::string_view key = take_line(input), value = take_line(input);
    view.apply(key, value.empty() ? std::nullopt : std::optional<std::string>(value));
    check_row_survives(decode_policy, value);
    check_row_survives(decode_user, value);
    check_row_survives(decode_secret, value);
    check_row_survives(decode_rule, value);
    check_row_survives(decode_limits, value);
    check_row_survives(decode_signing_key, value);
    check_row_survives(decode_sealed_key, value);
    check_row_survives(decode_issuer, value);
    check_row_survives(decode_issuer_keys, value);
    const Access& access = view.access_of("anna");
    const Right right{Resource::topic, Operation::write};
    if (access.allows(right, "payments")) CHECK(access.allows_any(right) && !access.denying_rule(right, "payments"));
  }
}

/// The parts are as in fuzz_token().
void fuzz_outside_token(std::string_view input) {
  constexpr WallTime kNow(1'000'000);
  const KeyPair& pair = signing_pair();
  AuthView view;
  view.apply(
      issuer_key("corp"),
      encode_row(Issuer{
          .url = "https://i", .audiences = {"a"}, .has_given_keys = true, .roles = {{"realm.roles", "x", "ops"}}}));
  view.apply(issuer_keys_key("corp"),
             R"({"keys":[{"kid":"k","kty":"EC","crv":"P-256","x":")" + to_base64url(pair.public_key.x) + R"(","y":")" +
                 to_base64url(pair.public_key.y) + R"("},{"kid":"r","kty":"RSA","e":"AQAB","n":")" +
                 to_base64url(std::string(256, '\xff')) + R"("}]})");
  CHECK(view.keys_of("corp").keys.size() == 2);
  const std::string_view header = take_line(input), claims = take_line(input);
  const std::string forged = to_base64url(header) + "." + to_base64url(claims) + "." + to_base64url(input);
  CHECK(!check_outside_token(view, forged, kNow, Entrance::gateway), "nobody makes a token without the key");
  const std::string token = sign_jws(pair.private_key, "k", "JWT", claims).value_or("");
  CHECK(!check_outside_token(view, token, kNow, Entrance::broker), "the issuer has no logins");
  if (const auto identity = check_outside_token(view, token, kNow, Entrance::gateway))
    CHECK(subject_in(identity->principal) && identity->principal == "User:corp:" + identity->subject &&
          identity->subject.find('\n') == std::string::npos && identity->expires_ms > kNow.count());
}

void fuzz_issuer_documents(std::string_view input) {
  if (const auto url = key_set_url(input, "https://i")) CHECK(is_safe_to_fetch(*url));
  const auto keys = read_key_set(input);
  if (!keys) return;
  CHECK(read_key_set(write_key_set(*keys)).value() == *keys);
  for (const OutsideKey& key : *keys)
    is_signed_by(key, to_base64url(R"({"alg":")" + key.algorithm + "\"}") + ".e30." +
                          to_base64url(std::string(key.signature_bytes, '\1')));
}

/// The input is PEM, or one certificate as DER.
void fuzz_certificates(std::string_view input) {
  const auto certificates = certificates_of_pem(input).value_or(std::vector{std::string(input)});
  const auto chain = ClientChain::read(certificates);
  if (!chain) return;
  CHECK(chain->claims().values("dn").size() <= 1);
  CHECK(chain->verify({}, 1'000'000).length == 0, "nobody is trusted without a CA");
  CHECK(chain->verify(certificates, 1'000'000).length <= 2 * ClientChain::kMostCertificates);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::array kTargets{fuzz_scram,         fuzz_single_messages,  fuzz_token,       fuzz_keys, fuzz_rows,
                                fuzz_outside_token, fuzz_issuer_documents, fuzz_certificates};
  if (size > 0) kTargets[data[0] % kTargets.size()]({reinterpret_cast<const char*>(data) + 1, size - 1});
  return 0;
}
