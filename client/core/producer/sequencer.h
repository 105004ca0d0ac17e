// The id and epoch of an idempotent producer, and the sequences of its batches.
//
// A batch gets its sequence when it is first sent, and keeps it across connections until its outcome is known. So a
// retry appends once. After a batch was given up, its partition continues with the producer's next epoch.
// Thread safety: the loop's thread. Owner: Producer::Impl.
#pragma once

#include "client/core/producer/buffer.h"

namespace sluice {

class ProducerSequencer {
 public:
  explicit ProducerSequencer(ProducerContext& context) : context_(context) {}

  /// Takes the identity of a transaction. Each transaction has a new epoch, so sequences begin at 0.
  void assume(ProducerId id, std::int16_t epoch) { identity_ = OutgoingBatch::Identity{id, epoch, 0}; }
  /// Whether the window has the identity for its next batches to this topic. If not, a later turn follows.
  bool prepare(SendWindow& window, const TopicId& topic);
  /// Returns the identity of the window's next batch.
  OutgoingBatch::Identity number(SendWindow& window, const OutgoingBatch& batch) const;
  /// It is set for the turn in which the batches that waited for an identity fail.
  const std::optional<Error>& refusal() const { return refusal_; }
  /// Lets another producer take this one's place at the node, if the outcome of each batch is known.
  void give_back(const ProducerBuffer& buffer, UniqueFunction<void()> done);

 private:
  void ask();
  void answered(const Result<native::Frame>& answer);
  void follow_topic_id(SendWindow& window, const TopicId& id) const;

  ProducerContext& context_;
  std::optional<OutgoingBatch::Identity> identity_;
  std::optional<Error> refusal_;
  bool asking_ = false;
};

}  // namespace sluice
