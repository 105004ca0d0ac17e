#include "broker/core/locks/key_draft.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {

const TableRow* KeyDraft::find(std::string_view key) const {
  const auto changed = changes_.find(key);
  if (changed == changes_.end()) return stored(key);
  return changed->second.removed ? nullptr : &changed->second;
}

std::vector<std::string_view> KeyDraft::keys_below(std::string_view prefix, std::size_t most) const {
  std::string behind_own(kOwnKeys);
  ++behind_own.back();
  std::vector<std::string_view> keys;
  const auto collect = [&](const auto& rows) {
    const std::size_t full = keys.size() + most + 1;
    for (auto at = rows.lower_bound(prefix); at != rows.end() && at->first.starts_with(prefix) && keys.size() < full;) {
      if (at->first.starts_with(kOwnKeys))
        at = rows.lower_bound(behind_own);
      else
        keys.emplace_back((at++)->first);
    }
  };
  table_ != nullptr ? collect(table_->rows()) : collect(view_->rows());
  collect(changes_);
  if (!std::ranges::is_sorted(keys)) std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

void KeyDraft::put(std::string_view key, std::string value, RowAttributes attributes) {
  const TableRow* const before = stored(key);
  changes_[std::string(key)] = {
      {std::move(value), revision(), before == nullptr ? revision() : before->created, 0, std::move(attributes)}};
}

void KeyDraft::remove(std::string_view key, RowAttributes attributes) {
  changes_[std::string(key)] = {{.value = {}, .attributes = std::move(attributes)}, true};
}

std::vector<TableWrite> KeyDraft::take_writes() {
  std::vector<TableWrite> writes;
  for (auto& [key, change] : std::exchange(changes_, {})) {
    if (change.removed && stored(key) == nullptr) continue;
    writes.push_back({key, std::nullopt, std::nullopt, std::move(change.attributes)});
    if (!change.removed) writes.back().value = std::move(change.value);
  }
  return writes;
}

}  // namespace sluice::broker
