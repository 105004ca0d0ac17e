// An alert, and the times of all alerts. Plain values. Owner: client/gateway/alerts.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/clock.h"

namespace sluice::gateway::alerts {

/// The gateway asks once in each round. `--alert-every` sets the length of a round.
inline constexpr Millis kUsualRound = std::chrono::seconds(15);
inline constexpr int kRoundsToOpen = 2, kRoundsToEnd = 4;
inline constexpr Millis kRepeatAfter = std::chrono::hours(4);
/// Alertmanager ends an alert by itself if no gateway renews it for so long.
inline constexpr Millis kValidFor = std::chrono::minutes(4);

enum class Severity : std::uint8_t { notice, warning, error };

constexpr std::string_view name_of(Severity severity) {
  return severity == Severity::error ? "error" : severity == Severity::warning ? "warning" : "notice";
}
constexpr Severity severity_named(std::string_view name) {
  return name == "error" ? Severity::error : name == "notice" ? Severity::notice : Severity::warning;
}

/// Gateways name alerts and receivers to each other by such numbers, so that they reveal no name and no URL.
using Mark = std::uint64_t;

/// FNV-1a. All releases must agree on it.
constexpr Mark mark_of(std::string_view text) {
  Mark mark = 0xcbf29ce484222325;
  for (const char c : text) mark = (mark ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return mark;
}

struct Alert {
  std::string code = {}, subject = {};
  Severity severity = Severity::warning;  ///< the highest so far
  std::string text = {}, advice = {};
  std::string cluster_id = {};  ///< empty: the gateway did not know it when the alert opened
  WallTime started{0};
  std::optional<WallTime> ended = {};
  bool is_fading = false;  ///< its problem is gone, and may still return
  std::string about = {};  ///< the culprit of an outage, as in Problem::about; empty: it is none
  std::int32_t node = 0;   ///< only this node can tell that it has ended; 0: any

  Mark mark() const { return mark_of(code + " " + subject); }
};
using OpenAlerts = std::map<Mark, Alert>;

}  // namespace sluice::gateway::alerts
