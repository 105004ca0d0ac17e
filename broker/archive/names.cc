#include "broker/archive/names.h"

#include <fmt/format.h>

#include <array>
#include <charconv>

namespace sluice::broker::archive {
namespace {

constexpr std::size_t kSeriesDigits = 12, kRoundDigits = 10;

/// Takes a number and the `-` behind it.
template <class Number>
bool take_number(std::string_view& rest, Number& number, int base) {
  const std::size_t dash = rest.find('-');
  if (dash == std::string_view::npos) return false;
  const auto [end, error] = std::from_chars(rest.begin(), rest.begin() + dash, number, base);
  const bool is_whole = error == std::errc() && end == rest.begin() + dash;
  rest.remove_prefix(dash + 1);
  return is_whole;
}

}  // namespace

std::string new_series_name(Random& random) { return fmt::format("{:012x}", random.next() >> 16); }

bool is_series_name(std::string_view name) {
  return name.size() == kSeriesDigits && name.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string GroupFolder::path() const { return fmt::format("{}/group-{}/", series, group.value); }

std::string GroupFolder::name_of(const ObjectRef& object) const {
  constexpr std::array kWords{"part", "checkpoint", "pack", "chunk"};
  return fmt::format("{}{:010}-{:016x}-{}", path(), object.round, object.random,
                     kWords[static_cast<std::size_t>(object.kind)]);
}

std::optional<std::uint64_t> round_of(std::string_view name) {
  name.remove_prefix(name.rfind('/') + 1);
  std::uint64_t round = 0;
  return name.find('-') == kRoundDigits && take_number(name, round, 10) ? std::optional(round) : std::nullopt;
}

std::string_view word_of(PointKind kind) {
  return kind == PointKind::exact ? "exact" : kind == PointKind::mixed ? "mixed" : "none";
}

std::optional<ManifestName> ManifestName::parse(std::string_view name) {
  ManifestName parsed{std::string(name.substr(0, kSeriesDigits))};
  std::string_view rest = name.substr(name.rfind('/') + 1);
  if (!take_number(rest, parsed.round, 10) || !take_number(rest, parsed.time_ms, 10) ||
      !take_number(rest, parsed.random, 16))
    return std::nullopt;
  for (const PointKind kind : {PointKind::mixed, PointKind::exact})
    if (rest == word_of(kind)) parsed.kind = kind;
  return parsed.text() == name ? std::optional(parsed) : std::nullopt;
}

std::string ManifestName::text() const {
  return fmt::format("{}/points/{:010}-{}-{:016x}-{}", series, round, time_ms, random, word_of(kind));
}

std::string ManifestName::id() const {
  return fmt::format("{}-{}-{:04x}", series, round, (random ^ static_cast<std::uint64_t>(time_ms)) & 0xffff);
}

}  // namespace sluice::broker::archive
