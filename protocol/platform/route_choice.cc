#include "protocol/platform/route_choice.h"

#include <fmt/format.h>

#include <algorithm>
#include <compare>

#include "protocol/base/hash.h"

namespace sluice {
namespace {

/// Removes the text up to the first separator, and that separator. Returns the text.
std::string_view take_until(std::string_view& text, std::string_view separators) {
  const std::string_view first = text.substr(0, text.find_first_of(separators));
  text.remove_prefix(std::min(first.size() + 1, text.size()));
  return first;
}

/// Compares the numbers of two versions. A missing number is 0, and everything behind a `-` or a `+` is ignored.
std::strong_ordering compare_versions(std::string_view a, std::string_view b) {
  for (std::string_view* const version : {&a, &b}) {
    *version = take_until(*version, "-+");
    if (version->starts_with('v')) version->remove_prefix(1);
  }
  while (!a.empty() || !b.empty()) {
    std::string_view left = take_until(a, "."), right = take_until(b, ".");
    for (std::string_view* const number : {&left, &right})
      number->remove_prefix(std::min(number->find_first_not_of('0'), number->size()));
    if (left.size() != right.size()) return left.size() <=> right.size();
    if (left != right) return left <=> right;
  }
  return std::strong_ordering::equal;
}

std::string_view comparison_of(std::string_view term) { return term.substr(0, term.find_first_not_of("<>=")); }

bool term_holds(std::string_view term, std::string_view version) {
  const std::string_view comparison = comparison_of(term);
  if (comparison.empty())
    return term.ends_with('*') ? version.starts_with(term.substr(0, term.size() - 1)) : version == term;
  const auto order = compare_versions(version, term.substr(comparison.size()));
  return !version.empty() && (order == 0 ? comparison.ends_with('=') : comparison.starts_with(order < 0 ? '<' : '>'));
}

bool is_term(std::string_view term) {
  const std::string_view comparison = comparison_of(term);
  if (term.empty()) return true;
  if (comparison.empty() && term.ends_with('*')) return term == "*" || is_term(term.substr(0, term.size() - 1));
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("._+-").find(c) != std::string_view::npos;
  };
  const bool known =
      comparison.empty() || comparison == "<" || comparison == "<=" || comparison == ">" || comparison == ">=";
  return known && comparison != term && std::ranges::all_of(term.substr(comparison.size()), is_plain);
}

std::optional<std::size_t> part_at(const Split& split, std::uint64_t point, SplitParts left_out) {
  std::uint64_t total = 0;
  for (std::size_t nth = 0; nth < split.size(); ++nth) total += left_out[nth] ? 0 : split[nth].weight;
  std::uint64_t place = (point >> 32) * total >> 32;
  for (std::size_t nth = 0; nth < split.size(); ++nth) {
    if (left_out[nth]) continue;
    if (place < split[nth].weight) return nth;
    place -= split[nth].weight;
  }
  return std::nullopt;
}

}  // namespace

base::Result<void> check_versions(std::string_view range) {
  constexpr std::size_t kMostRangeBytes = 128;
  bool sound = range.size() <= kMostRangeBytes && range.find("**") == std::string_view::npos;
  while (sound && !range.empty()) sound = is_term(take_until(range, " "));
  if (sound) return {};
  return fail(Errc::invalid_argument, "a range of versions looks like 1.4.2, 1.5.*, * or '>=1.4 <2'");
}

base::Result<void> check_one_version(std::string_view version) {
  if (!version.empty() && version.find_first_of(" *<>=") == std::string_view::npos && check_versions(version))
    return {};
  return fail(Errc::invalid_argument, "a version has 1 to 128 letters, digits, '.', '_', '+' and '-', as in 1.5.0");
}

base::Result<void> check_split(const Split& split) {
  if (split.size() > kMostSplitParts)
    return fail(Errc::invalid_argument, fmt::format("a split has at most {} parts", kMostSplitParts));
  for (const SplitPart& part : split) {
    if (auto sound = check_versions(part.versions); !sound) return sound;
    if (part.weight > kMostSplitWeight)
      return fail(Errc::invalid_argument, fmt::format("the weight of a part is at most {}", kMostSplitWeight));
  }
  if (std::ranges::all_of(split, [](const SplitPart& part) { return part.weight == 0; }))
    return fail(Errc::invalid_argument, "a split needs a part with a weight above 0");
  return {};
}

bool has_version(std::string_view range, std::string_view version) {
  while (!range.empty())
    if (const std::string_view term = take_until(range, " "); !term.empty() && !term_holds(term, version)) return false;
  return true;
}

std::optional<std::size_t> part_of(const Split& split, std::string_view version) {
  for (std::size_t nth = 0; nth < split.size(); ++nth)
    if (has_version(split[nth].versions, version)) return nth;
  return std::nullopt;
}

std::size_t rank_of(const Split& split, std::string_view version) {
  const auto nth = part_of(split, version);
  if (split.empty() || (nth && split[*nth].weight != 0)) return 0;
  return 1 + split.size() - nth.value_or(split.size());
}

// Source: FNV-1a by Fowler, Noll and Vo, in the public domain.
std::uint64_t point_of(std::string_view key) {
  std::uint64_t hash = 0xcbf29ce484222325ULL;
  for (const char c : key) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
  return spread_hash(hash);
}

std::optional<std::size_t> choose_part(const Split& split, std::uint64_t point, SplitParts empty) {
  const auto first = part_at(split, point, {});
  return first && !empty[*first] ? first : part_at(split, spread_hash(point), empty);
}

}  // namespace sluice
