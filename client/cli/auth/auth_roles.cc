// `sluice auth role`: the users of roles. A role exists while it has members or rules.
#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/auth/auth.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/owners/hand_changes.h"

namespace sluice::cli {
namespace {

struct RoleOptions {
  std::string role, output = "table";
  std::vector<std::string> users;
  bool yes = false, dry_run = false;
};

int change_role(Session& session, const RoleOptions& given, bool adds) {
  const std::string role =
      given.role.substr(given.role.starts_with(broker::kRolePrefix) ? broker::kRolePrefix.size() : 0);
  if (const auto legal = broker::check_role_name(role); !legal)
    return session.misused(fmt::format("'{}': {}", visible(role), legal.error().message),
                           "name the role first, and then its users");
  std::set<std::string> names;
  for (const std::string& typed : given.users) {
    const auto name = user_named(session, typed);
    if (!name) return kUsage;
    names.insert(*name);
  }
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  std::vector<std::string> strangers;
  Rules rules;
  bool resigns = false;
  const auto plan = [&](const AuthRows& rows) -> Result<AuthWrites> {
    AuthWrites writes;
    strangers.clear();
    rules = rows.rules;
    for (const std::string& name : names) {
      if (!rows.users.contains(name) && !session.options.if_exists) return no_such_user(name);
      const std::string key = broker::role_key(role, name);
      resigns |= !adds && role == broker::kAdminRole && rows.has(key) && is_oneself(*auth, name);
      if (adds || rows.has(key))
        writes.push_back(rows.write(key, adds ? std::optional(std::string(broker::kRoleValue)) : std::nullopt));
      else
        strangers.push_back(name);
    }
    if (resigns && !given.dry_run &&
        !session.may_destroy(given.yes, "Give up your own role 'admin'? Only another administrator can give it back."))
      return Error{ErrorCode::cancelled};
    return writes;
  };
  std::vector<std::string> prefixes = {std::string(broker::auth_key::kUsers), broker::role_key(role, "")};
  if (adds) prefixes.emplace_back(broker::auth_key::kRules);
  const auto written = auth->change(prefixes, plan, given.dry_run);
  if (!written && written.error().code == ErrorCode::cancelled) return kFailed;
  if (!written) return complain_of_auth(session, fmt::format("cannot change the role '{}'", role), written.error());
  if (session.options.if_exists)
    for (const std::string& name : strangers) session.skipped(name);
  else if (!strangers.empty())
    session.note(fmt::format("warning: not in the role '{}': {}", role, listed(strangers)));
  if (adds) warn_if_without_rules(session, role, rules);
  if (*written == 0) return kDone;
  std::vector<std::string> principals;
  for (const std::string& name : names) principals.push_back(std::string(broker::kUserPrefix) + name);
  warn_if_applied(session, auth->client().admin(), principals);
  return (resigns ? confirm_change : report_change)(
      session, given.dry_run,
      fmt::format("the role '{}' {} {}", role, adds ? "has" : "no longer has", listed({names.begin(), names.end()})));
}

int list_roles(Session& session, const RoleOptions& given) {
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  auto rows = auth->read({std::string(broker::auth_key::kRoles), std::string(broker::auth_key::kRules)});
  if (!rows) return complain_of_auth(session, "cannot list the roles", rows.error());
  rows->members.try_emplace(std::string(broker::kAdminRole));
  for (const Rule& rule : rows->rules)
    if (rule.principal.starts_with(broker::kRolePrefix))
      rows->members.try_emplace(rule.principal.substr(broker::kRolePrefix.size()));
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  std::vector<std::vector<std::string>> lines;
  for (const auto& [role, names] : rows->members) {
    all.push_back({{"name", role}, {"users", names}});
    lines.push_back({visible(role), listed({names.begin(), names.end()})});
  }
  return session.print(given.output == "json"
                           ? config_json(all)
                           : table({{"ROLE"}, {"USERS"}}, std::move(lines), session.terminal.colour_out));
}

Command role_change_verb(Session& session, bool adds, Command verb) {
  auto given = std::make_shared<RoleOptions>();
  verb.arguments = {{"ROLE", "1 to 128 letters, digits, '.', '_', '@', '-'", &given->role},
                    user_argument("the users", &given->users)};
  verb.flags = {auth_dry_run_flag(given->dry_run)};
  if (!adds) verb.flags.push_back(auth_yes_flag(given->yes));
  verb.run = [given, &session, adds] { return change_role(session, *given, adds); };
  return verb;
}

}  // namespace

Command auth_role_verbs(Session& session) {
  auto given = std::make_shared<RoleOptions>();
  Command family;
  family.name = "role";
  family.also = {"roles"};
  family.summary = "give users a role, or take it from them";
  family.details = {
      "A user has the rights of its roles. `sluice auth allow Role:NAME` gives rights to a role. The role `admin` is "
      "built in, and may do everything."};
  family.commands = {role_change_verb(session, true,
                                      {.name = "add",
                                       .summary = "give users a role",
                                       .examples = {{"sluice auth role add admin anna ben", "two administrators"}}}),
                     role_change_verb(session, false,
                                      {.name = "remove",
                                       .summary = "take a role from users",
                                       .examples = {{"sluice auth role remove shop ben", "ben has left the team"}}}),
                     {.name = "list",
                      .summary = "list the roles with their users",
                      .flags = {output_flag(given->output)},
                      .examples = {{"sluice auth role list", "who the administrators are"}},
                      .run = [given, &session] { return list_roles(session, *given); }}};
  return family;
}

}  // namespace sluice::cli
