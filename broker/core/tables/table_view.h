// A node's copy of a platform table, from which it answers clients. Pure.
//
// Rows are immutable and shared, so an answer can keep them and can cross threads. The view also has its rows and
// removals in the order of their changes. So a client that follows the table needs only a place in that order, and
// no queue of its own. Owner: PlatformService.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/tables/table_state.h"

namespace sluice::broker {

struct Row : TableRow {
  std::string key;
  bool removed = false;  ///< the row has only a key and a revision
};
using RowPtr = std::shared_ptr<const Row>;

/// 0: the row does not have the attribute.
std::uint64_t number_attribute(const TableRow& row, std::string_view name);
/// The number that Consul's clients keep beside a value.
inline std::uint64_t flags_of(const TableRow& row) { return number_attribute(row, attribute::kFlags); }

/// The changes that bring a view up to the revision of its table.
struct TableChanges {
  std::uint64_t revision = kEmptyRevision;
  std::uint64_t forgotten = 0;  ///< as RemovedRows::forgotten()
  std::vector<RowPtr> rows;
};
/// The present state of these keys.
TableChanges changes_of(const TableState& table, const std::set<std::string>& keys);
/// The whole table, for an empty view.
TableChanges changes_of(const TableState& table);

class TableView {
 public:
  using Rows = std::map<std::string_view, RowPtr>;

  void take(const TableChanges& changes);

  std::uint64_t revision() const { return revision_; }
  const Rows& rows() const { return rows_; }
  const RemovedRows& removed() const { return removed_; }
  const LockIndex& locks() const { return locks_; }
  const Row* find(std::string_view key) const;
  /// Calls `visit(row)` for each row whose key begins with `prefix`, in the order of the keys.
  template <class Visit>
  void for_each(std::string_view prefix, Visit&& visit) const {
    for (auto at = rows_.lower_bound(prefix); at != rows_.end() && at->first.starts_with(prefix); ++at)
      visit(at->second);
  }
  /// The revision of the last removal of this key, or of any key with this prefix. A forgotten removal counts for
  /// every key. The broker's own keys count only for a `key` among them. The result is at least kEmptyRevision.
  std::uint64_t last_removal(std::string_view key, bool is_prefix) const;
  /// The first row or removal that changed after `change`. Its key is valid until the next take().
  std::optional<RemovedRows::Change> change_after(const RemovedRows::Change& change) const;
  /// The row of a change, or a row that stands for its removal.
  RowPtr row_of(const RemovedRows::Change& change) const;

 private:
  Rows rows_;  ///< the keys are views into the rows
  std::set<RemovedRows::Change> in_order_;
  RemovedRows removed_;
  LockIndex locks_;
  std::uint64_t revision_ = kEmptyRevision;
};

}  // namespace sluice::broker
