// See standard_error_log.h.
#include "client/core/standard_error_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

namespace sluice {

void StandardErrorLog::write(LogLevel level, std::string_view text, SteadyTime now) {
  if (const auto whole = line(level, text, now)) std::fwrite(whole->data(), 1, whole->size(), stderr);
}

std::optional<std::string> StandardErrorLog::line(LogLevel level, std::string_view text, SteadyTime now) {
  if (level < LogLevel::warn) return std::nullopt;
  const auto left_out = budget_.take(now);
  if (!left_out) return std::nullopt;
  std::string whole = fmt::format("libsluice: {}: {}", level == LogLevel::warn ? "warning" : "error", text);
  if (*left_out != 0) whole += fmt::format(" ({} lines before this one were left out)", *left_out);
  // The text may contain names and messages of others. They must not start a new line or control a terminal.
  std::ranges::replace_if(whole, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return whole + '\n';
}

}  // namespace sluice
