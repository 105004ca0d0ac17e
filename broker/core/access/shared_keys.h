// Judges the writes of keys that concern other teams: routes, webhooks, and the lists of apply's owners.
// docs/reference/rights.md has the rules. Pure. Owner: SharedKeyWrites.
#pragma once

#include "broker/core/access/author_rights.h"
#include "broker/core/tables/table_view.h"

namespace sluice::broker {

struct SharedKeyWrite {
  struct Change {
    std::optional<std::string> value = {};  ///< nullopt removes the key
    std::uint64_t flags = 0;
    bool is_conditional = false;
  };
  Login login = {};
  bool validate_only = false;
  std::map<std::string, Change> changes = {};  ///< only keys for which is_shared_key() holds
};

bool is_shared_key(std::string_view key);
/// Turns the denial of another right into an error about the key that needs it.
Error denial_of_key(std::string_view why, const std::string& key, const Error& denial);

class SharedKeys {
 public:
  explicit SharedKeys(const TableView& config) : config_(config) {}

  /// Errors: unauthorized, invalid_argument, limit_reached.
  Result<void> check(const SharedKeyWrite& write, const Access& access);

 private:
  /// Decoding 5,000 routes for each write would take too long.
  struct KnownClaim {
    std::uint64_t revision = 0;
    gateway::RouteClaimPtr claim;
  };
  gateway::RouteClaims stored_claims(const std::string& prefix);

  const TableView& config_;
  std::map<std::string, KnownClaim> known_;  ///< by key
};

}  // namespace sluice::broker
