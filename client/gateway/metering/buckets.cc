#include "client/gateway/metering/buckets.h"

namespace sluice::gateway {
namespace {

constexpr Nanos kMostDebt = std::chrono::hours(1);
constexpr std::size_t kMostUntold = 30'000;  ///< their record takes half of the topic

}  // namespace

Nanos Buckets::admit(std::uint64_t route_id, const Allowances& limits, const Caller* caller, std::uint64_t caller_id,
                     SteadyTime now) {
  const auto for_each_bucket = [&](auto use) {
    limits.for_each(caller, caller_id, [&](const Allowance& limit, std::uint64_t id) {
      const Nanos period = std::chrono::seconds(limit.period == Allowance::Period::second ? 1 : 60);
      // A changed limit begins with a full bucket.
      use(joined_id(route_id + static_cast<std::uint64_t>(period.count() + limit.calls), id), period / limit.calls,
          period);
    });
  };
  Nanos wait{0};
  for_each_bucket([&](std::uint64_t bucket, Nanos cost, Nanos period) {
    if (const SteadyTime* const paid_until = paid_until_.find(bucket))
      wait = std::max(wait, *paid_until + cost - period - now);
  });
  if (wait > Nanos(0)) return wait;
  for_each_bucket([&](std::uint64_t bucket, Nanos cost, Nanos) {
    charge(bucket, cost, now);
    if (untold_.size() < kMostUntold || untold_.contains(bucket)) untold_[bucket] += cost;
  });
  return wait;
}

void Buckets::charge(std::uint64_t bucket, Nanos cost, SteadyTime now) {
  SteadyTime& paid_until = paid_until_[bucket];
  paid_until = std::min(std::max(paid_until, now) + cost, now + kMostDebt);
  // A full bucket needs no memory.
  for (int nth = 0; nth < 2 && paid_until_.oldest() < now; ++nth) paid_until_.forget_oldest();
}

void Buckets::write_counts(ByteWriter& into) {
  for (const auto& [bucket, cost] : std::exchange(untold_, {})) {
    into.le(bucket);
    into.le<std::int64_t>(cost.count());
  }
}

void Buckets::subtract_counts(ByteReader counts, SteadyTime now) {
  while (counts.remaining() >= 2 * sizeof(std::uint64_t)) {
    const auto bucket = counts.le<std::uint64_t>();
    charge(bucket, std::clamp(Nanos(counts.le<std::int64_t>()), Nanos(0), kMostDebt), now);
  }
}

}  // namespace sluice::gateway
