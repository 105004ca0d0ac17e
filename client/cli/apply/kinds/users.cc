// The section `users`. Invariant: it never reads, makes or ends a secret, except by deleting its user.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "client/cli/apply/kinds.h"
#include "client/cli/apply/kinds/access.h"
#include "client/cli/apply/kinds/rights.h"
#include "client/cli/auth/auth.h"
#include "client/cli/base/set_flag.h"
#include "protocol/base/utf8.h"

namespace sluice::cli::applying {
namespace {

constexpr char kUser[] = "user";

struct WantedUser {
  bool account = false;
  std::optional<bool> enabled = {};
  std::string comment = {};
  Names roles = {};
  broker::UserLimits limits = {};
  Rules rules = {};
};

std::string user_principal(const std::string& name) { return std::string(broker::kUserPrefix) + name; }

bool never_has_account(const std::string& name) {
  if (name.starts_with(broker::kUserPrefix) || name.starts_with(broker::kRolePrefix)) return false;
  const std::string principal = user_principal(name);
  return principal == broker::kEveryUser || principal == broker::kAnonymous || broker::subject_in(principal);
}

/// Kafka's tools can store rates that the flags round. Empty: there is no limit.
std::string limits_text(const broker::UserLimits& limits) {
  Fields fields;
  for (const auto& [key, rate] : {std::pair("produce", limits.produce), std::pair("fetch", limits.fetch)})
    if (rate)
      fields.emplace_back(key, with_units(".bytes", std::to_string(std::llround(std::clamp(*rate, 1.0, kMostRate)))));
  for (const auto& amount : broker::kAmountLimits)
    if (const auto most = limits.*amount.value)
      fields.emplace_back(amount.word,
                          amount.is_bytes ? with_units(".bytes", std::to_string(*most)) : std::to_string(*most));
  return fields.empty() ? "" : map_text(fields);
}

broker::UserLimits read_limits(const Entry& entry) {
  broker::UserLimits limits;
  if (!entry.is_map()) return entry.wrong("write a map such as {produce: 10MiB, fetch: 50MiB}"), limits;
  for (const Entry& member : entry.members()) {
    const auto* const amount = std::ranges::find(broker::kAmountLimits, member.key, &broker::AmountLimit::word);
    if (amount != broker::kAmountLimits.end()) {
      if (!parse_amount(member.node->text, *amount, limits))
        member.wrong(amount->is_bytes ? "write a size such as 20GiB" : "write a whole number from 1 on");
      continue;
    }
    if (member.key != "produce" && member.key != "fetch")
      member.unknown("produce, fetch, connections, partitions, storage");
    else if (!parse_rate(member.node->text, member.key == "produce" ? limits.produce : limits.fetch))
      member.wrong("write a number of bytes a second, such as 500KiB or 10MiB");
  }
  return limits;
}

WantedUser read_user(const Entry& entry) {
  WantedUser user{!never_has_account(entry.key)};
  std::vector<Entry> rights;
  for (const Entry& member : entry.members()) {
    if (member.key == "role" || member.key == "roles") {
      for (const Entry& role : member.elements())
        if (role.passes(broker::check_role_name(role.node->text))) user.roles.insert(role.node->text);
    } else if (member.key == "admin") {
      if (member.truth()) user.roles.emplace(broker::kAdminRole);
    } else if (member.key == "comment") {
      user.comment = member.joined();
      if (!is_utf8(user.comment) || !broker::decode_user(broker::encode_row(broker::User{.comment = user.comment})))
        member.wrong("write one line of up to 512 bytes");
    } else if (member.key == "enabled") {
      user.enabled = member.truth();
    } else if (member.key == "account") {
      user.account = member.truth();
    } else if (member.key == "limit") {
      user.limits = read_limits(member);
    } else if (member.key == "secret" || member.key == "password") {
      member.wrong("the file has no secrets; remove the key, and run `sluice auth user rotate` after the apply");
    } else {
      rights.push_back(member);
    }
  }
  const std::string principal = user_principal(entry.key);
  if (user.account && entry.key.starts_with(broker::kUserPrefix))
    entry.wrong("write the name without `User:`");
  else
    entry.passes(user.account ? broker::check_user_name(entry.key)
                              : broker::check_rule({principal, Resource::topic, "any", false, Operation::read}));
  if (!user.account && (user.enabled || !user.comment.empty() || !user.roles.empty()))
    entry.wrong("it has no account; remove `role`, `admin`, `comment` and `enabled`");
  user.rules = read_rights(principal, rights, ", role, admin, comment, enabled, account, limit");
  return user;
}

broker::UserLimits limits_of(const Access& access, const std::string& name) {
  return access.rows.limits.contains(name) ? access.rows.limits.at(name) : broker::UserLimits();
}

Names present_users(const Access& access) {
  return names_in(access.rows.users, names_in(access.rows.limits, access.names_behind(broker::kUserPrefix)));
}

void plan_account(Plan& plan, Change& change, const Access& access, const WantedUser& wanted) {
  const broker::User* const old = find_in(access.rows.users, change.name);
  broker::User user = old != nullptr ? *old : broker::User();
  change.compare("comment", user.comment, wanted.comment);
  change.compare("enabled", fmt::format("{}", user.enabled), fmt::format("{}", wanted.enabled.value_or(user.enabled)));
  user.comment = wanted.comment;
  user.enabled = wanted.enabled.value_or(user.enabled);
  if (old == nullptr || *old != user)
    access.write(plan, change, Access::Rank::user, broker::user_key(change.name), broker::encode_row(user));
  if (old == nullptr)
    change.next =
        "sluice auth user rotate " + (change.name.starts_with('-') ? user_principal(change.name) : change.name);
}

void plan_user(Plan& plan, Change& change, const Access& access, const WantedUser& wanted) {
  const std::string& name = change.name;
  if (wanted.account) plan_account(plan, change, access, wanted);
  Names lost = access.roles_of(name);
  for (const std::string& role : wanted.roles) {
    if (lost.erase(role) != 0) continue;
    change.details.push_back("+ role " + role);
    access.write(plan, change, Access::Rank::right, broker::role_key(role, name), std::string(broker::kRoleValue));
  }
  for (const std::string& role : lost) {
    change.details.push_back("- role " + role);
    access.write(plan, change, Access::Rank::lost_right, broker::role_key(role, name), std::nullopt);
  }
  if (const std::string before = limits_text(limits_of(access, name)), after = limits_text(wanted.limits);
      before != after) {
    change.compare("limit", before, after);
    access.write(plan, change, Access::Rank::deny, broker::limit_key(name),
                 after.empty() ? std::nullopt : std::optional(broker::encode_row(wanted.limits)));
  }
  access.plan_rules(plan, change, user_principal(name), wanted.rules);
}

/// A kept user can still log in. So it keeps its limits, and also its denies while all users have a right.
void plan_left_user(Plan& plan, const Access& access, const std::string& name, bool all_have_rights) {
  const bool has_account = access.rows.users.contains(name);
  Change& change = plan.leave(kUser, name, has_account);
  WantedUser rest;
  if (change.action == Change::Action::keep) {
    rest.limits = limits_of(access, name);
    for (const Rule& rule : access.rules_of(user_principal(name)))
      if (rule.deny && all_have_rights) rest.rules.insert(rule);
  } else if (has_account) {
    access.write(plan, change, Access::Rank::lost_user, broker::user_key(name), std::nullopt);
  }
  plan_user(plan, change, access, rest);
}

Fields user_fields(const Access& access, const std::string& name) {
  Fields fields = rights_fields(access.rules_of(user_principal(name)));
  Names roles = access.roles_of(name);
  if (roles.erase(std::string(broker::kAdminRole)) != 0) fields.emplace_back("admin", "true");
  if (!roles.empty()) fields.emplace_back("role", list_text({roles.begin(), roles.end()}));
  if (const std::string limits = limits_text(limits_of(access, name)); !limits.empty())
    fields.emplace_back("limit", limits);
  if (const broker::User* const user = find_in(access.rows.users, name)) {
    if (!user->comment.empty()) fields.emplace_back("comment", scalar_text(user->comment));
    if (!user->enabled) fields.emplace_back("enabled", "false");
  } else if (!never_has_account(name)) {
    fields.emplace_back("account", "false");
  }
  return fields;
}

class UserSection final : public Section {
 public:
  void read(const Entry& entry) override {
    if (entry.defines(kUser, entry.key)) wanted_[entry.key] = read_user(entry);
  }

