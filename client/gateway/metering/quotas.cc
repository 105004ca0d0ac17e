#include "client/gateway/metering/quotas.h"

namespace sluice::gateway {

void Quotas::set_time(WallTime now) {
  using std::chrono::days, std::chrono::sys_days;
  now_ = now;
  // A small step back over midnight must not clear the sums.
  if (now < day_end_ && now >= day_end_ - days(2)) return;
  const auto day = std::chrono::floor<days>(now);
  day_end_ = day + days(1);
  today_ = day_text(now);
  of_day_ = {};
  if (!month_.empty() && today_.starts_with(month_)) return;
  const std::chrono::year_month_day date{sys_days(day)}, first = date.year() / date.month() / 1;
  month_start_ = sys_days(first).time_since_epoch();
  month_end_ = sys_days(first + std::chrono::months(1)).time_since_epoch();
  month_ = today_.substr(0, today_.rfind('-'));
  of_month_ = {};
  taken_ = {};
}

Millis Quotas::wait(std::uint64_t route_id, const Allowances& quotas, const Caller* caller,
                    std::uint64_t caller_id) const {
  WallTime until = now_;
  quotas.for_each(caller, caller_id, [&](const Allowance& quota, std::uint64_t id) {
    const bool is_daily = quota.period == Allowance::Period::day;
    const Sums& sums = is_daily ? of_day_ : of_month_;
    if (const auto sum = sums.find(joined_id(route_id, id)); sum != sums.end() && sum->second >= quota.calls)
      until = std::max(until, is_daily ? day_end_ : month_end_);
  });
  return until - now_;
}

void Quotas::add(std::string_view day, std::uint64_t route_id, std::uint64_t caller_id, std::int64_t calls) {
  if (!day.starts_with(month_)) return;
  for (const std::uint64_t id : {joined_id(route_id, caller_id), joined_id(route_id, 0)}) {
    of_month_[id] += calls;
    if (day == today_) of_day_[id] += calls;
  }
}

bool Quotas::take(const UsageKey& key, const Usage& usage) {
  constexpr std::uint64_t kMostCalls = std::uint64_t{1} << 40;  // so that no sum overflows
  if (!key.day.starts_with(month_)) return true;
  const std::uint64_t id = id_of(key.text());
  if (taken_.size() == kMostKeys && !taken_.contains(id)) return false;
  const auto calls = static_cast<std::int64_t>(std::min(usage.calls - usage.failed, kMostCalls));
  if (std::int64_t& taken = taken_[id]; calls > taken)
    add(key.day, id_of(key.route), id_of(key.principal), calls - std::exchange(taken, calls));
  return true;
}

}  // namespace sluice::gateway
