#include "broker/core/row_cursor.h"

#include <algorithm>

namespace sluice::broker {
namespace {

constexpr std::size_t kChangesAPage = 4096;
constexpr std::size_t kFramingBytes = 96;  ///< of a row in an answer

/// Adds the row if there is room for it. The first row of a page always fits.
bool add_to_page(RowPtr row, RowPage& page, std::size_t& room) {
  // An answer may have the key twice, as a key and as a name.
  const std::size_t bytes = 2 * row->key.size() + row->value.size() + attribute_bytes(row->attributes) + kFramingBytes;
  if (bytes > room && !page.rows.empty()) return false;
  room -= std::min(room, bytes);
  page.rows.push_back(std::move(row));
  return true;
}

}  // namespace

RowCursor::RowCursor(std::vector<std::string> prefixes, std::uint64_t revision) : after_(revision + 1, {}) {
  std::ranges::sort(prefixes);
  for (std::string& prefix : prefixes)
    if (prefixes_.empty() || !prefix.starts_with(prefixes_.back())) prefixes_.push_back(std::move(prefix));
}

bool RowCursor::wants(std::string_view key) const {
  const auto behind = std::ranges::upper_bound(prefixes_, key, std::less<>());
  return behind != prefixes_.begin() && key.starts_with(*std::prev(behind));
}

RowPage RowCursor::next(const TableView& view, std::size_t most_bytes) {
  RowPage page;
  // A revision beyond the view's is that of another data directory.
  if (after_.first <= std::max(kEmptyRevision, view.removed().forgotten()) || after_.first > view.revision() + 1) {
    page.whole = true;
    scan_from_.emplace();
    skip_to(view.revision());
  }
  page.synced = (!scan_from_ || scan(view, page, most_bytes)) && catch_up(view, page, most_bytes);
  if (page.synced) page.revision = view.revision();
  return page;
}

bool RowCursor::scan(const TableView& view, RowPage& page, std::size_t& room) {
  for (const std::string& prefix : prefixes_)
    for (auto at = view.rows().lower_bound(std::max(prefix, *scan_from_));
         at != view.rows().end() && at->first.starts_with(prefix); ++at) {
      if (add_to_page(at->second, page, room)) continue;
      scan_from_ = at->first;
      return false;
    }
  scan_from_.reset();
  return true;
}

bool RowCursor::catch_up(const TableView& view, RowPage& page, std::size_t& room) {
  for (std::size_t seen = 0; seen < kChangesAPage; ++seen) {
    const auto change = view.change_after(after_);
    if (!change) {
      skip_to(view.revision());
      return true;
    }
    if (wants(change->second) && !add_to_page(view.row_of(*change), page, room)) break;
    after_ = *change;
  }
  return false;
}

}  // namespace sluice::broker
