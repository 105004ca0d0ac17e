#include "protocol/sasl/signing_key.h"

#include <cjose/cjose.h>
#include <fmt/format.h>
#include <openssl/err.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "protocol/base/check.h"
#include "protocol/sasl/base64url.h"

namespace sluice::sasl {
namespace {

using Jwk = std::unique_ptr<cjose_jwk_t, decltype(&cjose_jwk_release)>;
using Jws = std::unique_ptr<cjose_jws_t, decltype(&cjose_jws_release)>;
using JwsHeader = std::unique_ptr<cjose_header_t, decltype(&cjose_header_release)>;

/// cjose leaves OpenSSL's errors in the thread's queue, where TLS would take them for its own.
struct ErrorsCleared {
  ~ErrorsCleared() { ERR_clear_error(); }
};

/// cjose does not write through the pointers of a key's description.
std::uint8_t* key_part(std::string_view bytes) {
  return bytes.empty() ? nullptr : reinterpret_cast<std::uint8_t*>(const_cast<char*>(bytes.data()));
}

/// Takes either the private key or the point. Returns null if the point is not on the curve.
Jwk import_key(std::string_view private_key, std::string_view x, std::string_view y) {
  const cjose_jwk_ec_keyspec spec{
      CJOSE_JWK_EC_P_256, key_part(private_key), private_key.size(), key_part(x), x.size(), key_part(y), y.size()};
  return {cjose_jwk_create_EC_spec(&spec, nullptr), cjose_jwk_release};
}

/// Whether the number is above 0 and certainly below the order of the curve, which begins with four bytes of 0xff.
bool is_private_key(std::string_view bytes) {
  return bytes.size() == kKeyPartBytes && !bytes.starts_with("\xff\xff\xff\xff") &&
         bytes.find_first_not_of('\0') != std::string_view::npos;
}

bool has_signed(const Jwk& key, std::size_t signature_bytes, std::string_view jws) {
  const ErrorsCleared cleared;
  // cjose halves a signature of any length, so it would accept one with leading zeros.
  const auto signature = from_base64url(jws.substr(jws.rfind('.') + 1));
  if (!key || !signature || signature->size() != signature_bytes) return false;
  const Jws parsed(cjose_jws_import(jws.data(), jws.size(), nullptr), cjose_jws_release);
  return parsed && cjose_jws_verify(parsed.get(), key.get(), nullptr);
}

}  // namespace

KeyPair make_key_pair(Random& random) {
  KeyPair pair;
  while (!is_private_key(pair.private_key)) pair.private_key = random_bytes(random, kKeyPartBytes);
  const Jwk key = import_key(pair.private_key, {}, {});
  CHECK(key, "every number in the range is a key");
  const std::unique_ptr<char, cjose_dealloc_fn_t> text(cjose_jwk_to_json(key.get(), false, nullptr),
                                                       cjose_get_dealloc());
  CHECK(text);
  const auto json = nlohmann::json::parse(text.get());
  pair.public_key = {from_base64url(json.at("x").get<std::string>()).value(),
                     from_base64url(json.at("y").get<std::string>()).value()};
  return pair;
}

std::string key_id(const PublicKey& key) {
  return to_base64url(digest(Hash::sha256, fmt::format(R"({{"crv":"P-256","kty":"EC","x":"{}","y":"{}"}})",
                                                       to_base64url(key.x), to_base64url(key.y))));
}

std::string key_set_json(std::span<const PublicKey> keys) {
  std::string list;
  for (const PublicKey& key : keys) {
    list +=
        fmt::format(R"({}{{"kty":"EC","crv":"P-256","use":"sig","alg":"{}","kid":"{}","x":"{}","y":"{}"}})",
                    list.empty() ? "" : ",", kTokenAlgorithm, key_id(key), to_base64url(key.x), to_base64url(key.y));
  }
  return R"({"keys":[)" + list + "]}";
}

Result<std::string> sign_jws(std::string_view private_key, std::string_view kid, std::string_view type,
                             std::string_view payload) {
  const ErrorsCleared cleared;
  if (!is_private_key(private_key)) return fail(Errc::corrupt, "the signing key is not a private key on P-256");
  const Jwk key = import_key(private_key, {}, {});
  const JwsHeader header(cjose_header_new(nullptr), cjose_header_release);
  const auto set = [&](const char* name, std::string_view value) {
    return cjose_header_set(header.get(), name, std::string(value).c_str(), nullptr);
  };
  if (!key || !header || !set("alg", kTokenAlgorithm) || !set("kid", kid) || !set("typ", type))
    return fail(Errc::internal, "cjose could not prepare a signature");
  const Jws jws(cjose_jws_sign(key.get(), header.get(), key_part(payload), payload.size(), nullptr), cjose_jws_release);
  const char* compact = nullptr;
  if (!jws || !cjose_jws_export(jws.get(), &compact, nullptr)) return fail(Errc::internal, "cjose could not sign");
  return std::string(compact);
}

bool verify_jws(const PublicKey& key, std::string_view jws) {
  return key.x.size() == kKeyPartBytes && key.y.size() == kKeyPartBytes &&
         has_signed(import_key({}, key.x, key.y), 2 * kKeyPartBytes, jws);
}

bool verify_jws(std::string_view jwk, std::size_t signature_bytes, std::string_view jws) {
  return has_signed({cjose_jwk_import(jwk.data(), jwk.size(), nullptr), cjose_jwk_release}, signature_bytes, jws);
}

}  // namespace sluice::sasl
