// The header that delays a job, and the usual mistakes in its value. Pure.
#pragma once

#include <string_view>

namespace sluice::cli {

inline constexpr std::string_view kDueTimeHeader = "sluice-due";

/// Says what a queue does with a value that looks wrong. Empty: it is a time from 2001 to 2286, or 0.
constexpr std::string_view doubt_of_due_time(std::string_view value) {
  constexpr std::size_t kDigits = 13, kLeastDigits = 12;
  if (value.empty() || value.find_first_not_of("0123456789") != std::string_view::npos) return "is dead at once";
  if (value.size() == kDigits || value == "0") return {};
  if (value.size() < kLeastDigits) return "is dead at once";
  return value.size() < kDigits ? "runs at once" : "never runs";
}

}  // namespace sluice::cli
