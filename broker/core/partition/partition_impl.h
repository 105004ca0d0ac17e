// The inside of a PartitionState. Internal to broker/core: partition_state.cc has the rules,
// partition_transactions.cc has those of transactions,
// partition_codec.cc has the stored form, and partition_snapshot.cc has the stored form in pieces.
// Invariants: start <= end <= speculative_end. `pending` holds exactly the
// producers with batches that were submitted and not yet applied. The budget counts
// each pending producer that is `counted`; ProducerTable counts the applied ones.
#pragma once

#include <cstdint>
#include <memory>
#include <unordered_map>

#include "broker/core/partition/epoch_history.h"
#include "broker/core/partition/partition_state.h"
#include "broker/core/partition/producer_state.h"
#include "broker/core/partition/producer_table.h"

namespace sluice::broker {

struct PartitionState::Impl {
  /// A producer with submitted batches that are not applied yet.
  struct Pending {
    ProducerState state;        ///< applied and submitted batches
    std::uint32_t batches = 0;  ///< submitted and not applied
    bool counted = false;       ///< the producer was unknown when it was submitted, and holds a place in the budget
  };
  using PendingMap = std::unordered_map<ProducerId, Pending>;

  Impl(PartitionId partition, LeaderEpoch base, TopicSettings topic_settings,
       std::shared_ptr<ProducerBudget> producer_budget, std::shared_ptr<const ProducerExpiry> producer_expiry);
  ~Impl();
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  /// The latest state of a producer, with speculation first; nullptr: the producer is unknown.
  const ProducerState* latest(ProducerId producer) const;
  const ProducerState* applied(ProducerId producer) const;
  void discard();
  /// Returns the speculative state of a producer that submits one more batch.
  ProducerState& speculate(ProducerId producer);
  /// A batch of the producer is applied. Returns whether the speculation had a place in the budget.
  bool confirm(ProducerId producer);
  /// Moves the end over a committed batch. Errors: internal.
  Result<void> extend(const BatchHeader& header);
  /// Why a transactional batch, or one of a producer with an open transaction, is refused.
  std::optional<Error> check_transaction(const BatchHeader& header, const Verification& verified,
                                         const ProducerState* known) const;
  /// Makes the table when it is first needed.
  ProducerTable& producer_table();
  bool in_memory() const { return settings.storage == TopicStorage::memory; }
  /// Forgets everything. The partition is then empty, at `at`.
  void restart(Offset at);
  /// The part of encode() without the producers, which follow it.
  std::string encode_head() const;

  PartitionId id;
  LeaderEpoch epoch_base;
  TopicSettings settings;
  std::shared_ptr<ProducerBudget> budget;
  std::shared_ptr<const ProducerExpiry> expiry;
  Offset start, end, speculative_end;
  Offset committed_end;  ///< may be below the start
  Offset gaps_end;       ///< each offset from here on was appended with a plain record
  Offset reserved_end;   ///< of a memory topic
  std::int64_t aborted_before_start = 0;
  EpochHistory epochs;
  std::shared_ptr<ProducerTable> producers;  ///< applied; nullptr when there are none, never empty
  std::unique_ptr<PendingMap> pending;       ///< nullptr until there is one
};

}  // namespace sluice::broker
