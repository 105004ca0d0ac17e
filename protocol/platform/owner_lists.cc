#include "protocol/platform/owner_lists.h"

#include <sstream>

namespace sluice {

std::string_view owner_of_list(std::string_view key) {
  if (!key.starts_with(kApplyKeys)) return {};
  key.remove_prefix(key.find('/') + 1);
  const std::string_view owner = key.substr(0, key.find('/')), rest = key.substr(owner.size());
  return rest == "/list" || rest.starts_with("/list.") ? owner : std::string_view();
}

OwnerClaims parse_owner_list(const std::string& value, std::uint64_t revision) {
  OwnerClaims claims;
  std::istringstream lines(value);
  for (std::string line; std::getline(lines, line);) {
    const std::string id = line.substr(0, line.find('\t'));
    OwnerClaim claim;
    if (id != line) std::istringstream(line.substr(id.size())) >> claim.take_overs >> claim.since;
    if (claim.since == 0) claim.since = revision;
    claims[id] = claim;
  }
  return claims;
}

void WinningClaims::add(std::string_view owner, const OwnerClaims& claims) {
  for (const auto& [id, claim] : claims) {
    auto& [winner, best] = winners_[id];
    if (!winner.empty() && std::pair(claim.take_overs, best.since) <= std::pair(best.take_overs, claim.since)) continue;
    winner = owner;
    best = claim;
  }
}

std::string WinningClaims::owner_of(const std::string& id) const {
  const auto found = winners_.find(id);
  return found == winners_.end() ? "" : found->second.first;
}

OwnerClaim WinningClaims::next_claim(const std::string& id) const {
  const auto found = winners_.find(id);
  return {found == winners_.end() ? 0 : found->second.second.take_overs + 1};
}

}  // namespace sluice
