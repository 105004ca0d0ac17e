// The lists of the things that each owner has applied. They are the keys apply/OWNER/list, and list.2 and so on if that is full.
//
//   KIND/NAME [TAB TAKE-OVERS TAB SINCE]     one line for each claim. Without SINCE, the key's revision counts
//
// An owner may write only its own list, so several can claim a thing. The claim with most take-overs wins, and then the oldest.
// Invariant: a claim never moves to another key, so each key can be written alone. Pure. Owner: one plan.
#pragma once

#include <sluice/admin.h>
#include <sluice/config.h>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace sluice::cli::applying {

inline constexpr char kApplyKeys[] = "apply/";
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
  std::string owner_of(const std::string& id) const;
  /// It includes the claims that have lost.
  Names listed_by(const std::string& owner) const;
  /// Returns the writes that add or renew claims, so that they win against all present ones.
  std::vector<ConfigWrite> claim(const std::string& owner, const Names& ids) const;
  std::vector<ConfigWrite> give_up(const std::string& owner, const Names& ids) const;

 private:
  struct Claim {
    std::uint64_t take_overs = 0, since = 0;
  };
  struct Part {
    std::uint64_t revision = 0;
    std::map<std::string, Claim> claims;
    ConfigWrite write(const std::string& key) const;
  };
  using List = std::map<std::string, Part>;  ///< by key
  List list_of(const std::string& owner) const;

  std::map<std::string, List> lists_;
  std::map<std::string, std::pair<std::string, Claim>> winners_;
};

Result<Owners> read_owners(const Admin& admin);

}  // namespace sluice::cli::applying
