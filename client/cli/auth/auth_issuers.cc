// `sluice auth issuer create`, `set` and `delete`.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <thread>

#include "client/cli/auth/auth.h"
#include "client/cli/auth/issuer_flags.h"
#include "client/cli/base/errors.h"

namespace sluice::cli {
namespace {

struct IssuerOptions {
  std::string name;
  IssuerFlags flags;
  bool yes = false, dry_run = false;
};

int complain_of_issuer(const Session& session, std::string_view verb, const std::string& name, const Error& error) {
  const std::string attempt = fmt::format("cannot {} the issuer '{}'", verb, name);
  if (error.code == ErrorCode::cancelled) return kFailed;
  if (error.code == ErrorCode::not_found || error.code == ErrorCode::timed_out ||
      error.code == ErrorCode::connection_lost)
    return session.complain(error.code, attempt + ": " + visible(error.message),
                            "`sluice auth issuer list` shows the issuers");
  return complain_of_auth(session, attempt, error);
}

/// Waits a moment for the controller's fetch, so that a wrong URL shows at once. `old_failure` is from before the change.
void warn_if_not_fetched(const Session& session, const AuthTable& auth, const std::string& name,
                         const std::string& old_failure) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(3);
  broker::IssuerKeys known;
  while (std::chrono::steady_clock::now() < until) {
    const auto rows = auth.read({broker::issuer_key(name), broker::issuer_keys_key(name)});
    if (!rows) return;
    known = rows->keys_of(name);
    if (known.failure.empty() && !known.keys.empty()) return;
    if (!known.failure.empty() && known.failure != old_failure) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  session.note(
      fmt::format("warning: the issuer is stored, but its keys were not fetched: {}. The broker keeps trying, and "
                  "`sluice auth issuer list` shows the state",
                  known.failure.empty() ? "it has not answered yet" : visible(known.failure)));
}

int write_issuer(Session& session, IssuerOptions& given, bool adds) {
  if (!is_issuer_name(session, given.name)) return kUsage;
  if (const int status = given.flags.read(session); status != kDone) return status;
  if (!adds && given.flags.is_empty()) return session.misused("no change is named", "name one, for example --logins");
  if (const auto sound = given.flags.applied_to({}); adds && !sound)
    return session.misused(sound.error().message, "`sluice auth issuer create --help` has examples");
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  const std::string key = broker::issuer_key(given.name), keys_key = broker::issuer_keys_key(given.name);
  broker::Issuer issuer;
  Rules rules;
  std::string old_failure;
  const auto plan = [&](const AuthRows& rows) -> Result<AuthWrites> {
    if (adds && rows.has(key))
      return Error{ErrorCode::name_taken, fmt::format("it exists; `sluice auth issuer set {}` changes it", given.name)};
    if (!adds && !rows.issuers.contains(given.name)) return no_such_issuer(given.name);
    const auto next = given.flags.applied_to(adds ? broker::Issuer() : rows.issuers.at(given.name));
    if (!next) return next.error();
    issuer = *next;
    rules = rows.rules;
    old_failure = rows.keys_of(given.name).failure;
    AuthWrites writes = {rows.write(key, broker::encode_row(issuer))};
    if (given.flags.keys()) writes.push_back({keys_key, broker::encode_row(*given.flags.keys())});
    return writes;
  };
  const auto written = auth->change({key, keys_key, std::string(broker::auth_key::kRules)}, plan, given.dry_run);
  if (!written && written.error().code == ErrorCode::name_taken && session.options.if_missing)
    return session.skipped(given.name);
  if (!written) return complain_of_issuer(session, adds ? "add" : "change", given.name, written.error());
  // A role without rules still has a use at a gateway.
  std::set<std::string> roles;
  for (const broker::ClaimMatch& match : issuer.roles)
    if (issuer.logins && roles.insert(match.role).second) warn_if_without_rules(session, match.role, rules);
  const auto names_tenant = [](const broker::ClaimMatch& match) { return match.claim == "tid"; };
  if (issuer.has_tenants() && std::ranges::none_of(issuer.requirements, names_tenant) &&
      !std::ranges::all_of(issuer.roles, names_tenant))
    session.note(
        "warning: anybody can create a tenant, and give its users the claims of --role. Grant roles with --role "
        "tid:TENANT=ROLE, or add an issuer with your own tenant's URL");
  if (issuer.fetches_keys() && !given.dry_run) warn_if_not_fetched(session, *auth, given.name, old_failure);
  return report_change(
      session, given.dry_run,
      fmt::format("{} accept the {} of '{}'", issuer.logins ? "the broker and gateways" : "only gateways",
                  issuer.issues_tokens() ? "tokens" : "certificates", given.name));
}

int remove_issuer(Session& session, const IssuerOptions& given) {
  if (!is_issuer_name(session, given.name)) return kUsage;
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  const std::string key = broker::issuer_key(given.name);
  const auto plan = [&](const AuthRows& rows) -> Result<AuthWrites> {
    if (!rows.has(key)) return no_such_issuer(given.name);
    const std::string question =
        fmt::format("Remove the issuer '{}' with its links and its subjects' rules, and end its logins?", given.name);
    if (!given.dry_run && !session.may_destroy(given.yes, question)) return Error{ErrorCode::cancelled};
    return AuthWrites{rows.write(key, std::nullopt)};
  };
  const auto written = auth->change({key}, plan, given.dry_run);
  if (!written && written.error().code == ErrorCode::not_found && session.options.if_exists)
    return session.skipped(given.name);
  if (!written) return complain_of_issuer(session, "remove", given.name, written.error());
  return report_change(session, given.dry_run, fmt::format("the issuer '{}' is removed", given.name));
}

Command issuer_write_verb(Session& session, bool adds, Command verb) {
  auto given = std::make_shared<IssuerOptions>();
  verb.details.emplace_back(
      "A claim may be a path, such as realm_access.roles. In --role, write \\: for a colon in the claim's name. The "
      "claims of a certificate are cn, dn, o, ou, uri and dns.");
  verb.arguments = {{"ISSUER", "1 to 128 letters, digits, '.', '_', '@', '-'", &given->name}};
  if (adds) verb.arguments.push_back({"URL", "the claim iss of its tokens, exactly", &given->flags.url, false});
  verb.flags = given->flags.flags(!adds);
  verb.flags.push_back(auth_dry_run_flag(given->dry_run));
  verb.run = [given, &session, adds] { return write_issuer(session, *given, adds); };
  return verb;
}

}  // namespace

bool is_issuer_name(const Session& session, const std::string& typed) {
  const auto legal = broker::check_issuer_name(typed);
  if (!legal)
    session.misused(fmt::format("'{}': {}", visible(typed), legal.error().message),
                    "name the issuer, for example corp");
  return legal.has_value();
}

Error no_such_issuer(const std::string& name) {
  return {ErrorCode::not_found, fmt::format("there is no issuer '{}'", name), false, 0};
}

Command auth_issuer_verbs(Session& session) {
  auto given = std::make_shared<IssuerOptions>();
  Command add{.name = "create",
              .summary = "accept the tokens of an identity provider, or the certificates of a CA",
              .details = {"The broker fetches the keys from the URL every 10 minutes. The issuer is stored even if the "
                          "first fetch fails."},
              .examples = {{"sluice auth issuer create corp https://id.example --audience sluice --logins", "tokens"},
                           {"sluice auth issuer create pki --ca ca.pem --name cn --logins", "client certificates"}}};
  Command set{.name = "set",
              .summary = "change an issuer",
              .details = {"--audience, --role and --require replace their whole lists. A change that takes something "
                          "away ends the issuer's logins, and their clients log in again."},
              .examples = {{"sluice auth issuer set k8s --keys jwks.json", "new keys"},
                           {"sluice auth issuer set corp --unset logins", "only gateways accept it"}}};
  Command remove{.name = "delete",
                 .summary = "remove an issuer with its links and its subjects' rules",
                 .arguments = {{"ISSUER", "the issuer", &given->name}},
                 .flags = {auth_dry_run_flag(given->dry_run), auth_yes_flag(given->yes)},
                 .examples = {{"sluice auth issuer delete corp", "asks first"}},
                 .run = [given, &session] { return remove_issuer(session, *given); }};
  return {.name = "issuer",
          .summary = "accept outside tokens and client certificates",
          .details =
              {"A subject of an issuer is the principal User:ISSUER:SUBJECT. It has its own rules, and the roles of "
               "--role. The rules of '*' do not apply to it. `sluice auth user link` makes it log in as a local user."},
          .commands = {issuer_write_verb(session, true, std::move(add)), auth_issuer_list_verb(session),
                       issuer_write_verb(session, false, std::move(set)), std::move(remove),
                       auth_issuer_test_verb(session)},
          .also = {"issuers"}};
}

}  // namespace sluice::cli
