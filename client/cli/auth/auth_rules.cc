// `sluice auth allow`, `deny`, `forget` and `list`.
#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/auth/auth.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/owners/hand_changes.h"
#include "protocol/base/utf8.h"

namespace sluice::cli {
namespace {

enum class RuleChange : std::uint8_t { allow, deny, forget };

struct RuleOptions {
  std::optional<std::string> who;
  RightsFlags rights;
  std::string output = "table";
  bool denied = false, dry_run = false;
};

/// The rules by principal; those that allow come first.
std::map<std::pair<std::string, bool>, Rules> by_principal(const Rules& rules) {
  std::map<std::pair<std::string, bool>, Rules> groups;
  for (const Rule& rule : rules) groups[{rule.principal, rule.deny}].insert(rule);
  return groups;
}

std::vector<std::string> rights_in_words(const Rules& rules) {
  const RightsSummary summary = summarise(rules);
  std::vector<std::string> words;
  for (const Grant& grant : summary.grants) words.push_back(grant_text(grant));
  for (const Rule& rule : summary.others) words.push_back(rule_text(rule));
  return words;
}

std::optional<std::string> user_in(const std::string& principal) {
  if (!principal.starts_with(broker::kUserPrefix) || principal == broker::kEveryUser ||
      principal == broker::kAnonymous || broker::subject_in(principal))
    return std::nullopt;
  return principal.substr(broker::kUserPrefix.size());
}

/// The same as principal_of(), for rules that exist. These may have a name that no user can have.
Result<std::string> stored_principal_of(const std::string& who) {
  if (matches_nobody(who) && is_printable(who)) return who;
  return principal_of(who);
}

bool has_holders(const AuthRows& rows, const std::string& role) {
  return rows.members.contains(role) || std::ranges::any_of(rows.issuers, [&](const auto& one) {
           return std::ranges::count(one.second.roles, role, &broker::ClaimMatch::role) > 0;
         });
}

/// Says why the rules may not do what the administrator expects.
std::vector<std::string> doubts_about(const AuthRows& rows, const std::string& principal, const Grants& grants,
                                      RuleChange change) {
  std::vector<std::string> doubts;
  const auto names = [&](Grant::Kind kind) { return std::ranges::find(grants, kind, &Grant::kind) != grants.end(); };
  const auto user = user_in(principal);
  if (user && !rows.users.contains(*user))
    doubts.push_back(fmt::format("there is no user '{}'; the rules apply if one is added", *user));
  if (principal.starts_with(broker::kRolePrefix))
    if (const std::string role = principal.substr(broker::kRolePrefix.size()); !has_holders(rows, role))
      doubts.push_back(fmt::format("the role '{}' has no users; `sluice auth role add {} NAME` adds one", role, role));
  if (const auto subject = broker::subject_in(principal)) {
    if (!rows.has(broker::issuer_key(subject->issuer)))
      doubts.push_back(fmt::format("there is no issuer '{}'; the rules apply if one is added", subject->issuer));
    if (rows.has(broker::link_key(subject->issuer, subject->subject)))
      doubts.emplace_back("the subject is linked to a user, so only that user's rules apply");
  }
  const bool administrator = user ? rows.has(broker::role_key(broker::kAdminRole, *user)) : principal == "Role:admin";
  if (administrator) doubts.push_back(fmt::format("{} may do everything, whatever the rules say", principal));
  if (change == RuleChange::allow && principal == broker::kEveryUser && names(Grant::Kind::consume) &&
      !names(Grant::Kind::group))
    doubts.emplace_back("'*' has no group of its own; consumers in a group also need --group");
  if (change == RuleChange::deny && names(Grant::Kind::consume) && names(Grant::Kind::group))
    doubts.emplace_back("with --consume, only the topic is denied; --group alone denies the group");
  return doubts;
}

int change_rules(Session& session, const RuleOptions& given, RuleChange change) {
  const std::string who = given.who.value_or("");
  const auto principal = change == RuleChange::forget ? stored_principal_of(who) : principal_of(who);
  if (!principal) return session.misused(principal.error().message, "name a user, for example billing");
  const auto grants = given.rights.grants(session);
  if (!grants) return kUsage;
  if (grants->empty()) return session.misused("no right is named", "name one, for example --consume TOPIC");
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  std::vector<std::string> prefixes = {std::string(broker::auth_key::kRules), std::string(broker::auth_key::kIssuers)},
                           doubts;
  if (const auto subject = broker::subject_in(*principal))
    prefixes.push_back(broker::link_key(subject->issuer, subject->subject));
  if (const auto user = user_in(*principal))
    prefixes.insert(prefixes.end(), {broker::user_key(*user), broker::role_key(broker::kAdminRole, *user)});
  if (principal->starts_with(broker::kRolePrefix))
    prefixes.push_back(broker::role_key(principal->substr(broker::kRolePrefix.size()), ""));
  Rules changed;
  const auto plan = [&](const AuthRows& rows) -> Result<AuthWrites> {
    const bool forgets = change == RuleChange::forget;
    changed = forgets                      ? rules_to_forget(*principal, *grants, rows.rules, given.denied)
              : change == RuleChange::deny ? rules_to_deny(*principal, *grants)
                                           : rules_to_allow(*principal, *grants);
    if (!forgets) doubts = doubts_about(rows, *principal, *grants, change);
    if (change == RuleChange::allow)
      for (const Rule& deny : rules_to_forget(*principal, *grants, rows.rules, true))
        doubts.push_back(
            fmt::format("a rule still denies {}; `sluice auth forget --denied` removes it", rule_text(deny)));
    // Rules that exist are written, too. The broker then says whether the caller may change them.
    AuthWrites writes;
    for (const Rule& rule : changed)
      writes.push_back(
          rows.write(broker::rule_key(rule), forgets ? std::nullopt : std::optional(broker::encode_row(rule))));
    return writes;
  };
  const auto written = auth->change(prefixes, plan, given.dry_run);
  if (!written) return complain_of_auth(session, "cannot change the rules", written.error());
  for (const std::string& doubt : doubts) session.note("warning: " + doubt);
  if (changed.empty()) {
    session.note(fmt::format("warning: {} has no such rule of its own; `sluice auth list WHO` shows all that apply",
                             *principal));
    return kDone;
  }
  warn_if_applied(session, auth->client().admin(), {*principal});
  std::vector<std::string> parts;
  for (const auto& [whose, rules] : by_principal(changed))
    parts.push_back(fmt::format("{} is {}{} {}", whose.first, change == RuleChange::forget ? "no longer " : "",
                                whose.second ? "denied" : "allowed", listed(rights_in_words(rules))));
  return report_change(session, given.dry_run, listed(parts));
}

int list_rules(Session& session, const RuleOptions& given) {
  const auto principal = stored_principal_of(given.who.value_or("*"));
  if (!principal) return session.misused(principal.error().message, "name a user, for example billing");
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  std::vector<std::string> prefixes = {std::string(broker::auth_key::kRules), std::string(broker::auth_key::kRoles)};
  const auto user = user_in(*principal);
  if (user) prefixes.push_back(broker::user_key(*user));
  const auto rows = auth->read(prefixes);
  if (!rows) return complain_of_auth(session, "cannot list the rules", rows.error());
  if (user && !rows->users.contains(*user)) session.note(fmt::format("warning: there is no user '{}'", *user));
  if (user && rows->has(broker::role_key(broker::kAdminRole, *user)))
    session.note(fmt::format("{} is an administrator, and may do everything", *user));
  if (broker::subject_in(*principal))
    session.note("a subject also has the rules of the roles that its issuer gives it");
  const Rules rules = given.who ? rules_applying_to(*rows, *principal) : rows->rules;
  if (given.output == "json") return session.print(config_json(rules_json(rules)));
  if (!rules.empty()) return session.print(rules_table(session, rules));
  if (session.terminal.err) session.note("there is no rule; `sluice auth allow WHO RIGHTS` adds one");
  return kDone;
}

Command rule_change_verb(Session& session, RuleChange change, Command verb) {
  auto given = std::make_shared<RuleOptions>();
  verb.details.emplace_back(
      "Each option may be repeated. A name that ends in > means all names that begin with the rest, so 'shop.>' covers "
      "shop.orders, and '>' covers every name. Put such names in quotes. The change takes effect at once.");
  verb.arguments = {who_argument(&given->who)};
  verb.flags = given->rights.flags();
  if (change == RuleChange::forget)
    verb.flags.push_back({"--denied", "", "remove only the rules that deny", &given->denied});
  verb.flags.push_back(auth_dry_run_flag(given->dry_run));
  verb.run = [given, &session, change] { return change_rules(session, *given, change); };
  return verb;
}

Command rule_list_verb(Session& session) {
  auto given = std::make_shared<RuleOptions>();
  Command verb;
  verb.name = "list";
  verb.summary = "list the rules, or all that apply to somebody";
  verb.details = {
      "Rules appear as the options of `sluice auth allow` where these fit, and otherwise as single operations. A user "
      "also has the rules of its roles, and those of User:*."};
  verb.arguments = {who_argument(&given->who, false)};
  verb.flags = {output_flag(given->output)};
  verb.examples = {{"sluice auth list billing", "what billing may do"}};
  verb.run = [given, &session] { return list_rules(session, *given); };
  return verb;
}

}  // namespace

bool matches_nobody(const std::string& principal) {
  return principal.starts_with(broker::kUserPrefix) && principal != broker::kEveryUser &&
         !broker::subject_in(principal) && !broker::check_user_name(principal.substr(broker::kUserPrefix.size()));
}

Rules rules_applying_to(const AuthRows& rows, const std::string& principal) {
  std::set<std::string> principals = {principal};
  if (principal.starts_with(broker::kUserPrefix) && !broker::subject_in(principal))
    principals.emplace(broker::kEveryUser);
  if (const auto user = user_in(principal))
    for (const std::string& role : rows.roles_of(*user)) principals.insert(std::string(broker::kRolePrefix) + role);
  Rules rules = rows.rules;
  std::erase_if(rules, [&](const Rule& rule) { return !principals.contains(rule.principal); });
  return rules;
}

std::string rules_table(const Session& session, const Rules& rules) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [whose, own] : by_principal(rules))
    for (const std::string& right : rights_in_words(own))
      rows.push_back({visible(whose.first), whose.second ? "deny" : "allow",
                      matches_nobody(whose.first) ? right + "  (matches nobody: no user can have this name)" : right});
  return table({{"WHO"}, {"EFFECT"}, {"RIGHT"}}, std::move(rows), session.terminal.colour_out);
}

