// ENLIST: a worker's queue and topics. broker/native/workers.h has its sessions.
#include <fmt/core.h>

#include "broker/api/queue_api.h"
#include "broker/native/handlers.h"
#include "protocol/native/work.pb.h"

namespace sluice::broker {

void handle_enlist(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::Enlist>();
  if (!asked) return;
  if (static_cast<std::size_t>(asked->topics_size()) > kShortList)
    return call->fail(Errc::invalid_argument, fmt::format("ENLIST names at most {} topics: send several", kShortList));
  Enlistment worker{.queue = asked->queue(),
                    .id = QueueId(asked->queue_id()),
                    .create = asked->create(),
                    .from_start = asked->queue_id() != 0};
  for (const std::string& topic : asked->topics()) worker.topics.push_back(topic);
  QueueApi& queues = call->broker().queues();
  const CallerPtr caller = call->caller();
  queues.enlist(caller, std::move(worker), [call = std::move(call)](const Result<EditedQueue>& queue) {
    if (!queue) return call->fail(queue.error());
    native::pb::Enlisted answer;
    answer.set_queue_id(queue->id.value);
    answer.set_created(queue->created);
    answer.set_hint(queue->note);
    for (const auto& [topic, why] : queue->refused) {
      native::pb::Error& refused = *answer.add_refused();
      call->fill(refused, why);
      refused.set_topic(topic);
    }
    call->reply(native::FrameKind::enlisted, answer);
  });
}

}  // namespace sluice::broker
