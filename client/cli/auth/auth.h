// `sluice auth`: the parts that its verbs share.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "client/cli/auth/auth_table.h"
#include "client/cli/verbs.h"

namespace sluice::cli {

/// The flags for RIGHTS.
class RightsFlags {
 public:
  std::vector<Flag> flags();
  /// If a name is wrong, it reports the reason and returns nothing.
  std::optional<Grants> grants(const Session& session) const;

 private:
  std::array<std::vector<std::string>, kGrantKinds> names_;
  bool monitor_ = false;
};

Argument user_argument(std::string help, Target into);
Argument who_argument(Target into, bool required = true);
Flag auth_dry_run_flag(bool& into);
Flag auth_yes_flag(bool& into);

/// Connects as an administrator does: through the admin socket, unless a broker is named.
std::optional<AuthTable> open_auth(Session& session);
/// Reports an error of a call for access. Returns kFailed.
int complain_of_auth(const Session& session, std::string_view attempt, const Error& error);
/// Reads NAME or User:NAME. If that is no user's name, it reports the reason and returns nothing.
std::optional<std::string> user_named(const Session& session, std::string_view typed);
Error no_such_user(const std::string& name);
/// Gives the user the salts that it lacks, and returns the row of a secret with these salts.
std::string secret_row(broker::User& user, const std::string& secret, bool is_password);
/// If that is no issuer's name, it reports the reason.
bool is_issuer_name(const Session& session, const std::string& typed);
Error no_such_issuer(const std::string& name);
/// Reports a change that was made, or that a dry run would have made. Returns the exit status.
int report_change(const Session& session, bool dry_run, std::string_view change);
/// The same for a change that is confirmed even without a terminal.
int confirm_change(const Session& session, bool dry_run, std::string_view change);
/// Whether the command has logged in as this user.
bool is_oneself(const AuthTable& auth, const std::string& name);
void warn_if_without_rules(const Session& session, const std::string& role, const Rules& rules);

/// Whether no user can ever have this principal. Kafka's tools can store rules for the subjects of certificates.
bool matches_nobody(const std::string& principal);
/// The rules of some principals, as a table and as JSON.
std::string rules_table(const Session& session, const Rules& rules);
nlohmann::ordered_json rules_json(const Rules& rules);
/// The rules that apply to a principal: its own, those of its roles, and those of all users.
Rules rules_applying_to(const AuthRows& rows, const std::string& principal);
/// The issuers with the failures of their fetches, as a table and as JSON.
std::string issuers_table(const Session& session, const AuthRows& rows);
nlohmann::ordered_json issuers_json(const AuthRows& rows);
inline constexpr double kMostRate = 0x1p50;
/// Reads `500`, `10MiB`, `1.5GB/s` or `none` into `rate`. Returns whether the text is one of these.
bool parse_rate(std::string_view text, std::optional<double>& rate);
/// `10.0 MiB/s`, or `none`.
std::string rate_text(std::optional<double> bytes_a_second);
/// Reads a whole number from 1 on, or `none`, into `limits`. Returns whether the text is one of these.
bool parse_amount(std::string_view text, const broker::AmountLimit& amount, broker::UserLimits& limits);
/// `produce 1.0 MiB/s, fetch none, connections 50`. It marks the limits that are not among `own` as defaults.
std::string limits_line(const broker::UserLimits& limits, const broker::UserLimits& own);
nlohmann::ordered_json limits_json(const broker::UserLimits& limits);
/// Separates the words by commas.
std::string listed(const std::vector<std::string>& words);

Command auth_status_verb(Session& session);
Command auth_require_verb(Session& session);
Command auth_open_verb(Session& session);
Command auth_ca_verb(Session& session);
Command auth_user_verbs(Session& session);
Command auth_user_add_verb(Session& session);
Command auth_user_rotate_verb(Session& session);
std::vector<Command> auth_rule_verbs(Session& session);
std::vector<Command> auth_link_verbs(Session& session);
Command auth_issuer_verbs(Session& session);
Command auth_issuer_list_verb(Session& session);
Command auth_issuer_test_verb(Session& session);
Command auth_role_verbs(Session& session);
Command auth_limit_verb(Session& session);
Command auth_token_verbs(Session& session);

}  // namespace sluice::cli
