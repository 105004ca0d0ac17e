#include "broker/app/thread_turn.h"

#include "broker/shard/shard.h"

namespace sluice::broker {

bool turn_thread(EventLoop& loop, ThreadMail& mail, Shard* shard, Nanos spin) {
  bool worked = mail.receive();
  if (shard != nullptr && shard->turn()) {
    worked = true;
    mail.receive_own();  // the answers to this shard's own clients
  } else if (shard != nullptr && !worked) {
    // Each waking up would add a quarter to the time of a record of a client in lockstep.
    loop.stay_awake_until(shard->lockstep().next_step_by(spin));
  }
  return mail.deliver() || worked;
}

}  // namespace sluice::broker
