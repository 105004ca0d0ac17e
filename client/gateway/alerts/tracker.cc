#include "client/gateway/alerts/tracker.h"

#include <algorithm>

#include "client/gateway/alerts/causes.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway::alerts {
namespace {

constexpr const char* kUnreachable = "broker_unreachable";
constexpr std::string_view kLeaderless = "groups_without_leader";
/// Damage can stop one Raft group for days while the others serve. It explains no other problem beyond this time.
constexpr Nanos kLongestElection = std::chrono::minutes(2);

Severity severity_named(std::string_view name) {
  return name == "error" ? Severity::error : name == "notice" ? Severity::notice : Severity::warning;
}

Alert alert_of_failure(const Error& why) {
  const char* advice = "look at the broker with `sluice status`, and at the network between it and the gateway";
  if (why.code == ErrorCode::unauthenticated || why.code == ErrorCode::unauthorized)
    advice = "give the gateway a valid connection line of a user with the right `--gateway`";
  if (why.code == ErrorCode::unsupported) advice = "upgrade the broker, because its release is too old for alerts";
  return {kUnreachable, "", Severity::error, "the gateway can't ask the broker for its problems: " + why.message,
          advice};
}

/// The text of a gateway's problem names the route, topic or file first. The changing details follow a colon.
Alert alert_of_own(const Problem& problem) {
  const bool is_of_a_limit = problem.code.starts_with("too_");
  return {"gateway_" + problem.code, is_of_a_limit ? "" : problem.text.substr(0, problem.text.find(": ")),
          problem.is_error ? Severity::error : Severity::warning, problem.text, problem.advice};
}

bool lists_code(std::string_view codes, std::string_view code) {
  while (!codes.empty())
    if (web::take_item(codes, ' ') == code) return true;
  return false;
}

}  // namespace

void Tracker::take(const BrokerAnswer& answer, const std::list<Problem>& own, SteadyTime now, WallTime wall) {
  for (auto& [key, entry] : entries_) entry.is_seen = false;
  if (answer) {
    const auto has = [&](std::string_view code) {
      return std::ranges::count(answer->problems, code, &sluice_inspection::ClusterProblem::code) != 0;
    };
    if (!has(kLeaderless) || has("nodes_down") || now - answered_ > kLongestElection) led_or_down_ = now;
    answered_ = now;
    for (const auto& one : answer->problems)
      see({one.code, one.subject, severity_named(one.severity), one.text, one.advice}, true, one.node, one.planned);
  } else {
    see(alert_of_failure(answer.error()), false);
  }
  // These two only echo the broker's state, and `no_space` lasts until the gateway's next write.
  for (const Problem& problem : own)
    if (problem.code != "broker_away" && problem.code != "no_space") see(alert_of_own(problem), false);
  age(answer);
  for (auto& [key, entry] : entries_) {
    if (entry.is_open || !entry.is_seen || entry.sightings < kRoundsToOpen || has_cause(entry.alert, true)) continue;
    if (entry.alert.code == kUnreachable && now - answered_ < kRoundsToOpen * round_) continue;
    entry.is_open = true;
    entry.alert.started = wall;
    entry.alert.cluster_id = cluster_id_;
  }
}

void Tracker::see(Alert alert, bool is_of_broker, std::int32_t node, bool is_planned) {
  const std::pair key(alert.code, alert.subject);
  const std::size_t most = alert.severity == Severity::error ? 2 * kMostAlerts : kMostAlerts;
  if (muted_codes_.contains(alert.code) || (entries_.size() >= most && !entries_.contains(key))) return;
  Entry& entry = entries_[key];
  if (std::exchange(entry.is_seen, true)) return;
  if (entry.is_open) {
    alert.severity = std::max(alert.severity, entry.alert.severity);
    alert.started = entry.alert.started;
    alert.cluster_id = entry.alert.cluster_id;
  }
  entry.alert = std::move(alert);
  entry.is_of_broker = is_of_broker;
  entry.node = node;
  entry.sightings = is_planned ? 0 : std::min(entry.sightings + 1, kRoundsToOpen);
  entry.absences = 0;
}

void Tracker::age(const BrokerAnswer& answer) {
  const auto is_known = [&](const Entry& entry) {
    return !entry.is_of_broker ||
           (answer && answer->complete && std::ranges::count(answer->missing_nodes, entry.node) == 0);
  };
  for (auto& [key, entry] : entries_) {
    if (entry.is_seen || !is_known(entry) || has_cause(entry.alert, false)) continue;
    entry.alert.is_fading = true;
    ++entry.absences;
  }
  std::erase_if(entries_, [&](const auto& one) {
    const Entry& entry = one.second;
    return entry.is_open ? entry.absences > kRoundsToEnd : !entry.is_seen && (answer || !entry.is_of_broker);
  });
}

bool Tracker::has_cause(const Alert& effect, bool counts_fading) const {
  for (const Cause& cause : kCauses) {
    if (cause.code == kLeaderless && answered_ - led_or_down_ > kLongestElection) continue;
    auto at = entries_.lower_bound({std::string(cause.code), cause.needs_same_subject ? effect.subject : ""});
    for (; at != entries_.end() && at->first.first == cause.code && lists_code(cause.effects, effect.code); ++at) {
      if (cause.needs_same_subject && at->first.second != effect.subject) break;
      if (counts_fading || at->second.is_seen) return true;
    }
  }
  return false;
}

OpenAlerts Tracker::open() const {
  OpenAlerts all;
  for (const auto& [key, entry] : entries_)
    if (entry.is_open) all.emplace(entry.alert.mark(), entry.alert);
  return all;
}

}  // namespace sluice::gateway::alerts
