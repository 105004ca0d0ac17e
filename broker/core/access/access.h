// The rights of a principal. The answers are those of Kafka's StandardAuthorizer:
//
//  - A rule that denies an operation wins over all that allow it. Without a rule, the operation is denied.
//  - An allow of read, write, delete or alter implies describe. An allow of alter_configs implies describe_configs.
//    A deny implies nothing.
//
// The broker's own topics are an exception. Only rules that name them apply, and describe on the cluster allows reading.
// The topic `_config` follows the rules for keys instead of describe on the cluster.
// The bus of NATS' clients has the messages of all users, so only gateways may do more than describe it.
// Describe on a service allows look-ups. Call or serve implies it, and a deny of call ends it.
// Pure. Thread safety: one thread, because an Access remembers the last name.
#pragma once

#include <tsl/robin_map.h>

#include <array>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/access/rows.h"

namespace sluice::broker {

/// The rules that name one principal, prepared for look-ups. Immutable. The users of a role share its RuleSet.
class RuleSet {
 public:
  struct Verdict {
    Operations allowed = 0, denied = 0;
    void add(Verdict other) {
      allowed |= other.allowed;
      denied |= other.denied;
    }
  };

  explicit RuleSet(std::vector<Rule> rules);

  /// Costs one hash look-up, and one binary search among the prefixes.
  Verdict verdict(Resource resource, std::string_view name) const;
  /// Only of the rules with exactly this literal name.
  Verdict literal_verdict(Resource resource, std::string_view name) const;
  /// Only of the rules that cover this name and all longer names that begin with it.
  Verdict prefix_verdict(Resource resource, std::string_view name) const;
  std::span<const Rule> rules() const { return rules_; }

 private:
  struct Prefix {
    std::string_view text;
    Verdict verdict;         ///< includes those of its shorter prefixes
    std::ptrdiff_t shorter;  ///< the place of the longest of these; -1: none
  };
  struct Names {
    tsl::robin_map<std::string_view, Verdict> literal;
    std::vector<Prefix> prefixes;  ///< ascending
    Verdict every;
  };

  const std::vector<Rule> rules_;  ///< the names below refer to these
  std::array<Names, kResources> names_;
};

class Access {
 public:
  /// Allows nothing.
  Access() = default;
  explicit Access(std::vector<std::shared_ptr<const RuleSet>> sets) : sets_(std::move(sets)) {}
  static Access of_administrator();

  bool administrator() const { return administrator_; }
  Operations operations(Resource resource, std::string_view name) const {
    if (administrator_) return kAllOperations;
    Remembered& last = last_[resource == Resource::topic ? 0 : 1];
    if (last.resource != resource || last.name != name) {
      last.operations = look_up(resource, name);
      last.resource = resource;
      last.name = name;
    }
    return last.operations;
  }
  bool allows(Right right, std::string_view name) const {
    return (operations(right.resource, name) & operation_bits(right.operation)) != 0;
  }
  /// Whether the operation is allowed on any name, as Kafka's authorizeByResourceType() answers it.
  bool allows_any(Right right) const;
  /// Whether the operation is allowed on `prefix` itself, or on a name that a rule has and that begins with it.
  bool allows_below(Right right, std::string_view prefix) const;
  /// Whether the operation is allowed on every possible name that begins with `prefix`.
  bool allows_all_below(Right right, std::string_view prefix) const;
  /// If true, both give the same answers. A copy that is kept shows whether a change of rules concerns its holder.
  bool has_rules_of(const Access& other) const {
    return administrator_ == other.administrator_ && sets_ == other.sets_;
  }
  std::span<const std::shared_ptr<const RuleSet>> rule_sets() const { return sets_; }
  /// A rule that denies the operation; nullptr: none does.
  const Rule* denying_rule(Right right, std::string_view name) const;
  /// The subject `a.b.c` belongs to the services `a`, `a.b` and `a.b.c`. Returns the one that decides about an operation:
  /// one that a rule denies, or else one that a rule allows, or else the first word. It is in lower case.
  std::string deciding_service(Operation operation, std::string_view subject) const;

 private:
  struct Remembered {
    std::optional<Resource> resource;
    std::string name;
    Operations operations = 0;
  };
  Operations look_up(Resource resource, std::string_view name) const;

  bool administrator_ = false;
  std::vector<std::shared_ptr<const RuleSet>> sets_;
  mutable std::array<Remembered, 2> last_;  ///< a topic, and any other resource
};

inline constexpr Right kToWriteTransactions{Resource::transactional_id, Operation::write};
inline constexpr Right kToDescribeTransactions{Resource::transactional_id, Operation::describe};

/// The operations that a Kafka client sees among the authorized operations of a resource.
inline constexpr Operations kClusterOperations =
    operation_bits(Operation::create, Operation::alter, Operation::describe, Operation::cluster_action,
                   Operation::describe_configs, Operation::alter_configs, Operation::idempotent_write);
/// Those that are possible on the broker's own topics.
inline constexpr Operations kInternalTopicOperations =
    operation_bits(Operation::read, Operation::describe, Operation::describe_configs);

}  // namespace sluice::broker
