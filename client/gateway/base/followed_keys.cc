#include "client/gateway/base/followed_keys.h"

#include <set>

#include "protocol/sasl/secret.h"

namespace sluice::gateway {

FollowedKeys::FollowedKeys(const Context& context, std::string what, std::vector<std::string> prefixes, Changed changed)
    : what_(std::move(what)),
      right_(context.options.names.right()),
      changed_(std::move(changed)),
      problem_(context.problems) {
  const auto tell = context.on_loop(life_, [this](sluice_config::KeyChanges told) { take(std::move(told)); });
  const Admin admin = context.clients.control.admin();
  follower_ = prefixes.empty() ? admin.follow_auth(tell) : admin.follow_config(std::move(prefixes), tell);
}

void FollowedKeys::look_for_refusal() {
  const std::optional<Error> refusal = follower_.failure();
  refusal ? problem_.raise("the gateway can't read " + what_, refusal->with_grant(right_)) : problem_.clear();
}

void FollowedKeys::take(sluice_config::KeyChanges told) {
  if (told.whole) {
    std::set<std::string_view> kept;
    for (const auto& entry : told.changed) kept.insert(entry.key);
    for (const auto& row : rows_)
      if (!kept.contains(row.first)) told.removed.push_back(row.first);
  }
  if (seen_) seen_(told);
  Changes changes;
  for (const std::string& key : told.removed)
    if (rows_.erase(key) != 0) changes.emplace_back(key, std::nullopt);
  for (const auto& entry : told.changed) {
    const auto [row, is_new] = rows_.try_emplace(entry.key);
    const std::string& value =
        entry.value.empty() && entry.comment == sasl::kWithheldHash ? entry.comment : entry.value;
    if (std::exchange(row->second, value) != value || is_new) changes.emplace_back(entry.key, value);
  }
  has_rows_ = true;
  changed_(changes);
}

}  // namespace sluice::gateway
