#include "client/cli/apply/kinds/access.h"

#include <fmt/format.h>

#include "client/cli/apply/kinds.h"

namespace sluice::cli::applying {
namespace {

enum class Power : std::uint8_t { none, alters_cluster, admin };

/// `has` tells whether a key of `_auth` exists.
Power power_of(const std::string& principal, const Names& roles, const std::function<bool(const std::string&)>& has) {
  if (roles.contains(std::string(broker::kAdminRole))) return Power::admin;
  Names principals{principal};
  if (!broker::subject_in(principal)) principals.emplace(broker::kEveryUser);
  for (const std::string& role : roles) principals.insert(std::string(broker::kRolePrefix) + role);
  const auto has_rule = [&](bool deny, Operation operation) {
    for (const std::string& one : principals)
      for (const Operation named : {operation, Operation::all})
        for (const bool prefixed : {false, true})
          if (has(broker::rule_key({one, Resource::cluster, std::string(broker::kClusterName), prefixed, named, deny})))
            return true;
    return false;
  };
  return has_rule(false, Operation::alter) && !has_rule(true, Operation::alter) && !has_rule(true, Operation::describe)
             ? Power::alters_cluster
             : Power::none;
}

void add_rule_details(Change& change, std::string_view sign, const Rules& rules, bool deny) {
  const std::string start = fmt::format("{} {} ", sign, deny ? "deny" : "allow");
  const RightsSummary summary = summarise(rules);
  for (const Grant& grant : summary.grants) change.details.push_back(start + grant_text(grant).substr(2));
  for (const Rule& rule : summary.others) change.details.push_back(start + rule_text(rule));
}

}  // namespace

Access::Access(const ConfigKeys& keys) : rows(keys) {
  for (const ConfigEntry& entry : keys.entries) entries_[entry.key] = entry;
  for (const Rule& rule : rows.rules) rules_[rule.principal].insert(rule);
  for (const auto& [role, users] : rows.members)
    for (const std::string& user : users) roles_[user].insert(role);
}

Result<Access> Access::read(const Admin& admin) {
  using namespace broker::auth_key;
  const auto keys =
      admin.read_auth({std::string(kUsers), std::string(kRoles), std::string(kRules), std::string(kLimits)}).get();
  if (!keys) return keys.error();
  return Access(*keys);
}

Names Access::names_behind(std::string_view prefix) const {
  Names names;
  for (const auto& [principal, rules] : rules_)
    if (principal.starts_with(prefix)) names.insert(principal.substr(prefix.size()));
  return names;
}

Rules Access::rules_of(const std::string& principal) const {
  return rules_.contains(principal) ? rules_.at(principal) : Rules();
}
Names Access::roles_of(const std::string& user) const { return roles_.contains(user) ? roles_.at(user) : Names(); }

void Access::write(Plan& plan, Change& change, Rank rank, const std::string& key,
                   std::optional<std::string> value) const {
  if (const ConfigEntry* const old = find_in(entries_, key); old != nullptr && old->revision > change.revision)
    change.credit(*old);
  plan.rows[Stage::access].emplace(static_cast<int>(rank), Row{change.id(), rows.write(key, std::move(value))});
}

void Access::plan_rules(Plan& plan, Change& change, const std::string& principal, const Rules& wanted) const {
  const Rules present = rules_of(principal);
  if (present == wanted) return;
  for (const bool deny : {false, true}) {
    Rules added, lost;
    for (const Rule& rule : wanted)
      if (rule.deny == deny && !present.contains(rule)) added.insert(rule);
    for (const Rule& rule : present)
      if (rule.deny == deny && !wanted.contains(rule)) lost.insert(rule);
    for (const Rule& rule : added)
      write(plan, change, deny ? Rank::deny : Rank::right, broker::rule_key(rule), broker::encode_row(rule));
    for (const Rule& rule : lost)
      write(plan, change, deny ? Rank::lost_deny : Rank::lost_right, broker::rule_key(rule), std::nullopt);
    add_rule_details(change, "+", added, deny);
    add_rule_details(change, "-", lost, deny);
  }
}

void Access::protect_caller(Plan& plan) const {
  const std::string& principal = plan.caller.principal;
  if (!plan.rows.contains(Stage::access) || principal == broker::kOwner || principal == broker::kAnonymous) return;
  const std::string user = principal.substr(principal.find(':') + 1);
  Names roles(plan.caller.roles.begin(), plan.caller.roles.end());
  const Power before = power_of(principal, roles, [&](const std::string& key) { return rows.has(key); });
  std::map<std::string, bool> written;
  bool logs_in = true;
  for (const auto& [rank, row] : plan.rows.at(Stage::access)) {
    const auto& value = row.write.value;
    written[row.write.key] = value.has_value();
    const auto key = broker::parse_auth_key(row.write.key);
    if (!key || key->name != user) continue;
    if (key->kind == broker::AuthKey::Kind::user)
      logs_in = value && broker::decode_user(*value).value_or(broker::User()).enabled;
    if (key->kind == broker::AuthKey::Kind::role && value) roles.emplace(key->role);
    if (key->kind == broker::AuthKey::Kind::role && !value) roles.erase(std::string(key->role));
  }
  const auto will_have = [&](const std::string& key) {
    return written.contains(key) ? written.at(key) : rows.has(key);
  };
  if (!logs_in || power_of(principal, roles, will_have) < before)
    plan.refuse(id_of("user", user),
                "that is you, and the plan takes your administration away; keep it in the file, or let another "
                "administrator apply it");
}

}  // namespace sluice::cli::applying
