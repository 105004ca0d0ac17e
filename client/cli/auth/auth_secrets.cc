// `sluice auth user create` and `rotate`: the verbs that make a secret. The broker gets only its verifiers.
// Invariant: everything that can fail is done before the write, so that a stored secret is also printed.
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/auth/auth.h"
#include "client/cli/auth/auth_handout.h"
#include "client/cli/base/errors.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/services/service.h"
#include "protocol/base/utf8.h"
#include "protocol/native/connection_line.h"
#include "protocol/sasl/scram.h"
#include "protocol/sasl/secret.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kSaltBytes = 16, kMostSmallFileBytes = 16U << 10;
constexpr std::int64_t kMostKeepMs = 366LL * 24 * 3'600'000;

struct SecretOptions {
  std::string name, comment, format = "line", keep = "24h";
  std::optional<std::string> secret_file, password_file, ca_file;
  std::vector<std::string> roles;
  RightsFlags rights;
  bool admin = false, dry_run = false, yes = false;

  std::vector<Flag> flags() {
    return {
        known_as("--output,-o", {"--format",
                                 "FORMAT",
                                 "line, json, or java or librdkafka for a Kafka client's settings [line]",
                                 &format,
                                 {"line", "json", "java", "librdkafka"}}),
        {"--ca-file",
         "FILE",
         "the file of the private CA that has issued tls.cert; or where to write the broker's own CA [for "
         "librdkafka: sluice-ca.pem]",
         &ca_file,
         {},
         Completes::files},
        {"--secret-file",
         "FILE",
         "take the secret from this file, or from the input with -; 32 random characters or more",
         &secret_file,
         {},
         Completes::files},
        {"--password-file",
         "FILE",
         "take an existing password, however short, from this file, or from the input with -; only for Kafka's PLAIN "
         "and SCRAM",
         &password_file,
         {},
         Completes::files},
        auth_dry_run_flag(dry_run)};
  }
};

std::string start_of(std::istream& input) {
  std::string text(kMostSmallFileBytes, '\0');
  input.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(input.gcount()));
  return text;
}

std::optional<std::string> secret_for(const Session& session, const SecretOptions& given) {
  sasl::SecureRandom random;
  const std::optional<std::string>& path = given.password_file ? given.password_file : given.secret_file;
  if (!path) return sasl::make_secret(random);
  std::ifstream file;
  if (*path != "-") file.open(*path, std::ios::binary);
  const auto take = given.password_file ? foreign_password : foreign_secret;
  // The name is not shown, because somebody may have put the secret itself there.
  const Result<std::string> secret =
      !file ? invalid_argument(std::strerror(errno)) : take(start_of(file.is_open() ? file : std::cin));
  if (secret) return *secret;
  session.complain(fmt::format("cannot use the file of --{}-file: {}", given.password_file ? "password" : "secret",
                               secret.error().message),
                   given.password_file ? "put only the password into the file"
                                       : "leave the flag out, and this command makes a secret; --password-file takes a "
                                         "Kafka client's shorter password");
  return std::nullopt;
}

/// Never replaces a file: the settings of other clients may name it. Returns the absolute path.
Result<std::string> write_ca_file(const std::string& path, const std::string& pem) {
  std::error_code ignored;
  const std::string whole = std::filesystem::absolute(path, ignored).lexically_normal().string();
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
  int reason = fd < 0 ? errno : write_whole(fd, pem);
  if (fd >= 0) ::close(fd);
  if (fd >= 0 && reason != 0) ::unlink(path.c_str());
  if (reason == EEXIST) {
    std::ifstream file(path, std::ios::binary);
    if (start_of(file) == pem) reason = 0;
  }
  if (reason == 0) return whole;
  return invalid_argument(fmt::format("the broker's CA can't be written to {}: {}; name another file with --ca-file",
                                      whole, reason == EEXIST ? "that file has other content" : std::strerror(reason)));
}

/// Returns the absolute path of the CA's file that the handout names, or an empty one.
Result<std::string> ca_file_for(const SecretOptions& given, const BrokerCertificate& certificate) {
  if (!certificate.ca_pem.empty() && (given.ca_file || given.format == "librdkafka"))
    return write_ca_file(given.ca_file.value_or("sluice-ca.pem"), certificate.ca_pem);
  if (!certificate.offered || !given.ca_file) return std::string();
  std::ifstream file(*given.ca_file, std::ios::binary);
  const int reason = file ? 0 : errno;
  if (start_of(file).find("-----BEGIN CERTIFICATE-----") == std::string::npos)
    return invalid_argument(
        fmt::format("--ca-file {}: {}; name the PEM file of the CA that has issued the broker's tls.cert",
                    visible(*given.ca_file), reason != 0 ? std::strerror(reason) : "it has no certificate"));
  std::error_code ignored;
  return std::filesystem::absolute(*given.ca_file, ignored).lexically_normal().string();
}

