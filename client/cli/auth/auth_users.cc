// `sluice auth user`, except the verbs that make secrets, and `sluice auth token`.
#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/auth/auth.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"

namespace sluice::cli {
namespace {

struct UserOptions {
  std::string name, output = "table";
  std::optional<std::string> audience;
  bool yes = false, dry_run = false;
};

std::vector<AuthRows::Secret> secrets_of(const AuthRows& rows, const std::string& name) {
  const auto found = rows.secrets.find(name);
  return found == rows.secrets.end() ? std::vector<AuthRows::Secret>() : found->second;
}

std::string secrets_text(const AuthRows& rows, const std::string& name) {
  std::size_t lasting = 0;
  std::vector<std::string> parts;
  for (const AuthRows::Secret& secret : secrets_of(rows, name)) {
    if (secret.expires_ms == 0) ++lasting;
    if (secret.expires_ms > wall_ms()) parts.push_back("an old one until " + moment_text(secret.expires_ms));
  }
  if (lasting != 0 || parts.empty()) parts.insert(parts.begin(), lasting == 0 ? "none" : count_text(lasting));
  return listed(parts);
}

nlohmann::ordered_json user_json(const AuthRows& rows, const std::string& name) {
  const broker::User& user = rows.users.at(name);
  nlohmann::ordered_json secrets = nlohmann::ordered_json::array();
  for (const AuthRows::Secret& secret : secrets_of(rows, name))
    secrets.push_back({{"expires_ms", secret.expires_ms == 0 ? nlohmann::ordered_json()
                                                             : nlohmann::ordered_json(secret.expires_ms)}});
  return {{"name", name},
          {"enabled", user.enabled},
          {"comment", user.comment},
          {"created_ms", user.created_ms},
          {"roles", rows.roles_of(name)},
          {"secrets", std::move(secrets)}};
}

int list_users(Session& session, const UserOptions& given) {
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  using namespace broker::auth_key;
  const auto rows = auth->read({std::string(kUsers), std::string(kRoles), std::string(kUserSecrets)});
  if (!rows) return complain_of_auth(session, "cannot list the users", rows.error());
  if (given.output == "json") {
    nlohmann::ordered_json all = nlohmann::ordered_json::array();
    for (const auto& [name, user] : rows->users) all.push_back(user_json(*rows, name));
    return session.print(config_json(all));
  }
  std::vector<std::vector<std::string>> lines;
  for (const auto& [name, user] : rows->users)
    lines.push_back({name, user.enabled ? "enabled" : "disabled", listed(rows->roles_of(name)),
                     secrets_text(*rows, name), visible(user.comment)});
  if (!lines.empty())
    return session.print(table({{"NAME"}, {"STATE"}, {"ROLES"}, {"SECRETS"}, {"COMMENT"}}, std::move(lines),
                               session.terminal.colour_out));
  if (session.terminal.err) session.note("there is none; `sluice auth user create NAME` adds one");
  return kDone;
}

int show_user(Session& session, const UserOptions& given) {
  const auto name = user_named(session, given.name);
  if (!name) return kUsage;
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  using namespace broker::auth_key;
  const auto rows = auth->read({broker::user_key(*name), fmt::format("{}{}/", kUserSecrets, *name), std::string(kRoles),
                                std::string(kRules), std::string(kLimits), std::string(kLinks)});
  if (!rows || !rows->users.contains(*name))
    return complain_of_auth(session, "cannot show the user", rows ? no_such_user(*name) : rows.error());
  const Rules rules = rules_applying_to(*rows, std::string(broker::kUserPrefix) + *name);
  const auto limits_named = [&](const std::string& whose) {
    return rows->limits.contains(whose) ? rows->limits.at(whose) : broker::UserLimits();
  };
  const broker::UserLimits own = limits_named(*name);
  const broker::UserLimits limits = own.completed_by(limits_named(std::string(broker::kEveryName)),
                                                     rows->has(broker::role_key(broker::kAdminRole, *name)));
  if (given.output == "json") {
    nlohmann::ordered_json told = user_json(*rows, *name);
    told["limits"] = limits_json(limits);
    told["own_limits"] = limits_json(own);
    told["links"] = nlohmann::ordered_json::array();
    for (const AuthRows::Link& link : rows->links)
      if (link.user == *name) told["links"].push_back({{"issuer", link.issuer}, {"subject", link.subject}});
    told["rules"] = rules_json(rules);
    return session.print(config_json(told));
  }
  const broker::User& user = rows->users.at(*name);
  const std::string roles = listed(rows->roles_of(*name));
  std::string text = fmt::format("user     {}\nstate    {}\ncreated  {}\nroles    {}\nsecrets  {}\nlimits   {}\n",
                                 *name, user.enabled ? "enabled" : "disabled", moment_text(user.created_ms),
                                 roles.empty() ? "none" : roles, secrets_text(*rows, *name), limits_line(limits, own));
  for (const AuthRows::Link& link : rows->links)
    if (link.user == *name) text += fmt::format("link     {} {}\n", link.issuer, link.subject);
  if (!user.comment.empty()) text += fmt::format("comment  {}\n", visible(user.comment));
  return session.print(text + (rules.empty() ? "rules    none\n" : "\n" + rules_table(session, rules)));
}

/// The broker closes the connection of a login that has ended, before it answers. A refused login shows that it has.
bool login_has_ended(Session& session) {
  const auto broker = session.choose_broker();
  if (!broker) return false;
  const auto client = session.connect_to(*broker, "sluice", {}, false);
  return !client && client.error().code == ErrorCode::unauthenticated;
}

/// `edit` returns the user's new row; nothing removes the user. `outcome` has {} for the name.
int edit_user(Session& session, const UserOptions& given, std::string_view outcome,
              const std::function<std::optional<broker::User>(broker::User)>& edit) {
  const auto name = user_named(session, given.name);
  if (!name) return kUsage;
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  const bool oneself = is_oneself(*auth, *name);
  bool sent = false;
  const auto plan = [&](const AuthRows& rows) -> Result<AuthWrites> {
    if (!rows.users.contains(*name)) return no_such_user(*name);
    const auto user = edit(rows.users.at(*name));
    std::string question;
    if (!user) question = fmt::format("Remove the user '{}' with its secrets, roles, rules and limits?", *name);
    if (user && !user->enabled && oneself) question = fmt::format("Disable the user '{}'?", *name);
    if (!question.empty() && oneself) question += " That is you, and your login ends.";
    if (!question.empty() && !given.dry_run && !session.may_destroy(given.yes, question))
      return Error{ErrorCode::cancelled};
    sent = !given.dry_run;
    return AuthWrites{
        rows.write(broker::user_key(*name), user ? std::optional(broker::encode_row(*user)) : std::nullopt)};
  };
  const auto written = auth->change({broker::user_key(*name)}, plan, given.dry_run);
  if (written || (oneself && sent && written.error().code == ErrorCode::connection_lost && login_has_ended(session)))
    return (oneself ? confirm_change : report_change)(session, given.dry_run,
                                                      fmt::format(fmt::runtime(outcome), *name));
  if (written.error().code == ErrorCode::not_found && session.options.if_exists) return session.skipped(*name);
  if (written.error().code == ErrorCode::cancelled) return kFailed;
  return complain_of_auth(session, fmt::format("cannot change the user '{}'", *name), written.error());
}

int disable_user(Session& session, const UserOptions& given) {
  return edit_user(session, given, "'{}' is disabled", [](broker::User user) { return user.enabled = false, user; });
}
int enable_user(Session& session, const UserOptions& given) {
  return edit_user(session, given, "'{}' is enabled", [](broker::User user) { return user.enabled = true, user; });
}
int remove_user(Session& session, const UserOptions& given) {
  return edit_user(session, given, "'{}' is removed", [](const broker::User&) { return std::nullopt; });
}
int revoke_tokens(Session& session, const UserOptions& given) {
  return edit_user(session, given, "the tokens of '{}' are void",
                   [](broker::User user) { return user.revoke_tokens = true, user; });
}

int print_token(Session& session, const UserOptions& given) {
  if (given.audience && given.audience->empty())
    return session.misused("--for is empty", "name a service, or leave the flag out");
  // The client of the admin socket is no user, so this verb does not look for the socket.
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto token = client->token(given.audience.value_or(""), session.timeout()).get();
  if (!token) return complain_of_auth(session, "cannot get a token", token.error());
  return session.print(given.output == "json" ? config_json({{"token", *token}}) : *token + "\n");
}

enum class UserFlags : std::uint8_t { lists, shows, changes, asks };

Command user_verb(Session& session, int (*act)(Session&, const UserOptions&), UserFlags flags, Command verb) {
  auto given = std::make_shared<UserOptions>();
  if (flags != UserFlags::lists) verb.arguments = {user_argument("the user", &given->name)};
  verb.flags = {flags <= UserFlags::shows ? output_flag(given->output) : auth_dry_run_flag(given->dry_run)};
  if (flags == UserFlags::asks) verb.flags.push_back(auth_yes_flag(given->yes));
  verb.run = [given, &session, act] { return act(session, *given); };
  return verb;
}

}  // namespace

Command auth_user_verbs(Session& session) {
  Command family;
  family.name = "user";
  family.also = {"users"};
  family.summary = "add, list, disable and remove users, and rotate their secrets";
  family.commands = {
      auth_user_add_verb(session),
      user_verb(
          session, list_users, UserFlags::lists,
          {.name = "list", .summary = "list the users", .examples = {{"sluice auth user list", "who can log in"}}}),
      user_verb(session, show_user, UserFlags::shows,
                {.name = "describe",
                 .summary = "show a user's roles, limits and rules",
                 .examples = {{"sluice auth user describe billing", "everything but the secret"}}}),
      auth_user_rotate_verb(session),
      user_verb(session, disable_user, UserFlags::asks,
                {.name = "disable",
                 .summary = "refuse a user's logins, and close its connections",
                 .examples = {{"sluice auth user disable billing", "its secrets and rules stay"}}}),
      user_verb(session, enable_user, UserFlags::changes,
                {.name = "enable",
                 .summary = "let a disabled user log in again",
                 .examples = {{"sluice auth user enable billing", "with the same secret"}}}),
      user_verb(session, remove_user, UserFlags::asks,
                {.name = "delete",
                 .summary = "remove a user with its secrets, roles, rules and limits",
                 .examples = {{"sluice auth user delete billing", "asks first"}}})};
  for (Command& verb : auth_link_verbs(session)) family.commands.push_back(std::move(verb));
  return family;
}

Command auth_token_verbs(Session& session) {
  auto given = std::make_shared<UserOptions>();
  Command verb;
  verb.name = "token";
  verb.summary = "print a token that proves who you are, or revoke a user's tokens";
  verb.details = {
      "A token is valid for 15 minutes. Without --for, it logs in at this broker in place of the secret. The client of "
      "the admin socket is no user, and gets no token."};
  verb.flags = {{"--for", "SERVICE", "the token is for this service, which you may call", &given->audience},
                output_flag(given->output)};
  verb.examples = {{"sluice auth token --for payments", "for a call that bypasses the broker"}};
  verb.commands = {
      user_verb(session, revoke_tokens, UserFlags::changes,
                {.name = "revoke",
                 .summary = "make all tokens void that a user has got so far",
                 .examples = {{"sluice auth token revoke billing", "connections with such a token are closed"}}})};
  verb.run = [given, &session] { return print_token(session, *given); };
  return verb;
}

}  // namespace sluice::cli
