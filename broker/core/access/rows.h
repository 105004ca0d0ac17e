// The typed rows of the table `_auth`, and their keys. The values are JSON. Pure.
//
//   policy               Policy
//   user/NAME            User
//   secret/user/NAME/N   Secret; N is 1 or 2
//   role/ROLE/NAME       {}: the user NAME has the role
//   rule/HASH            Rule
//   limit/NAME           UserLimits; the NAME * stands for all users without a limit of their own
//   key/KID              SigningKey
//   secret/key/KID       SealedKey
//
// issuer_rows.h has the rows of outside issuers, mesh_ca.h those of the mesh, and stored_meter.h those of full users.
// Readers and the table's feed get an empty value for each row below `secret/`.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/error.h"
#include "protocol/base/right.h"

namespace sluice::broker {

namespace auth_key {
inline constexpr std::string_view kPolicy = "policy", kUsers = "user/", kRoles = "role/", kRules = "rule/",
                                  kLimits = "limit/", kKeys = "key/", kSecrets = "secret/",
                                  kUserSecrets = "secret/user/", kSealedKeys = "secret/key/", kIssuers = "issuer/",
                                  kIssuerKeys = "issuer-keys/", kLinks = "link/";
}  // namespace auth_key

inline constexpr std::string_view kUserPrefix = "User:", kRolePrefix = "Role:";
inline constexpr std::string_view kAnonymous = "User:ANONYMOUS", kOwner = "User:local", kEveryUser = "User:*";
inline constexpr std::string_view kAdminRole = "admin";
/// The name of the cluster in rules, and the literal name that stands for every name.
inline constexpr std::string_view kClusterName = "kafka-cluster", kEveryName = "*";
inline constexpr std::size_t kMostUsers = 10'000, kMostUserNameBytes = 128, kSecretsAUser = 2;
inline constexpr std::uint32_t kLeastIterations = 4'096, kMostIterations = 16'384;

struct Policy {
  bool login = false;  ///< every client must log in: the node is guarded
  bool tls = false;    ///< only local clients may use plaintext
  friend bool operator==(const Policy&, const Policy&) = default;
};

/// The places of SCRAM-SHA-256 and SCRAM-SHA-512 in the arrays below.
inline constexpr std::size_t kScram256 = 0, kScram512 = 1;

struct ScramSalt {
  std::string salt = {};  ///< bytes; empty: the user has no verifier of this mechanism
  std::uint32_t iterations = kLeastIterations;
  friend bool operator==(const ScramSalt&, const ScramSalt&) = default;
};

struct User {
  bool enabled = true;
  std::string comment = {};
  /// A SCRAM exchange names one salt before it knows the client's secret. So both secrets of a user share these.
  std::array<ScramSalt, 2> scram = {};
  /// The node sets these two times, and ignores those of a writer. Tokens issued before `valid_from_ms` are void.
  std::int64_t created_ms = 0, valid_from_ms = 0;
  /// Only in a write: the node moves `valid_from_ms` to the present.
  bool revoke_tokens = false;
  friend bool operator==(const User&, const User&) = default;
};

struct ScramVerifier {
  std::string stored_key, server_key;  ///< bytes
  friend bool operator==(const ScramVerifier&, const ScramVerifier&) = default;
};

/// A secret that `sluice auth` made has both verifiers and `sha256`. A row without `sha256` holds passwords from Kafka's
/// tools, one for each mechanism. Setting such a password leaves the user one row: it keeps the other mechanism's
/// password, and ends the secrets that `sluice auth` made.
struct Secret {
  std::array<std::optional<ScramVerifier>, 2> scram = {};
  std::string sha256 = {};  ///< of the secret, as bytes
  /// 0: never. The node sets it. Readers find it in the row's flags.
  std::int64_t expires_ms = 0;
  /// Only in a write, and without other members: the row keeps its verifiers, and expires after this time.
  std::optional<std::int64_t> keep_ms = {};
  friend bool operator==(const Secret&, const Secret&) = default;
};

struct Rule {
  std::string principal;  ///< User:NAME, User:ISSUER:SUBJECT, User:* or Role:NAME
  Resource resource{};
  std::string name;
  bool prefixed = false;
  Operation operation{};
  bool deny = false;
  friend auto operator<=>(const Rule&, const Rule&) = default;
};

struct UserLimits {
  std::optional<double> produce = {}, fetch = {};                  ///< bytes a second
  std::optional<std::int64_t> connections = {};                    ///< on each node
  std::optional<std::int64_t> partitions = {}, stored_bytes = {};  ///< of its topics (user_topics.h)
  friend bool operator==(const UserLimits&, const UserLimits&) = default;
  bool has_amounts() const { return *this != UserLimits{produce, fetch}; }
  /// Takes each missing limit from `defaults`. Administrators take only the rates, so that a default can't lock them out.
  UserLimits completed_by(const UserLimits& defaults, bool is_administrator) const;
};

/// A limit on an amount that a user holds, as opposed to a rate.
struct AmountLimit {
  std::optional<std::int64_t> UserLimits::* value;
  const char* member;     ///< in rows and in JSON
  std::string_view word;  ///< in flags and files
  bool is_bytes = false;
};
inline constexpr AmountLimit kLimitOfConnections{&UserLimits::connections, "connections", "connections"};
inline constexpr AmountLimit kLimitOfPartitions{&UserLimits::partitions, "partitions", "partitions"};
inline constexpr AmountLimit kLimitOfStorage{&UserLimits::stored_bytes, "storage_bytes", "storage", true};
inline constexpr std::array kAmountLimits = {kLimitOfConnections, kLimitOfPartitions, kLimitOfStorage};

struct SigningKey {
  std::string x, y;  ///< the public point on P-256, as bytes
  std::int64_t signs_from_ms = 0, signs_until_ms = 0;
  friend bool operator==(const SigningKey&, const SigningKey&) = default;
};

struct SealedKey {
  std::string sealed;  ///< the private key, encrypted under the node's `auth.key`
  friend bool operator==(const SealedKey&, const SealedKey&) = default;
};

std::string user_key(std::string_view user);
/// `slot` counts from 0.
std::string secret_key(std::string_view user, std::size_t slot);
std::string role_key(std::string_view role, std::string_view user);
/// Equal rules have equal keys, so a rule that is added twice is one row.
std::string rule_key(const Rule& rule);
std::string limit_key(std::string_view user);
inline constexpr std::string_view kRoleValue = "{}";

/// The parts of a key.
struct AuthKey {
  enum class Kind : std::uint8_t {
    policy,
    user,
    secret,
    role,
    rule,
    limit,
    signing_key,
    sealed_key,
    issuer,
    issuer_keys,
    link
  } kind{};
  std::string_view name = {};  ///< the user, the issuer, the rule's hash or the key's id
  std::string_view role = {};
  std::size_t slot = 0;
  std::string_view subject = {};  ///< of a link
};
/// The result refers to `key`. Errors: invalid_argument.
base::Result<AuthKey> parse_auth_key(std::string_view key);

/// Errors: invalid_argument, with the reason.
base::Result<void> check_user_name(std::string_view name);
base::Result<void> check_role_name(std::string_view name);
base::Result<void> check_rule(const Rule& rule);

/// The words in rows and messages, such as "topic" and "describe_configs".
std::string_view resource_name(Resource resource);
std::string_view operation_name(Operation operation);

std::string encode_row(const Policy& policy);
std::string encode_row(const User& user);
std::string encode_row(const Secret& secret);
std::string encode_row(const Rule& rule);
std::string encode_row(const UserLimits& limits);
std::string encode_row(const SigningKey& key);
std::string encode_row(const SealedKey& key);

// These ignore members that they do not know. Errors: invalid_argument. A message never quotes the value.
base::Result<Policy> decode_policy(std::string_view value);
base::Result<User> decode_user(std::string_view value);
base::Result<Secret> decode_secret(std::string_view value);
base::Result<Rule> decode_rule(std::string_view value);
base::Result<UserLimits> decode_limits(std::string_view value);
base::Result<SigningKey> decode_signing_key(std::string_view value);
base::Result<SealedKey> decode_sealed_key(std::string_view value);

}  // namespace sluice::broker
