#include "protocol/sasl/key_set.h"

#include <arpa/inet.h>
#include <fmt/core.h>

#include "protocol/base/saved_text.h"
#include "protocol/base/utf8.h"
#include "protocol/sasl/json_members.h"
#include "protocol/sasl/signing_key.h"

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

bool read_rsa(const Json& given, OutsideKey& key) {
  if (!given.contains("alg")) key.algorithm = "RS256";
  key.first = number_member(given, "n");
  key.second = number_member(given, "e");
  // With the exponent 1, anybody could sign.
  return (key.algorithm == "RS256" || key.algorithm == "PS256") && key.first.size() >= kLeastModulusBytes &&
         key.first.size() <= kMostModulusBytes && !key.second.empty() && key.second.size() <= kMostExponentBytes &&
         key.second != "\1" && (key.second.back() & 1) != 0;
}

bool read_point(const Json& given, OutsideKey& key) {
  if (!given.contains("alg")) key.algorithm = kTokenAlgorithm;
  key.first = number_member(given, "x");
  key.second = number_member(given, "y");
  for (std::string* const part : {&key.first, &key.second}) {
    if (part->empty() || part->size() > kKeyPartBytes) return false;
    part->insert(0, kKeyPartBytes - part->size(), '\0');
  }
  return key.algorithm == kTokenAlgorithm && text_member(given, "crv") == "P-256";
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

Result<std::vector<OutsideKey>> read_key_set(std::string_view json) {
  const Json document = document_of(json);
  const auto listed = document.find("keys");
  if (listed == document.end() || !listed->is_array())
    return fail(Errc::invalid_argument, "it is no key set: that is a JSON object with the list 'keys'");
  std::vector<OutsideKey> keys;
  for (const Json& given : *listed) {
    OutsideKey key{std::string(text_member(given, "kid")), std::string(text_member(given, "alg")), {}, {}};
    if (!is_for_signatures(given) || key.id.size() > kMostKeyIdBytes || !is_printable(key.id)) continue;
    const std::string_view type = text_member(given, "kty");
    if (type == "RSA" ? read_rsa(given, key) : type == "EC" && read_point(given, key)) keys.push_back(std::move(key));
  }
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

std::string write_key_set(std::span<const OutsideKey> keys) {
  Json document;
  Json& list = document["keys"] = Json::array();
  for (const OutsideKey& key : keys) {
    Json& one = list.emplace_back();
    one["kty"] = key.is_rsa() ? "RSA" : "EC";
    one["alg"] = key.algorithm;
    one["kid"] = key.id;
    one[key.is_rsa() ? "n" : "x"] = to_base64url(key.first);
    one[key.is_rsa() ? "e" : "y"] = to_base64url(key.second);
    if (!key.is_rsa()) one["crv"] = "P-256";
  }
  return document.dump(-1, ' ', false, Json::error_handler_t::replace);
}

bool is_safe_to_fetch(std::string_view url) {
  const std::string_view authority = authority_of(url);
  return url.size() <= kMostUrlBytes &&
         std::ranges::all_of(url, [](char c) { return c > ' ' && c <= '~' && c != '\\'; }) && !authority.empty() &&
         authority.find('@') == std::string_view::npos && (url.starts_with(kHttps) || is_on_loopback(url));
}

std::string discovery_url(std::string_view issuer) {
  return fmt::format("{}{}.well-known/openid-configuration", issuer, issuer.ends_with('/') ? "" : "/");
}

Result<std::string> key_set_url(std::string_view discovery_json, std::string_view issuer) {
  const Json document = document_of(discovery_json);
  const std::string_view named = text_member(document, "issuer"), url = text_member(document, "jwks_uri");
  if (named.empty() || url.empty())
    return fail(Errc::invalid_argument, "it is no JSON object with the members 'issuer' and 'jwks_uri'");
  if (named != issuer)
    return fail(Errc::invalid_argument, fmt::format("it names the issuer {:?}, and the URL must be the same",
                                                    named.substr(0, kMostShownBytes)));
  // An issuer elsewhere must not send the broker to the ports of its own machine.
  if (!is_safe_to_fetch(url) || (is_on_loopback(url) && !is_on_loopback(issuer)))
    return fail(Errc::invalid_argument,
                fmt::format("its jwks_uri {:?} is no https URL of another machine", url.substr(0, kMostShownBytes)));
  return std::string(url);
}

}  // namespace sluice::sasl
