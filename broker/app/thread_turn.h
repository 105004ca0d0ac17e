// One turn of a thread of a Node. It has a file of its own, because it is the only code of this folder that runs for each record.
#pragma once

#include "broker/shard/thread_mail.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {

class Shard;

/// Takes messages, turns the shard if the thread has one, and sends messages. Returns whether there was work.
bool turn_thread(EventLoop& loop, ThreadMail& mail, Shard* shard, Nanos spin);

}  // namespace sluice::broker
