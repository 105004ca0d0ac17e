// Logging for people: one line for each event, with what happened, to what, and what to do. This
// is a thin façade over fmt. broker/app installs the sink; tests leave it silent or capture it.
#pragma once

#include <fmt/format.h>

#include <string_view>
#include <utility>

namespace sluice {

namespace base {
enum class LogLevel { trace, debug, info, warn, error, off };
}
namespace broker {
using base::LogLevel;
}

using LogSink = void (*)(base::LogLevel, std::string_view line);

/// Call this once, before any shard runs. All threads may call the sink.
void set_log_sink(LogSink sink, base::LogLevel least);
bool log_enabled(base::LogLevel level);
void log_line(base::LogLevel level, std::string_view line);

template <class... Args>
void log(base::LogLevel level, fmt::format_string<Args...> format, Args&&... args) {
  if (log_enabled(level)) log_line(level, fmt::format(format, std::forward<Args>(args)...));
}
template <class... Args>
void log_debug(fmt::format_string<Args...> format, Args&&... args) {
  log(base::LogLevel::debug, format, std::forward<Args>(args)...);
}
template <class... Args>
void log_info(fmt::format_string<Args...> format, Args&&... args) {
  log(base::LogLevel::info, format, std::forward<Args>(args)...);
}
template <class... Args>
void log_warn(fmt::format_string<Args...> format, Args&&... args) {
  log(base::LogLevel::warn, format, std::forward<Args>(args)...);
}
template <class... Args>
void log_error(fmt::format_string<Args...> format, Args&&... args) {
  log(base::LogLevel::error, format, std::forward<Args>(args)...);
}

}  // namespace sluice
