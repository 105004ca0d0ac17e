#include "client/gateway/webhooks/pace.h"

#include <algorithm>

#include "client/gateway/base/duration.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway {
namespace {

constexpr std::uint32_t kPostsAtATime = 8, kFailuresOfAnOutage = 5;

}  // namespace

Millis backoff_behind(std::string_view setting, std::uint32_t attempt) {
  std::string_view pause;
  for (; attempt > 0 && !setting.empty(); --attempt) pause = web::take_item(setting);
  return parse_duration(pause).value_or(Millis(0));
}

void Pace::note_failure(SteadyTime now) {
  // A post that fails within a pause began before it.
  if (++failures_ < kFailuresOfAnOutage || now < pause_ends_) return;
  pause_ = std::clamp<Nanos>(2 * pause_, std::chrono::seconds(1), std::chrono::minutes(5));
  pause_ends_ = now + pause_;
}

std::uint32_t Pace::places(SteadyTime now) const {
  if (failures_ < kFailuresOfAnOutage) return kPostsAtATime;
  return now < pause_ends_ ? 0 : 1;
}

void ReadAhead::note_record(bool is_selected, std::size_t bytes) {
  constexpr std::size_t kMostJobs = 1'000, kMostBytes = 1U << 20;
  const std::size_t wanted = is_selected ? jobs_ * (kPostsAtATime - 1) / kPostsAtATime : jobs_ + 1;
  jobs_ = static_cast<std::uint32_t>(std::min({wanted, kMostJobs, kMostBytes / (bytes + 1)}));
}

}  // namespace sluice::gateway
