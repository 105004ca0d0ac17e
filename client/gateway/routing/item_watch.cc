#include "client/gateway/routing/item_watch.h"

#include <algorithm>
#include <utility>

namespace sluice::gateway {

void ItemWatch::take(const sluice_config::KeyChanges& told) {
  for (const std::string& key : told.removed) review_.remove(key);
  for (const auto& entry : told.changed) review_.set(entry.key, entry.value, entry.by, entry.flags);
  has_new_keys_ = true;
}

void ItemWatch::look(const broker::AuthView& users) {
  if (std::exchange(users_changes_, users.changes()) != users.changes() || has_new_keys_)
    show(review_.unentitled(users), unentitled_);
  if (std::exchange(has_new_keys_, false)) show(review_.opened(), opened_);
}

void ItemWatch::show(const std::vector<broker::ItemReview::Finding>& findings, Slots& slots) const {
  for (auto& [text, slot] : slots)
    if (std::ranges::count(findings, text, &broker::ItemReview::Finding::text) == 0) slot.clear();
  std::erase_if(slots, [](const auto& one) { return !one.second.is_raised(); });
  for (const auto& found : findings)
    slots.try_emplace(found.text, problems_).first->second.raise({found.code, found.text, found.advice, false});
}

}  // namespace sluice::gateway
