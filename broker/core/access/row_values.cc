// The values of `_auth`, to JSON and back. Bytes are in base64, and times in milliseconds since 1970.
#include "broker/core/access/row_fields.h"
#include "broker/core/access/rows.h"
#include "protocol/base/base64.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostSaltBytes = 256, kMostUserCommentBytes = 512;
constexpr std::array kScramMembers = {"scram_sha_256", "scram_sha_512"};
constexpr std::array<std::size_t, 2> kScramKeyBytes = {32, 64};

}  // namespace

std::string encode_row(const Policy& policy) { return dump_auth({{"login", policy.login}, {"tls", policy.tls}}); }

base::Result<Policy> decode_policy(std::string_view value) {
  AuthFields fields(value);
  Policy policy;
  // A misspelt member must not open the node.
  for (const char* name : {"login", "tls"}) fields.require(fields.row.contains(name), name);
  fields.flag("login", policy.login);
  fields.flag("tls", policy.tls);
  return fields.result(policy, "the policy");
}

std::string encode_row(const User& user) {
  AuthJson json{{"enabled", user.enabled},
                {"comment", user.comment},
                {"created", user.created_ms},
                {"valid_from", user.valid_from_ms}};
  for (std::size_t nth = 0; nth < user.scram.size(); ++nth)
    if (const ScramSalt& scram = user.scram[nth]; !scram.salt.empty())
      json[kScramMembers[nth]] = {{"salt", to_base64(scram.salt)}, {"iterations", scram.iterations}};
  if (user.revoke_tokens) json["revoke_tokens"] = true;
  return dump_auth(json);
}

base::Result<User> decode_user(std::string_view value) {
  AuthFields fields(value);
  User user;
  fields.flag("enabled", user.enabled);
  fields.flag("revoke_tokens", user.revoke_tokens);
  user.comment = fields.text(fields.row, "comment");
  fields.require(user.comment.size() <= kMostUserCommentBytes && is_printable(user.comment), "comment");
  user.created_ms = fields.number(fields.row, "created").value_or(0);
  user.valid_from_ms = fields.number(fields.row, "valid_from").value_or(0);
  for (std::size_t nth = 0; nth < user.scram.size(); ++nth) {
    const AuthJson* const scram = fields.member(fields.row, kScramMembers[nth], &AuthJson::is_object);
    if (scram == nullptr) continue;
    const std::int64_t iterations = fields.number(*scram, "iterations").value_or(0);
    fields.require(iterations >= kLeastIterations && iterations <= kMostIterations, "iterations");
    user.scram[nth] = {fields.bytes(*scram, "salt", 1, kMostSaltBytes), static_cast<std::uint32_t>(iterations)};
  }
  return fields.result(std::move(user), "a user");
}

std::string encode_row(const Secret& secret) {
  AuthJson json = AuthJson::object();
  for (std::size_t nth = 0; nth < secret.scram.size(); ++nth)
    if (const auto& scram = secret.scram[nth])
      json[kScramMembers[nth]] = {{"stored_key", to_base64(scram->stored_key)},
                                  {"server_key", to_base64(scram->server_key)}};
  if (!secret.sha256.empty()) json["sha256"] = to_base64(secret.sha256);
  if (secret.expires_ms != 0) json["expires"] = secret.expires_ms;
  if (secret.keep_ms) json["keep_ms"] = *secret.keep_ms;
  return dump_auth(json);
}

base::Result<Secret> decode_secret(std::string_view value) {
  AuthFields fields(value);
  Secret secret;
  for (std::size_t nth = 0; nth < secret.scram.size(); ++nth)
    if (const AuthJson* const scram = fields.member(fields.row, kScramMembers[nth], &AuthJson::is_object)) {
      const std::size_t size = kScramKeyBytes[nth];
      secret.scram[nth] = {fields.bytes(*scram, "stored_key", size, size),
                           fields.bytes(*scram, "server_key", size, size)};
    }
  if (fields.row.contains("sha256")) secret.sha256 = fields.bytes(fields.row, "sha256", 32, 32);
  secret.expires_ms = fields.number(fields.row, "expires").value_or(0);
  secret.keep_ms = fields.number(fields.row, "keep_ms");
  const bool verifies = secret.scram[kScram256] || secret.scram[kScram512] || !secret.sha256.empty();
  fields.require(verifies != secret.keep_ms.has_value(), verifies ? "keep_ms" : "sha256");
  return fields.result(std::move(secret), "a secret");
}

