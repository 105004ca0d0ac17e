#include "client/cli/auth/auth_rights.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/access/issuer_rows.h"
#include "client/cli/base/errors.h"
#include "client/cli/base/terminal.h"
#include "client/cli/config/config_text.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/platform/image_rights.h"

namespace sluice::cli {
namespace {

using GrantKind = Grant::Kind;

constexpr std::size_t kMostGrantBytes = 1'000, kMostRepositoryGrantBytes = 255;
constexpr std::string_view kSettingKeys = "config/";
constexpr std::string_view kFormOfTopics =
    "a topic's name has letters, digits, '.', '_' and '-'; repeat the option for several topics";
constexpr std::string_view kFormOfServices =
    "a service's name has letters, digits, '_', '-', '.', ':' and '#'; repeat the option for several services";

bool has_only_signs(std::string_view name, std::string_view signs) {
  return std::ranges::all_of(
      name, [&](char c) { return std::isalnum(static_cast<unsigned char>(c)) || signs.find(c) != signs.npos; });
}

struct RuleName {
  std::string text;
  bool prefixed = false;
};

RuleName rule_name_of(const std::string& typed) {
  if (typed == ">") return {std::string(broker::kEveryName)};
  return typed.ends_with('>') ? RuleName{typed.substr(0, typed.size() - 1), true} : RuleName{typed};
}
std::string typed_name_of(const Rule& rule) {
  return rule.prefixed ? rule.name + ">" : rule.name == broker::kEveryName ? ">" : rule.name;
}

/// The keys of a service's layers in all profiles (broker/core/tables/config_layers.h).
std::vector<RuleName> setting_keys_of(const std::string& service) {
  const std::string start = std::string(kSettingKeys) + service;
  if (service.ends_with('>')) return {{start.substr(0, start.size() - 1), true}};
  return {{start + "/", true}, {start + ",", true}};
}

/// The rules of one grant. Several grants may need the same `implied` rules.
struct Expansion {
  Rules core, implied;
};

bool is_for_images(GrantKind kind) {
  return kind == GrantKind::own_images || kind == GrantKind::push || kind == GrantKind::pull;
}

/// Each option for images adds one operation to the weaker ones. A deny takes only that operation.
Rules image_rules(const std::string& principal, const Grant& grant, bool deny) {
  const RuleName name = rule_name_of(broker::repository_rule_name(grant.name));
  Rules rules;
  for (const auto& [kind, right] :
       {std::pair(GrantKind::own_images, broker::kToDeleteImages), std::pair(GrantKind::push, broker::kToPush),
        std::pair(GrantKind::pull, broker::kToPull)})
    if (kind == grant.kind || (!deny && !rules.empty()))
      rules.insert({principal, right.resource, name.text, name.prefixed, right.operation, deny});
  return rules;
}

Expansion expand(const std::string& principal, const Grant& grant, bool deny, bool with_own_group = true) {
  Expansion made;
  const auto add = [&](Rules& into, Resource resource, const RuleName& name, std::initializer_list<Operation> each) {
    for (const Operation operation : each)
      into.insert({principal, resource, name.text, name.prefixed, operation, deny});
  };
  const auto add_settings = [&](Rules& into, const std::string& service, Operation operation) {
    for (const RuleName& keys : setting_keys_of(service)) add(into, Resource::config, keys, {operation});
  };
  const RuleName name = rule_name_of(grant.name), lower{lower_cased(name.text), name.prefixed};
  const RuleName every{std::string(broker::kEveryName)}, own_group{principal.substr(principal.find(':') + 1)};
  with_own_group = with_own_group && principal != broker::kEveryUser;  // its name would mean every group
  switch (grant.kind) {
    case GrantKind::monitor:
      add(made.core, Resource::cluster, {std::string(broker::kClusterName)},
          {Operation::describe, Operation::describe_configs});
      for (const Resource resource : {Resource::topic, Resource::group})
        add(made.core, resource, every, {Operation::describe, Operation::describe_configs});
      add(made.core, Resource::transactional_id, every, {Operation::describe});
      break;
    case GrantKind::describe:
      for (const Resource resource : {Resource::topic, Resource::group})
        add(made.core, resource, name, {Operation::describe, Operation::describe_configs});
      break;
    case GrantKind::gateway:
      add(made.core, Resource::service, name, {Operation::serve, Operation::call});
      add(made.core, Resource::config, {grant.name + "/", true}, {Operation::read});
      for (const Resource resource : {Resource::topic, Resource::group, Resource::transactional_id})
        add(made.core, resource, {grant.name + ".", true}, {Operation::all});
      add(deny ? made.core : made.implied, Resource::cluster, {std::string(broker::kClusterName)},
          {Operation::cluster_action});
      break;
    case GrantKind::own:
      for (const Resource resource : {Resource::topic, Resource::group, Resource::transactional_id})
        add(made.core, resource, name, {Operation::all});
      if (principal != broker::kEveryUser) add(made.implied, Resource::group, own_group, {Operation::all});
      break;
    case GrantKind::produce: add(made.core, Resource::topic, name, {Operation::write, Operation::create}); break;
    case GrantKind::consume:
      add(made.core, Resource::topic, name, {Operation::read});
      if (with_own_group) add(made.implied, Resource::group, own_group, {Operation::read});
      break;
    case GrantKind::serve:
      add(made.core, Resource::service, lower, {Operation::serve});
      for (const std::string& service : {grant.name, lower_cased(grant.name), std::string("application")})
        add_settings(made.implied, service, Operation::read);
      break;
    case GrantKind::call: add(made.core, Resource::service, lower, {Operation::call}); break;
    case GrantKind::configure:
      add_settings(made.core, grant.name, Operation::alter);
      add_settings(deny ? made.core : made.implied, grant.name, Operation::read);
      break;
    case GrantKind::write_keys:
      add(made.core, Resource::config, name, {Operation::alter});
      add(deny ? made.core : made.implied, Resource::config, name, {Operation::read});
      break;
    case GrantKind::read_keys: add(made.core, Resource::config, name, {Operation::read}); break;
    case GrantKind::group: add(made.core, Resource::group, name, {Operation::read}); break;
    case GrantKind::transactions:
      add(made.core, Resource::transactional_id, name, {Operation::write});
      add(made.implied, Resource::transactional_id, name, {Operation::describe});
      break;
    case GrantKind::own_images:
    case GrantKind::push:
    case GrantKind::pull: made.core = image_rules(principal, grant, deny); break;
  }
  if (deny) made.implied.clear();
  return made;
}

bool is_gateway_grant(const std::string& name) {
  constexpr std::size_t kMostLabelBytes = 63;
  return (name + "-").starts_with("sluice-gateway-") && !name.ends_with('-') && name.size() <= kMostLabelBytes &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string::npos;
}

bool names_kind(const Grants& grants, GrantKind kind) {
  return std::ranges::find(grants, kind, &Grant::kind) != grants.end();
}

/// The grant of this kind that could have made the rule.
Grant grant_behind(GrantKind kind, const Rule& rule) {
  if (kind == GrantKind::monitor) return {kind};
  if (is_for_images(kind))
    return {kind, std::string(broker::repository_in(rule.resource, typed_name_of(rule)).value_or(""))};
  if (kind != GrantKind::configure || !rule.name.starts_with(kSettingKeys)) return {kind, typed_name_of(rule)};
  std::string service = rule.name.substr(kSettingKeys.size());
  if (service.ends_with('/'))
    service.pop_back();
  else
    service += '>';
  return {kind, std::move(service)};
}

/// Whether a deny stands in the way of a grant that allows `core`.
bool obstructs(const Rule& deny, const Rule& core) {
  if (deny.resource != core.resource || deny.name != core.name || deny.prefixed != core.prefixed) return false;
  if (deny.resource == Resource::cluster && deny.operation == Operation::all) return true;  // --own can't name it
  return deny.operation == core.operation || deny.operation == Operation::describe || core.operation == Operation::all;
}

}  // namespace

std::string_view option_of(Grant::Kind kind) {
  constexpr std::array<std::string_view, kGrantKinds> kOptions = {
      "--monitor",    "--gateway",   "--own",   "--produce",      "--consume",    "--serve", "--call", "--configure",
      "--write-keys", "--read-keys", "--group", "--transactions", "--own-images", "--push",  "--pull", "--describe"};
  return kOptions[static_cast<std::size_t>(kind)];
}

std::string grant_text(const Grant& grant) {
  return std::string(option_of(grant.kind)) +
         (grant.kind == GrantKind::monitor ? "" : " " + shell_word(visible(grant.name)));
}

std::string doubt_about(const Grant& grant) {
  const bool of_topic = grant.kind == GrantKind::produce || grant.kind == GrantKind::consume;
  if (!of_topic && grant.kind != GrantKind::serve && grant.kind != GrantKind::call) return {};
  if (has_only_signs(grant.name, of_topic ? "._->" : "_-.:#>")) return {};
  return fmt::format("{} counts only for NATS' clients, because no {} can have that name", grant_text(grant),
                     of_topic ? "topic" : "service");
}

Result<void> check_grant(const Grant& grant) {
  if (grant.kind == GrantKind::monitor) return {};
  const auto wrong = [&](std::string_view why) {
    return invalid_argument(fmt::format("{} '{}': {}", option_of(grant.kind), visible(grant.name), why));
  };
  if (grant.name.empty() || grant.name.size() > kMostGrantBytes || !is_printable(grant.name))
    return wrong(fmt::format("a name has 1 to {} bytes of UTF-8, without control characters", kMostGrantBytes));
  if (grant.kind == GrantKind::gateway && !is_gateway_grant(grant.name))
    return wrong(
        "a gateway's name is sluice-gateway, or a longer one such as sluice-gateway-partners, with up to 63 small "
        "letters, digits, '-' and '_'");
  const std::string_view stem = std::string_view(grant.name).substr(0, grant.name.size() - grant.name.ends_with('>'));
  if (stem.find_first_of("*>") != std::string_view::npos)
    return wrong(fmt::format(
        "the only wildcard is > at the end: '{0}>' means all names that begin with '{0}', and '>' all names",
        is_for_images(grant.kind) ? "shop/" : "shop."));
  const auto has_only = [&](std::string_view signs) { return has_only_signs(stem, signs); };
  // A subject of NATS has no space, and a list with commas is far more likely than such a subject.
  if (!doubt_about(grant).empty() && (stem.find(' ') != stem.npos || has_only("_-.,")))
    return wrong(grant.kind == GrantKind::produce || grant.kind == GrantKind::consume ? kFormOfTopics
                                                                                      : kFormOfServices);
  if (!doubt_about(grant).empty() && stem.starts_with(broker::kRepositoryRules))
    return wrong("such a name is that of a repository; use --push or --pull");
  if (grant.kind == GrantKind::configure && !has_only("_-.:#")) return wrong(kFormOfServices);
  if (is_for_images(grant.kind) && (!has_only("._-/") || lower_cased(stem) != stem || stem.starts_with('/') ||
                                    grant.name.ends_with('/') || stem.size() > kMostRepositoryGrantBytes))
    return wrong(fmt::format(
        "a repository's name has up to {} small letters, digits, '.', '_', '-' and '/', and neither a host nor a tag: "
        "write shop/orders, or 'shop/>' for all below shop",
        kMostRepositoryGrantBytes));
  return {};
}

Result<std::string> principal_of(std::string_view who) {
  const std::size_t colon = who.find(':');
  const std::string_view type = colon == std::string_view::npos ? "User" : who.substr(0, colon);
  const std::string_view name = colon == std::string_view::npos ? who : who.substr(colon + 1);
  const bool role = same_word(type, "Role");
  if (!role && !same_word(type, "User"))
    return invalid_argument(
        fmt::format("'{}' is nobody: write NAME, User:NAME, User:ISSUER:SUBJECT, Role:NAME or '*'", visible(who)));
  if (std::string whole = std::string(broker::kUserPrefix).append(name); !role && broker::subject_in(whole))
    return whole;
  const bool built_in = !role && (name == broker::kEveryName || name == "ANONYMOUS");
  if (const auto legal = role ? broker::check_role_name(name) : broker::check_user_name(name); !legal && !built_in)
    return invalid_argument(fmt::format("'{}': {}", visible(who), legal.error().message));
  return fmt::format("{}{}", role ? broker::kRolePrefix : broker::kUserPrefix, name);
}

Rules rules_to_allow(const std::string& principal, const Grants& grants) {
  Rules rules;
  for (const Grant& grant : grants) {
    Expansion one = expand(principal, grant, false, !names_kind(grants, GrantKind::group));
    rules.merge(one.core);
    rules.merge(one.implied);
  }
  return rules;
}

Rules rules_to_deny(const std::string& principal, const Grants& grants) {
  Rules rules;
  for (const Grant& grant : grants)
    if (grant.kind != GrantKind::group || !names_kind(grants, GrantKind::consume))
      rules.merge(expand(principal, grant, true).core);
  return rules;
}

Rules rules_to_forget(const std::string& principal, const Grants& grants, const Rules& present, bool only_denies) {
  Rules gone, allows, implied;
  for (const Rule& rule : present)
    if (rule.principal == principal && !rule.deny) allows.insert(rule);
  for (const Grant& grant : grants) {
    for (const Rule& core : expand(principal, grant, true).core)
      for (const Rule& rule : present)
        if (rule.principal == principal && rule.deny && obstructs(rule, core)) gone.insert(rule);
    if (only_denies) continue;
    Expansion one = expand(principal, grant, false, !names_kind(grants, GrantKind::group));
    for (const Rule& rule : one.core) gone.insert(allows.extract(rule));
    implied.merge(one.implied);
  }
  for (const Grant& left : summarise(allows).grants) {
    if (left.kind == GrantKind::group || left.kind == GrantKind::read_keys) continue;  // they look like implied rules
    const Expansion needed = expand(principal, left, false);
    std::erase_if(implied,
                  [&](const Rule& rule) { return needed.core.contains(rule) || needed.implied.contains(rule); });
  }
  for (const Rule& rule : implied) gone.insert(allows.extract(rule));
  return gone;
}

RightsSummary summarise(const Rules& rules) {
  RightsSummary summary;
  Rules covered;
  for (std::size_t nth = 0; nth < kGrantKinds; ++nth) {
    for (const Rule& rule : rules) {
      Grant grant = grant_behind(static_cast<GrantKind>(nth), rule);
      if (covered.contains(rule) || !check_grant(grant)) continue;
      // The group of a consumer is shown, because a missing one is the usual mistake.
      Expansion one = expand(rule.principal, grant, rule.deny, false);
      const auto is_present = [&](const Rule& part) { return rules.contains(part); };
      if (!one.core.contains(rule) || !std::ranges::all_of(one.core, is_present)) continue;
      const bool needs_implied =
          grant.kind == GrantKind::gateway || grant.kind == GrantKind::configure || grant.kind == GrantKind::write_keys;
      if (needs_implied && !std::ranges::all_of(one.implied, is_present)) continue;
      covered.merge(one.core);
      covered.merge(one.implied);
      summary.grants.push_back(std::move(grant));
    }
  }
  std::ranges::set_difference(rules, covered, std::back_inserter(summary.others));
  return summary;
}

std::string rule_text(const Rule& rule) {
  const std::string name = rule.resource == Resource::cluster ? "" : " " + shell_word(visible(typed_name_of(rule)));
  return fmt::format("{} on {}{}", broker::operation_name(rule.operation), broker::resource_name(rule.resource), name);
}

}  // namespace sluice::cli
