#include "client/gateway/routing/item_watch.h"

#include <algorithm>
#include <utility>

#include "client/gateway/definitions/shared_addresses.h"

namespace sluice::gateway {

void ItemWatch::take(const sluice_config::KeyChanges& told) {
  for (const std::string& key : told.removed) review_.remove(key);
  for (const auto& entry : told.changed) review_.set(entry.key, entry.value, entry.by, entry.flags);
  has_new_keys_ = true;
}

void ItemWatch::look(const broker::AuthView& users) {
  const bool has_changed = std::exchange(users_changes_, users.changes()) != users.changes() || has_new_keys_;
  if (has_changed) {
    show(review_.unentitled(users), unentitled_);
    needs_addresses_ = review_.needs_addresses(users);
  }
  if (std::exchange(has_new_keys_, false)) show(review_.opened(), opened_);
  if (std::exchange(has_new_addresses_, false) || has_changed)
    show(review_.misdirected(users, addresses_), misdirected_);
  if (needs_addresses_ && context_.clock.steady() >= next_question_) ask_for_addresses();
}

/// The answer has all services that the gateway may call. A large one is read less often.
void ItemWatch::ask_for_addresses() {
  next_question_ = context_.clock.steady() + std::chrono::seconds(15);
  context_.clients.control.admin().catalog().then(context_.on_loop(life_, [this](const Result<Catalog>& catalog) {
    if (!catalog) return;
    next_question_ += Millis(3) * std::ssize(catalog->instances);
    addresses_ = shared_addresses(catalog->instances);
    has_new_addresses_ = true;
  }));
}

void ItemWatch::show(const std::vector<broker::ItemReview::Finding>& findings, Slots& slots) const {
  for (auto& [text, slot] : slots)
    if (std::ranges::count(findings, text, &broker::ItemReview::Finding::text) == 0) slot.clear();
  std::erase_if(slots, [](const auto& one) { return !one.second.is_raised(); });
  for (const auto& found : findings)
    slots.try_emplace(found.text, context_.problems).first->second.raise({found.code, found.text, found.advice, false});
}

}  // namespace sluice::gateway