void explain_trust(const Session& session, const SecretOptions& given, const Handout& handout) {
  const std::string_view addition = given.format == "java"
                                        ? "add ssl.truststore.type=PEM and ssl.truststore.location=PATH"
                                    : given.format == "librdkafka" ? "add ssl.ca.location=PATH"
                                                                   : "replace ?tls=on by ?ca=file:PATH";
  if (!handout.ca_file.empty())
    session.note(
        fmt::format("the broker's CA is in {}; copy that file to the client's machine", visible(handout.ca_file)));
  else if (handout.certificate.offered && handout.certificate.ca_pem.empty())
    session.note(fmt::format(
        "the broker has the operator's certificate, and the client's system must trust its CA. For a private CA, {} "
        "with the CA's file; --ca-file PATH does that",
        addition));
  else if (given.ca_file)
    session.note("warning: the broker offers no TLS, so --ca-file has no effect");
}

Result<Handout> handout_for(const Session& session, const AuthTable& auth, const SecretOptions& given) {
  const auto status = auth.status(!given.dry_run);
  if (!status) return status.error();
  const auto cluster = auth.client().admin().cluster(session.timeout()).get();
  if (!cluster) return cluster.error();
  const auto node = std::ranges::find(cluster->nodes, cluster->connected_node, &NodeInfo::id);
  Handout handout{.kafka_address = status->kafka_address, .certificate = status->certificate};
  if (node != cluster->nodes.end()) handout.native_address = address_text(node->host, static_cast<int>(node->port));
  for (std::size_t named = 1; const NodeInfo& other : cluster->nodes)
    if (other.id != cluster->connected_node && !handout.native_address.empty() && named++ < native::kMostLineAddresses)
      handout.native_address += "," + address_text(other.host, static_cast<int>(other.port));
  const bool for_kafka = given.format == "java" || given.format == "librdkafka";
  if ((for_kafka ? handout.kafka_address : handout.native_address).empty())
    return invalid_argument(
        fmt::format("the broker has no {} address; choose another --format", for_kafka ? "Kafka" : "native"));
  return handout;
}

/// The consumer group that rules let the user join, if they name one.
std::string group_in(const Rules& rules, const std::string& user) {
  std::string group;
  for (const Rule& rule : rules) {
    const bool joins = rule.operation == Operation::read || rule.operation == Operation::all;
    if (rule.deny || !joins || rule.resource != Resource::group || rule.prefixed || rule.name == broker::kEveryName)
      continue;
    if (group.empty() || rule.name == user) group = rule.name;
  }
  return group;
}

int print_handout(const Session& session, const SecretOptions& given, const Handout& handout) {
  std::string text = handout_line(handout) + "\n";
  if (given.format == "java") text = java_settings(handout);
  if (given.format == "librdkafka") text = librdkafka_settings(handout);
  if (given.format == "json")
    text = config_json({{"user", handout.user},
                        {"secret", handout.secret},
                        {"line", handout_line(handout)},
                        {"native_address", handout.native_address},
                        {"kafka_address", handout.kafka_address},
                        {"tls", handout.certificate.offered},
                        {"ca_pem", handout.certificate.ca_pem}});
  if (const int failure = write_whole(STDOUT_FILENO, text); failure != 0)
    return session.complain(
        fmt::format("the secret is stored, but it could not be printed: {}", std::strerror(failure)),
        fmt::format("`sluice auth user rotate {}` makes another one", handout.user));
  explain_trust(session, given, handout);
  if (session.terminal.out)
    session.note(given.format == "line"
                     ? "the secret is shown only this once; put the line into SLUICE_BROKER, a file or `sluice login`"
                     : "the secret is shown only this once");
  return kDone;
}

using SecretPlan = std::function<Result<AuthWrites>(const AuthRows&, const std::string& secret, Rules& rules)>;

