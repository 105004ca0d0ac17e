#include "client/cli/rollout/course.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/cli/base/terminal.h"
#include "client/cli/services/shares.h"
#include "protocol/platform/agent_marks.h"

namespace sluice::cli::rollout {
namespace {

constexpr Millis kLateEvidence{6'000};  ///< SDKs send their spans every 5 seconds
constexpr Millis kLongestGap{3'000};    ///< between two looks; beyond it, a call has waited for the broker
constexpr Millis kCheckEvery{5'000}, kWarnAfter{30'000}, kFirstTellAfter{5'000}, kTellEvery{60'000};
/// Many good calls must not hide a collapse. So the last seconds are also judged alone, with this tolerance.
constexpr double kCollapseTolerance = 0.25;

}  // namespace

Course::Course(Rules rules, RolloutState rollout, const std::vector<Instance>& instances, SteadyTime now)
    : rules_(std::move(rules)),
      rollout_(std::move(rollout)),
      old_count_(count_old(rollout_, instances)),
      old_name_(name_of_old(rollout_, instances)),
      health_(rollout_.version, instances),
      has_passed_(rollout_.percent == 0),
      since_(now),
      over_at_(now + rules_.each),
      looked_at_(now),
      told_at_(now - kTellEvery) {
  for (const Instance& one : instances) first_versions_.insert(one.version);
  for (const RoutePart& part : rollout_.before) first_versions_.insert(part.versions);
}

Orders Course::look(const Sight& sight, SteadyTime now) {
  if (now - looked_at_ > kLongestGap) miss(now);
  looked_at_ = now;
  if (sight.percent != rollout_.percent) begin_step(sight, now);
  if (std::ranges::any_of(sight.instances, restarts_in_order)) {  // the step must hold with the new settings
    over_at_ = now + rules_.each;
    before_step_ = sight.findings;
  }
  Orders orders{.ending = judge_instances(sight)};
  if (!orders.ending && sight.percent != 0) orders.ending = judge_calls(sight.findings, now);
  if (orders.ending) return orders;
  orders.wants_check = rules_.has_check && sight.percent != 0 && now - sight.checked_at.value_or(since_) >= kCheckEvery;
  std::string awaited;
  if (!has_passed_) awaited = try_to_pass(sight, now, orders);
  if (has_passed_) awaited = try_to_raise(sight, now, orders);
  if (orders.ending) return orders;
  if (now - since_ >= rules_.patience) {
    orders.ending = {Ending::Kind::undecided, "--patience is over, and " + awaited};
  } else if (!orders.raise_to && now - (has_passed_ ? since_ : over_at_) >= kFirstTellAfter &&
             now - told_at_ >= kTellEvery) {
    told_at_ = now;
    orders.notes.push_back("waiting: " + awaited);
  }
  return orders;
}

Orders Course::miss(SteadyTime now) {
  // The gateways need a moment to deliver what they have held back.
  over_at_ = std::max<SteadyTime>(over_at_ + (now - looked_at_), now + std::min(rules_.each, kLateEvidence));
  looked_at_ = now;
  if (now - since_ < rules_.patience) return {};
  return {.ending = Ending{Ending::Kind::undecided, "--patience is over, and the broker has not answered"}};
}

void Course::begin_step(const Sight& sight, SteadyTime now) {
  rollout_.percent = sight.percent;
  has_passed_ = false;
  since_ = now;
  over_at_ = now + rules_.each;
  told_at_ = now - kTellEvery;
  before_step_ = sight.findings;
  warned_.clear();
}

std::optional<Ending> Course::judge_instances(const Sight& sight) {
  if (std::string fault = health_.look(sight.instances, sight.percent != 0); !fault.empty())
    return Ending{Ending::Kind::back, std::move(fault)};
  if (std::ranges::any_of(sight.instances, restarts_in_order)) return std::nullopt;
  if (sight.percent != 0 && count_fresh(rollout_.version, sight.instances) == 0)
    return Ending{Ending::Kind::back, fmt::format("no instance of {} is up", rollout_.version)};
  // A misspelled version would get its full share, and nothing would judge it.
  if (std::ranges::count(sight.instances, rollout_.version, &Instance::version) == 0)
    for (const Instance& one : sight.instances)
      if (!first_versions_.contains(one.version))
        return Ending{
            .kind = Ending::Kind::back,
            .reason = fmt::format("the new instance {} has {} instead of {}", one.id,
                                  one.version.empty() ? "no version" : "the version " + one.version, rollout_.version),
            .stray = one.version};
  if (count_old(rollout_, sight.instances) == 0)
    return Ending{Ending::Kind::no_old_instances, "the old instances must stay until the end, but none is up"};
  return std::nullopt;
}

std::optional<Ending> Course::judge_calls(const Findings& findings, SteadyTime now) {
  recent_.emplace_back(now, findings);
  while (recent_.size() > 1 && now - recent_[1].first >= kLateEvidence) recent_.pop_front();
  for (const auto& [source, seen] : findings) {
    if (seen.old.calls == 0 && rollout_.percent < 100 && now - recent_.front().first < kLateEvidence) continue;
    const Verdict verdict = judge(seen, rules_.tolerance);
    if (verdict == Verdict::failing) return Ending{Ending::Kind::back, figures_of(seen), source};
    if (verdict == Verdict::refusing) return Ending{Ending::Kind::back, refusals_of(seen), source, "", true};
    if (verdict == Verdict::hanging)
      return Ending{Ending::Kind::back,
                    fmt::format("{} of {} calls hang; {}: {} of {}", count_text(seen.fresh.unanswered),
                                count_text(seen.fresh.calls + seen.fresh.unanswered), old_name_,
                                count_text(seen.old.unanswered), count_text(seen.old.calls + seen.old.unanswered))};
    const Comparison lately = seen.since(recent_.front().second[source]);
    const double tolerance = std::max(rules_.tolerance, kCollapseTolerance);
    const Verdict of_late = judge(lately, tolerance);
    if (of_late != judge({lately.fresh, seen.old}, tolerance)) continue;
    if (of_late == Verdict::failing)
      return Ending{Ending::Kind::back, "in the last seconds, " + figures_of(lately), source};
    if (of_late == Verdict::refusing)
      return Ending{Ending::Kind::back, "in the last seconds, " + refusals_of(lately), source, "", true};
  }
  return std::nullopt;
}

std::string Course::try_to_pass(const Sight& sight, SteadyTime now, Orders& orders) {
  if (now - since_ <= kLateEvidence) of_earlier_share_ = sight.findings;
  if (now - since_ >= std::min(kWarnAfter, std::max(rules_.each, kLateEvidence))) warn(sight.findings, orders);
  if (now < over_at_) return "a restart for changed settings, or an outage of the broker, has prolonged the step";
  Comparison busiest;
  std::uint64_t calls = 0;
  for (const auto& [source, seen] : sight.findings) {
    const Verdict verdict = judge(seen, rules_.tolerance);
    if (verdict != Verdict::sound && (verdict != Verdict::doubtful || rules_.min_calls != 0))
      return seen.fresh.unanswered != 0 ? "answers are missing for " + count_of(seen.fresh.unanswered, "call")
                                        : "the failures may be chance: " + figures_of(seen) +
                                              (seen.fresh.refused == 0 ? "" : ". " + refusals_of(seen));
    // A scanner's 404s don't show that the version works.
    const Tally step = seen.since(before_step_[source]).fresh;
    calls = std::max(calls, step.calls - step.refused);
    if (seen.fresh.calls > busiest.fresh.calls) busiest = seen;
  }
  if (calls < rules_.min_calls)
    return fmt::format("the step has had {} of the {} that --min-calls demands",
                       calls == 0 ? "no calls" : count_of(calls, "call"), count_text(rules_.min_calls));
  if (rules_.has_check && sight.checked_at < over_at_) {
    orders.wants_check = true;
    return "the check has not ended";
  }
  orders.passed = busiest.fresh.calls == 0 ? "the instances are up; no calls were seen" : figures_of(busiest);
  has_passed_ = true;
  since_ = now;
  return {};
}

std::string Course::try_to_raise(const Sight& sight, SteadyTime now, Orders& orders) const {
  const auto next = std::ranges::upper_bound(rules_.steps, rollout_.percent);
  if (next == rules_.steps.end()) {
    orders.ending = Ending{};
    return {};
  }
  if (!sight.is_deployed) return "the command that deploys has not ended";
  const std::size_t needed = (old_count_ * *next + 99) / 100;
  // An agent gives up waiting for its program's port after some minutes, and then only its mark tells.
  const auto up = static_cast<std::size_t>(std::ranges::count_if(sight.instances, [&](const Instance& one) {
    return one.version == rollout_.version && one.state == InstanceState::up && !one.meta.contains(kWaitsMeta);
  }));
  if (up < needed)
    return fmt::format("{} % needs {} of {}, but {} {} up", *next, count_of(needed, "instance"), rollout_.version, up,
                       up == 1 ? "is" : "are") +
           why_not_up(rollout_.version, sight.instances);
  if (rollout_.percent == 0 && now - since_ < rules_.settle) return "late reports of earlier calls may still arrive";
  orders.raise_to = *next;
  return "the broker has not stored the next step";
}

void Course::warn(const Findings& findings, Orders& orders) {
  bool has_calls = false;
  for (const auto& [source, seen] : findings) {
    const Tally fresh = seen.since(before_step_[source]).fresh;
    has_calls |= fresh.calls != fresh.refused;
    const Comparison step = seen.since(of_earlier_share_[source]);
    if (is_far_from_weight(step, rollout_.percent) && warned_.insert(source).second)
      orders.notes.push_back(
          fmt::format("{} has {} of {} calls in {}, which is far from {} %; clients of Consul and DNS ignore splits, "
                      "and sticky callers stay with one version",
                      rollout_.version, count_text(step.fresh.calls), count_text(step.fresh.calls + step.old.calls),
                      source, rollout_.percent));
  }
  if (!has_calls && rules_.min_calls != 0 && warned_.emplace().second)
    orders.notes.push_back(
        fmt::format("no calls of {} are seen; send some, or go by health alone with --min-calls 0", rollout_.version));
}

std::string Course::refusals_of(const Comparison& seen) const {
  return fmt::format("{} of {} got a client error (4xx); {}: {} of {}", count_text(seen.fresh.refused),
                     count_of(seen.fresh.calls, "call"), old_name_, count_text(seen.old.refused),
                     count_text(seen.old.calls));
}

std::string Course::figures_of(const Comparison& seen) const {
  return fmt::format("{} of {} failed; {}: {} of {}", count_text(seen.fresh.failed), count_of(seen.fresh.calls, "call"),
                     old_name_, count_text(seen.old.failed), count_text(seen.old.calls));
}

}  // namespace sluice::cli::rollout
