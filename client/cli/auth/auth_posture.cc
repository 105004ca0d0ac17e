// `sluice auth status`, `require`, `open` and `ca`: what the broker requires of its clients.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/auth/auth.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/base/values.h"
#include "protocol/base/words.h"
#include "protocol/sasl/client_certificate.h"

namespace sluice::cli {
namespace {

struct PostureOptions {
  std::vector<std::string> switches;
  std::string output = "table";
  bool yes = false, dry_run = false;
};

struct Expiry {
  std::int64_t ms = 0;
  std::string what;
  friend auto operator<=>(const Expiry&, const Expiry&) = default;
};

std::string clients_table(const std::vector<UnguardedClient>& clients, std::int64_t now_ms, bool colour) {
  std::vector<std::vector<std::string>> rows;
  for (const UnguardedClient& one : clients)
    rows.push_back({visible(one.address), visible(one.protocol), visible(one.client_id), visible(one.software),
                    one.anonymous && one.plaintext ? "login, TLS"
                    : one.anonymous                ? "login"
                                                   : "TLS",
                    age_text(now_ms - one.last_ms)});
  return table({{"ADDRESS"}, {"PROTOCOL"}, {"CLIENT ID"}, {"SOFTWARE"}, {"LACKS"}, {"SEEN"}}, std::move(rows), colour);
}

void note_silent_nodes(const Session& session, const AuthStatus& status) {
  for (const std::int32_t node : status.silent_nodes)
    session.note(fmt::format("node {} does not answer, so its clients and denials are not listed", node));
}

std::string auth_status_text(const Session& session, const AuthStatus& status, const std::vector<Expiry>& expiries) {
  std::string text =
      fmt::format("you      {}{}\n", visible(status.principal), status.administrator ? ", an administrator" : "");
  if (!status.roles.empty()) text += fmt::format("roles    {}\n", listed(status.roles));
  text += fmt::format(
      "posture  {}\nlogin    {}\nTLS      {}\n", status.requires_login ? "guarded" : "open",
      status.requires_login ? "required" : "optional: clients without one may do everything but change users and rules",
      status.requires_tls ? "required of clients on other machines" : "optional");
  for (const Expiry& expiry : expiries) text += fmt::format("expires  {}: {}\n", moment_text(expiry.ms), expiry.what);
  if (!status.clients.empty())
    text += "\nClients of the last day that `sluice auth require` cuts off:\n" +
            clients_table(status.clients, status.broker_time_ms, session.terminal.colour_out);
  if (status.denials.empty()) return text;
  std::vector<std::vector<std::string>> rows;
  for (const DeniedOperation& one : status.denials)
    rows.push_back({visible(one.principal), visible(fmt::format("{} on {} {}", one.operation, one.resource, one.name)),
                    count_text(one.count), age_text(status.broker_time_ms - one.last_ms), visible(one.command)});
  const auto is_unclear = [](const DeniedOperation& one) {
    return one.operation == "describe" && one.resource == "topic";
  };
  return text + "\nDenied during the last day:\n" +
         table({{"WHO"}, {"WHAT"}, {"TIMES", true}, {"LAST"}, {"PERMITTED BY"}}, std::move(rows),
               session.terminal.colour_out) +
         (std::ranges::any_of(status.denials, is_unclear)
              ? "Every client describes a topic first. For a producer, give --produce instead of --consume.\n"
              : "");
}

nlohmann::ordered_json auth_status_json(const AuthStatus& status, const std::vector<Expiry>& expiries) {
  nlohmann::ordered_json clients = nlohmann::ordered_json::array(), denials = clients, expiring = clients;
  for (const UnguardedClient& one : status.clients)
    clients.push_back({{"address", one.address},
                       {"protocol", one.protocol},
                       {"client_id", one.client_id},
                       {"software", one.software},
                       {"principal", one.principal},
                       {"anonymous", one.anonymous},
                       {"plaintext", one.plaintext},
                       {"last_ms", one.last_ms}});
  for (const DeniedOperation& one : status.denials)
    denials.push_back({{"principal", one.principal},
                       {"operation", one.operation},
                       {"resource", one.resource},
                       {"name", one.name},
                       {"count", one.count},
                       {"last_ms", one.last_ms},
                       {"command", one.command}});
  for (const Expiry& expiry : expiries) expiring.push_back({{"what", expiry.what}, {"expires_ms", expiry.ms}});
  return {{"principal", status.principal},
          {"administrator", status.administrator},
          {"roles", status.roles},
          {"requires_login", status.requires_login},
          {"requires_tls", status.requires_tls},
          {"complete", status.complete},
          {"clients", std::move(clients)},
          {"denials", std::move(denials)},
          {"silent_nodes", status.silent_nodes},
          {"expiring", std::move(expiring)}};
}

void add_expiries(const AuthRows& rows, std::int64_t now_ms, std::vector<Expiry>& expiries) {
  for (const auto& [name, secrets] : rows.secrets)
    for (const AuthRows::Secret& secret : secrets)
      if (secret.expires_ms > now_ms)
        expiries.push_back({secret.expires_ms, fmt::format("the old secret of '{}'", name)});
  for (const auto& [name, issuer] : rows.issuers)
    for (const std::string& der : issuer.authorities)
      if (const auto facts = sasl::inspect_authority(der))
        expiries.push_back({facts->expires_ms, fmt::format("a CA of the issuer '{}'", name)});
}

int show_auth_status(Session& session, const PostureOptions& given) {
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  const auto status = auth->status();
  if (!status) return complain_of_auth(session, "cannot get the status", status.error());
  std::vector<Expiry> expiries;
  // An open broker may have no certificate yet, and a look at its status shall not make one.
  if (status->requires_login || status->requires_tls)
    if (const auto more = auth->status(true); more && more->certificate.expires_ms != 0)
      expiries.push_back({more->certificate.expires_ms, more->certificate.ca_pin.empty()
                                                            ? "the operator's certificate"
                                                            : "the broker's certificate, which it renews by itself"});
  using namespace broker::auth_key;
  const auto rows = status->complete
                        ? auth->read({std::string(kUserSecrets), std::string(kRules), std::string(kIssuers),
                                      std::string(kIssuerKeys), std::string(kLinks)})
                        : Result<AuthRows>(AuthRows(ConfigKeys()));
  if (!rows) return complain_of_auth(session, "cannot get the status", rows.error());
  Rules for_nobody;
  for (const Rule& rule : rows->rules)
    if (const auto subject = broker::subject_in(rule.principal);
        subject ? !rows->has(broker::issuer_key(subject->issuer)) : matches_nobody(rule.principal))
      for_nobody.insert(rule);
  add_expiries(*rows, status->broker_time_ms, expiries);
  std::ranges::sort(expiries);
  note_silent_nodes(session, *status);
  if (given.output == "json") {
    nlohmann::ordered_json told = auth_status_json(*status, expiries);
    told["rules_for_nobody"] = rules_json(for_nobody);
    told["issuers"] = issuers_json(*rows);
    return session.print(config_json(told));
  }
  std::string text = auth_status_text(session, *status, expiries);
  if (!rows->issuers.empty()) text += "\n" + issuers_table(session, *rows);
  if (!for_nobody.empty())
    text += "\nRules without effect:\n" + rules_table(session, for_nobody) +
            "Give these rights to a user. `sluice auth forget` or kafka-acls.sh removes the rules.\n";
  return session.print(text);
}

int write_policy(const Session& session, const AuthTable& auth, const PostureOptions& given,
                 const std::function<void(broker::Policy&)>& edit) {
  broker::Policy policy;
  const auto plan = [&](const AuthRows& rows) -> Result<AuthWrites> {
    policy = rows.policy;
    edit(policy);
    // An open broker whose table was never written stays so: older versions can still use its directory.
    if (policy == broker::Policy() && !rows.has(std::string(broker::auth_key::kPolicy))) return AuthWrites();
    return AuthWrites{rows.write(std::string(broker::auth_key::kPolicy), broker::encode_row(policy))};
  };
  const auto written = auth.change({std::string(broker::auth_key::kPolicy)}, plan, given.dry_run);
  if (!written) return complain_of_auth(session, "cannot change what the broker requires", written.error());
  return confirm_change(session, given.dry_run,
                        fmt::format("a login is {}; TLS is {}", policy.login ? "required" : "optional",
                                    policy.tls ? "required of clients on other machines" : "optional"));
}

int require_switches(Session& session, const PostureOptions& given) {
  broker::Policy wanted;
  for (const std::string& word : given.switches) {
    if (!same_word(word, "login") && !same_word(word, "tls"))
      return session.misused(fmt::format("'{}' can't be required", visible(word)), "write login, tls or both");
    (same_word(word, "login") ? wanted.login : wanted.tls) = true;
  }
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  auto status = auth->status(wanted.tls && !given.dry_run);
  if (!status) return complain_of_auth(session, "cannot change what the broker requires", status.error());
  if (wanted.tls && !given.dry_run && !status->certificate.offered)
    return session.complain("the broker offers no TLS, so no client on another machine could connect",
                            "remove tls.cert = \"none\" from its settings first");
  const bool login = wanted.login && !status->requires_login, tls = wanted.tls && !status->requires_tls;
  std::erase_if(status->clients,
                [&](const UnguardedClient& one) { return !(login && one.anonymous) && !(tls && one.plaintext); });
  note_silent_nodes(session, *status);
  const std::size_t cut_off = status->clients.size();
  if (cut_off != 0)
    say("These clients connected during the last day, and will be cut off:\n" +
        clients_table(status->clients, status->broker_time_ms, session.terminal.colour_err));
  // A caller without the right gets the broker's error, and no question.
  const bool asks = status->principal != broker::kAnonymous && (login || tls) && (cut_off != 0 || session.terminal.in);
  const std::string question = cut_off != 0 ? fmt::format("Cut off {}?", count_of(cut_off, "client"))
                                            : "The broker has seen no client that this cuts off. Continue?";
  if (asks && !given.dry_run && !session.may_destroy(given.yes, question)) return kFailed;
  return write_policy(session, *auth, given, [&](broker::Policy& policy) {
    policy = {wanted.login || policy.login || status->requires_login, wanted.tls || policy.tls || status->requires_tls};
  });
}

int open_broker(Session& session, const PostureOptions& given) {
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  if (session.terminal.in && !given.dry_run &&
      !session.may_destroy(given.yes, "Let everybody who reaches the broker read, write and delete all its topics?"))
    return kFailed;
  return write_policy(session, *auth, given, [](broker::Policy& policy) { policy = {}; });
}

int print_ca(Session& session, const PostureOptions& given) {
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  const auto status = auth->status(true);
  if (!status) return complain_of_auth(session, "cannot get the CA", status.error());
  const BrokerCertificate& certificate = status->certificate;
  if (!certificate.offered)
    return session.complain("the broker offers no TLS", "remove tls.cert = \"none\" from its settings");
  if (certificate.ca_pem.empty())
    return session.complain("the broker has no CA of its own, because it uses the certificate of its setting tls.cert",
                            "clients need the CA that has issued that certificate");
  return session.print(given.output == "json" ? config_json({{"pem", certificate.ca_pem}, {"pin", certificate.ca_pin}})
                                              : certificate.ca_pem);
}

}  // namespace

Command auth_status_verb(Session& session) {
  auto given = std::make_shared<PostureOptions>();
  return {
      .name = "status",
      .summary = "show who you are, what the broker requires, and what it has denied",
      .details =
          {"Each denial comes with the command that permits it. Administrators and users with --monitor also see "
           "the denials of others, the clients that `sluice auth require` would cut off, and the secrets that expire."},
      .flags = {output_flag(given->output)},
      .examples = {{"sluice auth status", "why a client gets errors"}},
      .run = [given, &session] { return show_auth_status(session, *given); }};
}

Command auth_require_verb(Session& session) {
  auto given = std::make_shared<PostureOptions>();
  return {.name = "require",
          .summary = "refuse clients without a login, or without TLS",
          .details =
              {"It lists the clients of the last day that this cuts off, asks, and closes their connections. Without a "
               "terminal it needs --yes if there are such clients. Clients on the broker's machine never need TLS."},
          .arguments =
              {{.name = "WHAT", .help = "login, tls or both", .into = &given->switches, .choices = {"login", "tls"}}},
          .flags = {auth_yes_flag(given->yes), auth_dry_run_flag(given->dry_run)},
          .examples = {{"sluice auth require login", "guard an open broker"},
                       {"sluice auth require tls --dry-run", "only list the clients"}},
          .run = [given, &session] { return require_switches(session, *given); }};
}

Command auth_open_verb(Session& session) {
  auto given = std::make_shared<PostureOptions>();
  return {.name = "open",
          .summary = "accept clients without a login and without TLS again",
          .details = {"Users and rules stay, and still apply to clients that log in. At a terminal it asks first."},
          .flags = {auth_yes_flag(given->yes), auth_dry_run_flag(given->dry_run)},
          .examples = {{"sluice auth open", "undo `sluice auth require`"}},
          .run = [given, &session] { return open_broker(session, *given); }};
}

Command auth_ca_verb(Session& session) {
  auto given = std::make_shared<PostureOptions>();
  return {.name = "ca",
          .summary = "print the certificate of the broker's CA, as PEM",
          .flags = {output_flag(given->output)},
          .examples = {{"sluice auth ca >sluice-ca.pem", "for curl and for Kafka's clients"}},
          .run = [given, &session] { return print_ca(session, *given); }};
}

}  // namespace sluice::cli
