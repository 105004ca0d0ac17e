#include "broker/connection/user_places.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace sluice::broker {

Result<UserPlaces::Place> UserPlaces::take(const PlaceClaim& claim, std::size_t used, std::size_t max) {
  const std::size_t reserve = max / (claim.is_administrator ? 20 : 10), few = std::max<std::size_t>(max / 100, 4);
  std::unique_lock lock(mutex_);
  const auto found = held_.find(claim.user);
  const std::size_t held = found == held_.end() ? 0 : found->second;
  if (claim.limit && std::cmp_greater_equal(held, *claim.limit))
    return fail(Errc::busy,
                fmt::format("user '{}' has reached its limit of connections to this node, which is {}: close "
                            "some, or raise it with `sluice auth limit`",
                            claim.user, *claim.limit),
                {base::Cause::user_limit});
  if (held >= few && used > max - reserve)
    return fail(
        Errc::busy,
        fmt::format("{} {} of this node's {} connections, and the last ones are kept for "
                    "other users: close some",
                    claim.user.empty() ? "clients without a login have" : fmt::format("user '{}' has", claim.user),
                    held, max),
        {base::Cause::user_limit});
  const auto entry = held_.insert_or_assign(found, claim.user, held + 1);
  lock.unlock();
  return Place(this, [self = shared_from_this(), entry](const void*) {
    const std::lock_guard last(self->mutex_);
    if (--entry->second == 0) self->held_.erase(entry);
  });
}

std::map<std::string, std::size_t> UserPlaces::by_user() const {
  const std::lock_guard lock(mutex_);
  return held_;
}

}  // namespace sluice::broker
