// Does one piece of work on another shard of this node, within a time limit. Only the services' sources include this.
#pragma once

#include <utility>
#include <vector>

#include "broker/service/gather.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

/// Calls `work(context, answer)` on the group's shard. `done` gets the answer on this thread, or timed_out after `limit`.
template <class Outcome, class Work>
void on_shard_of(ServiceContext& context, RaftGroupId group, Millis limit, UniqueFunction<void(Outcome)> done,
                 Work work) {
  const auto gather = Gather<Outcome>::begin(
      context.clock, 1, limit,
      [done = std::move(done)](std::vector<Outcome> outcomes) mutable { done(std::move(outcomes.front())); });
  context.post(context.shard_of(group),
               [gather, work = std::move(work), origin = context.id](ServiceContext& there) mutable {
                 work(there, UniqueFunction<void(Outcome)>([&there, gather, origin](Outcome outcome) {
                        there.post(origin, [gather, outcome = std::move(outcome)](ServiceContext&) mutable {
                          gather->take(0, std::move(outcome));
                        });
                      }));
               });
}

}  // namespace sluice::broker
