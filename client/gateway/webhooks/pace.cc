#include "client/gateway/webhooks/pace.h"

#include <algorithm>
#include <ctime>

#include "client/gateway/base/duration.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway {
namespace {

constexpr Millis kLongestAskedWait = std::chrono::hours(10);
constexpr std::uint32_t kPostsAtATime = 8, kFailuresOfAnOutage = 5;

}  // namespace

Millis asked_wait(std::string_view retry_after, WallTime now) {
  const std::string text(web::trimmed(retry_after));
  if (text.find_first_not_of("0123456789") == std::string::npos) {
    Millis wait{0};
    for (const char digit : text) wait = std::min(10 * wait + std::chrono::seconds(digit - '0'), kLongestAskedWait);
    return wait;
  }
  for (const char* form : {"%a, %d %b %Y %H:%M:%S GMT", "%a, %d-%b-%y %H:%M:%S GMT", "%a %b %d %H:%M:%S %Y"})
    if (std::tm date{}; ::strptime(text.c_str(), form, &date) == text.c_str() + text.size())
      return std::clamp(std::chrono::seconds(::timegm(&date)) - now, Millis(0), kLongestAskedWait);
  return {};
}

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

}  // namespace sluice::gateway