std::string encode_row(const Rule& rule) {
  return dump_auth({{"principal", rule.principal},
                    {"permission", rule.deny ? "deny" : "allow"},
                    {"operation", operation_name(rule.operation)},
                    {"resource", resource_name(rule.resource)},
                    {"pattern", rule.prefixed ? "prefixed" : "literal"},
                    {"name", rule.name}});
}

base::Result<Rule> decode_rule(std::string_view value) {
  AuthFields fields(value);
  Rule rule;
  rule.principal = fields.text(fields.row, "principal");
  rule.name = fields.text(fields.row, "name");
  rule.deny = fields.either("permission", "allow", "deny");
  rule.prefixed = fields.either("pattern", "literal", "prefixed");
  const std::string operation = fields.text(fields.row, "operation"), resource = fields.text(fields.row, "resource");
  for (int number = 0; number < 32 && !operation.empty(); ++number)
    if (operation_name(Operation{number}) == operation) rule.operation = Operation{number};
  std::size_t nth = 0;
  while (nth < kResources && resource_name(static_cast<Resource>(nth)) != resource) ++nth;
  fields.require(nth < kResources, "resource");
  rule.resource = static_cast<Resource>(nth % kResources);
  return fields.result(std::move(rule), "a rule", check_rule);
}

UserLimits UserLimits::completed_by(const UserLimits& defaults, bool is_administrator) const {
  UserLimits all = *this;
  if (!produce) all.produce = defaults.produce;
  if (!fetch) all.fetch = defaults.fetch;
  for (const AmountLimit& amount : kAmountLimits)
    if (!is_administrator && !(all.*amount.value)) all.*amount.value = defaults.*amount.value;
  return all;
}

std::string encode_row(const UserLimits& limits) {
  AuthJson json = AuthJson::object();
  if (limits.produce) json["producer_byte_rate"] = *limits.produce;
  if (limits.fetch) json["consumer_byte_rate"] = *limits.fetch;
  for (const AmountLimit& amount : kAmountLimits)
    if (const auto most = limits.*amount.value) json[amount.member] = *most;
  return dump_auth(json);
}

base::Result<UserLimits> decode_limits(std::string_view value) {
  AuthFields fields(value);
  UserLimits limits{fields.rate("producer_byte_rate"), fields.rate("consumer_byte_rate")};
  for (const AmountLimit& amount : kAmountLimits) {
    limits.*amount.value = fields.number(fields.row, amount.member);
    fields.require(limits.*amount.value != 0, amount.member);
  }
  return fields.result(limits, "a limit");
}

std::string encode_row(const SigningKey& key) {
  return dump_auth({{"x", to_base64(key.x)},
                    {"y", to_base64(key.y)},
                    {"signs_from", key.signs_from_ms},
                    {"signs_until", key.signs_until_ms}});
}

base::Result<SigningKey> decode_signing_key(std::string_view value) {
  AuthFields fields(value);
  SigningKey key{fields.bytes(fields.row, "x", 32, 32), fields.bytes(fields.row, "y", 32, 32),
                 fields.number(fields.row, "signs_from").value_or(0),
                 fields.number(fields.row, "signs_until").value_or(0)};
  return fields.result(std::move(key), "a signing key");
}

std::string encode_row(const SealedKey& key) { return dump_auth({{"sealed", to_base64(key.sealed)}}); }

base::Result<SealedKey> decode_sealed_key(std::string_view value) {
  AuthFields fields(value);
  SealedKey key{fields.bytes(fields.row, "sealed", 1, 1024)};
  return fields.result(std::move(key), "a private key");
}

}  // namespace sluice::broker
