// The keys of `_auth`, and the names in them.
#include <fmt/format.h>

#include <algorithm>

#include "broker/core/access/issuer_rows.h"
#include "broker/core/access/rows.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostRuleTextBytes = 1024;

bool is_plain_name(std::string_view name) {
  const auto plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
           c == '@' || c == '-';
  };
  return !name.empty() && name.size() <= kMostUserNameBytes && std::ranges::all_of(name, plain);
}

base::Result<void> check_plain_name(std::string_view what, std::string_view name) {
  if (is_plain_name(name)) return {};
  return fail(Errc::invalid_argument, fmt::format("the name of {} has 1 to {} letters, digits or characters of . _ @ -",
                                                  what, kMostUserNameBytes));
}

bool take_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

}  // namespace

std::string user_key(std::string_view user) { return fmt::format("{}{}", auth_key::kUsers, user); }
std::string secret_key(std::string_view user, std::size_t slot) {
  return fmt::format("{}{}/{}", auth_key::kUserSecrets, user, slot + 1);
}
std::string role_key(std::string_view role, std::string_view user) {
  return fmt::format("{}{}/{}", auth_key::kRoles, role, user);
}
std::string limit_key(std::string_view user) { return fmt::format("{}{}", auth_key::kLimits, user); }
std::string issuer_key(std::string_view issuer) { return fmt::format("{}{}", auth_key::kIssuers, issuer); }
std::string issuer_keys_key(std::string_view issuer) { return fmt::format("{}{}", auth_key::kIssuerKeys, issuer); }
std::string link_key(std::string_view issuer, std::string_view subject) {
  return fmt::format("{}{}/{}", auth_key::kLinks, issuer, subject);
}

std::string subject_principal(std::string_view issuer, std::string_view subject) {
  return fmt::format("{}{}:{}", kUserPrefix, issuer, subject);
}

std::optional<SubjectName> subject_in(std::string_view principal) {
  const std::size_t colon = take_prefix(principal, kUserPrefix) ? principal.find(':') : std::string_view::npos;
  if (colon == std::string_view::npos) return std::nullopt;
  const SubjectName name{principal.substr(0, colon), principal.substr(colon + 1)};
  return is_plain_name(name.issuer) && check_subject_name(name.subject) ? std::optional(name) : std::nullopt;
}

/// The hash is FNV-1a with 128 bits, by Fowler, Noll and Vo. Only administrators write rules, so nobody seeks collisions.
std::string rule_key(const Rule& rule) {
  __extension__ using Wide = unsigned __int128;
  constexpr Wide kPrime = (Wide{1} << 88) + 0x13b;
  Wide hash = (Wide{0x6c62272e07bb0142} << 64) + 0x62b821756295c58d;
  const std::string text =
      fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n", rule.principal, rule.name, resource_name(rule.resource), rule.prefixed,
                  operation_name(rule.operation), rule.deny);
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * kPrime;
  return fmt::format("{}{:016x}{:016x}", auth_key::kRules, static_cast<std::uint64_t>(hash >> 64),
                     static_cast<std::uint64_t>(hash));
}

base::Result<AuthKey> parse_auth_key(std::string_view key) {
  using Kind = AuthKey::Kind;
  const auto of_user = [](AuthKey parts) { return check_user_name(parts.name).map([&] { return parts; }); };
  if (key == auth_key::kPolicy) return AuthKey{Kind::policy};
  if (take_prefix(key, auth_key::kUsers)) return of_user({Kind::user, key});
  if (take_prefix(key, auth_key::kLimits))
    return key == kEveryName ? AuthKey{Kind::limit, key} : of_user({Kind::limit, key});
  if (take_prefix(key, auth_key::kUserSecrets)) {
    if (key.ends_with("/1") || key.ends_with("/2"))
      return of_user({Kind::secret, key.substr(0, key.size() - 2), {}, key.ends_with('1') ? 0U : 1U});
  } else if (take_prefix(key, auth_key::kRoles)) {
    if (const std::size_t slash = key.find('/'); slash != std::string_view::npos) {
      if (auto legal = check_role_name(key.substr(0, slash)); !legal) return fail(legal.error());
      return of_user({Kind::role, key.substr(slash + 1), key.substr(0, slash)});
    }
  } else if (take_prefix(key, auth_key::kRules)) {
    if (is_plain_name(key)) return AuthKey{Kind::rule, key};
  } else if (take_prefix(key, auth_key::kKeys)) {
    if (is_plain_name(key)) return AuthKey{Kind::signing_key, key};
  } else if (take_prefix(key, auth_key::kSealedKeys)) {
    if (is_plain_name(key)) return AuthKey{Kind::sealed_key, key};
  } else if (take_prefix(key, auth_key::kIssuers)) {
    if (is_plain_name(key)) return AuthKey{Kind::issuer, key};
  } else if (take_prefix(key, auth_key::kIssuerKeys)) {
    if (is_plain_name(key)) return AuthKey{Kind::issuer_keys, key};
  } else if (take_prefix(key, auth_key::kLinks)) {
    if (const std::size_t slash = key.find('/'); slash != std::string_view::npos &&
                                                 is_plain_name(key.substr(0, slash)) &&
                                                 check_subject_name(key.substr(slash + 1)))
      return AuthKey{.kind = Kind::link, .name = key.substr(0, slash), .subject = key.substr(slash + 1)};
  }
  return fail(Errc::invalid_argument,
              "the table _auth has no row with such a key; docs/reference/rights.md lists its keys");
}

