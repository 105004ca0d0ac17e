// Keeps the buffer's topics in step with the cluster's layout, and places or fails the messages that wait for it.
// Thread safety: the loop's thread. Owner: Producer::Impl.
#pragma once

#include "client/core/producer/outcomes.h"

namespace sluice {

/// The error for a partition that the topic does not have.
Error no_such_partition(const TopicLayout& layout, std::int32_t index);

class ProducerPlacer {
 public:
  using Topic = ProducerBuffer::Topic;

  ProducerPlacer(ProducerContext& context, ProducerBuffer& buffer, ProducerOutcomes& outcomes)
      : context_(context), cluster_(context.core->cluster), buffer_(buffer), outcomes_(outcomes) {}

  /// Topics grow, are deleted, and are created again with fewer partitions. New messages go by the present layout.
  void follow_layout();
  /// A message for a missing partition fails only after a later look at the layout, because the topic may just have grown.
  void place(Topic& topic);

 private:
  void refuse_unplaced(Topic& topic);

  ProducerContext& context_;
  Cluster& cluster_;
  ProducerBuffer& buffer_;
  ProducerOutcomes& outcomes_;
};

}  // namespace sluice
