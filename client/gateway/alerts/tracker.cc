#include "client/gateway/alerts/tracker.h"

#include <algorithm>

#include "client/gateway/alerts/causes.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway::alerts {
namespace {

constexpr const char *kUnreachable = "broker_unreachable", *kOfAGateway = "gateway_";
constexpr std::string_view kLeaderless = "groups_without_leader";
/// Damage can stop one Raft group for days while the others serve. It explains no other problem beyond this time.
constexpr Nanos kLongestElection = std::chrono::minutes(2);
/// After an outage, a consumer group waits until the sessions of its members' old identities have ended.
constexpr int kRoundsToRegroup = 8;
/// A new gateway needs so long to learn the problems of the others, and that one of them is silent.
constexpr Nanos kLearningTime = std::chrono::seconds(45);
constexpr std::size_t kEnoughTextBytes = 1'000;

Alert alert_of_failure(const Error& why) {
  const char* advice = "look at the broker with `sluice status`, and at the network between it and the gateway";
  if (why.code == ErrorCode::unauthenticated || why.code == ErrorCode::unauthorized)
    advice = "give the gateway a valid connection line of a user with the right `--gateway`";
  if (why.code == ErrorCode::unsupported) advice = "upgrade the broker, because its release is too old for alerts";
  return {kUnreachable, "", Severity::error, "the gateway can't ask the broker for its problems: " + why.message,
          advice};
}

Alert alert_of_gateway(const Problem& problem) {
  return {.code = problem.code.starts_with(kOfAGateway) ? problem.code : kOfAGateway + problem.code,
          .subject = problem.subject(),
          .severity = problem.is_error ? Severity::error : Severity::warning,
          .text = problem.text,
          .advice = problem.advice,
          .about = problem.about};
}

bool lists_code(std::string_view codes, std::string_view code) {
  while (!codes.empty())
    if (web::take_item(codes, ' ') == code) return true;
  return false;
}

bool is_of_broker(const Alert& alert) { return alert.code != kUnreachable && !alert.code.starts_with(kOfAGateway); }

bool is_partial(const Alert& alert) { return lists_code(kPartialOutages, alert.code); }

/// Among the problems of one culprit, the lowest number tells most about the cause.
int vagueness_of(const Alert& alert) {
  return is_partial(alert) ? 0 : is_of_broker(alert) ? 1 : lists_code(kSymptoms, alert.code) ? 3 : 2;
}

bool reports(const BrokerAnswer& answer, std::string_view code) {
  return answer && std::ranges::count(answer->problems, code, &sluice_inspection::ClusterProblem::code) != 0;
}

/// Whether the answer would have the alert's problem if that still existed.
bool covers(const BrokerAnswer& answer, const Alert& alert) {
  if (!is_of_broker(alert)) return true;
  if (!answer) return false;
  const auto lacks = [&](std::int32_t node) { return std::ranges::count(answer->missing_nodes, node) != 0; };
  if (answer->complete) return !lacks(alert.node);
  if (reports(answer, "more_problems")) return false;
  if (alert.node != 0) return !lacks(alert.node);
  if (lacks(answer->node)) return false;
  return alert.about.empty() ? lists_code(kKnownToEachNode, alert.code) : !reports(answer, "more_services");
}

}  // namespace

void Tracker::take(const BrokerAnswer& answer, const std::list<Problem>& of_gateways, SteadyTime now, WallTime wall) {
  for (auto& [key, entry] : entries_) entry.is_seen = false;
  see_broker(answer, now);
  see_gateways(of_gateways);
  by_culprit_.clear();
  for (const auto& [key, entry] : entries_)
    if (!entry.alert.about.empty()) by_culprit_[entry.alert.about].push_back(key);
  age(answer);
  for (auto& [key, entry] : entries_) {
    if (lists_code(kLingering, entry.alert.code) && has_cause(entry.alert, false))
      entry.explained_text = entry.alert.text;
    if (has_settled_alone(entry, wall)) entry.stands_alone = true;
    if (entry.explained_text == entry.alert.text || !may_open(entry, now)) continue;
    entry.is_open = true;
    entry.stands_alone = is_partial(entry.alert) && std::ranges::all_of(kin_of(entry), is_partial, &Entry::alert);
    entry.alert.started = wall;
    entry.alert.cluster_id = cluster_id_;
  }
}

void Tracker::restore(const Alert& alert) {
  const Key key(alert.code, alert.subject);
  if (entries_.size() >= 2 * kMostAlerts) return;
  Entry& entry = entries_[key];
  if (std::exchange(entry.is_open, true)) return;
  entry.alert = alert;
  entry.alert.is_fading = !entry.is_seen;
  if (!entry.is_seen && alert.code.starts_with(kOfAGateway)) entry.unknown_for = kLearningTime;
}

void Tracker::see_broker(const BrokerAnswer& answer, SteadyTime now) {
  const bool lacks_leaders = reports(answer, kLeaderless), lacks_nodes = reports(answer, "nodes_down");
  const bool was_out = std::exchange(is_out_, !answer || (lacks_leaders && lacks_nodes));
  regrouping_rounds_ = was_out && is_out_ ? kRoundsToRegroup + 1 : std::max(regrouping_rounds_ - 1, 0);
  if (!answer) return see(alert_of_failure(answer.error()));
  if (!lacks_leaders || lacks_nodes || now - answered_ > kLongestElection) led_or_down_ = now;
  answered_ = now;
  for (const auto& one : answer->problems)
    see({.code = one.code,
         .subject = one.subject,
         .severity = severity_named(one.severity),
         .text = one.text,
         .advice = one.advice,
         .about = lists_code(kPartialOutages, one.code) || lists_code(kOutagesOfAService, one.code) ? one.subject : "",
         .node = one.node},
        one.planned);
}

