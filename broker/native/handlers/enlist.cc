// ENLIST: a worker's queue and topics. broker/native/workers.h has its sessions.
#include <fmt/format.h>

#include "broker/api/queue_api.h"
#include "broker/core/queues/queue_view.h"
#include "broker/native/handlers.h"
#include "protocol/native/work.pb.h"

namespace sluice::broker {
namespace {

/// The topics that a starting worker brings to a queue with other topics. Its user may have mixed up two names.
std::vector<std::string> further_topics_of(const native::pb::Enlist& asked, const ClusterView& view) {
  const QueueView::Ties& ties = view.queues().ties_of(asked.queue());
  std::vector<std::string> topics;
  if (asked.queue_id() != 0 || !asked.create() || ties.empty()) return topics;
  for (const std::string& topic : asked.topics())
    if (!ties.contains(topic)) topics.push_back(topic);
  return topics;
}

std::string enlistment_hint(const std::string& name, const EditedQueue& queue, std::vector<std::string> added) {
  std::erase_if(added, [&](const std::string& topic) { return queue.refused.contains(topic); });
  if (added.empty() || !queue.note.empty()) return queue.note;
  return fmt::format("this worker has added the topic '{}'{} to the queue '{}'", added.front(),
                     added.size() > 1 ? fmt::format(" and {} more", added.size() - 1) : "", name);
}

}  // namespace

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
  auto added = further_topics_of(*asked, call->cluster());
  queues.enlist(
      caller, std::move(worker),
      [call = std::move(call), name = asked->queue(), added = std::move(added)](const Result<EditedQueue>& queue) {
        if (!queue) return call->fail(queue.error());
        native::pb::Enlisted answer;
        answer.set_queue_id(queue->id.value);
        answer.set_created(queue->created);
        answer.set_hint(enlistment_hint(name, *queue, added));
        for (const auto& [topic, why] : queue->refused) {
          native::pb::Error& refused = *answer.add_refused();
          call->fill(refused, why);
          refused.set_topic(topic);
        }
        call->reply(native::FrameKind::enlisted, answer);
      });
}

}  // namespace sluice::broker
