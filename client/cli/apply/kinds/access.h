// The table `_auth` by principal, and the rows that change it. Owner: the sections `users` and `roles`.
#pragma once

#include "client/cli/apply/plan.h"
#include "client/cli/auth/auth_table.h"

namespace sluice::cli::applying {

class Access {
 public:
  /// The order of rows that need several writes. A deny comes before the rights that it limits, and goes after them.
  enum class Rank : std::uint8_t { user, deny, right, lost_right, lost_deny, lost_user };

  static Result<Access> read(const Admin& admin);

  /// The names that have rules, behind `User:` or `Role:`.
  Names names_behind(std::string_view prefix) const;
  Rules rules_of(const std::string& principal) const;
  Names roles_of(const std::string& user) const;

  void write(Plan& plan, Change& change, Rank rank, const std::string& key, std::optional<std::string> value) const;
  void plan_rules(Plan& plan, Change& change, const std::string& principal, const Rules& wanted) const;
  /// Refuses a plan whose rows take the administration from its caller.
  void protect_caller(Plan& plan) const;

  AuthRows rows;

 private:
  explicit Access(const ConfigKeys& keys);

  std::map<std::string, ConfigEntry> entries_;
  std::map<std::string, Rules> rules_;
  std::map<std::string, Names> roles_;
};

}  // namespace sluice::cli::applying
