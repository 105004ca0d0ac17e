#include "client/core/producer/placer.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice {

Error no_such_partition(const TopicLayout& layout, std::int32_t index) {
  return unknown_partition(
      fmt::format("'{}' has {} partitions, and none with index {}", layout.name, layout.partitions.size(), index));
}

void ProducerPlacer::follow_layout() {
  for (Topic* topic : buffer_.placed_topics()) {
    const TopicLayout* layout = cluster_.known_topic(topic->name);
    if (layout) {
      topic->gone.reset();
      topic->look = 0;
    } else if (topic->look == 0) {
      topic->look = cluster_.next_look();  // it may have been created again after the last look
    } else if (const auto refusal = cluster_.refusal(topic->name, context_.options.create_topics);
               refusal && refusal->look >= topic->look) {
      topic->gone = refusal->error;
    }
    buffer_.follow(*topic, layout);
  }
}

/// Fails messages for a topic that does not exist. Messages that came after the node was asked stay, because the topic
/// may have been created since.
void ProducerPlacer::refuse_unplaced(Topic& topic) {
  const auto refusal = cluster_.refusal(topic.name, context_.options.create_topics);
  const std::uint64_t next = cluster_.next_look();
  const auto refused = buffer_.sort_unplaced(topic, nullptr, [&](ProducerBuffer::Unplaced& one) {
    if (one.look == 0) one.look = next;
    return refusal && one.look <= refusal->look;
  });
  if (!refused.empty()) outcomes_.fail(topic, refused, refusal->error);
}

void ProducerPlacer::place(Topic& topic) {
  if (context_.abandoned)
    return outcomes_.fail(topic, buffer_.sort_unplaced(topic, nullptr, [](const auto&) { return true; }),
                          make_error(ErrorCode::closed, "the producer was closed"));
  refuse_unplaced(topic);
  if (!buffer_.has_unplaced(topic)) return;
  const TopicLayout* layout = cluster_.topic(topic.name, context_.options.create_topics);
  if (layout && layout->partitions.empty()) layout = nullptr;
  if (const ConnectionPtr any = layout ? cluster_.connection(NodeId(0)) : nullptr)
    buffer_.limit_batches(any->max_frame_bytes() - ProducerContext::kFrameSlack);

  const SteadyTime now = context_.now();
  std::optional<SteadyTime> oldest;  // of the messages that stay
  std::uint64_t look = 0;            // that they wait for
  const auto late = buffer_.sort_unplaced(topic, layout, [&](ProducerBuffer::Unplaced& one) {
    if (one.at == SteadyTime(0)) one.at = now;
    if (layout && one.look != 0 && cluster_.looks() >= one.look) return true;
    if (layout) look = std::max(look, one.look);
    if (now - one.at >= context_.options.delivery_timeout) return true;
    if (!oldest) oldest = one.at;
    return false;
  });
  if (oldest) context_.wake_at(*oldest + context_.options.delivery_timeout);
  if (look != 0) cluster_.look(look);
  for (const auto& one : late)
    outcomes_.fail(topic, {&one, 1},
                   layout ? no_such_partition(*layout, one->message.partition)
                          : make_error(ErrorCode::timed_out,
                                       fmt::format("the layout of '{}' could not be had in time", topic.name), true));
}

}  // namespace sluice
