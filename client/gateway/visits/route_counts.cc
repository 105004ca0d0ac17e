#include "client/gateway/visits/route_counts.h"

#include <algorithm>

namespace sluice::gateway {

void RouteCounts::forget_old_minutes(SteadyTime now) {
  if (present_ && now - present_->start >= std::chrono::minutes(1)) last_ = std::move(present_);
  if (last_ && now - last_->start >= std::chrono::minutes(2)) last_.reset();
}

void RouteCounts::count(int status, std::string_view reason, std::string_view caller, Nanos took, SteadyTime now) {
  constexpr std::size_t kMostCallers = 32;
  ++totals_.calls;
  count_error(status >= 500, reason);
  forget_old_minutes(now);
  if (!present_) present_ = std::make_unique<Minute>(Minute{now});
  present_->took_ns.record(static_cast<std::uint64_t>(took.count()));
  // The method of Misra and Gries: a count is too low by a 33rd of all calls at most.
  auto& callers = present_->callers;
  if (const auto known = callers.find(caller); known != callers.end()) {
    ++known->second;
  } else if (callers.size() < kMostCallers) {
    callers.emplace(caller, 1);
  } else {
    for (auto other = callers.begin(); other != callers.end();)
      other = --other->second == 0 ? callers.erase(other) : std::next(other);
  }
}

void RouteCounts::count_error(bool is_failure, std::string_view reason) {
  if (is_failure) ++totals_.failed;
  if (!reason.empty()) ++totals_.refusals[std::string(reason)];
}

RouteFigures RouteCounts::figures(SteadyTime now) {
  constexpr std::size_t kShownCallers = 5;
  RouteFigures result = totals_;
  result.streams = streams;
  forget_old_minutes(now);
  if (!present_ && !last_) return result;
  Minute both{now - Millis(kFiguresEveryMs)};
  for (const Minute* minute : {present_.get(), last_.get()}) {
    if (minute == nullptr) continue;
    both.start = std::min(both.start, minute->start);
    both.took_ns.add(minute->took_ns);
    for (const auto& [caller, calls] : minute->callers) result.callers[caller] += calls;
  }
  while (result.callers.size() > kShownCallers)
    result.callers.erase(std::ranges::min_element(result.callers, {}, [](const auto& entry) { return entry.second; }));
  result.calls_per_second =
      static_cast<double>(both.took_ns.count()) / std::chrono::duration<double>(now - both.start).count();
  result.p99_ms = static_cast<double>(both.took_ns.quantile(0.99)) / 1e6;
  return result;
}

}  // namespace sluice::gateway