/// Makes a secret, writes the rows of `plan`, and prints the secret. `plan` adds the rules that it writes to `rules`.
int hand_out(Session& session, const SecretOptions& given, const std::string& name, const std::string& attempt,
             const SecretPlan& plan) {
  if (given.password_file && (given.secret_file || given.ca_file || given.format != "line"))
    return session.misused("--password-file excludes --secret-file, --format and --ca-file",
                           "the clients keep their settings; `sluice auth ca` prints the broker's CA");
  const auto secret = secret_for(session, given);
  if (!secret) return kFailed;
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  auto handout = handout_for(session, *auth, given);
  if (!handout) return complain_of_auth(session, attempt, handout.error());
  handout->user = name;
  handout->secret = *secret;
  std::vector<std::string> prefixes = {broker::user_key(name),
                                       fmt::format("{}{}/", broker::auth_key::kUserSecrets, name)};
  if (given.format == "java" || given.format == "librdkafka" || !given.roles.empty())
    prefixes.insert(prefixes.end(), {std::string(broker::auth_key::kRules), std::string(broker::auth_key::kRoles)});
  Rules rules;
  const auto whole_plan = [&](AuthRows rows) -> Result<AuthWrites> {
    auto writes = plan(rows, *secret, rows.rules);
    for (const std::string& role : given.roles) rows.members[role].insert(name);
    handout->group = group_in(rules_applying_to(rows, std::string(broker::kUserPrefix) + name), name);
    rules = std::move(rows.rules);
    if (!writes) return writes;
    const auto path = ca_file_for(given, handout->certificate);
    if (!path) return path.error();
    handout->ca_file = *path;
    return writes;
  };
  const auto written = auth->change(prefixes, whole_plan, given.dry_run);
  if (!written && written.error().code == ErrorCode::name_taken && session.options.if_missing) {
    session.note(
        fmt::format("the secret of '{0}' is not printed again; `sluice auth user rotate {0}` makes a new one", name));
    return session.skipped(name);
  }
  if (!written)
    return written.error().code == ErrorCode::cancelled ? kFailed : complain_of_auth(session, attempt, written.error());
  for (const std::string& role : given.roles) warn_if_without_rules(session, role, rules);
  if (given.dry_run) return report_change(session, true, fmt::format("'{}' gets a secret", name));
  if (given.password_file)
    return report_change(session, false, fmt::format("'{}' has the password, for Kafka's PLAIN and SCRAM", name));
  return print_handout(session, given, *handout);
}

int add_user(Session& session, const SecretOptions& given) {
  const auto name = user_named(session, given.name);
  const auto grants = name ? given.rights.grants(session) : std::nullopt;
  if (!grants) return kUsage;
  if (!broker::decode_user(broker::encode_row(broker::User{.comment = to_utf8(given.comment)})))
    return session.misused("--comment is too long, or has a control character", "write one line of up to 512 bytes");
  std::set<std::string> roles(given.roles.begin(), given.roles.end());
  if (given.admin) roles.emplace(broker::kAdminRole);
  for (const std::string& role : roles)
    if (const auto legal = broker::check_role_name(role); !legal)
      return session.misused(fmt::format("--role '{}': {}", visible(role), legal.error().message),
                             "for example --role shop");
  const auto plan = [&](const AuthRows& rows, const std::string& secret, Rules& rules) -> Result<AuthWrites> {
    if (rows.has(broker::user_key(*name)))
      return Error{ErrorCode::name_taken,
                   fmt::format("the user exists; `sluice auth user rotate {}` gives it a new secret", *name)};
    broker::User user{.comment = to_utf8(given.comment)};
    const std::string verifiers = secret_row(user, secret, given.password_file.has_value());
    AuthWrites writes = {rows.write(broker::user_key(*name), broker::encode_row(user)),
                         rows.write(broker::secret_key(*name, 0), verifiers)};
    for (const std::string& role : roles)
      writes.push_back({broker::role_key(role, *name), std::string(broker::kRoleValue)});
    for (const Rule& rule : rules_to_allow(std::string(broker::kUserPrefix) + *name, *grants)) {
      writes.push_back({broker::rule_key(rule), broker::encode_row(rule)});
      rules.insert(rule);
    }
    return writes;
  };
  const int status = hand_out(session, given, *name, fmt::format("cannot add the user '{}'", *name), plan);
  if (status == kDone && !session.options.if_missing && session.terminal.err && roles.empty() && grants->empty())
    session.note(fmt::format("no right was named; `sluice auth allow {} RIGHTS` gives some", *name));
  return status;
}

