// The place of one reader in a TableView. It hands out the rows under some prefixes, a page at a time, while the view
// keeps changing. Pure.
//
// A reader that knows nothing, or whose revision is older than the remembered removals, first gets all rows in the
// order of their keys. After that it gets the changes in their order. A slow reader misses intermediate states of a
// row, but never the last one. Invariant: after a page that is `synced`, the reader's rows equal the view's at the
// page's revision. Owner: PlatformService.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/core/registry/instance.h"
#include "broker/core/tables/table_view.h"

namespace sluice::broker {

struct RowPage {
  std::vector<RowPtr> rows;
  bool whole = false;          ///< the reader forgets its rows before it takes these
  bool synced = false;         ///< the reader has every change up to `revision`
  std::uint64_t revision = 0;  ///< only with `synced`
  // PlatformService fills in the rest.
  std::vector<InstancePtr> instances = {};  ///< of `_discovery`: one for each row; nullptr if the row is no instance
  std::optional<SteadyTime> committed_at = {};  ///< of the change that has caused this page
};

class RowCursor {
 public:
  /// The reader has the rows of `revision`; 0: it has none. With `names` there is one prefix, and the reader gets only
  /// the keys that continue it with a spelling of one of them.
  RowCursor(std::vector<std::string> prefixes, std::uint64_t revision, const std::vector<std::string>& names = {});

  /// Returns rows of about `most_bytes`, or one larger row. It looks at a bounded number of changes, so a page that is
  /// not `synced` can be empty.
  RowPage next(const TableView& view, std::size_t most_bytes);
  /// The reader is synced, and none of its rows has changed up to `revision`.
  void skip_to(std::uint64_t revision) { after_ = {revision + 1, {}}; }
  /// Sorted. None of them begins with another one.
  const std::vector<std::string>& prefixes() const { return prefixes_; }

 private:
  bool wants(std::string_view key) const;
  /// These three add rows to the page. They return true at the end.
  bool scan(const TableView& view, RowPage& page, std::size_t& room);
  bool scan_names(const TableView& view, RowPage& page, std::size_t& room);
  bool catch_up(const TableView& view, RowPage& page, std::size_t& room);

  std::vector<std::string> prefixes_;
  std::vector<std::string> names_;  ///< sorted, and spelt with dots
  std::size_t scanned_names_ = 0;
  std::pair<std::uint64_t, std::string> after_;  ///< the reader has all changes up to this one. No key is empty
  std::optional<std::string> scan_from_;         ///< while it gets all rows: the next key, or the next spelling
};

}  // namespace sluice::broker
