#include "protocol/transport/process/await_addresses.h"

#include <fmt/format.h>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr Millis kPause = std::chrono::seconds(1);
constexpr int kMostUnknown = 60;
constexpr int kLogEvery = 60;

}  // namespace

Result<std::vector<std::string>> await_addresses(std::string_view setting, const std::string& host,
                                                 const ResolveHost& resolve, const Pause& pause) {
  int unknown = 0;
  for (int tries = 0;; ++tries) {
    auto found = resolve(host);
    if (found) {
      if (tries > 0) log_info("{}: the host name '{}' resolves after {} tries", setting, host, tries + 1);
      return found;
    }
    const Error& error = found.error();
    if (error.code != Errc::not_ready && ++unknown > kMostUnknown)
      return fail(Errc::not_found, fmt::format("{}: {}; correct the name, or make it known to the name service",
                                               setting, error.message));
    if (tries % kLogEvery == 0)
      log_warn("{}: {}. sluiced tries again every second, {}", setting, error.message,
               error.code == Errc::not_ready ? "until the name service answers" : "for a minute");
    if (pause(kPause)) return fail(Errc::shutting_down, "sluiced was asked to end before it served");
  }
}

}  // namespace sluice::broker
