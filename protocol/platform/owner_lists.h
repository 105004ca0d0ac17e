// The lists of the things that each owner has applied. They are the keys apply/OWNER/list, and list.2 and so on if that is full.
//
//   KIND/NAME [TAB TAKE-OVERS TAB SINCE]     one line for each claim. Without SINCE, the key's revision counts
//
// An owner may write only its own list, so several can claim a thing. The claim with most take-overs wins, and then the oldest.
// Pure. Owners: `sluice apply` writes the lists, and the broker checks them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace sluice {

inline constexpr char kApplyKeys[] = "apply/";

struct OwnerClaim {
  std::uint64_t take_overs = 0, since = 0;
};
/// By KIND/NAME.
using OwnerClaims = std::map<std::string, OwnerClaim>;

/// Empty: the key is no list.
std::string_view owner_of_list(std::string_view key);
OwnerClaims parse_owner_list(const std::string& value, std::uint64_t revision);

class WinningClaims {
 public:
  void add(std::string_view owner, const OwnerClaims& claims);
  /// Empty: nobody.
  std::string owner_of(const std::string& id) const;
  /// A claim that wins against the present ones.
  OwnerClaim next_claim(const std::string& id) const;

 private:
  std::map<std::string, std::pair<std::string, OwnerClaim>> winners_;
};

}  // namespace sluice
