#include "client/gateway/nats/hub.h"

#include <fmt/format.h>

#include "protocol/base/shell_word.h"

namespace sluice::gateway::nats {
namespace {
constexpr Nanos kEventsLast = std::chrono::minutes(5);
constexpr std::size_t kMostMissingRights = 5;
}  // namespace

void Hub::report(Problem problem, std::function<bool()> is_over) {
  Event& event = events_.try_emplace(problem.code, context.problems).first->second;
  event.ends = clock.steady() + kEventsLast;
  event.is_over = std::move(is_over);
  event.slot.raise(std::move(problem));
}

void Hub::report_limit(std::string_view what) {
  report({"nats_limit", fmt::format("the NATS port has reached a limit within the last 5 minutes: {}", what),
          "Move some clients to another gateway. docs/reference/nats.md lists the limits", false});
}

std::string Hub::report_missing_right(std::string_view option, std::string_view name,
                                      bool (User::*has_it)(std::string_view) const) {
  const std::string flag =
      has_it == &User::may_describe ? std::string(option) : fmt::format("{} {}", option, shell_word(std::string(name)));
  if (missing_rights_.size() < kMostMissingRights || missing_rights_.contains(flag))
    missing_rights_[flag] = {fmt::format("{} for {}", option, quote(name)), clock.steady() + kEventsLast,
                             [this, has_it, name = std::string(name)] { return (*self.*has_it)(name); }};
  show_missing_rights();
  return "the gateway's own " + self->lacks(flag, "");
}

void Hub::show_missing_rights() {
  if (missing_rights_.empty()) return missing_slot_.clear();
  std::string needs, flags;
  for (const auto& [flag, right] : missing_rights_) {
    needs += (needs.empty() ? "" : ", and ") + right.need;
    flags += (flags.empty() ? "" : " ") + flag;
  }
  missing_slot_.raise({"missing_right", "the NATS port can't serve a client: it needs " + needs,
                       "The gateway's own " + self->lacks(flags, "")});
}

void Hub::end_old_problems() {
  const auto is_over = [this](const auto& one) { return clock.steady() >= one.second.ends || one.second.is_granted(); };
  if (std::erase_if(missing_rights_, is_over) > 0) show_missing_rights();
  for (auto& [code, event] : events_)
    if (event.slot.is_raised() && (clock.steady() >= event.ends || (event.is_over && event.is_over())))
      event.slot.clear();
}

bool Hub::may_log(const std::string& kind) {
  SteadyTime& until = quiet_until_[kind];
  if (clock.steady() < until) return false;
  until = clock.steady() + std::chrono::seconds(1);
  return true;
}

}  // namespace sluice::gateway::nats
