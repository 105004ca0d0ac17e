// A set of offsets, kept as ranges. Pure.
// Invariant: ranges are not empty, do not overlap and do not touch. Owner: QueueGroups::Group.
#pragma once

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <optional>
#include <vector>

#include "protocol/base/ids.h"

namespace sluice::broker {

/// The offsets from `from` up to, but not including, `to`.
struct OffsetRange {
  Offset from, to;
  friend bool operator==(const OffsetRange&, const OffsetRange&) = default;
};

class OffsetRanges {
 public:
  void add(OffsetRange range) {
    if (range.from >= range.to) return;
    auto next = ranges_.upper_bound(range.from);
    if (next != ranges_.begin() && std::prev(next)->second >= range.from) {
      --next;
      range.from = next->first;
    }
    while (next != ranges_.end() && next->first <= range.to) {
      range.to = std::max(range.to, next->second);
      next = ranges_.erase(next);
    }
    ranges_.emplace_hint(next, range.from, range.to);
  }

  void remove(const OffsetRange& range) {
    if (range.from >= range.to) return;
    auto next = ranges_.upper_bound(range.from);
    if (next != ranges_.begin() && std::prev(next)->second > range.from) --next;
    while (next != ranges_.end() && next->first < range.to) {
      const auto [from, to] = *next;
      next = ranges_.erase(next);
      if (from < range.from) ranges_.emplace(from, range.from);
      if (to > range.to) next = ranges_.emplace(range.to, to).first;
    }
  }

  /// The first part of `range` that is in the set.
  std::optional<OffsetRange> first_within(const OffsetRange& range) const {
    auto next = ranges_.upper_bound(range.from);
    if (next != ranges_.begin() && std::prev(next)->second > range.from) --next;
    if (next == ranges_.end() || next->first >= range.to || range.from >= range.to) return std::nullopt;
    return OffsetRange{std::max(next->first, range.from), std::min(next->second, range.to)};
  }

  /// All parts of `range` that are in the set.
  std::vector<OffsetRange> within(OffsetRange range) const {
    std::vector<OffsetRange> parts;
    while (const auto part = first_within(range)) {
      parts.push_back(*part);
      range.from = part->to;
    }
    return parts;
  }

  std::vector<OffsetRange> all() const {
    std::vector<OffsetRange> parts;
    parts.reserve(ranges_.size());
    for (const auto& [from, to] : ranges_) parts.push_back({from, to});
    return parts;
  }

  /// The smallest offset; the set must not be empty.
  Offset first() const { return ranges_.begin()->first; }
  bool empty() const { return ranges_.empty(); }
  std::size_t size() const { return ranges_.size(); }

 private:
  std::map<Offset, Offset> ranges_;  ///< from -> to
};

}  // namespace sluice::broker
