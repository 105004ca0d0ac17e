// Times and positions as people write them. Pure, except for the machine's time zone.
#pragma once

#include <sluice/error.h>
#include <sluice/record.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sluice::cli {

/// Returns ms since 1970 UTC. It accepts `2026-11-24T12:00:00Z`, `2026-11-24T12:00:00.25+01:00`, `2026-11-24T12:00`,
/// `2026-11-24` (the start of that day), `1764000000000` (ms), and times relative to `now_ms`: `-5m`, `-1h30m`, `-2d`,
/// `now`. A date or time without a zone is in the machine's own (TZ, /etc/localtime). Errors: invalid_argument.
Result<std::int64_t> parse_moment(std::string_view text, std::int64_t now_ms);

/// Returns `90s`, `1h30m` or `250ms` as ms. Errors: invalid_argument.
Result<std::int64_t> parse_duration(std::string_view text);

/// `2026-11-24T13:00:00.250+01:00`, in the machine's own time zone; with `Z` if that is UTC.
std::string moment_text(std::int64_t ms);

/// The position where reading begins: `start`, `end`, an offset, `-N` (N records before the end), `@TIME`, or a date.
struct From {
  enum class At : std::uint8_t { start, end, offset, before_end, time };
  At at = At::start;
  std::int64_t value = 0;
  friend bool operator==(const From&, const From&) = default;
};
/// Errors: invalid_argument.
Result<From> parse_from(std::string_view text, std::int64_t now_ms);
/// The position for `--since` and `--until`: `start`, `5m` ago, or any time. Errors: invalid_argument.
Result<From> parse_since(std::string_view text, std::int64_t now_ms);
/// The same position for all partitions; none if it is an offset within one.
std::optional<Position> place_in_all(From from);

/// The wall clock, ms since 1970 UTC.
std::int64_t wall_ms();

}  // namespace sluice::cli
