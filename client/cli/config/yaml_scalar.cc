#include "client/cli/config/yaml_scalar.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <initializer_list>

#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

constexpr std::string_view kYamlDigits = "_0123456789abcdefABCDEF";
constexpr std::size_t kMostYamlNumberBytes = 1024;

bool is_one_of(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, text) != words.end();
}

/// Returns whether the sign was a minus.
bool take_yaml_sign(std::string_view& text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  return negative;
}

/// Takes the digits of a base from the beginning, and drops the `_` among them.
std::string take_yaml_digits(std::string_view& text, std::size_t base = 10) {
  std::string digits(
      text.substr(0, text.find_first_not_of(base == 16 ? kYamlDigits : kYamlDigits.substr(0, base + 1))));
  text.remove_prefix(digits.size());
  std::erase(digits, '_');
  return digits;
}

/// Takes `:0` to `:59`.
std::optional<unsigned> take_sixtieth(std::string_view& text) {
  unsigned part = 0;
  if (!text.starts_with(':')) return std::nullopt;
  const auto length = std::from_chars(text.data() + 1, text.data() + text.size(), part).ptr - text.data();
  if (length < 2 || length > 3 || part > 59) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(length));
  return part;
}

/// The number may have any length.
std::string in_decimal(std::string_view digits, std::size_t base) {
  std::string decimal = "0";
  for (const char digit : digits) {
    std::size_t carry = kYamlDigits.find(lower_case(digit)) - 1;
    for (auto place = decimal.rbegin(); place != decimal.rend(); ++place, carry /= 10) {
      carry += static_cast<std::size_t>(*place - '0') * base;
      *place = static_cast<char>('0' + carry % 10);
    }
    if (carry != 0) decimal.insert(0, std::to_string(carry));
  }
  return decimal;
}

std::string java_double(double magnitude) {
  if (std::isinf(magnitude)) return "Infinity";
  const bool fixed = magnitude == 0 || (magnitude >= 1e-3 && magnitude < 1e7);
  std::array<char, 40> buffer{};
  const std::string text(buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), magnitude,
                                                      fixed ? std::chars_format::fixed : std::chars_format::scientific)
                                            .ptr);
  const std::string digits = text.substr(0, text.find('e'));
  return digits + (digits.find('.') == std::string::npos ? ".0" : "") +
         (fixed ? "" : "E" + std::to_string(std::stoi(text.substr(digits.size() + 1))));
}

}  // namespace

std::optional<std::string> yaml_bool(std::string_view text) {
  if (is_one_of(text, {"true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON"})) return "true";
  if (is_one_of(text, {"false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF"})) return "false";
  return std::nullopt;
}

std::optional<std::string> yaml_int(std::string_view text) {
  if (text.size() > kMostYamlNumberBytes) return std::nullopt;
  const bool negative = take_yaml_sign(text);
  if (text == "0") return "0";
  if (text.starts_with('_')) return std::nullopt;
  const std::size_t base = text.starts_with("0x") ? 16 : text.starts_with("0b") ? 2 : text.starts_with('0') ? 8 : 10;
  text.remove_prefix(base == 10 ? 0 : base == 8 ? 1 : 2);
  const std::string digits = take_yaml_digits(text, base);
  if (digits.empty()) return std::nullopt;
  if (text.empty()) {
    const std::string decimal = in_decimal(digits, base);
    return (negative && decimal != "0" ? "-" : "") + decimal;
  }
  auto sum = static_cast<std::uint32_t>(std::strtoull(digits.c_str(), nullptr, 10));  // it wraps in Spring, too
  while (const auto part = take_sixtieth(text)) sum = sum * 60 + *part;
  if (base != 10 || !text.empty()) return std::nullopt;
  return std::to_string(static_cast<std::int32_t>(negative ? 0 - sum : sum));
}

std::optional<std::string> yaml_float(std::string_view text) {
  if (text.size() > kMostYamlNumberBytes) return std::nullopt;
  if (is_one_of(text, {".nan", ".NaN", ".NAN"})) return "NaN";
  const std::string sign = take_yaml_sign(text) ? "-" : "";
  if (is_one_of(text, {".inf", ".Inf", ".INF"})) return sign + "Infinity";
  if (text.starts_with('_') || text.starts_with(':')) return std::nullopt;
  std::string number = take_yaml_digits(text);
  const bool has_sixtieths = text.starts_with(':');
  double sixties = 0;
  while (const auto part = take_sixtieth(text)) {
    sixties = (sixties + std::strtod(number.c_str(), nullptr)) * 60;
    number = std::to_string(*part);
  }
  if (text.empty()) return std::nullopt;
  if (text.starts_with('.')) {
    text.remove_prefix(1);
    number += "." + take_yaml_digits(text);
  }
  if (number.empty() || number == ".") return std::nullopt;
  if (!text.empty()) {
    std::string_view exponent = text.substr(1);
    take_yaml_sign(exponent);
    if (has_sixtieths || lower_case(text.front()) != 'e' || exponent.empty() ||
        exponent.find_first_not_of("0123456789") != std::string_view::npos)
      return std::nullopt;
  }
  return sign + java_double(sixties + std::strtod(number.append(text).c_str(), nullptr));
}

std::optional<std::string> yaml_typed(std::string_view text) {
  if (is_one_of(text, {"", "~", "null", "Null", "NULL"})) return "";
  for (const auto read : {yaml_bool, yaml_int, yaml_float})
    if (auto value = read(text)) return value;
  return std::nullopt;
}

}  // namespace sluice::cli
