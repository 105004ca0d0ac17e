// Parses the conditions of a search. record_filter.h describes their language. Pure.
#pragma once

#include <re2/re2.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"

namespace sluice::broker {

/// One comparison, or several conditions that are joined.
struct Condition {
  enum class Source : std::uint8_t { key, value, header };

  std::vector<Condition> parts;  ///< empty: it is a comparison
  bool needs_all_parts = true;

  Source source = Source::key;
  std::string header = {};
  std::string pointer = {};  ///< into the JSON (RFC 6901); empty: the field is all bytes
  std::string operand = {};
  std::optional<long double> number = {};
  std::unique_ptr<re2::RE2> expression = {};  ///< of ~, and of = and != in any letter case
  bool if_no_match = false;                   ///< of `expression`
  bool if_less = false, if_equal = false, if_greater = false, if_null = false;
};

/// Errors: invalid_argument.
Result<Condition> parse_conditions(std::string_view text, bool ignore_case);

/// Whole numbers of 64 bits stay exact. As doubles, neighbouring ids would be equal.
std::optional<long double> number_in(std::string_view text);
/// Compiles a pattern in bounded memory. The caller checks ok().
std::unique_ptr<re2::RE2> search_expression(const std::string& pattern, bool ignore_case);

}  // namespace sluice::broker
