#include "client/gateway/outcomes/outcomes.h"

#include <fmt/format.h>

#include "client/gateway/routing/routes.h"
#include "client/gateway/visits/refusal.h"
#include "client/gateway/webhooks/webhooks.h"

namespace sluice::gateway {
namespace {

constexpr const char *kRouteCase = "route/", *kWebhookCase = "webhook/";
constexpr std::size_t kMostReasonBytes = 200;
/// The cluster reports its own outages. So a route needs no successful call to show that one is over.
constexpr Nanos kOutageEndsAfter = std::chrono::seconds(30);

std::string failing_target_text(const Route& route) {
  if (!route.service.empty()) return "the service " + quote(route.service);
  if (!route.request.empty()) return "the subject " + quote(route.request);
  const std::string topic = route.publish + route.stream;
  return topic.empty() ? "the check of logins" : "the topic " + quote(topic);
}

std::string symptom_text(const std::string& reason) {
  if (reason == refusals::kTimedOut.reason) return "get no answer in time";
  if (reason == kOutageReason) return "find the cluster unavailable";
  if (reason.starts_with('4')) return fmt::format("get the status {}, although such calls used to succeed", reason);
  return (reason.starts_with('5') ? "get the status " : "end with the reason ") + reason;
}

}  // namespace

void Outcomes::review() {
  const Evidence own = collect();
  if (!board_ && routes_.empty() && posted_.empty()) return;
  if (!board_)
    board_.emplace(context_, context_.clients.logs, "outcome/", [this](std::string_view text) { hear(text); });
  if (!own.results.empty()) board_->announce(encode_kept(own));
  share_problems_of_services();
  for (auto at = cases_.begin(); at != cases_.end();) {
    const auto here = own.results.find(at->first);
    if (decide(at->first, at->second, here != own.results.end() && !here->second.reason.empty())) {
      ++at;
      continue;
    }
    if (board_->rows().contains(at->first)) board_->set(at->first, {});
    at->second.problem.clear();
    at = cases_.erase(at);
  }
}

void Outcomes::share_problems_of_services() {
  routes_.backends().for_each([this](Backend& backend) { backend.share_problems(*board_); });
  std::vector<std::string> without_route;
  for (const auto& [key, row] : board_->rows()) {
    if (!key.starts_with(Backend::kRows)) continue;
    const std::string rest = key.substr(Backend::kRows.size());
    if (!routes_.backends().find(rest.substr(0, rest.find('/')))) without_route.push_back(key);
  }
  for (const std::string& key : without_route) board_->set(key, {});
}

Evidence Outcomes::collect() {
  if (board_)
    for (const auto& [key, row] : board_->rows()) {
      if (key.starts_with(Backend::kRows)) continue;
      if (const auto [found, is_new] = cases_.try_emplace(key, context_.problems); is_new) {
        found->second.verdict = decode_verdict(row).value_or(Verdict());
        // Only a part of the calls may have failed, so the first success proves little.
        if (key.starts_with(kRouteCase)) found->second.judge.take({.failed = 1}, context_.clock.steady());
      }
    }
  Evidence own{context_.run};
  const auto add = [&](const std::string& key, const Results& results) {
    // The other gateways may have had no outage.
    if (take(key, results) && (results.reason.empty() || !is_excused(key))) own.results[key] = results;
  };
  for (const auto& [name, results] : routes_.collect_results()) add(kRouteCase + name, results);
  auto before = std::exchange(posted_, webhooks_.figures());
  // A webhook that was added again counts from 0.
  const auto growth = [](std::uint64_t from, std::uint64_t to) {
    return static_cast<std::uint32_t>(to < from ? to : to - from);
  };
  for (auto& [name, now] : posted_) {
    const std::uint32_t good = growth(before[name].delivered, now.delivered);
    // A success outweighs the failures of its round, so a failure that came after it counts in the next one.
    if (good > 0 && now.failed > before[name].failed && !now.last_error.empty()) --now.failed;
    add(kWebhookCase + name,
        {.good = good, .missed = growth(before[name].failed, now.failed), .reason = now.last_error});
  }
  return own;
}

void Outcomes::hear(std::string_view announced) {
  const std::optional<Evidence> evidence = decode_evidence(announced);
  if (!evidence || evidence->run == context_.run) return;
  for (const auto& [key, results] : evidence->results) take(key, results);
}

bool Outcomes::is_excused(const std::string& key) const {
  return context_.clock.steady() < excused_until_ && key.starts_with(kRouteCase) &&
         !(board_ && board_->rows().contains(key));
}

bool Outcomes::take(const std::string& key, const Results& results) {
  const bool may_open = Judge::is_suspicious(results) && cases_.size() < kMostRoutes + kMostWebhooks;
  if (results.empty() || (!may_open && !cases_.contains(key))) return false;
  Case& open = cases_.try_emplace(key, context_.problems).first->second;
  open.judge.take(results, context_.clock.steady());
  if (!results.reason.empty()) open.verdict.reason = results.reason.substr(0, kMostReasonBytes);
  return true;
}

bool Outcomes::decide(const std::string& key, Case& open, bool has_failed_here) {
  std::optional<Problem> problem = problem_of(key, open.verdict.reason);
  if (!problem || (!open.verdict.about.empty() && open.verdict.about != problem->about)) return false;
  if (open.verdict.reason == kOutageReason && open.judge.calm_for(context_.clock.steady()) >= kOutageEndsAfter)
    return false;
  open.verdict.about = problem->about;
  const auto row = board_->rows().find(key);
  const bool is_stored = row != board_->rows().end();
  const Judge::Finding finding = open.judge.finding(
      key.starts_with(kRouteCase) ? Judge::Kind::route : Judge::Kind::webhook, context_.clock.steady());
  if (finding == Judge::Finding::sound || (!is_stored && open.problem.is_raised())) {
    if (key.starts_with(kRouteCase)) routes_.find(key.substr(key.find('/') + 1))->target->note_repair();
    return false;
  }
  if (is_excused(key)) {
    open.judge.excuse(context_.clock.steady());
    return true;
  }
  if (!is_stored && finding != Judge::Finding::failing) return true;
  if (!is_stored || (has_failed_here && row->second != encode_kept(open.verdict)))
    board_->set(key, encode_kept(open.verdict));
  open.problem.raise(std::move(*problem));
  return true;
}

std::optional<Problem> Outcomes::problem_of(const std::string& key, const std::string& reason) const {
  const Names& names = context_.options.names;
  const std::string name = key.substr(key.find('/') + 1);
  if (key.starts_with(kWebhookCase) && posted_.contains(name))
    return Problem{"webhook_failing", fmt::format("the webhook {} fails again and again: {}", quote(name), reason),
                   fmt::format("Check its receiver. The gateways try a ready job at least every 5 minutes, and `sluice "
                               "queue redrive {} --retries` makes the failed jobs ready",
                               names.queue_of(name)),
                   false, names.queue_of(name)};
  const RoutePtr route = key.starts_with(kRouteCase) ? routes_.find(name) : nullptr;
  if (!route || !route->target || (reason == refusals::kUnavailable.reason && route->target->has_instance()))
    return std::nullopt;
  const std::string culprit = culprit_of(route->given);
  const std::string about = culprit.empty() ? name : culprit;
  const std::string text = fmt::format("the route {} fails: calls of {} {}", quote(name),
                                       failing_target_text(route->given), symptom_text(reason));
  if (reason == kOutageReason) return Problem{kRouteFailing, text, "Check the broker: sluice status", true, about};
  const bool is_about_logins = reason == "401" || reason == "403" || reason == refusals::kLoginRequired.reason;
  return Problem{kRouteFailing, text,
                 fmt::format("Look at {}the target's log and its last change. `sluice tail {}` shows the calls. The "
                             "problem ends when calls succeed",
                             is_about_logins ? "`sluice changes` for a changed issuer or user, and at " : "",
                             names.access_topic()),
                 true, about};
}

}  // namespace sluice::gateway
