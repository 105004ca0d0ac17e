#include "broker/http/platform/parameters.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "protocol/base/words.h"

namespace sluice::broker {

std::optional<Millis> parse_go_duration(std::string_view text) {
  using Unit = std::pair<std::string_view, double>;
  constexpr std::array kUnitsInMs = {Unit{"ns", 1e-6}, Unit{"us", 1e-3}, Unit{"\xc2\xb5s", 1e-3}, Unit{"ms", 1},
                                     Unit{"s", 1e3},   Unit{"m", 6e4},   Unit{"h", 3.6e6}};
  constexpr double kMostMs = 1e12;
  if (text == "0") return Millis(0);
  if (text.empty()) return std::nullopt;
  double ms = 0;
  while (!text.empty()) {
    const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789."));
    double number = 0;
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), number);
    if (read.ec != std::errc() || read.ptr != digits.data() + digits.size()) return std::nullopt;
    text.remove_prefix(digits.size());
    const auto* const unit =
        std::ranges::find_if(kUnitsInMs, [&](const Unit& one) { return text.starts_with(one.first); });
    if (unit == kUnitsInMs.end()) return std::nullopt;
    text.remove_prefix(unit->first.size());
    ms += number * unit->second;
  }
  return Millis(static_cast<std::int64_t>(std::ceil(std::min(ms, kMostMs))));
}

Result<std::optional<std::uint64_t>> number_parameter(const HttpRequest& request, std::string_view name) {
  const auto text = request.parameter(name);
  if (!text) return std::nullopt;
  std::uint64_t number = 0;
  const auto read = std::from_chars(text->data(), text->data() + text->size(), number);
  if (read.ec == std::errc() && read.ptr == text->data() + text->size()) return number;
  return fail(Errc::invalid_argument, fmt::format("the parameter `{}` is a whole number from 0 to 2^64 - 1", name));
}

Result<std::optional<bool>> flag_parameter(const HttpRequest& request, std::string_view name) {
  constexpr std::array<std::string_view, 7> kWords = {"0", "f", "false", "1", "t", "true", ""};
  const auto text = request.parameter(name);
  if (!text) return std::nullopt;
  if (const auto* const word = find_word(kWords, *text); word != kWords.end()) return word - kWords.begin() >= 3;
  return fail(Errc::invalid_argument, fmt::format("the parameter `{}` is true or false", name));
}

Result<Blocking> blocking_of(const HttpRequest& request) {
  Blocking blocking;
  // Spring sends -1 as long as it has no index.
  if (const std::string text = request.parameter("index").value_or(""); !text.empty() && text != "-1") {
    const auto index = number_parameter(request, "index");
    if (!index) return fail(index.error());
    blocking.index = index->value_or(0);
  }
  if (const std::string text = request.parameter("wait").value_or(""); !text.empty()) {
    const auto wait = parse_go_duration(text);
    if (!wait) return fail(Errc::invalid_argument, "the parameter `wait` is a duration, such as 60000ms, 55s or 5m");
    if (wait->count() > 0) blocking.wait = std::min(*wait, Blocking::kMostWait);
  }
  return blocking;
}

}  // namespace sluice::broker
