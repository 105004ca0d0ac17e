#include "client/cli/owners/owners.h"

#include <fmt/format.h>

#include "client/cli/base/errors.h"
#include "protocol/gateway/names.h"

namespace sluice::cli::applying {

Result<void> check_owner(const std::string& name) {
  if (gateway::check_item_name("owner", name)) return {};
  return invalid_argument("write up to 63 letters, digits, '-', '_' and '.', and begin with a letter or a digit");
}

Owners::Owners(const ConfigKeys& keys) {
  for (const ConfigEntry& entry : keys.entries) {
    const std::string owner(owner_of_list(entry.key));
    if (owner.empty()) continue;
    Part& part = lists_[owner][entry.key];
    part = {entry.revision, parse_owner_list(entry.value, entry.revision)};
    winners_.add(owner, part.claims);
  }
}

ConfigWrite Owners::Part::write(const std::string& key) const {
  std::string text;
  for (const auto& [id, claim] : claims)
    text += claim.take_overs == 0 && claim.since == 0 ? id + "\n"
                                                      : fmt::format("{}\t{}\t{}\n", id, claim.take_overs, claim.since);
  return {key, claims.empty() ? std::nullopt : std::optional(text), revision};
}

Owners::List Owners::list_of(const std::string& owner) const {
  return lists_.contains(owner) ? lists_.at(owner) : List();
}

Names Owners::listed_by(const std::string& owner) const {
  Names ids;
  for (const auto& [key, part] : list_of(owner))
    for (const auto& [id, claim] : part.claims) ids.insert(id);
  return ids;
}

std::vector<ConfigWrite> Owners::claim(const std::string& owner, const Names& ids) const {
  constexpr std::size_t kPartBytes = 480U << 10, kNumbersBytes = 44;
  List list = list_of(owner);
  std::vector<ConfigWrite> writes;
  auto next = ids.begin();
  for (int nth = 1; next != ids.end(); ++nth) {
    const std::string key = fmt::format("{}{}/list{}", kApplyKeys, owner, nth == 1 ? "" : fmt::format(".{}", nth));
    Part& part = list[key];
    std::size_t bytes = 0;
    for (const auto& [id, claim] : part.claims) bytes += id.size() + kNumbersBytes;
    if (bytes >= kPartBytes) continue;
    for (; next != ids.end() && bytes < kPartBytes; ++next) {
      part.claims[*next] = winners_.next_claim(*next);
      bytes += next->size() + kNumbersBytes;
    }
    writes.push_back(part.write(key));
  }
  return writes;
}

std::vector<ConfigWrite> Owners::give_up(const std::string& owner, const Names& ids) const {
  std::vector<ConfigWrite> writes;
  for (auto& [key, part] : list_of(owner))
    if (std::erase_if(part.claims, [&](const auto& claim) { return ids.contains(claim.first); }) != 0)
      writes.push_back(part.write(key));
  return writes;
}

Result<Owners> read_owners(const Admin& admin) {
  // Each plan and export begins here. The old rows of a node that is cut off must not pass for "no changes".
  if (const auto current = admin.catch_up().get(); !current && current.error().code != ErrorCode::unsupported)
    return current.error();
  const auto keys = admin.read_config({kApplyKeys}).get();
  if (!keys) return keys.error();
  return Owners(*keys);
}

}  // namespace sluice::cli::applying