int rotate_secret(Session& session, const SecretOptions& given) {
  const auto name = user_named(session, given.name);
  if (!name) return kUsage;
  const auto keep_ms = given.keep == "0" ? Result<std::int64_t>(0) : parse_duration(given.keep);
  if (!keep_ms || *keep_ms > kMostKeepMs)
    return session.misused("--keep is 0, or a duration of up to 366 days", "for example --keep 24h");
  const auto plan = [&](const AuthRows& rows, const std::string& secret, Rules&) -> Result<AuthWrites> {
    if (!rows.users.contains(*name)) return no_such_user(*name);
    broker::User user = rows.users.at(*name);
    // The present secret is the one that lasts longest. The new one takes the other slot.
    std::vector<AuthRows::Secret> old =
        rows.secrets.contains(*name) ? rows.secrets.at(*name) : std::vector<AuthRows::Secret>();
    std::ranges::sort(old, std::greater(),
                      [](const auto& one) { return std::tuple(one.expires_ms == 0, one.expires_ms, one.revision); });
    const auto valid = [](const AuthRows::Secret& one) { return one.expires_ms == 0 || one.expires_ms > wall_ms(); };
    if (old.size() > 1 && valid(old[1]) && *keep_ms != 0 && !given.dry_run &&
        !session.may_destroy(
            given.yes,
            fmt::format("'{}' still has a valid secret from before its last rotation. End that one?", *name)))
      return Error{ErrorCode::cancelled};
    const std::string verifiers = secret_row(user, secret, given.password_file.has_value());
    AuthWrites writes = {rows.write(broker::user_key(*name), broker::encode_row(user)),
                         rows.write(broker::secret_key(*name, old.empty() ? 0 : 1 - old[0].slot), verifiers)};
    if (old.empty()) return writes;
    const bool kept = *keep_ms != 0 && valid(old[0]);
    writes.push_back(
        rows.write(broker::secret_key(*name, old[0].slot),
                   kept ? std::optional(broker::encode_row(broker::Secret{.keep_ms = *keep_ms})) : std::nullopt));
    return writes;
  };
  const int status = hand_out(session, given, *name, fmt::format("cannot rotate the secret of '{}'", *name), plan);
  if (status != kDone || given.dry_run) return status;
  if (*keep_ms == 0)
    session.note(
        fmt::format("the old secret is not valid any more, but open connections and tokens continue; `sluice auth user "
                    "disable {}` ends them",
                    *name));
  else if (session.terminal.err)
    session.note("the old secret stays valid for " + given.keep);
  return status;
}

}  // namespace

std::string secret_row(broker::User& user, const std::string& secret, bool is_password) {
  sasl::SecureRandom random;
  // A password could be guessed from a fast hash.
  broker::Secret row{.sha256 = is_password ? "" : sasl::digest(sasl::Hash::sha256, secret)};
  for (const auto& [nth, hash] :
       {std::pair(broker::kScram256, sasl::Hash::sha256), {broker::kScram512, sasl::Hash::sha512}}) {
    broker::ScramSalt& salt = user.scram[nth];
    if (salt.salt.empty()) salt = {sasl::random_bytes(random, kSaltBytes)};
    sasl::ScramKeys keys = sasl::scram_keys(hash, secret, salt.salt, salt.iterations);
    row.scram[nth] = {std::move(keys.stored_key), std::move(keys.server_key)};
  }
  return broker::encode_row(row);
}

Command auth_user_add_verb(Session& session) {
  auto given = std::make_shared<SecretOptions>();
  Command verb;
  verb.name = "create";
  verb.summary = "add a user with its rights, and print its connection line";
  verb.details = {
      "The line contains the user's secret, the broker's address, and the hash of the broker's CA. It is printed only "
      "once, because the broker keeps only verifiers of the secret. `sluice auth allow --help` explains the rights."};
  verb.arguments = {{"NAME", "1 to 128 letters, digits, '.', '_', '@', '-'", &given->name}};
  verb.flags = {{"--admin", "", "the user may do everything", &given->admin},
                {"--role", "ROLE", "the user has the rights of this role; as often as needed", &given->roles},
                {"--comment", "TEXT", "a note for `sluice auth user list`", &given->comment}};
  for (const auto& more : {given->rights.flags(), given->flags()})
    verb.flags.insert(verb.flags.end(), more.begin(), more.end());
  verb.examples = {
      {"sudo sluice auth user create anna --admin | sluice login", "the first administrator"},
      {"sluice auth user create shop --produce payments --own 'shop.>'", "a service with a prefix of its own"},
      {"sluice auth user create web --consume 'shop.>' --format java", "the settings of a Kafka client"}};
  verb.run = [given, &session] { return add_user(session, *given); };
  return verb;
}

Command auth_user_rotate_verb(Session& session) {
  auto given = std::make_shared<SecretOptions>();
  Command verb;
  verb.name = "rotate";
  verb.summary = "give a user a new secret, and keep the old one for a while";
  verb.details = {
      "A user has at most two secrets. So a second rotation ends the secret from before the first, and asks if that "
      "one "
      "is still valid."};
  verb.arguments = {user_argument("the user", &given->name)};
  verb.flags = given->flags();
  verb.flags.insert(
      verb.flags.begin(),
      {"--keep", "DURATION", "the old secret stays valid for so long; 0 ends it at once [24h]", &given->keep});
  verb.flags.push_back(auth_yes_flag(given->yes));
  verb.examples = {{"sluice auth user rotate billing --keep 2h", "two hours to give all instances the new line"},
                   {"sluice auth user rotate billing --keep 0", "the old secret has leaked"}};
  verb.run = [given, &session] { return rotate_secret(session, *given); };
  return verb;
}

}  // namespace sluice::cli
