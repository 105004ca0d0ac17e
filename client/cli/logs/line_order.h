// The order of log lines. Their own time decides, but only among lines that have arrived at about the same time. So a wrong
// clock neither hides lines nor holds others back. Pure. Owner: the verb.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "client/cli/logs/line_picker.h"

namespace sluice::cli {

inline constexpr std::int64_t kSortedWithinMs = 10'000, kFollowedWithinMs = 1'000;

/// Takes lines in the order of their arrival, and holds each for a window, or until 64 MiB are held.
class LineSorter {
 public:
  LineSorter(std::int64_t window_ms, std::function<void(std::string_view)> write)
      : window_ms_(window_ms), write_(std::move(write)) {}

  void add(ShownLine line);
  /// Writes the lines whose window is over, and all that belong before them.
  void advance(std::int64_t now_ms);
  void finish() { advance(INT64_MAX); }

 private:
  using Place = std::pair<std::int64_t, std::uint64_t>;  ///< a line's own time, and its number

  std::int64_t window_ms_;
  std::function<void(std::string_view)> write_;
  std::map<Place, std::string> held_;
  std::deque<std::pair<std::int64_t, Place>> arrivals_;  ///< some of these are written already
  std::uint64_t added_ = 0;
  std::size_t held_bytes_ = 0;
};

/// Takes lines in any order, and keeps the newest: `count` of them, or 256 MiB.
class NewestLines {
 public:
  explicit NewestLines(std::size_t count) : count_(count) {}

  void add(ShownLine line);
  /// Whether a line was left out.
  bool is_cut() const { return is_cut_; }
  /// Whether a line with this arrival could be among the newest, or could be the first that is left out.
  bool wants(std::int64_t arrival_ms) const { return !is_cut_ || arrival_ms >= complete_from_ms(); }
  std::int64_t complete_from_ms() const { return std::get<0>(lines_.begin()->first); }
  /// Returns the lines in the order of their arrival.
  std::vector<ShownLine> take() &&;

 private:
  std::size_t count_, size_bytes_ = 0;
  std::multimap<std::tuple<std::int64_t, std::int64_t, std::int64_t, std::uint32_t>, ShownLine> lines_;
  bool is_cut_ = false;
};

}  // namespace sluice::cli
