#include "client/cli/apply/kinds/rights.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::cli::applying {
namespace {

std::string key_of(Grant::Kind kind) { return std::string(option_of(kind).substr(2)); }

/// Finds a value of an enumeration by its name. `known` gets the names that were tried.
template <class Value, class NameOf>
std::optional<Value> value_named(std::string_view name, std::size_t count, NameOf name_of, std::string& known) {
  for (std::size_t nth = 0; nth < count; ++nth) {
    const std::string candidate(name_of(static_cast<Value>(nth)));
    if (candidate.empty() || candidate == "none") continue;
    if (candidate == name) return static_cast<Value>(nth);
    known.append(known.empty() ? "" : ", ").append(candidate);
  }
  return std::nullopt;
}

template <class Value>
Value read_choice(const Entry& entry, std::size_t count, std::string_view (*name_of)(Value)) {
  std::string known;
  const auto value = value_named<Value>(entry.node->text, count, name_of, known);
  if (!value) entry.wrong("write one of " + known);
  return value.value_or(Value{});
}

Rule read_rule(const std::string& principal, const Entry& entry, bool deny) {
  constexpr std::size_t kOperations = 8 * sizeof(Operations);
  const std::size_t mistakes = entry.findings->mistake_count;
  Rule rule{.principal = principal, .name = {}, .deny = deny};
  std::optional<Resource> resource;
  for (const Entry& member : entry.members()) {
    if (member.key == "operation")
      rule.operation = read_choice(member, kOperations, broker::operation_name);
    else if (member.key == "resource")
      resource = read_choice(member, kResources, broker::resource_name);
    else if (member.key == "name")
      rule.name = member.word();
    else if (member.key == "prefixed")
      rule.prefixed = member.truth();
    else
      member.unknown("operation, resource, name, prefixed");
  }
  if (entry.findings->mistake_count != mistakes) return rule;
  rule.resource = resource.value_or(Resource{});
  if (resource == Resource::cluster && rule.name.empty()) rule.name = broker::kClusterName;
  if (!resource || rule.name.empty() || rule.operation == Operation::none)
    entry.wrong("a key is missing; write a rule such as {operation: describe, resource: topic, name: orders}");
  else if (entry.passes(broker::check_rule(rule)) && rule.name.ends_with('>'))
    entry.warn("> is no wildcard in a single rule; write `prefixed: true` for a prefix");
  return rule;
}

Rules rules_of(const std::string& principal, const Grants& grants, bool deny) {
  return deny ? rules_to_deny(principal, grants) : rules_to_allow(principal, grants);
}

Rules read_effect(const std::string& principal, const std::vector<Entry>& members, bool deny,
                  std::string_view other_keys) {
  Rules rules;
  Grants grants;
  for (const Entry& member : members) {
    std::string known;
    const auto kind = value_named<Grant::Kind>(member.key, kGrantKinds, key_of, known);
    if (kind == Grant::Kind::monitor) {
      if (member.truth()) grants.push_back({*kind});
    } else if (kind) {
      for (const Entry& element : member.elements())
        if (Grant grant{*kind, element.word()}; !grant.name.empty() && element.passes(check_grant(grant))) {
          if (const std::string doubt = doubt_about(grant); !doubt.empty()) element.warn(doubt);
          grants.push_back(std::move(grant));
        }
    } else if (member.key == "rules") {
      for (const Entry& element : member.elements()) rules.insert(read_rule(principal, element, deny));
    } else if (member.key == "deny" && !deny) {
      // Lines that have lost their indent would allow what they were to deny.
      if (member.is_null()) member.wrong("it is empty; indent its lines, or remove the key");
      rules.merge(read_effect(principal, member.members(), true, ""));
    } else {
      member.unknown(fmt::format("{}, rules{}{}", known, deny ? "" : ", deny", other_keys));
    }
  }
  rules.merge(rules_of(principal, grants, deny));
  return rules;
}

/// A summary may name an option although some of its rules are missing. Such an option would widen the rights.
Grants exact_grants(const std::string& principal, const Rules& rules, bool deny) {
  Grants grants = summarise(rules).grants, groups;
  const auto is_group = [](const Grant& grant) { return grant.kind == Grant::Kind::group; };
  std::ranges::copy_if(grants, std::back_inserter(groups), is_group);
  std::erase_if(grants, [&](const Grant& grant) {
    const Rules needed = rules_of(principal, groups.empty() ? Grants{grant} : Grants{grant, groups.front()}, deny);
    return !std::ranges::all_of(needed, [&](const Rule& rule) { return rules.contains(rule); });
  });
  Grants without_groups = grants;
  std::erase_if(without_groups, is_group);
  return rules_of(principal, without_groups, deny) == rules_of(principal, grants, deny) ? without_groups : grants;
}

Fields effect_fields(Rules rules, bool deny) {
  std::erase_if(rules, [&](const Rule& rule) { return rule.deny != deny; });
  if (rules.empty()) return {};
  const std::string principal = rules.begin()->principal;
  const Grants grants = exact_grants(principal, rules, deny);
  std::map<Grant::Kind, std::vector<std::string>> options;
  for (const Grant& grant : grants) options[grant.kind].push_back(grant.name);
  Fields fields;
  for (const auto& [kind, names] : options)
    fields.emplace_back(key_of(kind), kind == Grant::Kind::monitor ? "true" : list_text(names));
  for (const Rule& rule : rules_of(principal, grants, deny)) rules.erase(rule);
  std::string singles;
  for (const Rule& rule : rules) {
    Fields single{{"operation", std::string(broker::operation_name(rule.operation))},
                  {"resource", std::string(broker::resource_name(rule.resource))}};
    if (rule.resource != Resource::cluster) single.emplace_back("name", scalar_text(rule.name));
    if (rule.prefixed) single.emplace_back("prefixed", "true");
    singles.append(singles.empty() ? "" : ",").append("\n      ").append(map_text(single));
  }
  if (!singles.empty()) fields.emplace_back("rules", "[" + singles + "]");
  return fields;
}

}  // namespace

Rules read_rights(const std::string& principal, const std::vector<Entry>& members, std::string_view other_keys) {
  return read_effect(principal, members, false, other_keys);
}

Fields rights_fields(const Rules& rules) {
  Fields fields = effect_fields(rules, false);
  if (const Fields denied = effect_fields(rules, true); !denied.empty()) fields.emplace_back("deny", map_text(denied));
  return fields;
}

}  // namespace sluice::cli::applying
