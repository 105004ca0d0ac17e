#include "client/cli/base/moment.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <ctime>

#include "client/cli/base/errors.h"
#include "protocol/base/words.h"
#include "protocol/platform/setting_units.h"

namespace sluice::cli {
namespace {

constexpr std::int64_t kDayMs = 86'400'000;
constexpr std::int64_t kLeastMs = 100'000'000'000;  ///< in 1973; smaller numbers are seconds, up to the year 5138
constexpr std::int64_t kMostShownSeconds = 3'000'000 * kDayMs / 1000;
constexpr std::int64_t kMostMs = 100'000'000'000'000;  ///< in the year 5138; larger: microseconds or an error
constexpr std::int64_t kMost = std::int64_t{1} << 52;  ///< no sum of two such values exceeds int64

Error no_moment(std::string_view text) {
  return invalid_argument(fmt::format(
      "'{}' is no time: write 2026-11-24T12:00 (the time of this machine) or 2026-11-24T12:00:00Z (UTC), seconds or "
      "milliseconds since 1970, or -5m for five minutes ago",
      text));
}

std::optional<std::int64_t> number(std::string_view digits) {
  std::int64_t value = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (read.ec != std::errc() || read.ptr != digits.data() + digits.size() || digits.empty()) return std::nullopt;
  return value;
}

bool all_digits(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

/// Removes `count` digits from the front and returns their value. Does nothing if there are fewer.
std::optional<int> digits(std::string_view& text, std::size_t count) {
  if (text.size() < count || !all_digits(text.substr(0, count))) return std::nullopt;
  const int value = static_cast<int>(*number(text.substr(0, count)));
  text.remove_prefix(count);
  return value;
}
bool sign(std::string_view& text, char wanted) {
  if (!text.starts_with(wanted)) return false;
  text.remove_prefix(1);
  return true;
}

std::optional<std::int64_t> date(std::string_view& text) {
  const auto year = digits(text, 4);
  if (!year || !sign(text, '-')) return std::nullopt;
  const auto month = digits(text, 2);
  if (!month || !sign(text, '-')) return std::nullopt;
  const auto day = digits(text, 2);
  if (!day) return std::nullopt;
  const std::chrono::year_month_day read{std::chrono::year(*year), std::chrono::month(static_cast<unsigned>(*month)),
                                         std::chrono::day(static_cast<unsigned>(*day))};
  if (!read.ok()) return std::nullopt;
  return std::chrono::sys_days(read).time_since_epoch().count() * kDayMs;
}

std::optional<std::int64_t> time_of_day(std::string_view& text) {
  const auto hour = digits(text, 2);
  if (!hour || !sign(text, ':')) return std::nullopt;
  const auto minute = digits(text, 2);
  if (!minute) return std::nullopt;
  int second = 0;
  std::int64_t ms = 0;
  if (sign(text, ':')) {
    const auto read = digits(text, 2);
    if (!read) return std::nullopt;
    second = *read;
    if (sign(text, '.')) {
      std::size_t count = 0;
      for (std::int64_t unit = 100; count < text.size() && text[count] >= '0' && text[count] <= '9';
           ++count, unit /= 10)
        ms += (text[count] - '0') * unit;
      if (count == 0) return std::nullopt;
      text.remove_prefix(count);
    }
  }
  if (*hour > 23 || *minute > 59 || second > 60) return std::nullopt;
  return ((*hour * 60 + *minute) * 60 + second) * std::int64_t{1000} + ms;
}

/// Returns the difference between the zone and UTC, which has to be subtracted.
std::optional<std::int64_t> zone(std::string_view& text) {
  if (sign(text, 'Z') || sign(text, 'z')) return 0;
  const int direction = sign(text, '+') ? 1 : sign(text, '-') ? -1 : 0;
  if (direction == 0) return std::nullopt;
  const auto hours = digits(text, 2);
  if (!hours || !sign(text, ':')) return std::nullopt;
  const auto minutes = digits(text, 2);
  if (!minutes || *hours > 23 || *minutes > 59) return std::nullopt;
  return direction * (*hours * 60 + *minutes) * std::int64_t{60'000};
}

/// Converts a day (ms since 1970) and a time of day in this machine's time zone to ms since 1970 UTC.
std::int64_t from_local(std::int64_t day_ms, std::int64_t of_day_ms) {
  using namespace std::chrono;
  const year_month_day day{sys_days(days(day_ms / kDayMs))};
  std::tm shown{};
  shown.tm_year = static_cast<int>(day.year()) - 1900;
  shown.tm_mon = static_cast<int>(static_cast<unsigned>(day.month())) - 1;
  shown.tm_mday = static_cast<int>(static_cast<unsigned>(day.day()));
  shown.tm_hour = static_cast<int>(of_day_ms / 3'600'000);
  shown.tm_min = static_cast<int>(of_day_ms / 60'000 % 60);
  shown.tm_sec = static_cast<int>(of_day_ms / 1000 % 60);
  shown.tm_isdst = -1;
  return std::int64_t{std::mktime(&shown)} * 1000 + of_day_ms % 1000;
}

Result<std::int64_t> rfc3339(std::string_view text) {
  std::string_view rest = text;
  const auto day = date(rest);
  if (!day) return no_moment(text);
  if (rest.empty()) return from_local(*day, 0);
  if (!sign(rest, 'T') && !sign(rest, 't') && !sign(rest, ' ')) return no_moment(text);
  const auto time = time_of_day(rest);
  if (!time) return no_moment(text);
  if (rest.empty()) return from_local(*day, *time);
  const auto off = zone(rest);
  if (!off || !rest.empty()) return no_moment(text);
  return *day + *time - *off;
}

}  // namespace

Result<std::int64_t> parse_duration(std::string_view text) {
  if (const auto ms = parse_duration_ms(text); ms && *ms <= kMost) return *ms;
  return invalid_argument(fmt::format("'{}' is no duration: write 250ms, 90s, 5m, 1h30m or 2d", text));
}

Result<std::int64_t> parse_moment(std::string_view text, std::int64_t now_ms) {
  if (same_word(text, "now")) return now_ms;
  if (text.starts_with('-')) {
    auto ago = parse_duration(text.substr(1));
    if (!ago) return no_moment(text);
    return std::max<std::int64_t>(0, now_ms - *ago);
  }
  if (all_digits(text)) {
    const auto since = number(text);
    if (!since || *since >= kMostMs) return no_moment(text);
    return *since < kLeastMs ? *since * 1000 : *since;
  }
  return rfc3339(text);
}

std::string moment_text(std::int64_t ms) {
  const std::int64_t seconds = ms / 1000 - (ms % 1000 < 0 ? 1 : 0);
  const std::time_t at = seconds;
  std::tm shown{};
  if (std::abs(seconds) > kMostShownSeconds || !localtime_r(&at, &shown)) return fmt::format("{} ms", ms);
  if (shown.tm_gmtoff % 60 != 0) gmtime_r(&at, &shown);  // local solar time, from before there were time zones
  const long minutes = std::abs(shown.tm_gmtoff) / 60;
  const std::string zone =
      minutes == 0 ? "Z" : fmt::format("{}{:02}:{:02}", shown.tm_gmtoff < 0 ? '-' : '+', minutes / 60, minutes % 60);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}{}", shown.tm_year + 1900, shown.tm_mon + 1,
                     shown.tm_mday, shown.tm_hour, shown.tm_min, shown.tm_sec, ms - seconds * 1000, zone);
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
  const auto offset = all_digits(rest) ? number(rest) : std::nullopt;
  if (!offset)
    if (const auto moment = rfc3339(text)) return From{From::At::time, *moment};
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
