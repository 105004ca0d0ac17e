#include "broker/service/access/target_gate.h"

#include <fmt/format.h>

#include "broker/core/access/shared_keys.h"

namespace sluice::broker {

std::optional<Error> check_target_of_key(Sieve& sieve, const Access& rights, const std::string& key,
                                         std::string_view value) {
  const auto item = gateway::ItemKey::parse(key);
  // `webhook add` asks with an empty object whether a name is free.
  if (!item || (!item->is_route() && value == "{}")) return std::nullopt;
  const bool is_trusted = runs_set(rights, item->set);
  const auto target = ItemTarget::of(*item, value);
  if (!target) {  // a newer gateway might find a target in it
    if (is_trusted) return std::nullopt;
    return Error{Errc::invalid_argument,
                 fmt::format("the broker can't check the target of {}: {}", item->text(), target.error().message),
                 base::shared({.subject = key})};
  }
  const std::string name = target->missing_in(rights);
  const Right named =
      target->right.resource == Resource::service ? Right{Resource::service, Operation::call} : target->right;
  if (name.empty() || (is_trusted && rights.denying_rule(named, name) == nullptr)) return std::nullopt;
  return denial_of_key(item->text() + " needs its author's right on the target", key, sieve.deny(named, name));
}

}  // namespace sluice::broker
