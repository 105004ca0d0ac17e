#include "broker/service/records/producer_shares.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kPlacesASweep = 2'000;
/// A partition knows a producer only when the batch has left the leader's queue.
constexpr Nanos kFirstBatchTakes = std::chrono::seconds(1);
}  // namespace

Result<void> ProducerShares::admit(const Login& login, Replica& replica, const AppendRequest& append) {
  if (!append.header.idempotent() || !login.budget) return {};
  const Partition* const partition = replica.find(append.partition);
  const Key key{append.partition, append.header.producer_id};
  if (partition == nullptr || partition->state.knows(key.second) || places_.contains(key)) return {};
  const std::size_t own = login.budget->producers.load(std::memory_order_relaxed);
  const std::size_t used = context_.shard->producer_budget().used(), all = context_.options.max_producers;
  // A full node refuses the batch with its own reason.
  const std::size_t left = used >= all ? all : all - (used - std::min(used, own));
  if (own >= left - left / 4)
    return fail(Errc::busy,
                fmt::format("the producers of user '{}' take {} places, which is three quarters of log.max_producers "
                            "less those of other producers: a new one must wait until idle ones expire",
                            login.user, own));
  login.budget->producers.fetch_add(1, std::memory_order_relaxed);
  places_.emplace(key, Place{replica.group(), login.budget, context_.clock.steady()});
  return {};
}

void ProducerShares::sweep() {
  auto at = places_.lower_bound(swept_up_to_);
  for (std::size_t left = kPlacesASweep; left > 0 && at != places_.end(); --left) {
    const auto& [key, place] = *at;
    Replica* const replica = context_.shard->replica(place.group);
    const Partition* const partition = replica == nullptr ? nullptr : replica->find(key.first);
    if ((partition != nullptr && partition->state.knows(key.second)) ||
        context_.clock.steady() - place.since < kFirstBatchTakes) {
      ++at;
      continue;
    }
    place.budget->producers.fetch_sub(1, std::memory_order_relaxed);
    at = places_.erase(at);
  }
  swept_up_to_ = at == places_.end() ? Key() : at->first;
}

}  // namespace sluice::broker
