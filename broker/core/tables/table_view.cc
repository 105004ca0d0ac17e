#include "broker/core/tables/table_view.h"

#include <algorithm>
#include <charconv>

namespace sluice::broker {
namespace {

RowPtr removal_of(std::string_view key, std::uint64_t revision) {
  return std::make_shared<const Row>(Row{{{}, revision}, std::string(key), true});
}

}  // namespace

std::uint64_t number_attribute(const TableRow& row, std::string_view name) {
  const std::string_view text = attribute_of(row.attributes, name);
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

TableChanges changes_of(const TableState& table, const std::set<std::string>& keys) {
  TableChanges changes{table.revision(), table.removed().forgotten(), {}};
  changes.rows.reserve(keys.size());
  const RemovedRows::ByKey& removals = table.removed().by_key();
  for (const std::string& key : keys) {
    if (const TableRow* const row = table.find(key)) {
      changes.rows.push_back(std::make_shared<const Row>(Row{*row, key}));
    } else {
      const auto removal = removals.find(key);
      changes.rows.push_back(removal_of(key, removal == removals.end() ? changes.forgotten : removal->second));
    }
  }
  return changes;
}

TableChanges changes_of(const TableState& table) {
  TableChanges changes{table.revision(), table.removed().forgotten(), {}};
  changes.rows.reserve(table.rows().size() + table.removed().by_key().size());
  for (const auto& [key, row] : table.rows()) changes.rows.push_back(std::make_shared<const Row>(Row{row, key}));
  for (const auto& [key, revision] : table.removed().by_key()) changes.rows.push_back(removal_of(key, revision));
  return changes;
}

void TableView::take(const TableChanges& changes) {
  for (const RowPtr& row : changes.rows) {
    if (const auto old = rows_.find(row->key); old != rows_.end()) {
      in_order_.erase({old->second->revision, old->first});
      locks_.remove(row->key, old->second->attributes);
      rows_.erase(old);
    }
    removed_.erase(row->key);
    if (!row->removed) {
      locks_.add(row->key, row->attributes);
      rows_.emplace(row->key, row);
      in_order_.emplace(row->revision, row->key);
    } else if (row->revision > changes.forgotten) {
      removed_.add(row->key, row->revision);
    }
  }
  removed_.forget(changes.forgotten);
  revision_ = changes.revision;
}

const Row* TableView::find(std::string_view key) const {
  const auto found = rows_.find(key);
  return found == rows_.end() ? nullptr : found->second.get();
}

std::uint64_t TableView::last_removal(std::string_view key, bool is_prefix) const {
  std::uint64_t last = std::max(kEmptyRevision, removed_.forgotten());
  const RemovedRows::ByKey& removals = removed_.by_key();
  for (auto at = removals.lower_bound(key); at != removals.end(); ++at) {
    if (is_prefix ? !at->first.starts_with(key) : at->first != key) break;
    if (key.starts_with(kOwnKeys) || !at->first.starts_with(kOwnKeys)) last = std::max(last, at->second);
  }
  return last;
}

std::optional<RemovedRows::Change> TableView::change_after(const RemovedRows::Change& change) const {
  std::optional<RemovedRows::Change> first;
  for (const auto* const changes : {&in_order_, &removed_.in_order()})
    if (const auto next = changes->upper_bound(change); next != changes->end() && (!first || *next < *first))
      first = *next;
  return first;
}

RowPtr TableView::row_of(const RemovedRows::Change& change) const {
  const auto found = rows_.find(change.second);
  return found != rows_.end() ? found->second : removal_of(change.second, change.first);
}

}  // namespace sluice::broker
