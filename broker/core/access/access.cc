#include "broker/core/access/access.h"

#include <algorithm>
#include <map>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/tables/tables.h"
#include "protocol/base/words.h"
#include "protocol/gateway/names.h"
#include "protocol/platform/label.h"

namespace sluice::broker {
namespace {

RuleSet::Verdict verdict_of(const Rule& rule) {
  Operations bits = rule.operation == Operation::all ? kAllOperations : operation_bits(rule.operation);
  if (rule.deny) return {.denied = bits};
  if ((bits & operation_bits(Operation::read, Operation::write, Operation::remove, Operation::alter)) != 0)
    bits |= operation_bits(Operation::describe);
  if (rule.operation == Operation::alter_configs) bits |= operation_bits(Operation::describe_configs);
  return {.allowed = bits};
}

bool names_operation(const Rule& rule, Right right) {
  return rule.resource == right.resource && (rule.operation == right.operation || rule.operation == Operation::all);
}

bool is_for_every_name(const Rule& rule) { return !rule.prefixed && rule.name == kEveryName; }

using RuleSets = std::span<const std::shared_ptr<const RuleSet>>;

const Rule* rule_that_hides_a_key(RuleSets sets) {
  for (const auto& set : sets)
    for (const Rule& rule : set->rules())
      if (rule.deny && names_operation(rule, {Resource::config, Operation::read})) return &rule;
  return nullptr;
}

/// The topic `_config` has the values of all keys, so the rules for keys apply to it.
RuleSet::Verdict verdict_of_all_keys(RuleSets sets) {
  const Operations read = operation_bits(Operation::read);
  if (rule_that_hides_a_key(sets) != nullptr) return {.denied = read};
  for (const auto& set : sets)
    if ((set->prefix_verdict(Resource::config, {}).allowed & read) != 0) return {.allowed = kInternalTopicOperations};
  return {};
}

/// Describe on a service is the right to look it up. It follows from call and serve alone.
Operations operations_on_service(RuleSet::Verdict verdict) {
  const Operations held = verdict.allowed & ~verdict.denied, describe = operation_bits(Operation::describe);
  const bool looks_up = (held & operation_bits(Operation::call, Operation::serve)) != 0 &&
                        (verdict.denied & operation_bits(Operation::call)) == 0;
  return looks_up ? held | describe : held & ~describe;
}

}  // namespace

RuleSet::RuleSet(std::vector<Rule> rules) : rules_(std::move(rules)) {
  std::array<std::map<std::string_view, Verdict>, kResources> prefixes;
  for (const Rule& rule : rules_) {
    const auto type = static_cast<std::size_t>(rule.resource);
    Names& names = names_[type];
    Verdict& verdict = rule.prefixed             ? prefixes[type][rule.name]
                       : is_for_every_name(rule) ? names.every
                                                 : names.literal[rule.name];
    verdict.add(verdict_of(rule));
  }
  for (std::size_t type = 0; type < kResources; ++type) {
    std::vector<Prefix>& sorted = names_[type].prefixes;
    for (auto [text, verdict] : prefixes[type]) {
      std::ptrdiff_t shorter = std::ssize(sorted) - 1;
      while (shorter >= 0 && !text.starts_with(sorted[shorter].text)) shorter = sorted[shorter].shorter;
      if (shorter >= 0) verdict.add(sorted[shorter].verdict);
      sorted.push_back({text, verdict, shorter});
    }
  }
}

RuleSet::Verdict RuleSet::literal_verdict(Resource resource, std::string_view name) const {
  const auto& literal = names_[static_cast<std::size_t>(resource)].literal;
  if (literal.empty()) return {};
  const auto found = literal.find(name);
  return found == literal.end() ? Verdict{} : found->second;
}

/// Every prefix of the name is also a prefix of the last entry that is not above the name.
RuleSet::Verdict RuleSet::prefix_verdict(Resource resource, std::string_view name) const {
  const Names& names = names_[static_cast<std::size_t>(resource)];
  std::ptrdiff_t at = std::ranges::upper_bound(names.prefixes, name, {}, &Prefix::text) - names.prefixes.begin() - 1;
  while (at >= 0 && !name.starts_with(names.prefixes[at].text)) at = names.prefixes[at].shorter;
  Verdict verdict = names.every;
  if (at >= 0) verdict.add(names.prefixes[at].verdict);
  return verdict;
}

RuleSet::Verdict RuleSet::verdict(Resource resource, std::string_view name) const {
  Verdict verdict = literal_verdict(resource, name);
  verdict.add(prefix_verdict(resource, name));
  return verdict;
}

Access Access::of_administrator() {
  Access access;
  access.administrator_ = true;
  return access;
}

Operations Access::look_up(Resource resource, std::string_view name) const {
  RuleSet::Verdict verdict;
  if (resource == Resource::topic && is_reserved_topic_name(name)) {
    if (allows({Resource::cluster, Operation::describe}, kClusterName)) verdict.allowed = kInternalTopicOperations;
    if (name == kConfigTable) {
      verdict.allowed &= ~operation_bits(Operation::read);
      verdict.add(verdict_of_all_keys(sets_));
    }
    for (const auto& set : sets_) verdict.add(set->literal_verdict(resource, name));
  } else {
    for (const auto& set : sets_) verdict.add(set->verdict(resource, name));
  }
  if (resource == Resource::topic && gateway::is_bus_topic(name) &&
      !allows({Resource::cluster, Operation::cluster_action}, kClusterName))
    verdict.allowed &= operation_bits(Operation::describe, Operation::describe_configs);
  return resource == Resource::service ? operations_on_service(verdict) : verdict.allowed & ~verdict.denied;
}

std::string Access::deciding_service(Operation operation, std::string_view subject) const {
  std::string lower = lower_cased(subject);
  const Operations denying = operation_bits(operation == Operation::describe ? Operation::call : operation);
  std::size_t size = std::min(lower.find('.'), lower.size());
  for (std::string_view name = lower; !name.empty(); name = without_last_word(name)) {
    RuleSet::Verdict verdict;
    for (const auto& set : sets_) verdict.add(set->verdict(Resource::service, name));
    if ((verdict.denied & denying) != 0) return std::string(name);
    if ((operations_on_service(verdict) & operation_bits(operation)) != 0) size = name.size();
  }
  lower.resize(size);
  return lower;
}

bool Access::allows_any(Right right) const {
  if (administrator_) return true;
  const auto denied = [&](const Rule& allow) {
    RuleSet::Verdict verdict;
    for (const auto& set : sets_) {
      if (is_for_every_name(allow)) {
        verdict.add(set->prefix_verdict(right.resource, {}));
      } else {
        verdict.add(allow.prefixed ? set->prefix_verdict(right.resource, allow.name)
                                   : set->verdict(right.resource, allow.name));
      }
    }
    return (verdict.denied & operation_bits(right.operation)) != 0;
  };
  for (const auto& set : sets_)
    for (const Rule& rule : set->rules())
      if (!rule.deny && names_operation(rule, right) && !denied(rule)) return true;
  return false;
}

bool Access::allows_below(Right right, std::string_view prefix) const {
  if (allows(right, prefix)) return true;
  for (const auto& set : sets_)
    for (const Rule& rule : set->rules())
      if (rule.resource == right.resource && !rule.deny && rule.name.starts_with(prefix) && allows(right, rule.name))
        return true;
  return false;
}

bool Access::allows_all_below(Right right, std::string_view prefix) const {
  if (administrator_) return true;
  RuleSet::Verdict verdict;
  for (const auto& set : sets_) {
    verdict.add(set->prefix_verdict(right.resource, prefix));
    for (const Rule& rule : set->rules())
      if (rule.deny && names_operation(rule, right) && rule.name.starts_with(prefix)) return false;
  }
  return (verdict.allowed & ~verdict.denied & operation_bits(right.operation)) != 0;
}

const Rule* Access::denying_rule(Right right, std::string_view name) const {
  const bool own = right.resource == Resource::topic && is_reserved_topic_name(name);
  for (const auto& set : sets_) {
    if ((set->verdict(right.resource, name).denied & operation_bits(right.operation)) == 0) continue;
    for (const Rule& rule : set->rules()) {
      if (!rule.deny || !names_operation(rule, right)) continue;
      if (!rule.prefixed && rule.name == name) return &rule;
      if (!own && (rule.prefixed ? name.starts_with(rule.name) : is_for_every_name(rule))) return &rule;
    }
  }
  return own && name == kConfigTable && right.operation == Operation::read ? rule_that_hides_a_key(sets_) : nullptr;
}

}  // namespace sluice::broker
