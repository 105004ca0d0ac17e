#include "broker/core/cluster/cluster_time.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace sluice::broker {
namespace {

constexpr Millis kClocksDifferFrom = std::chrono::minutes(1), kClockCountsFor = std::chrono::seconds(2);

Millis uptime_of(const Clock& clock) { return std::chrono::duration_cast<Millis>(clock.since_boot()); }
bool clocks_agree(WallTime one, WallTime other) { return std::chrono::abs(one - other) < kClocksDifferFrom; }

}  // namespace

Millis ClusterTime::ahead(const Clock& clock) const {
  const WallTime own = clock.wall() - uptime_of(clock), agreed = boot_.value_or(own);
  return clocks_agree(own, agreed) ? Millis(0) : own - agreed;
}

ToldTime ClusterTime::tell(const Clock& clock) const {
  return {clock.wall(), boot_ && !disputed_ ? now(clock) : WallTime(0)};
}

void ClusterTime::hear(NodeId node, ToldTime told, const Clock& clock, WallTime newest_entry) {
  if (told.own <= WallTime(0)) return;
  const Millis uptime = uptime_of(clock);
  heard_[node] = {told.own - uptime, clock.steady()};
  std::vector<WallTime> boots{clock.wall() - uptime};
  for (const auto& [id, heard] : heard_) boots.push_back(heard.boot);
  const auto common = std::ranges::find_if(boots, [&](WallTime one) {
    return 2 * std::ranges::count_if(boots, [one](WallTime other) { return clocks_agree(one, other); }) >
           std::ssize(boots);
  });
  if (common == boots.end() && boot_ && !disputed_) return;
  const bool was_agreed = boot_ && !disputed_;
  disputed_ = common == boots.end() && told.agreed <= WallTime(0);
  if (!disputed_) {
    const WallTime boot = common != boots.end() ? *common : told.agreed - uptime;
    // A delayed beat looks like an earlier time. So a small step back counts only if it lasts.
    const bool may_be_delayed = was_agreed && common != boots.begin() && boot < *boot_ && clocks_agree(boot, *boot_);
    earlier_since_ = may_be_delayed ? earlier_since_.value_or(clock.steady()) : std::optional<SteadyTime>();
    if (earlier_since_ && clock.steady() - *earlier_since_ < kClockCountsFor) return;
    earlier_since_.reset();
    boot_ = boot;
    return;
  }
  // The guess is the earliest clock that the stored entries allow.
  std::ranges::sort(boots);
  boot_ = *std::lower_bound(boots.begin(), boots.end() - 1, newest_entry - uptime - kClocksDifferFrom);
}

void ClusterTime::look(const Clock& clock, bool is_only_member) {
  std::erase_if(heard_, [&](const auto& heard) { return clock.steady() - heard.second.at > kClockCountsFor; });
  if (!heard_.empty()) return;
  earlier_since_.reset();
  if (std::exchange(disputed_, false)) boot_.reset();
  if (is_only_member) boot_ = clock.wall() - uptime_of(clock);
}

}  // namespace sluice::broker
