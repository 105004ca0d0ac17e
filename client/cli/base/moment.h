// Times and positions as people write them. Pure, except for the machine's time zone.
#pragma once

#include <sluice/error.h>
#include <sluice/record.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/platform/moment.h"

namespace sluice::cli {

/// As parse_moment_ms(). Errors: invalid_argument.
Result<std::int64_t> parse_moment(std::string_view text, std::int64_t now_ms);

/// Returns `90s`, `1h30m` or `250ms` as ms. Errors: invalid_argument.
Result<std::int64_t> parse_duration(std::string_view text);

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
