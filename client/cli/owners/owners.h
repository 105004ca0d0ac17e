// The lists of the things that each owner has applied (protocol/platform/owner_lists.h), and the writes that change them.
// Invariant: a claim never moves to another key, so each key can be written alone. Pure. Owner: one plan.
#pragma once

#include <sluice/admin.h>
#include <sluice/config.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "protocol/platform/owner_lists.h"

namespace sluice::cli::applying {

using Names = std::set<std::string>;

/// KIND/NAME
inline std::string id_of(std::string_view kind, std::string_view name) {
  return std::string(kind).append("/").append(name);
}

/// Errors: invalid_argument.
Result<void> check_owner(const std::string& name);

class Owners {
 public:
  explicit Owners(const ConfigKeys& keys);

  /// Empty: nobody.
  std::string owner_of(const std::string& id) const { return winners_.owner_of(id); }
  /// It includes the claims that have lost.
  Names listed_by(const std::string& owner) const;
  /// Returns the writes that add or renew claims, so that they win against all present ones.
  std::vector<ConfigWrite> claim(const std::string& owner, const Names& ids) const;
  std::vector<ConfigWrite> give_up(const std::string& owner, const Names& ids) const;

 private:
  struct Part {
    std::uint64_t revision = 0;
    OwnerClaims claims;
    ConfigWrite write(const std::string& key) const;
  };
  using List = std::map<std::string, Part>;  ///< by key
  List list_of(const std::string& owner) const;

  std::map<std::string, List> lists_;
  WinningClaims winners_;
};

Result<Owners> read_owners(const Admin& admin);

}  // namespace sluice::cli::applying
