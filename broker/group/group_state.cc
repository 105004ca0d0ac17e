#include "broker/group/group_state.h"

#include <fmt/format.h>

#include "broker/group/group_log.h"

namespace sluice::broker {

/// Whether a command of the controller is in time (SentIn).
Result<void> GroupState::check_sent(const SentIn& sent) {
  if (sent.controller == Term(0)) return {};
  if (sent.controller < controller_term_)
    return fail(Errc::not_leader, fmt::format("the controller of term {} has taken over", controller_term_.value));
  controller_term_ = sent.controller;
  if (sent.group == group_.log.applied_term()) return {};
  return fail(Errc::not_leader, fmt::format("group {} has another leader since the command was sent", group_.id.value));
}

Result<std::uint64_t> GroupState::apply(const Command& command, std::int64_t time_ms) {
  const auto in_time = std::visit(
      [this]<class Body>(const Body& body) -> Result<void> {
        if constexpr (requires { body.sent; }) return check_sent(body.sent);
        return {};
      },
      command);
  if (!in_time) return fail(in_time.error());
  for (StateMachine* const machine : machines_)
    if (auto applied = machine->apply(command, time_ms)) return std::move(*applied);
  return fail(Errc::unsupported, "the command belongs to no state of this group");
}

Result<void> GroupState::restore(const Checkpoint& from) {
  controller_term_ = from.controller_term;
  for (StateMachine* const machine : machines_)
    if (auto restored = machine->restore(from); !restored) return restored;
  return {};
}

void GroupState::capture(Capture& into) {
  for (StateMachine* const machine : machines_) machine->capture(into);
}

void GroupState::expire(const Expiry& due) {
  for (StateMachine* const machine : machines_) machine->expire(due);
}

void GroupState::lead() {
  for (StateMachine* const machine : machines_) machine->lead();
}

void GroupState::follow(const Error& why) {
  for (StateMachine* const machine : machines_) machine->follow(why);
}

}  // namespace sluice::broker