  Result<void> plan(Plan& plan) const override {
    const Names left = plan.left(kUser);
    // The rules of roles can lock the caller out, too.
    if (wanted_.empty() && left.empty() && !plan.rows.contains(Stage::access)) return {};
    const auto access = Access::read(plan.admin);
    if (!access) return access.error();
    const Names present = present_users(*access);
    for (const auto& [name, wanted] : wanted_) {
      const bool exists =
          wanted.account ? access->rows.users.contains(name) : present.contains(name) || wanted.rules.empty();
      plan_user(plan, plan.want(kUser, name, exists), *access, wanted);
    }
    const std::string all(broker::kEveryName);
    const Rules common = wanted_.contains(all) ? wanted_.at(all).rules
                         : left.contains(all)  ? Rules()
                                               : access->rules_of(user_principal(all));
    const bool all_have_rights = !std::ranges::all_of(common, &Rule::deny);
    for (const std::string& name : left)
      if (present.contains(name)) plan_left_user(plan, *access, name, all_have_rights);
    access->protect_caller(plan);
    return {};
  }

  Result<void> write(Export& out) const override {
    const auto access = Access::read(out.admin);
    if (!access) return access.error();
    for (const std::string& name : present_users(*access))
      if (out.takes(name, {})) out.things[name] = user_fields(*access, name);
    std::vector<std::string> administrators;
    for (const auto& [name, fields] : out.things)
      if (access->rows.has(broker::role_key(broker::kAdminRole, name))) administrators.push_back(name);
    if (!administrators.empty())
      out.session.note(fmt::format("warning: the file has administrators ({}); keep them out of a team's file",
                                   listed(administrators)));
    return {};
  }

 private:
  std::map<std::string, WantedUser> wanted_;
};

}  // namespace

std::unique_ptr<Section> user_section() { return std::make_unique<UserSection>(); }

}  // namespace sluice::cli::applying
