// `sluice sandbox`: runs a command against a fresh broker, and then removes that broker.
#include <fmt/format.h>

#include <cstdlib>
#include <memory>

#include "client/cli/apply/apply.h"
#include "client/cli/auth/auth.h"
#include "client/cli/auth/auth_handout.h"
#include "client/cli/auth/auth_rights.h"
#include "client/cli/base/errors.h"
#include "client/cli/sandbox/denial_report.h"
#include "client/cli/sandbox/sandbox_command.h"
#include "protocol/sasl/crypto.h"
#include "protocol/sasl/secret.h"

namespace sluice::cli {
namespace {

constexpr char kSandboxAdmin[] = "sluice-sandbox-admin", kSandboxGateway[] = "sluice-sandbox-gateway";

struct SandboxOptions {
  std::vector<std::string> files, settings, command;
  std::optional<std::string> user;
  bool nats = false;
};

int check_sandbox_flags(const Session& session, const SandboxOptions& given) {
  if (session.options.broker || session.options.context)
    return session.misused("a sandbox has a broker of its own", "leave out --broker and --context");
  if (given.user && given.files.empty())
    return session.misused("--as needs a file that has this user", "for example -f shop.yaml --as billing");
  for (const std::string& setting : given.settings) {
    const std::string name = setting.substr(0, setting.find('='));
    if (name == setting || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz._") != std::string::npos)
      return session.misused(fmt::format("--set '{}' is not NAME=VALUE", visible(setting)),
                             "for example --set environment=prod; `sluiced --help` lists the names");
    if (name == "data_dir" || name == "journal_dir" || name == "cluster.join")
      return session.misused(fmt::format("a sandbox can't set {}, because it must not touch another broker", name),
                             "TMPDIR chooses the place of its data");
  }
  return kDone;
}

/// Gives the user a secret, and adds an administrator for the fixtures that speak Kafka's protocol or HTTP.
int add_sandbox_logins(const Session& session, const AuthTable& auth, const std::string& name,
                       SandboxVariables& variables) {
  sasl::SecureRandom random;
  const std::string secret = sasl::make_secret(random), admin_secret = sasl::make_secret(random);
  const auto plan = [&](const AuthRows& rows) -> Result<AuthWrites> {
    if (!rows.users.contains(name)) return invalid_argument("the file has no such user");
    AuthWrites writes = {{broker::role_key(broker::kAdminRole, kSandboxAdmin), std::string(broker::kRoleValue)}};
    const auto give = [&](const std::string& whom, broker::User user, const std::string& its_secret) {
      const std::string verifiers = secret_row(user, its_secret, false);
      writes.push_back({broker::user_key(whom), broker::encode_row(user)});
      writes.push_back({broker::secret_key(whom, 0), verifiers});
    };
    give(name, rows.users.at(name), secret);
    give(kSandboxAdmin, {}, admin_secret);
    return writes;
  };
  if (const auto written = auth.change({broker::user_key(name)}, plan, false); !written) {
    if (written.error().code != ErrorCode::invalid_argument)
      return session.complain("cannot make the logins", written.error());
    return session.misused(fmt::format("--as {}: {}", name, written.error().message),
                           "name a user of its section `users`");
  }
  std::string& line = variables["SLUICE_BROKER"];
  line = handout_line({.user = name, .secret = secret, .native_address = line});
  variables.insert({{"SLUICE_USER", name},
                    {"SLUICE_SECRET", secret},
                    {"CONSUL_HTTP_TOKEN", secret},
                    {"SLUICE_ADMIN_USER", kSandboxAdmin},
                    {"SLUICE_ADMIN_SECRET", admin_secret}});
  return kDone;
}

/// Returns the connection line of a new user, who may do all that NATS' clients could ask of a gateway.
Result<std::string> add_gateway_login(const AuthTable& auth, const std::string& address) {
  using Kind = Grant::Kind;
  sasl::SecureRandom random;
  const std::string secret = sasl::make_secret(random);
  broker::User user;
  AuthWrites writes = {{broker::secret_key(kSandboxGateway, 0), secret_row(user, secret, false)}};
  writes.push_back({broker::user_key(kSandboxGateway), broker::encode_row(user)});
  Grants grants = {{Kind::gateway, kSandboxGatewaySet}, {Kind::monitor}};
  for (const Kind kind : {Kind::produce, Kind::consume, Kind::call, Kind::serve, Kind::group})
    grants.push_back({kind, ">"});
  for (const Rule& rule : rules_to_allow(std::string(broker::kUserPrefix) + kSandboxGateway, grants))
    writes.push_back({broker::rule_key(rule), broker::encode_row(rule)});
  const auto plan = [&](const AuthRows&) -> Result<AuthWrites> { return writes; };
  if (const auto written = auth.change({broker::user_key(kSandboxGateway)}, plan, false); !written)
    return written.error();
  return handout_line({.user = kSandboxGateway, .secret = secret, .native_address = address});
}

int open_nats_port(const Session& session, const SandboxServer& node, const AuthTable& auth, SandboxServer& gateway,
                   SandboxVariables& variables) {
  const bool is_guarded = variables.contains("SLUICE_SECRET");
  const Result<std::string> line =
      is_guarded ? add_gateway_login(auth, node.address("native")) : node.address("native");
  if (!line) return session.complain("cannot make the gateway's login", line.error());
  if (!gateway.start_gateway(session, *line)) return kFailed;
  variables["NATS_URL"] = "nats://" + (is_guarded ? variables.at("SLUICE_SECRET") + "@" : "") + gateway.address("nats");
  return kDone;
}

/// Returns the exit status of the sandbox, for that of its command.
int report_on_sandbox(const Session& session, const SandboxServer& node, const AuthTable& auth, int status) {
  if (!node.ending()) {
    if (const auto access = auth.status()) {
      for (auto one = access->denials.rbegin(); one != access->denials.rend(); ++one) session.note(denial_report(*one));
      return status;
    }
  }
  return session.complain("the sandbox's broker has failed: " + node.ending().value_or("it does not answer"),
                          "look whether the machine lacks memory, or whether the command has killed it");
}

int run_sandbox(Session& session, const SandboxOptions& given) {
  if (const int status = check_sandbox_flags(session, given); status != kDone) return status;
  const auto user = given.user ? user_named(session, *given.user) : std::nullopt;
  if (given.user && !user) return kUsage;
  const auto files = given.files.empty() ? nullptr : read_apply_files(session, given.files, /*for_sandbox=*/true);
  if (!given.files.empty() && !files) return kFailed;

  forget_other_brokers();
  std::vector<std::string> settings = given.settings;
  if (user) settings.emplace_back("auth.new_directory=guarded");
  SandboxServer node;
  if (!node.start_broker(session, settings)) return kFailed;
  const auto client = session.connect_to({{node.data_directory()}, "the sandbox", ""}, "sandbox", {}, false);
  if (!client) return session.complain("cannot reach the sandbox's broker", client.error());
  const AuthTable auth(*client, session.timeout());
  SandboxVariables variables = sandbox_variables(node);
  int status = files ? apply_files(session, *client, *files, {.quiet = true, .take_over = true}) : kDone;
  if (status == kDone && user) status = add_sandbox_logins(session, auth, *user, variables);
  SandboxServer front;
  if (status == kDone && given.nats) status = open_nats_port(session, node, auth, front, variables);
  if (status != kDone) return status;
  status = run_in_sandbox(session, node, given.command, std::move(variables));
  if (const std::string lines = given.nats ? front.end_of_log(" is refused: ") : ""; !lines.empty())
    session.note("the NATS port has refused clients:" + lines);
  return report_on_sandbox(session, node, auth, status);
}

}  // namespace

Command sandbox_verb(Session& session) {
  auto given = std::make_shared<SandboxOptions>();
  Command verb;
  verb.name = "sandbox";
  verb.summary = "run tests or a shell against a fresh broker";
  verb.details = {
      "It starts sluiced in a temporary directory with free ports, and applies the files. The command finds the broker "
      "in "
      "SLUICE_BROKER, KAFKA_BOOTSTRAP_SERVERS and CONSUL_HTTP_ADDR. It sees none of your contexts. Afterwards the "
      "broker, "
      "its data and all processes of the command are removed. The exit status is the command's, or 1 if the broker "
      "fails.",
      "With --as, every client must log in. SLUICE_BROKER then has the user's login. Kafka's clients take SLUICE_USER "
      "and "
      "SLUICE_SECRET, and Consul's take CONSUL_HTTP_TOKEN. The denials are printed at the end, with their lines for "
      "the file.",
      "A test's fixtures are administrators with --broker \"$SLUICE_ADMIN_BROKER\"."};
  verb.arguments = {{"COMMAND", "the program and its arguments, behind -- [your shell]", &given->command, false}};
  verb.flags = {{"--file,-f",
                 "PATH",
                 "apply this file or directory first, or the input with -; as often as needed",
                 &given->files,
                 {},
                 Completes::files},
                {"--as", "USER", "guard the broker, and log in as this user of the file", &given->user},
                {"--nats", "", "also start a gateway for NATS' clients, which find it in NATS_URL", &given->nats},
                {"--set", "NAME=VALUE", "a setting of the broker, such as environment=prod; as often as needed",
                 &given->settings}};
  verb.instead = "put -- before the program, so that its flags are not read as ours";
  verb.examples = {
      {"sluice sandbox -f shop.yaml -- pytest", "test against a fresh broker"},
      {"sluice sandbox -f shop.yaml --as billing -- pytest", "find a missing right before production does"},
      {"sluice sandbox", "try things in a shell"}};
  verb.run = [given, &session] { return run_sandbox(session, *given); };
  return verb;
}

}  // namespace sluice::cli
