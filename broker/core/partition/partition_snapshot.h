// A PartitionSnapshot is the result of PartitionState::encode() at one moment, taken in
// pieces while the partition goes on. The state reports each producer before it changes,
// and a producer that was not taken yet is kept in its old form (MapSnapshot). Pure.
//
// The size must be known before the first byte is written. So measure() goes through all
// producers, and next() does so again. The partition may be deleted meanwhile. A partition
// has at most one snapshot at a time. Owner: the code that takes it (broker/group).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "broker/core/map_snapshot.h"
#include "broker/core/partition/partition_state.h"
#include "broker/core/partition/producer_table.h"

namespace sluice::broker {

class ProducerEncoder;

class PartitionSnapshot {
 public:
  /// The snapshot shows `state` as it is at this moment. It leaves out producers that
  /// had expired by `expiry`, which is not beyond the group's expiry. The old
  /// forms of changed producers are added to `kept_bytes`, which outlives this.
  PartitionSnapshot(const PartitionState& state, const ProducerExpiry& expiry, std::size_t& kept_bytes);
  ~PartitionSnapshot();
  PartitionSnapshot(const PartitionSnapshot&) = delete;
  PartitionSnapshot& operator=(const PartitionSnapshot&) = delete;

  /// Continues to compute the size. Looks at up to `producers` producers, and
  /// subtracts them from that number. Returns false when the size is known.
  bool measure(std::size_t& producers);
  std::size_t size_bytes() const { return size_bytes_; }
  /// Appends the next piece, with up to `producers` producers,
  /// and subtracts them from that number. The size must be known.
  void next(std::size_t& producers, std::string& into);
  bool done() const { return !head_ && !producers_; }
  /// The memory of this object alone, without kept producers.
  std::size_t memory_bytes() const { return sizeof(*this) + (head_ ? head_->size() : 0); }

  /// The ProducerTable calls this before a producer changes, appears or disappears.
  void before(ProducerId producer);

 private:
  void release();

  const ProducerExpiry expiry_;
  std::size_t& kept_bytes_;
  std::size_t kept_here_ = 0;  ///< this snapshot's part of kept_bytes_
  std::size_t size_bytes_ = 0;
  bool size_known_ = false;
  std::optional<std::string> head_;                         ///< everything except the producers, until it is taken
  std::shared_ptr<ProducerTable> producers_;                ///< until all are taken; also nullptr if there were none
  std::optional<MapSnapshot<ProducerTable::Map>> entries_;  ///< of producers_
  std::optional<ProducerId> measured_;                      ///< the last producer that measure() has looked at
  std::unique_ptr<ProducerEncoder> encoder_;
};

}  // namespace sluice::broker
