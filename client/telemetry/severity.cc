#include "client/telemetry/severity.h"

#include <algorithm>
#include <utility>

#include "protocol/base/words.h"

namespace sluice::telemetry {

std::optional<int> severity_named(std::string_view word) {
  static constexpr std::pair<std::string_view, int> kWords[] = {
      {"info", kInfo},       {"warn", kWarn},        {"error", kError}, {"debug", kDebug},    {"warning", kWarn},
      {"trace", kTrace},     {"fatal", kFatal},      {"panic", kFatal}, {"critical", kFatal}, {"crit", kFatal},
      {"severe", kError},    {"err", kError},        {"wrn", kWarn},    {"inf", kInfo},       {"dbg", kDebug},
      {"notice", kInfo + 1}, {"information", kInfo}, {"emerg", kFatal}, {"erro", kError},     {"debu", kDebug},
      {"dbug", kDebug},      {"fata", kFatal},       {"ftl", kFatal},   {"dpanic", kFatal}};
  for (const auto& [name, severity] : kWords)
    if (name.size() == word.size() && same_word(name, word)) return severity;
  return std::nullopt;
}

int severity_of(int number, std::string_view text) {
  return number >= kTrace && number <= kHighestSeverity ? number : severity_named(text).value_or(kInfo);
}

std::string_view level_name(int severity) {
  static constexpr std::string_view kNames[] = {"trace", "debug", "info", "warn", "error", "fatal"};
  return kNames[(std::clamp(severity, kTrace, kHighestSeverity) - 1) / 4];
}

}  // namespace sluice::telemetry
