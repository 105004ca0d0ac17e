#include "protocol/platform/setting_units.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <span>

#include "protocol/base/saved_text.h"
#include "protocol/base/words.h"

namespace sluice {
namespace {

struct SettingUnit {
  std::string_view name;
  double factor;
};
constexpr SettingUnit kTimeUnits[] = {
    {"ms", 1},    {"s", 1e3},      {"sec", 1e3},     {"second", 1e3}, {"seconds", 1e3}, {"m", 6e4},
    {"min", 6e4}, {"minute", 6e4}, {"minutes", 6e4}, {"h", 36e5},     {"hour", 36e5},   {"hours", 36e5},
    {"d", 864e5}, {"day", 864e5},  {"days", 864e5},  {"w", 6048e5},   {"week", 6048e5}, {"weeks", 6048e5}};
constexpr SettingUnit kSizeUnits[] = {{"b", 1},    {"kib", 0x1p10}, {"mib", 0x1p20}, {"gib", 0x1p30}, {"tib", 0x1p40},
                                      {"kb", 1e3}, {"mb", 1e6},     {"gb", 1e9},     {"tb", 1e12}};

constexpr std::string_view kUnitDigits = "0123456789";
constexpr std::uint64_t kMostExact = std::uint64_t{1} << 53;  ///< in a double, and so in JSON

/// Adds up the parts of `1h30m`. Each needs its unit.
std::optional<std::uint64_t> sum_of_parts(std::string_view text, std::span<const SettingUnit> units) {
  std::string_view rest = trim_saved_text(text);
  if (rest.find_first_of("0123456789.") != 0) return std::nullopt;
  double sum = 0;
  while (!rest.empty()) {
    double count = 0;
    const auto read = std::from_chars(rest.data(), rest.data() + rest.size(), count, std::chars_format::fixed);
    rest.remove_prefix(static_cast<std::size_t>(read.ptr - rest.data()));
    const std::string_view behind = rest.substr(0, rest.find_first_of(kUnitDigits)), word = trim_saved_text(behind);
    const auto unit = std::ranges::find_if(units, [&](const SettingUnit& one) { return same_word(one.name, word); });
    // `3M` may mean months. As minutes, it would delete records.
    if (read.ec != std::errc() || unit == units.end() || word == "M") return std::nullopt;
    sum += count * unit->factor;
    rest.remove_prefix(behind.size());
  }
  if (sum >= 0x1p64) return std::nullopt;
  return static_cast<std::uint64_t>(std::round(sum));
}

}  // namespace

std::optional<std::uint64_t> parse_size_bytes(std::string_view text) {
  std::uint64_t bytes = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), bytes);
  if (read.ec == std::errc() && read.ptr == text.data() + text.size()) return bytes;
  return sum_of_parts(text, kSizeUnits);
}

std::optional<std::int64_t> parse_duration_ms(std::string_view text) {
  const auto ms = sum_of_parts(text, kTimeUnits);
  if (!ms || *ms > kMostExact) return std::nullopt;
  return static_cast<std::int64_t>(*ms);
}

std::optional<std::string> without_units(std::string_view name, std::string_view value) {
  const std::string_view text = trim_saved_text(value);
  const bool has_units = text.find_first_of(kUnitDigits) == 0 && text.find_first_not_of(kUnitDigits) != text.npos;
  if (!has_units || (!name.ends_with(".ms") && !name.ends_with(".bytes"))) return std::string(value);
  const auto sum = name.ends_with(".ms") ? sum_of_parts(text, kTimeUnits) : sum_of_parts(text, kSizeUnits);
  if (!sum || *sum > kMostExact) return std::nullopt;
  return std::to_string(*sum);
}

std::string wrong_units_text(std::string_view name, std::string_view value) {
  constexpr std::size_t kShown = 100;
  return fmt::format(
      "{} can't be '{}': allowed is a whole number, or {}", name.substr(0, kShown), value.substr(0, kShown),
      name.ends_with(".ms") ? "a duration such as 90s, 1h30m, 3d or 2w" : "a size such as 512KiB, 1.5GiB or 100MB");
}

}  // namespace sluice
