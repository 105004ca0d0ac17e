// Times as people write and read them. Pure, except for the machine's time zone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sluice {

/// Returns ms since 1970 UTC for `2026-11-24T12:00:00Z`, `2026-11-24T12:00:00.25+01:00`, `2026-11-24T12:00` or `2026-11-24`
/// (the start of that day). A date or time without a zone is in the machine's own (TZ, /etc/localtime).
std::optional<std::int64_t> parse_date_ms(std::string_view text);
/// The same, also for seconds or ms since 1970, and for times relative to `now_ms`: `-5m`, `-1h30m`, `-2d`, `now`.
std::optional<std::int64_t> parse_moment_ms(std::string_view text, std::int64_t now_ms);
/// `2026-11-24T13:00:00.250+01:00`, in the machine's own time zone; with `Z` if that is UTC.
std::string moment_text(std::int64_t ms);

}  // namespace sluice