nlohmann::ordered_json rules_json(const Rules& rules) {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const auto& [whose, own] : by_principal(rules)) {
    nlohmann::ordered_json each = nlohmann::ordered_json::array();
    for (const Rule& rule : own)
      each.push_back({{"resource", broker::resource_name(rule.resource)},
                      {"name", rule.name},
                      {"prefixed", rule.prefixed},
                      {"operation", broker::operation_name(rule.operation)}});
    all.push_back({{"principal", whose.first},
                   {"effect", whose.second ? "deny" : "allow"},
                   {"rights", rights_in_words(own)},
                   {"rules", std::move(each)}});
    if (matches_nobody(whose.first)) all.back()["matches_nobody"] = true;
  }
  return all;
}

std::vector<Command> auth_rule_verbs(Session& session) {
  Command allow{.name = "allow",
                .summary = "give rights to a user, a role or everybody",
                .examples = {{"sluice auth allow billing --consume refunds", "one more topic"},
                             {"sluice auth allow Role:shop --own 'shop.>'", "a prefix for a team"}},
                .also = {"grant"}};
  Command deny{.name = "deny",
               .summary = "forbid something, whatever other rules allow",
               .details = {"A deny applies only to what its option names. It leaves out the group of --consume, the "
                           "user's group of --own, and the settings of --serve. A deny of --push still permits pulls, "
                           "and one of --own-images forbids only deletions."},
               .examples = {{"sluice auth deny web --consume shop.payments", "an exception from 'shop.>'"}}};
  Command forget{
      .name = "forget",
      .summary = "remove the rules that allow or deny these rights",
      .details = {"Name the rights as `sluice auth list` shows them. The user's own group stays while the user "
                  "consumes another topic."},
      .examples = {{"sluice auth forget billing --consume refunds", "take a right back"},
                   {"sluice auth forget web --denied --consume shop.payments", "end an exception"}},
      .also = {"revoke"}};
  return {rule_change_verb(session, RuleChange::allow, std::move(allow)),
          rule_change_verb(session, RuleChange::deny, std::move(deny)),
          rule_change_verb(session, RuleChange::forget, std::move(forget)), rule_list_verb(session)};
}

}  // namespace sluice::cli
