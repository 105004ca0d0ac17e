// Batches of idempotent producers that reach a new leader, and whose predecessors it lacks. Such a batch may have overtaken
// earlier ones that went to the last leader. Or the partition has forgotten its producer, as after a restore.
//
// The leader refuses it once, because clients retry their oldest batch first. So a batch that comes again, with no earlier one
// in between, is the oldest that its producer still has.
//
// Beyond kMost producers, further ones are refused until one of these has gone on. Owner: Appends. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <utility>

#include "broker/core/partition/producer_state.h"

namespace sluice::broker {

class SkippingBatches {
 public:
  static constexpr std::size_t kMost = 4096;

  /// Notes the batch. Returns whether it is its producer's oldest in this term, and has come before.
  bool is_retry_of_oldest(Term term, const PartitionId& partition, const BatchHeader& header) {
    if (std::exchange(term_, term) != term) oldest_.clear();
    const Key key(partition, header.producer_id);
    const Place place{header.producer_epoch, header.base_sequence};
    const auto found = oldest_.find(key);
    if (found == oldest_.end()) {
      if (oldest_.size() < kMost) oldest_.emplace(key, place);
      return false;
    }
    Place& oldest = found->second;
    if (oldest == place) return true;
    const bool is_earlier = sequence_distance(place.sequence, oldest.sequence) < ProducerState::kMaxForgotten;
    if (place.epoch == oldest.epoch ? is_earlier : place.epoch > oldest.epoch) oldest = place;
    return false;
  }

  /// A batch of that producer was taken.
  void taken(const PartitionId& partition, const BatchHeader& header) {
    if (!oldest_.empty()) oldest_.erase(Key(partition, header.producer_id));
  }

 private:
  using Key = std::pair<PartitionId, ProducerId>;
  struct Place {
    std::int16_t epoch = 0;
    std::int32_t sequence = 0;
    friend bool operator==(const Place&, const Place&) = default;
  };

  Term term_;
  std::map<Key, Place> oldest_;
};

}  // namespace sluice::broker
