// A node refuses a whole batch if one of its messages is bad. This part finds the bad messages, so that only they fail.
//
// Messages without a key are found at once. Otherwise the batch is halved until a refused part has one message, which
// takes at most two round trips a message. The parts go back to the front of their queue, so the order stays.
// Thread safety: the loop's thread. Owner: ProducerSender.
#pragma once

#include "client/core/producer/outcomes.h"

namespace sluice {

class BatchSifter {
 public:
  using Partition = ProducerBuffer::Partition;

  BatchSifter(ProducerBuffer& buffer, ProducerOutcomes& outcomes) : buffer_(buffer), outcomes_(outcomes) {}

  /// Whether a single message can cause this refusal of its batch.
  static bool can_blame_a_message(ErrorCode code);
  /// The window's first batch has a `refusal`, and none waits for an answer. The window is empty afterwards.
  void sift(Partition& partition);
  /// Fails the messages that a compacted topic refuses. Returns the others, or null if there are none.
  OutgoingBatchPtr fail_keyless(const Partition& partition, const OutgoingBatchPtr& batch);

 private:
  /// Returns the parts that may still be stored.
  std::vector<OutgoingBatchPtr> narrow_down(const Partition& partition, const OutgoingBatchPtr& batch);

  ProducerBuffer& buffer_;
  ProducerOutcomes& outcomes_;
};

}  // namespace sluice
