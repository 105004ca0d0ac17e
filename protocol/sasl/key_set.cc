#include "protocol/sasl/key_set.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <array>

#include "protocol/base/saved_text.h"
#include "protocol/base/utf8.h"
#include "protocol/sasl/json_members.h"

namespace sluice::sasl {
namespace {

constexpr std::size_t kMostKeyIdBytes = 255, kMostUrlBytes = 2'000, kMostShownBytes = 200;
constexpr std::size_t kLeastModulusBytes = 256, kMostModulusBytes = 1'024, kMostExponentBytes = 4;
constexpr std::string_view kHttps = "https://", kHttp = "http://";

Json document_of(std::string_view text) {
  return text.size() > kMostDocumentBytes ? Json() : Json::parse(trim_saved_text(text), nullptr, false);
}

/// Some issuers pad their base64, and some put a zero before a number.
std::string number_member(const Json& key, const char* name) {
  const std::string_view text = text_member(key, name);
  std::string bytes = from_base64url(text.substr(0, text.find_last_not_of('=') + 1)).value_or("");
  return bytes.erase(0, bytes.find_first_not_of('\0'));
}

struct Curve {
  std::string_view name, algorithm;
  std::size_t bytes;
};
constexpr std::array<Curve, 3> kCurves = {{{"P-256", "ES256", 32}, {"P-384", "ES384", 48}, {"P-521", "ES512", 66}}};

bool is_rsa_algorithm(std::string_view name) { return is_outside_algorithm(name) && !name.starts_with('E'); }

bool take_rsa(const Json& given, OutsideKey& key) {
  key.takes_all_rsa = !given.contains("alg");
  if (key.takes_all_rsa) key.algorithm = "RS256";
  const std::string modulus = number_member(given, "n"), exponent = number_member(given, "e");
  key.jwk = fmt::format(R"({{"kty":"RSA","n":"{}","e":"{}"}})", to_base64url(modulus), to_base64url(exponent));
  key.signature_bytes = modulus.size();
  // With the exponent 1, anybody could sign.
  return is_rsa_algorithm(key.algorithm) && modulus.size() >= kLeastModulusBytes &&
         modulus.size() <= kMostModulusBytes && !exponent.empty() && exponent.size() <= kMostExponentBytes &&
         exponent != "\1" && (exponent.back() & 1) != 0;
}

bool take_point(const Json& given, OutsideKey& key) {
  const auto* const curve = std::ranges::find(kCurves, text_member(given, "crv"), &Curve::name);
  if (curve == kCurves.end()) return false;
  if (!given.contains("alg")) key.algorithm = curve->algorithm;
  std::string x = number_member(given, "x"), y = number_member(given, "y");
  for (std::string* const part : {&x, &y}) {
    if (part->empty() || part->size() > curve->bytes) return false;
    part->insert(0, curve->bytes - part->size(), '\0');
  }
  key.jwk =
      fmt::format(R"({{"kty":"EC","crv":"{}","x":"{}","y":"{}"}})", curve->name, to_base64url(x), to_base64url(y));
  key.signature_bytes = 2 * curve->bytes;
  return key.algorithm == curve->algorithm;
}

bool is_for_signatures(const Json& key) {
  return (!key.contains("use") || text_member(key, "use") == "sig") &&
         (!key.contains("key_ops") || member_has(key, "key_ops", "verify"));
}

std::string_view authority_of(std::string_view url) {
  url.remove_prefix(url.starts_with(kHttps) ? kHttps.size() : url.starts_with(kHttp) ? kHttp.size() : url.size());
  return url.substr(0, url.find_first_of("/?#"));
}

bool is_on_loopback(std::string_view url) {
  const std::string_view authority = authority_of(url);
  const std::string host(authority.substr(0, authority.ends_with(']') ? authority.size() : authority.rfind(':')));
  in_addr address{};
  return host == "localhost" || host == "[::1]" ||
         (host.starts_with("127.") && ::inet_pton(AF_INET, host.c_str(), &address) == 1);
}

}  // namespace

bool is_outside_algorithm(std::string_view name) {
  return name.size() == 5 && (name.starts_with("RS") || name.starts_with("PS") || name.starts_with("ES")) &&
         (name.ends_with("256") || name.ends_with("384") || name.ends_with("512"));
}

bool OutsideKey::takes(std::string_view name) const {
  return takes_all_rsa ? is_rsa_algorithm(name) : name == algorithm;
}

base::Result<std::vector<OutsideKey>> read_key_set(std::string_view json) {
  const Json document = document_of(json);
  const auto listed = document.find("keys");
  if (listed == document.end() || !listed->is_array())
    return fail(Errc::invalid_argument, "it is no key set: that is a JSON object with the list 'keys'");
  std::vector<OutsideKey> keys;
  for (const Json& given : *listed) {
    OutsideKey key{std::string(text_member(given, "kid")), std::string(text_member(given, "alg"))};
    if (!is_for_signatures(given) || key.id.size() > kMostKeyIdBytes || !is_printable(key.id)) continue;
    const std::string_view type = text_member(given, "kty");
    if (type == "RSA" ? take_rsa(given, key) : type == "EC" && take_point(given, key)) keys.push_back(std::move(key));
  }
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

std::string write_key_set(std::span<const OutsideKey> keys) {
  Json document;
  Json& list = document["keys"] = Json::array();
  for (const OutsideKey& key : keys) {
    Json& one = list.emplace_back(Json::parse(key.jwk));
    if (!key.takes_all_rsa) one["alg"] = key.algorithm;
    one["kid"] = key.id;
  }
  return document.dump(-1, ' ', false, Json::error_handler_t::replace);
}

bool is_safe_to_fetch(std::string_view url) {
  const std::string_view authority = authority_of(url);
  return url.size() <= kMostUrlBytes &&
         std::ranges::all_of(url, [](char c) { return c > ' ' && c <= '~' && c != '\\'; }) && !authority.empty() &&
         authority.find('@') == std::string_view::npos && (url.starts_with(kHttps) || is_on_loopback(url));
}

std::string with_tenant(std::string_view issuer, std::string_view tenant) {
  std::string url(issuer);
  if (const std::size_t at = url.find(kAnyTenant); at != std::string::npos) url.replace(at, kAnyTenant.size(), tenant);
  return url;
}

std::string discovery_url(std::string_view issuer) {
  return fmt::format("{}{}.well-known/openid-configuration", with_tenant(issuer, "common"),
                     issuer.ends_with('/') ? "" : "/");
}

base::Result<std::string> key_set_url(std::string_view discovery_json, std::string_view issuer) {
  const Json document = document_of(discovery_json);
  const std::string_view named = text_member(document, "issuer"), url = text_member(document, "jwks_uri");
  if (named.empty() || url.empty())
    return fail(Errc::invalid_argument, "it is no JSON object with the members 'issuer' and 'jwks_uri'");
  if (named != issuer)
    return fail(
        Errc::invalid_argument,
        fmt::format(
            "it names the issuer {:?}, and the URL must be the same. --keys-url names another place of the keys",
            named.substr(0, kMostShownBytes)));
  // An issuer elsewhere must not send the broker to the ports of its own machine.
  if (!is_safe_to_fetch(url) || (is_on_loopback(url) && !is_on_loopback(issuer)))
    return fail(Errc::invalid_argument,
                fmt::format("its jwks_uri {:?} is no https URL of another machine", url.substr(0, kMostShownBytes)));
  return std::string(url);
}

}  // namespace sluice::sasl
