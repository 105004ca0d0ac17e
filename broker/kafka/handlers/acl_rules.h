// Rules in the terms of Kafka's ACL APIs: their numbers, and the filters that select rules.
//
// Invariant: no filter matches a rule with one of Sluice's own resource types or operations, so Kafka's tools neither
// show nor delete such a rule. Pure. Owner: broker/kafka.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "broker/core/access/auth_view.h"
#include "protocol/kafka/acls.h"

namespace sluice::broker {

/// The host of every rule.
inline constexpr std::string_view kEveryHost = "*";

/// A rule in Kafka's numbers.
struct AclNumbers {
  std::int8_t resource_type = 0, pattern_type = 0, operation = 0, permission_type = 0;
};
/// Returns nothing for a rule that Kafka can't express.
std::optional<AclNumbers> acl_numbers(const Rule& rule);

/// Errors: invalid_argument, with the reason.
Result<Rule> rule_of_acl(const kafka::AclCreation& acl);

/// DescribeAcls has the same fields.
using AclFilter = kafka::DeleteAclsFilter;

/// Returns the view's rules that the filter matches, valid until the view changes. Errors: invalid_argument.
Result<std::vector<const Rule*>> matching_rules(const AuthView& view, const AclFilter& filter);

}  // namespace sluice::broker
