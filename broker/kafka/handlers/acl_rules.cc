#include "broker/kafka/handlers/acl_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace sluice::broker {
namespace {

// In each of the four fields, 0 is unknown and 1 is any. The real values begin at 2.
constexpr std::int8_t kAclAny = 1, kAclFirst = 2;
constexpr std::int8_t kAclMatch = 2, kAclLiteral = 3, kAclPrefixed = 4;
constexpr std::int8_t kAclDeny = 2, kAclAllow = 3;
constexpr std::array kAclResources = {
    Resource::topic, Resource::group, Resource::cluster, Resource::transactional_id, Resource::delegation_token,
    Resource::user};
constexpr auto kLastAclResource = static_cast<std::int8_t>(kAclFirst + kAclResources.size() - 1);
constexpr auto kLastAclOperation = static_cast<std::int8_t>(Operation::two_phase_commit);

/// A filter may say 'any' and 'match', and a rule may not.
Result<void> check_acl_numbers(const AclNumbers& numbers, bool of_filter) {
  struct Range {
    std::string_view field;
    std::int8_t value, first, last;
  };
  for (const Range& range : {Range{"resource type", numbers.resource_type, kAclFirst, kLastAclResource},
                             Range{"pattern type", numbers.pattern_type, kAclLiteral, kAclPrefixed},
                             Range{"operation", numbers.operation, kAclFirst, kLastAclOperation},
                             Range{"permission type", numbers.permission_type, kAclFirst, kAclAllow}}) {
    const auto first = of_filter ? kAclAny : range.first;
    if (range.value < first || range.value > range.last)
      return fail(Errc::invalid_argument,
                  fmt::format("the {} of {} must be a number from {} to {}, and is {}", range.field,
                              of_filter ? "a filter" : "an ACL", first, int{range.last}, int{range.value}));
  }
  return {};
}

bool matches_pattern(const AclFilter& filter, const Rule& rule, std::int8_t pattern_type) {
  const std::optional<std::string_view>& name = filter.resource_name_filter;
  if (filter.pattern_type_filter == kAclMatch)  // every rule that would apply to the name
    return !name || (rule.prefixed ? name->starts_with(rule.name) : rule.name == *name || rule.name == kEveryName);
  if (filter.pattern_type_filter != kAclAny && filter.pattern_type_filter != pattern_type) return false;
  return !name || rule.name == *name;
}

bool matches_acl(const AclFilter& filter, const Rule& rule) {
  const auto fits = [](std::int8_t wanted, std::int8_t value) { return wanted == kAclAny || wanted == value; };
  const std::optional<AclNumbers> numbers = acl_numbers(rule);
  return numbers && fits(filter.resource_type_filter, numbers->resource_type) &&
         fits(filter.operation, numbers->operation) && fits(filter.permission_type, numbers->permission_type) &&
         matches_pattern(filter, rule, numbers->pattern_type);
}

}  // namespace

std::optional<AclNumbers> acl_numbers(const Rule& rule) {
  const auto resource = std::ranges::find(kAclResources, rule.resource);
  if (resource == kAclResources.end() || rule.operation > Operation::two_phase_commit) return std::nullopt;
  return AclNumbers{.resource_type = static_cast<std::int8_t>(kAclFirst + (resource - kAclResources.begin())),
                    .pattern_type = rule.prefixed ? kAclPrefixed : kAclLiteral,
                    .operation = static_cast<std::int8_t>(rule.operation),
                    .permission_type = rule.deny ? kAclDeny : kAclAllow};
}

Result<Rule> rule_of_acl(const kafka::AclCreation& acl) {
  const AclNumbers numbers{acl.resource_type, acl.resource_pattern_type, acl.operation, acl.permission_type};
  if (auto known = check_acl_numbers(numbers, false); !known) return fail(known.error());
  if (acl.host != kEveryHost) return fail(Errc::invalid_argument, "Sluice has no rules by host: the host must be *");
  Rule rule{.principal = std::string(acl.principal),
            .resource = kAclResources[static_cast<std::size_t>(acl.resource_type - kAclFirst)],
            .name = std::string(acl.resource_name),
            .prefixed = acl.resource_pattern_type == kAclPrefixed,
            .operation = static_cast<Operation>(acl.operation),
            .deny = acl.permission_type == kAclDeny};
  if (auto sound = check_rule(rule); !sound) return fail(sound.error());
  return rule;
}

Result<std::vector<const Rule*>> matching_rules(const AuthView& view, const AclFilter& filter) {
  const AclNumbers numbers{filter.resource_type_filter, filter.pattern_type_filter, filter.operation,
                           filter.permission_type};
  if (auto known = check_acl_numbers(numbers, true); !known) return fail(known.error());
  std::vector<const Rule*> found;
  if (filter.host_filter.value_or(kEveryHost) != kEveryHost) return found;
  const auto consider = [&](const Rule& rule) {
    if (matches_acl(filter, rule)) found.push_back(&rule);
  };
  if (filter.principal_filter) {
    for (const std::string& key : view.rule_keys_of(*filter.principal_filter)) consider(view.rules().at(key));
  } else {
    for (const auto& [key, rule] : view.rules()) consider(rule);
  }
  return found;
}

}  // namespace sluice::broker
