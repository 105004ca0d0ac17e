#include "protocol/base/log.h"

#include <algorithm>
#include <atomic>
#include <string>

#include "protocol/base/log_level.h"
#include "protocol/base/words.h"

namespace sluice {
namespace {
std::atomic<LogSink> sink{nullptr};
std::atomic<base::LogLevel> least_level{base::LogLevel::off}, level_of_sink{base::LogLevel::off};

bool is_control(char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }

/// Names in a line come from clients. So characters that would
/// begin a new line, or control a terminal, are written as escapes.
std::string spelled_out(std::string_view line) {
  std::string text;
  for (const char c : line) {
    if (is_control(c))
      text += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    else
      text += c;
  }
  return text;
}
}  // namespace

void set_log_sink(LogSink new_sink, base::LogLevel least) {
  sink = new_sink;
  level_of_sink = least;
  least_level = least;
}
void override_log_level(std::optional<base::LogLevel> least) { least_level = least.value_or(level_of_sink.load()); }

std::optional<base::LogLevel> log_level_named(std::string_view name) {
  const auto at = find_word(kLogLevelNames, same_word(name, "warning") ? "warn" : name);
  if (at == kLogLevelNames.end()) return std::nullopt;
  return static_cast<base::LogLevel>(at - kLogLevelNames.begin());
}

bool log_enabled(base::LogLevel level) { return level >= least_level.load(std::memory_order_relaxed); }
void log_line(base::LogLevel level, std::string_view line) {
  const LogSink to = sink.load(std::memory_order_relaxed);
  if (to == nullptr) return;
  if (std::any_of(line.begin(), line.end(), is_control)) return to(level, spelled_out(line));
  to(level, line);
}

}  // namespace sluice
