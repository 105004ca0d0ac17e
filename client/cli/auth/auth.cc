// `sluice auth`: the family, and the parts that its verbs share. The verbs have their own files.
#include "client/cli/auth/auth.h"

#include <fmt/format.h>

namespace sluice::cli {

std::vector<Flag> RightsFlags::flags() {
  using Kind = Grant::Kind;
  const auto flag = [this](Kind kind, std::string value, std::string help, Completes completes = Completes::nothing) {
    return Flag{std::string(option_of(kind)),
                std::move(value),
                std::move(help),
                &names_[static_cast<std::size_t>(kind)],
                {},
                completes};
  };
  return {flag(Kind::produce, "TOPIC", "write to the topic, and create it", Completes::topics),
          flag(Kind::consume, "TOPIC",
               "read the topic, in the groups of --group or else in the group of the same name as the user",
               Completes::topics),
          flag(Kind::group, "GROUP", "be a member of the consumer group", Completes::groups),
          flag(Kind::transactions, "ID", "run, describe and abort transactions with this transactional id"),
          flag(Kind::describe, "NAME",
               "see the topics and groups of this name and their settings, without reading records", Completes::topics),
          flag(Kind::own, "NAME",
               "do everything with the topics, groups and transactional ids of this name, and with the group of the "
               "same name as the user",
               Completes::topics),
          flag(Kind::serve, "SERVICE", "answer the service's requests, register its instances, and read its settings"),
          flag(Kind::call, "SERVICE", "send requests to the service, and look up its instances"),
          flag(Kind::configure, "SERVICE",
               "read and change the service's settings; 'application' means those of all services"),
          flag(Kind::read_keys, "KEY", "read this key of the configuration"),
          flag(Kind::write_keys, "KEY", "read and change this key of the configuration"),
          flag(Kind::pull, "REPOSITORY", "pull the repository's images from the registry"),
          flag(Kind::push, "REPOSITORY", "pull and push its images"),
          flag(Kind::own_images, "REPOSITORY", "pull, push and delete its images"),
          flag(Kind::gateway, "NAME",
               "run the gateways of this name: read their routes, own their topics and queues, and check their "
               "callers' logins"),
          {"--monitor", "", "describe the broker, its topics and its groups, without reading records", &monitor_}};
}

std::optional<Grants> RightsFlags::grants(const Session& session) const {
  Grants all;
  if (monitor_) all.push_back({Grant::Kind::monitor});
  for (std::size_t nth = 0; nth < kGrantKinds; ++nth)
    for (const std::string& name : names_[nth]) all.push_back({static_cast<Grant::Kind>(nth), name});
  for (const Grant& grant : all) {
    if (const auto sound = check_grant(grant); !sound) {
      session.misused(sound.error().message, "`sluice auth allow --help` explains the rights");
      return std::nullopt;
    }
    if (const std::string doubt = doubt_about(grant); !doubt.empty()) session.note("warning: " + doubt);
  }
  return all;
}

Argument user_argument(std::string help, Target into) {
  return {"NAME", std::move(help), into, true, Completes::users};
}

Argument who_argument(Target into, bool required) {
  return {"WHO", "NAME, User:NAME or User:ISSUER:SUBJECT for a user, Role:NAME for a role, '*' for all users", into,
          required, Completes::users};
}

Flag auth_dry_run_flag(bool& into) {
  return {"--dry-run", "", "let the broker check the change, and write nothing", &into};
}
Flag auth_yes_flag(bool& into) { return known_as("-y", {"--yes", "", "do not ask", &into}); }

std::optional<AuthTable> open_auth(Session& session) {
  session.administers = true;
  auto client = session.connect();
  if (!client) return std::nullopt;
  return AuthTable(std::move(*client), session.timeout());
}

int complain_of_auth(const Session& session, std::string_view attempt, const Error& error) {
  const std::string problem = fmt::format("{}: {}", attempt, visible(error.message));
  switch (error.code) {
    case ErrorCode::not_found: return session.complain(error.code, problem, "`sluice auth user list` shows the users");
    case ErrorCode::name_taken:
      return session.complain(error.code, problem, "choose another name, or give --if-missing to keep it");
    case ErrorCode::conflict:
      return session.complain(error.code, problem, "others keep changing it; run the command again");
    case ErrorCode::timed_out:
    case ErrorCode::connection_lost:
      return session.complain(
          error.code, problem,
          "a change may have been made; `sluice auth user describe NAME` and `sluice auth list` show it");
    default: return session.complain(attempt, error.with_message(visible(error.message)));
  }
}

std::optional<std::string> user_named(const Session& session, std::string_view typed) {
  if (typed.starts_with(broker::kUserPrefix)) typed.remove_prefix(broker::kUserPrefix.size());
  const auto legal = broker::check_user_name(typed);
  if (legal) return std::string(typed);
  session.misused(fmt::format("'{}': {}", visible(typed), legal.error().message), "name one user, for example billing");
  return std::nullopt;
}

Error no_such_user(const std::string& name) {
  return {ErrorCode::not_found, fmt::format("there is no user '{}'", name), false, 0};
}

int report_change(const Session& session, bool dry_run, std::string_view change) {
  if (dry_run) return session.done(fmt::format("dry run, nothing is written: {}\n", change));
  if (session.terminal.err) session.note(change);
  return session.done();
}

int confirm_change(const Session& session, bool dry_run, std::string_view change) {
  if (dry_run) return report_change(session, true, change);
  session.note(change);
  return kDone;
}

bool is_oneself(const AuthTable& auth, const std::string& name) {
  return auth.client().principal() == std::string(broker::kUserPrefix) + name;
}

void warn_if_without_rules(const Session& session, const std::string& role, const Rules& rules) {
  const std::string principal = std::string(broker::kRolePrefix) + role;
  if (role != broker::kAdminRole && std::ranges::find(rules, principal, &Rule::principal) == rules.end())
    session.note(
        fmt::format("warning: the role '{}' has no rules; `sluice auth allow {} RIGHTS` adds some. The callers of a "
                    "gateway need none",
                    role, principal));
}

std::string listed(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : ", ") + visible(word);
  return text;
}

Command auth_verbs(Session& session) {
  Command family;
  family.name = "auth";
  family.summary = "add users, say what they may do, and guard the broker";
  family.details = {
      "Each user has a secret, and may do only what a rule allows. The rules are Kafka's ACLs, so Kafka's tools show "
      "and "
      "change them, too. Members of the role `admin` may do everything.",
      "If no broker is named, these verbs use the socket /var/lib/sluice/admin.sock, and wait up to 5 seconds for it. "
      "Only root and the owner of the data directory can open it. Its client is an administrator without a login. "
      "--broker PATH names the socket or the data directory of another broker."};
  family.examples = {{"sudo sluice auth user create anna --admin | sluice login", "the first administrator"},
                     {"sluice auth user create billing --consume payments", "a user for a service"}};
  family.foreign = {{"login", "`sluice login` stores a connection line"},
                    {"whoami", "`sluice auth status` says who you are"}};
  family.commands = {auth_status_verb(session), auth_user_verbs(session)};
  for (Command& verb : auth_rule_verbs(session)) family.commands.push_back(std::move(verb));
  for (const auto make : {auth_role_verbs, auth_issuer_verbs, auth_limit_verb, auth_token_verbs, auth_require_verb,
                          auth_open_verb, auth_ca_verb})
    family.commands.push_back(make(session));
  return family;
}

}  // namespace sluice::cli
