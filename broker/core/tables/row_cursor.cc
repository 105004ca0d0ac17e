#include "broker/core/tables/row_cursor.h"

#include <algorithm>

#include "broker/core/tables/tables.h"
#include "protocol/platform/setting_name.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kChangesAPage = 4096, kLookUpsAPage = 1024;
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

RowCursor::RowCursor(std::vector<std::string> prefixes, std::uint64_t revision, const std::vector<std::string>& names)
    : after_(revision + 1, {}) {
  // A name that is too long for a key stays too long.
  for (const std::string& name : names) names_.push_back(setting_name(name.substr(0, kMostKeyBytes + 1)));
  std::ranges::sort(names_);
  names_.erase(std::unique(names_.begin(), names_.end()), names_.end());
  std::ranges::sort(prefixes);
  for (std::string& prefix : prefixes)
    if (prefixes_.empty() || !prefix.starts_with(prefixes_.back())) prefixes_.push_back(std::move(prefix));
}

bool RowCursor::wants(std::string_view key) const {
  if (key.starts_with(kOwnKeys)) return false;
  const auto behind = std::ranges::upper_bound(prefixes_, key, std::less<>());
  if (behind == prefixes_.begin() || !key.starts_with(*std::prev(behind))) return false;
  return names_.empty() || std::ranges::binary_search(names_, setting_name(key.substr(prefixes_.front().size())));
}

RowPage RowCursor::next(const TableView& view, std::size_t most_bytes) {
  RowPage page;
  // A revision beyond the view's is that of another data directory.
  if (after_.first <= std::max(kEmptyRevision, view.removed().forgotten()) || after_.first > view.revision() + 1) {
    page.whole = true;
    scan_from_.emplace();
    scanned_names_ = 0;
    skip_to(view.revision());
  }
  page.synced = (!scan_from_ || scan(view, page, most_bytes)) && catch_up(view, page, most_bytes);
  if (page.synced) page.revision = view.revision();
  return page;
}

bool RowCursor::scan(const TableView& view, RowPage& page, std::size_t& room) {
  if (!names_.empty()) return scan_names(view, page, room);
  for (const std::string& prefix : prefixes_)
    for (auto at = view.rows().lower_bound(std::max(prefix, *scan_from_));
         at != view.rows().end() && at->first.starts_with(prefix); ++at) {
      if (at->first.starts_with(kOwnKeys) || add_to_page(at->second, page, room)) continue;
      scan_from_ = at->first;
      return false;
    }
  scan_from_.reset();
  return true;
}

bool RowCursor::scan_names(const TableView& view, RowPage& page, std::size_t& room) {
  const std::string& prefix = prefixes_.front();
  for (std::size_t look_ups = 0; scanned_names_ < names_.size(); ++look_ups) {
    if (look_ups == kLookUpsAPage) return false;
    const auto spelling = first_spelling_from(names_[scanned_names_], *scan_from_);
    const auto at = spelling ? view.rows().lower_bound(prefix + *spelling) : view.rows().end();
    if (at == view.rows().end() || !at->first.starts_with(prefix)) {
      ++scanned_names_;
      scan_from_->clear();
      continue;
    }
    scan_from_ = at->first.substr(prefix.size());
    if (scan_from_ != spelling) continue;
    if (!at->first.starts_with(kOwnKeys) && !add_to_page(at->second, page, room)) return false;
    scan_from_->push_back('\0');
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
