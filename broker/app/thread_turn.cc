#include "broker/app/thread_turn.h"

#include "broker/shard/shard.h"

namespace sluice::broker {

bool turn_thread(EventLoop& loop, ShardId id, const std::vector<ThreadMailbox*>& incoming,
                 const std::vector<std::unique_ptr<ThreadMailbox>>& outgoing, Shard* shard, Nanos spin) {
  constexpr std::size_t kMessagesATurn = 1024;
  bool worked = false;
  for (ThreadMailbox* mailbox : incoming) worked |= mailbox->drain(kMessagesATurn) > 0;
  if (shard != nullptr && shard->turn()) {
    worked = true;
    incoming[id.value]->drain(kMessagesATurn);  // the answers to this shard's own clients
  } else if (shard != nullptr && !worked) {
    // Each waking up would add a quarter to the time of a record of a client in lockstep.
    loop.stay_awake_until(shard->lockstep().next_step_by(spin));
  }
  for (const auto& mailbox : outgoing) worked |= mailbox->deliver();
  return worked;
}

}  // namespace sluice::broker
