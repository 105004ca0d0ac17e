// The rows of `_config` with the changes that the steps of one request have made so far. Pure. Owner: lock_rules.cc.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/tables/table_view.h"

namespace sluice::broker {

class KeyDraft {
 public:
  explicit KeyDraft(const TableState& table) : table_(&table) {}
  explicit KeyDraft(const TableView& view) : view_(&view) {}

  /// The revision that the changed rows get.
  std::uint64_t revision() const { return (table_ != nullptr ? table_->revision() : view_->revision()) + 1; }
  /// It does not have the draft's changes.
  const LockIndex& locks() const { return table_ != nullptr ? table_->locks() : view_->locks(); }
  /// The row is valid until its next change.
  const TableRow* find(std::string_view key) const;
  /// The clients' keys with this prefix that have a row, or had one before the draft. They ascend.
  /// The search ends early when it has more than `most`.
  std::vector<std::string_view> keys_below(std::string_view prefix, std::size_t most) const;

  void put(std::string_view key, std::string value, RowAttributes attributes = {});
  void remove(std::string_view key, RowAttributes attributes = {});
  std::vector<TableWrite> take_writes();

 private:
  struct Change : TableRow {
    bool removed = false;
  };
  const TableRow* stored(std::string_view key) const {
    return table_ != nullptr ? table_->find(key) : view_->find(key);
  }

  const TableState* table_ = nullptr;  ///< it has one of these two
  const TableView* view_ = nullptr;
  std::map<std::string, Change, std::less<>> changes_;
};

}  // namespace sluice::broker
