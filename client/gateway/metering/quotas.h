// The calls of this day and this month that count for quotas, summed over all runs of all gateways. Days are those of UTC.
//
// Invariants: a repeated or outdated record of usage adds nothing. Pure. Thread safety: one thread. Owner: Meter.
#pragma once

#include <string>
#include <unordered_map>

#include "client/gateway/definitions/usage.h"
#include "client/gateway/metering/allowances.h"

namespace sluice::gateway {

class Quotas {
 public:
  /// The most keys of usage in a month. Further ones do not count.
  static constexpr std::size_t kMostKeys = 4'000'000;

  /// Call this before the others.
  void set_time(WallTime now);
  const std::string& today() const { return today_; }
  WallTime month_start() const { return month_start_; }

  /// Returns 0, or the time until the caller's quota begins anew.
  Millis wait(std::uint64_t route_id, const Allowances& quotas, const Caller* caller, std::uint64_t caller_id) const;
  /// Counts calls of this gateway. A negative number takes them back.
  void add(std::string_view day, std::uint64_t route_id, std::uint64_t caller_id, std::int64_t calls);
  /// Takes the totals of another run. Returns false at the limit.
  bool take(const UsageKey& key, const Usage& usage);

 private:
  using Sums = std::unordered_map<std::uint64_t, std::int64_t>;

  WallTime now_{0}, day_end_{0}, month_start_{0}, month_end_{0};
  std::string today_, month_;
  Sums of_day_, of_month_;  ///< by route and caller
  Sums taken_;              ///< by the key of the usage
};

}  // namespace sluice::gateway
