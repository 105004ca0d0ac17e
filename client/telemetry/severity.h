// The severities of log lines, as OpenTelemetry's data model numbers them from 1 to 24. Pure.
#pragma once

#include <optional>
#include <string_view>

namespace sluice::telemetry {

inline constexpr int kTrace = 1, kDebug = 5, kInfo = 9, kWarn = 13, kError = 17, kFatal = 21, kHighestSeverity = 24;

/// Reads a word such as `ERROR` or `warning`, in any letter case.
std::optional<int> severity_named(std::string_view word);
/// Returns the severity by which a line is filtered: its number, or else that of its text, or else kInfo.
int severity_of(int number, std::string_view text);
/// Returns `trace`, `debug`, `info`, `warn`, `error` or `fatal`.
std::string_view level_name(int severity);

}  // namespace sluice::telemetry
