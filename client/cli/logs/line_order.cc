#include "client/cli/logs/line_order.h"

#include <algorithm>

namespace sluice::cli {

void LineSorter::add(ShownLine line) {
  advance(line.arrival_ms);
  const Place place(line.time_ns, added_++);
  arrivals_.emplace_back(line.arrival_ms, place);
  held_bytes_ += line.text.size();
  held_.emplace_hint(held_.end(), place, std::move(line.text));
}

void LineSorter::advance(std::int64_t now_ms) {
  constexpr std::size_t kMostBytes = 64U << 20, kBytesAPlace = 128;
  const auto is_full = [this] { return held_bytes_ + (kBytesAPlace * arrivals_.size()) > kMostBytes; };
  for (; !arrivals_.empty() && (arrivals_.front().first < now_ms - window_ms_ || is_full()); arrivals_.pop_front()) {
    const Place last = arrivals_.front().second;
    if (!held_.contains(last)) continue;
    for (; !held_.empty() && held_.begin()->first <= last; held_.erase(held_.begin())) {
      held_bytes_ -= held_.begin()->second.size();
      write_(held_.begin()->second);
    }
  }
}

void NewestLines::add(ShownLine line) {
  constexpr std::size_t kMostBytes = 256U << 20;
  const std::int64_t believed_ms =
      std::clamp(line.time_ns / 1'000'000, line.arrival_ms - kSortedWithinMs, line.arrival_ms);
  const std::tuple age(believed_ms, line.time_ns, line.offset, line.nth);
  size_bytes_ += line.text.size();
  lines_.emplace_hint(lines_.end(), age, std::move(line));
  while (lines_.size() > count_ || (size_bytes_ > kMostBytes && lines_.size() > 1)) {
    size_bytes_ -= lines_.extract(lines_.begin()).mapped().text.size();
    is_cut_ = true;
  }
}

std::vector<ShownLine> NewestLines::take() && {
  std::vector<ShownLine> lines;
  lines.reserve(lines_.size());
  while (!lines_.empty()) lines.push_back(std::move(lines_.extract(lines_.begin()).mapped()));
  std::ranges::sort(lines, {}, [](const ShownLine& line) { return std::tie(line.arrival_ms, line.offset, line.nth); });
  return lines;
}

}  // namespace sluice::cli