/// `broker_away` and `no_space` only echo the broker's state, and so does a route that fails for want of space.
/// Only the registry knows that a push was too large for its bucket.
void Tracker::see_gateways(const std::list<Problem>& problems) {
  std::set<std::string_view> without_space;
  for (const Problem& problem : problems)
    if (problem.code == "no_space" && !problem.about.empty()) without_space.insert(problem.about);
  for (const Problem& problem : problems)
    if (problem.about == kRegistryRoute ||
        (problem.code != "broker_away" && problem.code != "no_space" && !without_space.contains(problem.about)))
      see(alert_of_gateway(problem));
}

void Tracker::see(Alert alert, bool is_planned) {
  const Key key(alert.code, alert.subject);
  const std::size_t most = alert.severity == Severity::error ? 2 * kMostAlerts : kMostAlerts;
  if (muted_codes_.contains(alert.code) || (entries_.size() >= most && !entries_.contains(key))) return;
  Entry& entry = entries_[key];
  if (std::exchange(entry.is_seen, true)) {
    // All failing routes of one target share an alert.
    std::string& text = entry.alert.text;
    if (text.size() < kEnoughTextBytes && text.find(alert.text.substr(0, alert.text.find(": "))) == std::string::npos)
      text += "; " + alert.text;
    return;
  }
  if (entry.is_open) {
    alert.severity = std::max(alert.severity, entry.alert.severity);
    alert.started = entry.alert.started;
    alert.cluster_id = entry.alert.cluster_id;
  }
  entry.alert = std::move(alert);
  entry.sightings = is_planned ? 0 : std::min(entry.sightings + 1, kRoundsToOpen);
  entry.absences = entry.held_rounds = 0;
  entry.unknown_for = {};
}

void Tracker::age(const BrokerAnswer& answer) {
  for (auto& [key, entry] : entries_) {
    if (entry.is_seen || !entry.is_open) continue;
    const std::vector<const Entry*> kin = kin_of(entry);
    if (const auto heir = std::ranges::find_if(kin, &Entry::is_seen); heir != kin.end()) {
      entry.alert.text = (*heir)->alert.text;
      entry.alert.advice = (*heir)->alert.advice;
      // The first cause is repaired, and calls still fail. The rising severity makes that a post.
      if (lists_code(kSymptoms, (*heir)->alert.code) && ++entry.held_rounds > kRoundsToEnd)
        entry.alert.severity = Severity::error;
      entry.alert.is_fading = false;
      entry.absences = 0;
      entry.unknown_for = {};
    } else if (entry.unknown_for > Nanos(0)) {
      if (answer) entry.unknown_for -= round_;
    } else if (covers(answer, entry.alert) && !has_cause(entry.alert, false)) {
      entry.alert.is_fading = true;
      ++entry.absences;
    }
  }
  std::erase_if(entries_, [&](const auto& one) {
    const Entry& entry = one.second;
    return entry.is_open ? entry.absences > kRoundsToEnd : !entry.is_seen && (answer || !is_of_broker(entry.alert));
  });
}

/// One route may fail for days while its service works. Problems that begin much later have another cause.
bool Tracker::has_settled_alone(const Entry& entry, WallTime wall) const {
  const Alert& alert = entry.alert;
  if (!entry.is_open || entry.stands_alone || alert.code != "gateway_route_failing" ||
      wall - alert.started < std::chrono::minutes(3) || !kin_of(entry).empty())
    return false;
  for (std::string_view codes : {kStallsOfAGroup, kStallsOfAQueue})
    while (!codes.empty())
      if (entries_.contains({std::string(web::take_item(codes, ' ')), alert.about})) return false;
  return true;
}

bool Tracker::may_open(const Entry& entry, SteadyTime now) const {
  const Alert& alert = entry.alert;
  if (entry.is_open || !entry.is_seen || entry.sightings < kRoundsToOpen || has_cause(alert, true)) return false;
  if (alert.code == kUnreachable) return now - answered_ >= kRoundsToOpen * round_;
  if (regrouping_rounds_ > 0 && lists_code(kStallsOfAGroup, alert.code)) return false;
  return std::ranges::none_of(kin_of(entry), [&](const Entry* other) {
    return other->is_open || (other->sightings > 0 && vagueness_of(other->alert) < vagueness_of(alert));
  });
}

std::vector<const Tracker::Entry*> Tracker::entries_about(const std::string& culprit) const {
  std::vector<const Entry*> found;
  if (const auto keys = by_culprit_.find(culprit); keys != by_culprit_.end())
    for (const Key& key : keys->second)
      if (const auto one = entries_.find(key); one != entries_.end()) found.push_back(&one->second);
  return found;
}

std::vector<const Tracker::Entry*> Tracker::kin_of(const Entry& entry) const {
  std::vector<const Entry*> kin = entries_about(entry.alert.about);
  std::erase_if(kin, [&](const Entry* other) {
    return other == &entry ||
           ((other->stands_alone || entry.stands_alone) && !(is_partial(entry.alert) && is_partial(other->alert)));
  });
  return kin;
}

bool Tracker::has_cause(const Alert& effect, bool counts_fading) const {
  if (lists_code(kStallsOfAGroup, effect.code) || lists_code(kStallsOfAQueue, effect.code))
    for (const Entry* const outage : entries_about(effect.subject))
      if ((counts_fading || outage->is_seen) && (!outage->stands_alone || is_partial(outage->alert))) return true;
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
