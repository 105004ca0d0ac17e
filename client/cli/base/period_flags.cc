#include "client/cli/base/period_flags.h"

#include <fmt/format.h>

#include "client/cli/base/moment.h"

namespace sluice::cli {

std::optional<Period> PeriodFlags::period(const Session& session) const {
  const std::int64_t now_ms = wall_ms();
  const auto read = [&](std::string_view flag, const std::optional<std::string>& text,
                        std::optional<std::int64_t>& into) {
    if (!text) return true;
    const auto time = parse_since(*text, now_ms);
    if (time)
      into = time->value;
    else
      session.misused(fmt::format("{}: {}", flag, visible(time.error().message)),
                      fmt::format("for example {0} 2h, or {0} 2026-11-24T12:00", flag));
    return bool(time);
  };
  Period given;
  if (!read("--since", since, given.since_ms) || !read("--until", until, given.until_ms)) return std::nullopt;
  if (given.since_ms.value_or(0) <= given.until_ms.value_or(INT64_MAX)) return given;
  session.misused("--until lies before --since", "for example --since 2h --until 1h");
  return std::nullopt;
}

}  // namespace sluice::cli