base::Result<void> check_user_name(std::string_view name) {
  if (auto plain = check_plain_name("a user", name); !plain) return plain;
  if (const std::string lower = lower_cased(name); lower == "local" || lower == "anonymous")
    return fail(Errc::invalid_argument, fmt::format("the user name '{}' belongs to the broker: choose another", name));
  return {};
}

base::Result<void> check_role_name(std::string_view name) { return check_plain_name("a role", name); }
base::Result<void> check_issuer_name(std::string_view name) { return check_plain_name("an issuer", name); }

base::Result<void> check_subject_name(std::string_view subject) {
  if (!subject.empty() && subject.size() <= kMostSubjectBytes &&
      std::ranges::all_of(subject, [](char c) { return c >= ' ' && c <= '~'; }))
    return {};
  return fail(Errc::invalid_argument,
              fmt::format("a subject has 1 to {} printable ASCII characters", kMostSubjectBytes));
}

base::Result<void> check_rule(const Rule& rule) {
  const auto sound = [](std::string_view text) {
    return !text.empty() && text.size() <= kMostRuleTextBytes && is_printable(text);
  };
  std::string_view who = rule.principal;
  if (take_prefix(who, kRolePrefix)) {
    if (auto legal = check_role_name(who); !legal) return legal;
  } else if (!take_prefix(who, kUserPrefix) || !sound(who)) {
    return fail(Errc::invalid_argument, "the principal of a rule is User:NAME, User:* or Role:NAME");
  }
  if (!sound(rule.name))
    return fail(Errc::invalid_argument,
                fmt::format("the resource of a rule has a name of 1 to {} bytes, in UTF-8 without "
                            "control characters",
                            kMostRuleTextBytes));
  if (rule.resource == Resource::cluster && rule.name != kClusterName)
    return fail(Errc::invalid_argument, fmt::format("the only valid name of the cluster is {}", kClusterName));
  if (rule.operation == Operation::none || operation_name(rule.operation).empty())
    return fail(Errc::invalid_argument, "the rule has no valid operation");
  return {};
}

std::string_view resource_name(Resource resource) {
  constexpr std::array<std::string_view, kResources> kNames = {
      "cluster", "topic", "group", "service", "config", "transactional_id", "delegation_token", "user"};
  return kNames[static_cast<std::size_t>(resource)];
}

std::string_view operation_name(Operation operation) {
  switch (operation) {
    case Operation::none: return "none";
    case Operation::all: return "all";
    case Operation::read: return "read";
    case Operation::write: return "write";
    case Operation::create: return "create";
    case Operation::remove: return "delete";
    case Operation::alter: return "alter";
    case Operation::describe: return "describe";
    case Operation::cluster_action: return "cluster_action";
    case Operation::describe_configs: return "describe_configs";
    case Operation::alter_configs: return "alter_configs";
    case Operation::idempotent_write: return "idempotent_write";
    case Operation::create_tokens: return "create_tokens";
    case Operation::describe_tokens: return "describe_tokens";
    case Operation::two_phase_commit: return "two_phase_commit";
    case Operation::serve: return "serve";
    case Operation::call: return "call";
  }
  return {};
}

}  // namespace sluice::broker
