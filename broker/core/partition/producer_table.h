// The idempotent producers of a partition's applied batches. The table is ordered, so that long work is done
// a few producers at a time: checkpoints, forgetting expired producers, and letting go of all of them. Pure.
//
// Expiry: entries of the group's log move `ProducerExpiry`, which all partitions of
// the group look at. From then on, a producer that has been idle since before that
// time is unknown on every replica. forget_expired() removes it from memory later.
// Invariants: the budget counts each held producer once. An open PartitionSnapshot is told of
// each producer before it changes. Owner: PartitionState, and its snapshot until that is taken.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/core/partition/producer_budget.h"
#include "broker/core/partition/producer_state.h"
#include "broker/core/transactions/transaction_types.h"
#include "protocol/base/ids.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

class PartitionSnapshot;

/// The expiry of a group: producers that have not written since these group times have expired.
struct ProducerExpiry {
  std::int64_t idle_since_ms = std::numeric_limits<std::int64_t>::min();
  std::int64_t ended_since_ms = std::numeric_limits<std::int64_t>::min();  ///< for those whose last write is a marker

  /// A producer with an open transaction never expires.
  bool covers(const ProducerState& producer) const {
    return producer.last_write_ms() < (producer.transactions().ended ? ended_since_ms : idle_since_ms) &&
           !producer.in_transaction();
  }
  friend bool operator==(const ProducerExpiry&, const ProducerExpiry&) = default;
};

/// Lower bounds for the last writes of the producers that can expire, by the two kinds of ProducerExpiry.
struct OldestWrites {
  static constexpr std::int64_t kNone = std::numeric_limits<std::int64_t>::max();
  std::int64_t idle_ms = kNone, ended_ms = kNone;

  void add(const ProducerState& producer);
  void add(const OldestWrites& others);
  bool any_before(const ProducerExpiry& expiry) const {
    return idle_ms < expiry.idle_since_ms || ended_ms < expiry.ended_since_ms;
  }
};

/// One producer, for descriptions.
struct PartitionProducer {
  ProducerId id;
  std::int16_t epoch = 0;
  std::int32_t last_sequence = -1;
  std::int64_t last_write_ms = -1;
  Offset transaction_start{-1};  ///< the first offset of its open transaction; -1: it has none
};

class ProducerTable {
 public:
  using Map = std::map<ProducerId, ProducerState>;

  /// `expiry` is that of the group; nullptr: producers never expire.
  ProducerTable(std::shared_ptr<ProducerBudget> budget, std::shared_ptr<const ProducerExpiry> expiry);
  ~ProducerTable();
  ProducerTable(const ProducerTable&) = delete;
  ProducerTable& operator=(const ProducerTable&) = delete;

  /// nullptr: the producer is unknown, or has expired.
  const ProducerState* find(ProducerId producer) const;
  /// Notes a batch that was appended at its base offset. `counted`:
  /// the producer has a place in the budget, and keeps it.
  void apply(const BatchHeader& header, std::int64_t group_time_ms, bool counted);
  void apply(const Marker& marker, std::int64_t group_time_ms, bool counted);
  /// Restores a producer from a checkpoint. The ids must ascend. False: another transaction begins at the same offset.
  bool restore(ProducerId producer, const ProducerState& state);

  /// Looks at the next `most` producers, beginning at id `from`, and adds those that
  /// have not expired. `from` moves along. Returns false after the last producer.
  bool describe(ProducerId& from, std::size_t most, std::vector<PartitionProducer>& into) const;

  /// The producers in memory, including expired ones.
  const Map& map() const { return map_; }
  bool empty() const { return map_.empty(); }
  const OldestWrites& oldest() const { return oldest_; }
  /// The producers of the open transactions, by their first offsets.
  const std::map<Offset, ProducerId>& transactions() const { return transactions_; }

  /// Looks at the next `most` producers, subtracts them from `most`, and forgets expired ones. Returns false
  /// after the last producer. The next call then begins anew, and so does a call after the expiry has moved.
  bool forget_expired(std::size_t& most);
  /// Lets go of up to `most` producers of a deleted partition, and subtracts them from
  /// `most`. Lets go of none while a snapshot is open. Returns false when there are no more.
  bool let_go(std::size_t& most);

 private:
  friend class PartitionSnapshot;  // it sets `snapshot_`
  ProducerExpiry expiry() const { return expiry_ ? *expiry_ : ProducerExpiry(); }
  void before_change(ProducerId producer);
  /// These two surround each write of a producer.
  ProducerState& begin_write(ProducerId producer, bool counted);
  void end_write(const ProducerState& state);

  std::shared_ptr<ProducerBudget> budget_;
  std::shared_ptr<const ProducerExpiry> expiry_;
  Map map_;
  std::map<Offset, ProducerId> transactions_;
  OldestWrites oldest_;
  std::optional<ProducerId> looked_at_;  ///< last by forget_expired(); nullopt: it begins anew
  ProducerExpiry looked_for_;            ///< the expiry when it began
  OldestWrites oldest_seen_;             ///< of the producers it looked at, and of writes since then
  PartitionSnapshot* snapshot_ = nullptr;
};

}  // namespace sluice::broker
