// `sluice auth user link` and `unlink`: the subjects of outside issuers that log in as local users.
#include <fmt/format.h>

#include <memory>

#include "client/cli/auth/auth.h"
#include "client/cli/base/errors.h"

namespace sluice::cli {
namespace {

struct LinkOptions {
  std::string user, issuer, subject;
  bool dry_run = false;
};

Result<AuthWrites> plan_link(const AuthRows& rows, const LinkOptions& given, const std::string& user, bool links) {
  if (!rows.users.contains(user)) return no_such_user(user);
  if (!rows.issuers.contains(given.issuer)) return no_such_issuer(given.issuer);
  for (const AuthRows::Link& link : rows.links)
    if (link.subject == given.subject && link.user != user)
      return invalid_argument(fmt::format(
          "the subject logs in as '{0}'; `sluice auth user unlink {0} ISSUER SUBJECT` ends that", link.user));
  const std::string key = broker::link_key(given.issuer, given.subject);
  // A misspelt subject must not look like a revocation.
  if (!links && !rows.has(key)) return Error{ErrorCode::not_found, "the subject has no link", false, 0};
  return AuthWrites{
      rows.write(key, links ? std::optional(broker::encode_row(broker::SubjectLink{user})) : std::nullopt)};
}

int change_link(Session& session, const LinkOptions& given, bool links) {
  const auto user = user_named(session, given.user);
  if (!user || !is_issuer_name(session, given.issuer)) return kUsage;
  if (const auto legal = broker::check_subject_name(given.subject); !legal)
    return session.misused(fmt::format("'{}': {}", visible(given.subject), legal.error().message),
                           "`sluice auth issuer test` shows the subject of a credential");
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  const auto written = auth->change(
      {broker::user_key(*user), broker::issuer_key(given.issuer), broker::link_key(given.issuer, given.subject)},
      [&](const AuthRows& rows) { return plan_link(rows, given, *user, links); }, given.dry_run);
  if (!written && written.error().code == ErrorCode::not_found)
    return session.complain(
        written.error().code, "cannot change the link: " + visible(written.error().message),
        "`sluice auth user list` shows the users, and `sluice auth issuer list` the issuers and links");
  if (!written) return complain_of_auth(session, "cannot change the link", written.error());
  return report_change(
      session, given.dry_run,
      fmt::format("'{}' of {} {}logs in as '{}'", given.subject, given.issuer, links ? "" : "no longer ", *user));
}

Command link_verb(Session& session, bool links, Command verb) {
  auto given = std::make_shared<LinkOptions>();
  verb.arguments = {user_argument("the local user", &given->user),
                    {"ISSUER", "the issuer", &given->issuer},
                    {"SUBJECT", "the subject, as `sluice auth issuer test` shows it", &given->subject}};
  verb.flags = {auth_dry_run_flag(given->dry_run)};
  verb.run = [given, &session, links] { return change_link(session, *given, links); };
  return verb;
}

}  // namespace

std::vector<Command> auth_link_verbs(Session& session) {
  Command link{.name = "link",
               .summary = "let the subject of an outside issuer log in as a user",
               .details = {"The subject then has the user's rules, roles and limits, and none of its own. It also gets "
                           "Sluice's tokens and the console. A link to a disabled user stops the subject."},
               .examples = {{"sluice auth user link billing k8s system:serviceaccount:shop:billing", "a pod"}}};
  Command unlink{.name = "unlink",
                 .summary = "remove such a link, and revoke the user's tokens",
                 .details = {"The subject's connections end. It can still log in as User:ISSUER:SUBJECT."},
                 .examples = {{"sluice auth user unlink anna corp anna@example.com", "her secret stays valid"}}};
  return {link_verb(session, true, std::move(link)), link_verb(session, false, std::move(unlink))};
}

}  // namespace sluice::cli
