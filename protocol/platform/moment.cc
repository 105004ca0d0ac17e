#include "protocol/platform/moment.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <ctime>

#include "protocol/base/words.h"
#include "protocol/platform/setting_units.h"

namespace sluice {
namespace {

constexpr std::int64_t kDayMs = 86'400'000;
constexpr std::int64_t kLeastMs = 100'000'000'000;  ///< in 1973; smaller numbers are seconds, up to the year 5138
constexpr std::int64_t kMostShownSeconds = 3'000'000 * kDayMs / 1000;
constexpr std::int64_t kMostMs = 100'000'000'000'000;  ///< in the year 5138; larger: microseconds or an error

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

}  // namespace

std::optional<std::int64_t> parse_date_ms(std::string_view text) {
  std::string_view rest = text;
  const auto day = date(rest);
  if (!day) return std::nullopt;
  if (rest.empty()) return from_local(*day, 0);
  if (!sign(rest, 'T') && !sign(rest, 't') && !sign(rest, ' ')) return std::nullopt;
  const auto time = time_of_day(rest);
  if (!time) return std::nullopt;
  if (rest.empty()) return from_local(*day, *time);
  const auto off = zone(rest);
  if (!off || !rest.empty()) return std::nullopt;
  return *day + *time - *off;
}

std::optional<std::int64_t> parse_moment_ms(std::string_view text, std::int64_t now_ms) {
  if (same_word(text, "now")) return now_ms;
  if (text.starts_with('-')) {
    auto ago = parse_duration_ms(text.substr(1));
    if (!ago) return std::nullopt;
    return std::max<std::int64_t>(0, now_ms - *ago);
  }
  if (all_digits(text)) {
    const auto since = number(text);
    if (!since || *since >= kMostMs) return std::nullopt;
    return *since < kLeastMs ? *since * 1000 : *since;
  }
  return parse_date_ms(text);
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

}  // namespace sluice
