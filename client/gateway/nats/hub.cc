#include "client/gateway/nats/hub.h"

#include <fmt/format.h>

namespace sluice::gateway::nats {

void Hub::report(Problem problem, std::function<bool()> is_over) {
  Event& event = events_.try_emplace(problem.code, context.problems).first->second;
  event.ends = clock.steady() + std::chrono::minutes(5);
  event.is_over = std::move(is_over);
  event.slot.raise(std::move(problem));
}

void Hub::report_limit(std::string_view what) {
  report({"nats_limit", fmt::format("the NATS port has reached a limit within the last 5 minutes: {}", what),
          "Move some clients to another gateway. docs/reference/nats.md lists the limits", false});
}

std::string Hub::report_missing_right(std::string_view option, std::string_view name,
                                      bool (User::*has_it)(std::string_view) const) {
  const std::string advice = "gateway's own " + self->lacks(option, has_it == &User::may_describe ? "" : name);
  report({"missing_right", fmt::format("the NATS port can't serve a client: it needs {} for {}", option, quote(name)),
          "The " + advice},
         [this, has_it, name = std::string(name)] { return (*self.*has_it)(name); });
  return "the " + advice;
}

void Hub::end_old_problems() {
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
