#include "client/gateway/webhooks/pace.h"

#include <algorithm>

#include "client/gateway/base/duration.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway {
namespace {

constexpr std::uint32_t kPostsAtATime = 8, kFailuresOfAnOutage = 5;
constexpr Nanos kDeliveryCountsFor = Millis(50);

Nanos longest_pause_after(int status) {
  if (status == 400 || status == 409 || status == 413 || status == 415 || status == 422) return {};
  return status == 404 || status == 500 ? std::chrono::seconds(1) : std::chrono::minutes(5);
}

}  // namespace

Millis backoff_behind(std::string_view setting, std::uint32_t attempt) {
  std::string_view pause;
  for (; attempt > 0 && !setting.empty(); --attempt) pause = web::take_item(setting);
  return parse_duration(pause).value_or(Millis(0));
}

void Pace::note_failure(SteadyTime now, int status) {
  // A post that fails within a pause began before it.
  if (++failures_ < kFailuresOfAnOutage || now < pause_ends_) return;
  pause_ = std::min(std::max<Nanos>(2 * pause_, std::chrono::seconds(1)), longest_pause_after(status));
  pause_ends_ = now + pause_;
}

std::uint32_t Pace::places(SteadyTime now) const {
  if (failures_ < kFailuresOfAnOutage) return kPostsAtATime;
  return now < pause_ends_ ? 0 : 1;
}

void ReadAhead::note_record(bool is_selected, std::size_t bytes) {
  constexpr std::size_t kMostJobs = 1'000, kMostBytes = 1U << 20;
  most_ = std::min(kMostJobs, kMostBytes / (bytes + 1));
  for_skips_ = std::min(is_selected ? for_skips_ * (kPostsAtATime - 1) / kPostsAtATime : for_skips_ + 1, most_);
}

void ReadAhead::note_delivery(SteadyTime now) {
  constexpr std::size_t kMostJobs = 64;
  if (deliveries_.size() == kPostsAtATime + kMostJobs) deliveries_.pop_front();
  deliveries_.push_back(now);
}

/// The first posts don't count, because those of a slow receiver can end together too.
std::uint32_t ReadAhead::jobs(SteadyTime now) const {
  const auto recent =
      static_cast<std::size_t>(deliveries_.end() - std::ranges::upper_bound(deliveries_, now - kDeliveryCountsFor));
  const std::size_t for_posts = recent > kPostsAtATime ? recent - kPostsAtATime : 0;
  return static_cast<std::uint32_t>(std::min(for_skips_ + for_posts, most_));
}

SteadyTime ReadAhead::busy_until() const {
  return deliveries_.size() > kPostsAtATime ? deliveries_.rbegin()[kPostsAtATime] + kDeliveryCountsFor : SteadyTime(0);
}

}  // namespace sluice::gateway
