// The RIGHTS of `sluice auth`, such as `--consume payments`, and the rules of `_auth` that they stand for. Pure.
#pragma once

#include <sluice/error.h>

#include <set>
#include <string>
#include <vector>

#include "broker/core/access/rows.h"

namespace sluice::cli {

using broker::Rule;
using Rules = std::set<Rule>;

/// One option with its name, as it was typed.
struct Grant {
  enum class Kind : std::uint8_t {
    monitor,
    gateway,
    own,
    produce,
    consume,
    serve,
    call,
    configure,
    write_keys,
    read_keys,
    group,
    transactions,
    own_images,
    push,
    pull,
    describe,
  };
  Kind kind{};
  std::string name = {};
  friend auto operator<=>(const Grant&, const Grant&) = default;
};
inline constexpr std::size_t kGrantKinds = 16;
using Grants = std::vector<Grant>;

/// `--consume`
std::string_view option_of(Grant::Kind kind);
/// `--own 'shop.>'`, as a shell takes it.
std::string grant_text(const Grant& grant);
/// Errors: invalid_argument.
Result<void> check_grant(const Grant& grant);
/// Returns a warning for a name that only a subject of NATS can have; empty: there is none.
std::string doubt_about(const Grant& grant);

/// Converts NAME, User:NAME, User:ISSUER:SUBJECT, Role:NAME or * to a principal. Errors: invalid_argument.
Result<std::string> principal_of(std::string_view who);

// The grants of the next three must have passed check_grant().
Rules rules_to_allow(const std::string& principal, const Grants& grants);
Rules rules_to_deny(const std::string& principal, const Grants& grants);
/// Returns those of the principal's `present` rules that belong to the grants. A rule that comes with a grant, such as
/// the group of `--consume`, stays while another grant needs it.
Rules rules_to_forget(const std::string& principal, const Grants& grants, const Rules& present, bool only_denies);

/// Rules in few words.
struct RightsSummary {
  Grants grants;
  std::vector<Rule> others;  ///< that no option stands for
};
/// The rules have one principal, and all of them allow, or all deny.
RightsSummary summarise(const Rules& rules);
/// `describe on topic payments`
std::string rule_text(const Rule& rule);

}  // namespace sluice::cli
