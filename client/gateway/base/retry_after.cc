#include "client/gateway/base/retry_after.h"

#include <algorithm>
#include <ctime>

#include "protocol/transport/web/fields.h"

namespace sluice::gateway {

Millis asked_wait(std::string_view retry_after, WallTime now) {
  constexpr Millis kLongestAskedWait = std::chrono::hours(10);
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

}  // namespace sluice::gateway
