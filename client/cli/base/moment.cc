#include "client/cli/base/moment.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>

#include "client/cli/base/errors.h"
#include "protocol/base/words.h"
#include "protocol/platform/setting_units.h"

namespace sluice::cli {
namespace {

constexpr std::int64_t kMost = std::int64_t{1} << 52;  ///< no sum of two such values exceeds int64

Error no_moment(std::string_view text) {
  return invalid_argument(fmt::format(
      "'{}' is no time: write 2026-11-24T12:00 (the time of this machine) or 2026-11-24T12:00:00Z (UTC), seconds or "
      "milliseconds since 1970, or -5m for five minutes ago",
      text));
}

}  // namespace

Result<std::int64_t> parse_duration(std::string_view text) {
  if (const auto ms = parse_duration_ms(text); ms && *ms <= kMost) return *ms;
  return invalid_argument(fmt::format("'{}' is no duration: write 250ms, 90s, 5m, 1h30m or 2d", text));
}

Result<std::int64_t> parse_moment(std::string_view text, std::int64_t now_ms) {
  if (const auto ms = parse_moment_ms(text, now_ms)) return *ms;
  return no_moment(text);
}

Result<From> parse_from(std::string_view text, std::int64_t now_ms) {
  for (const std::string_view word : {"start", "beginning", "earliest", "oldest"})  // the last three: other tools
    if (same_word(text, word)) return From{From::At::start, 0};
  for (const std::string_view word : {"end", "latest", "newest"})
    if (same_word(text, word)) return From{From::At::end, 0};
  if (text.starts_with('@') || text.starts_with("s@")) {  // the second form is kcat's
    auto moment = parse_moment(text.substr(text.find('@') + 1), now_ms);
    if (!moment) return moment.error();
    return From{From::At::time, *moment};
  }
  const bool back = text.starts_with('-');
  const std::string_view rest = text.substr(back ? 1 : 0);
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), value);
  const bool is_number = error == std::errc() && end == rest.data() + rest.size() && !rest.starts_with('-');
  const auto offset = is_number ? std::optional(value) : std::nullopt;
  if (!offset)
    if (const auto moment = parse_date_ms(text)) return From{From::At::time, *moment};
  if (!offset)
    return invalid_argument(
        fmt::format("'{}' is no place in a topic: write start, end, an offset, -N for the last N, or @TIME", text));
  return From{back ? From::At::before_end : From::At::offset, *offset};
}

Result<From> parse_since(std::string_view text, std::int64_t now_ms) {
  if (same_word(text, "start")) return From{From::At::time, 0};
  if (const auto ago = parse_duration(text)) return From{From::At::time, std::max<std::int64_t>(0, now_ms - *ago)};
  auto moment = parse_moment(text.substr(text.starts_with('@') ? 1 : 0), now_ms);
  if (!moment) return moment.error();
  return From{From::At::time, *moment};
}

std::optional<Position> place_in_all(From from) {
  switch (from.at) {
    case From::At::start: return Position::start();
    case From::At::end: return Position::end();
    case From::At::time: return Position::time(from.value);
    default: return std::nullopt;
  }
}

std::int64_t wall_ms() {
  using namespace std::chrono;
  return duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
}

}  // namespace sluice::cli
