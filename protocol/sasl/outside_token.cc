#include "protocol/sasl/outside_token.h"

#include "protocol/sasl/json_members.h"
#include "protocol/sasl/jwt.h"

namespace sluice::sasl {
namespace {

constexpr std::size_t kMostPathBytes = 255, kMostClaimDepth = 8;

Json header_of(std::string_view token) {
  return token.size() > kMaxTokenBytes ? Json() : json_of_part(token.substr(0, token.find('.')));
}

/// Fractions are left out, because two different ones may give the same text.
void add_value(const Json& value, std::vector<std::string>& into) {
  if (value.is_string()) into.push_back(value.get<std::string>());
  if (value.is_boolean() || value.is_number_integer()) into.push_back(value.dump());
}

/// A member such as `"admin": false` must not give a role, so only objects, lists with items, and `true` count.
void add_names(const Json& value, std::vector<std::string>& into) {
  if (!value.is_object()) return;
  for (auto member = value.begin(); member != value.end(); ++member)
    if (member->is_object() || (member->is_array() && !member->empty()) ||
        (member->is_boolean() && member->get<bool>()))
      into.push_back(member.key());
}

void add_claims(const Json& object, const std::string& start, std::size_t depth, ClaimSet& into) {
  for (auto member = object.begin(); member != object.end(); ++member) {
    const std::string path = start + member.key();
    if (path.size() > kMostPathBytes) continue;
    if (member->is_object() && depth < kMostClaimDepth) add_claims(*member, path + ".", depth + 1, into);
    std::vector<std::string> values, names;
    add_value(*member, values);
    add_names(*member, names);
    if (member->is_array())
      for (const Json& one : *member) {
        add_value(one, values);
        add_names(one, names);
      }
    into.add(path, values, names);
  }
}

}  // namespace

Result<OutsideToken> read_outside_token(std::string_view token) {
  const auto unreadable = [](const char* why) { return fail(Errc::unauthenticated, why); };
  if (token.size() > kMaxTokenBytes) return unreadable("the token is larger than 16 KiB");
  if (std::ranges::count(token, '.') != 2) return unreadable("the token is no JWT: it does not have three parts");
  const std::size_t first = token.find('.');
  const Json header = header_of(token), payload = json_of_part(token.substr(first + 1, token.rfind('.') - first - 1));
  if (!header.is_object() || !payload.is_object())
    return unreadable("the token's header and claims are not JSON objects in base64url");
  if (header.contains("crit")) return unreadable("the token requires an extension, and none is supported");
  OutsideToken read{std::string(text_member(header, "kid")),
                    std::string(text_member(header, "alg")),
                    {},
                    time_member_ms(payload, "exp", 1000)};
  for (const char* const name : {"nbf", "iat"}) {
    const auto time_ms = time_member_ms(payload, name, 1000);
    if (!time_ms && payload.contains(name)) return unreadable("a time in the token is not valid");
    read.valid_from_ms = std::max(read.valid_from_ms, time_ms.value_or(0));
  }
  add_claims(payload, "", 1, read.claims);
  return read;
}

std::string key_id_of_token(std::string_view token) { return std::string(text_member(header_of(token), "kid")); }

bool is_signed_by(const OutsideKey& key, std::string_view token) {
  return key.takes(text_member(header_of(token), "alg")) && verify_jws(key.jwk, key.signature_bytes, token);
}

}  // namespace sluice::sasl
