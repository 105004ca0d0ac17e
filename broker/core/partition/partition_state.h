// The state of one partition that all its replicas agree on, and the leader's speculation ahead of it. Pure.
//
// It has two layers:
// - Applied: start and end offset, producers and their transactions, leader epochs. Only
//   apply_*() changes them, and they are the same on every replica.
// - Speculative: the end offset and producer states after the batches that the leader has submitted
//   and not yet seen applied. Readers never see them. A leader that loses its leadership calls
//   discard_speculation(), so that the next leader begins without speculation behind its barrier.
//
// Invariants: applied end <= speculative end. apply_append() gets exactly the batches that were submitted, in order.
//
// The replicas of a memory topic's partition share only reserved_end(): the offsets below it may have been issued.
// Start, end, producers and epoch belong to one life of the partition. A leader begins a life with begin_life() and
// ends it with end_life(). Between lives the partition is empty at reserved_end(), and checkpoints always show it so.
// Owner: Replica (broker/group). The rules for idempotent producers are Kafka's. Sequences wrap from INT32_MAX to 0.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/core/partition/producer_budget.h"
#include "broker/core/partition/producer_table.h"
#include "broker/core/topics/topic_settings.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

/// The number of offsets that a memory topic reserves at a time. Its creation reserves the first block.
inline constexpr std::int64_t kOffsetBlock = std::int64_t{1} << 24;

class PartitionState {
 public:
  /// `expiry` is that of the group's producers; nullptr: no producer expires.
  PartitionState(PartitionId id, LeaderEpoch epoch_base, TopicSettings settings,
                 std::shared_ptr<ProducerBudget> producers, std::shared_ptr<const ProducerExpiry> expiry = nullptr);
  ~PartitionState();
  PartitionState(PartitionState&&) noexcept;
  PartitionState& operator=(PartitionState&&) noexcept;

  const PartitionId& id() const;
  const TopicSettings& settings() const;
  LeaderEpoch epoch_base() const;
  /// epoch_base + term. Errors: internal if the sum does not fit an int32.
  Result<LeaderEpoch> leader_epoch(Term term) const;

  // ---- Leader: speculation ----

  enum class Outcome : std::uint8_t {
    append,             ///< take it: call submitted() with the batch at `offset`
    duplicate,          ///< applied before at `offset`: acknowledge with that offset
    duplicate_pending,  ///< submitted before at `offset` and not applied yet: share the outcome of that batch
    refused,            ///< see `error`
  };
  struct Verdict {
    Outcome outcome = Outcome::refused;
    Offset offset;
    Error error;  ///< out_of_order_sequence, invalid_producer_epoch, duplicate_sequence, busy (producer cap), too_large
  };
  /// Changes nothing. `header` has passed validate_batch().
  /// Errors of transactions: not_verified, concurrent_transactions, invalid_transaction_state.
  Verdict check(const BatchHeader& header, const Verification& verified = {}) const;
  /// Whether a batch continues its producer's open transaction, including submitted batches. It needs no verification.
  bool continues_transaction(const BatchHeader& header) const;
  /// Whether the next sequence of a producer is known, including submitted batches.
  bool knows(ProducerId producer) const;
  /// The batch was added to the log's tail at next_offset().
  void submitted(const BatchHeader& header);
  /// Returns the marker with its first offset; nullopt: it is late or repeated, and must not be written. A marker that
  /// has a first offset already ends only that transaction. Errors: concurrent_transactions (a copy is not applied yet).
  Result<std::optional<Marker>> check_marker(Marker marker) const;
  void submitted_marker(const Marker& marker);
  Offset next_offset() const;  ///< the speculative end
  void discard_speculation();

  // ---- Every replica: apply ----

  /// Applies a committed batch. Its base offset must be end_offset(). Its leader
  /// epoch, which its leader stamped, must not be below epoch_base() or below an
  /// earlier batch's. Errors: internal if that does not hold; the group then stops.
  Result<void> apply_append(const BatchHeader& header, std::int64_t group_time_ms);
  /// The same for a control batch. Errors: also malformed.
  Result<void> apply_marker(const BatchHeader& header, ByteSpan batch, std::int64_t group_time_ms);
  /// Returns whether the start moved. A start beyond the end is cut to the end.
  bool apply_advance_start(Offset start);
  /// Applies all settings except `storage`, which stays.
  void apply_settings(TopicSettings settings);

  /// Sets the offset of the first record of a new partition on disk.
  void begin_at(Offset first);

  // ---- Expired producers (ProducerExpiry), a few at a time ----

  /// Looks at the next `most` producers, subtracts them from `most`,
  /// and forgets expired ones. Returns false after the last.
  bool forget_expired_producers(std::size_t& most);
  /// Returns the producers of a partition that is being deleted, for ProducerTable::let_go(); nullptr: there are none.
  std::shared_ptr<ProducerTable> take_producers();

  // ---- Memory topics ----

  bool in_memory() const;
  /// No offset from here on was ever issued; 0 for a topic on disk.
  Offset reserved_end() const;
  /// On every replica: the leader that wrote this entry may from now on issue offsets below `upto`.
  void apply_reserve_offsets(Offset upto);
  /// On the leader: begins a life, empty and above all issued offsets. With `made_now` it
  /// begins at 0, because this leader has just made the partition and nobody has issued an
  /// offset. Batches then come by apply_append() without submitted(), below reserved_end().
  void begin_life(bool made_now);
  void end_life();

  Offset start_offset() const;
  Offset end_offset() const;
  /// The first offset of the oldest open transaction, or else the end. It is never below the start.
  Offset last_stable_offset() const;
  /// The offset at which the log ends for a reader.
  Offset end_for(Isolation isolation) const {
    return isolation == Isolation::read_committed ? last_stable_offset() : end_offset();
  }
  /// The offset behind the last record that is plain or committed, or the start. Only markers, aborted records and open
  /// transactions follow. It may lie beyond last_stable_offset().
  Offset committed_end() const;
  /// Whether transactions or a restore may have left offsets in the log that have no readable record.
  bool has_gaps() const;
  /// So many offsets just below the start are known to have had only markers and aborted records.
  std::int64_t aborted_before_start() const;
  std::optional<OpenTransaction> oldest_transaction() const;
  std::optional<OpenTransaction> transaction_of(ProducerId producer) const;
  std::map<ProducerId, Offset> transaction_starts() const;  ///< of all open ones
  std::size_t producer_count() const;                       ///< in memory, including expired ones
  /// See ProducerTable::describe().
  bool describe_producers(ProducerId& from, std::size_t most, std::vector<PartitionProducer>& into) const;
  OldestWrites oldest_writes() const;

  /// OffsetForLeaderEpoch: returns the largest known epoch <= `asked` and the offset at which
  /// it ends. `current` is the leader's epoch at this moment. nullopt: undefined or future.
  struct EpochEnd {
    LeaderEpoch epoch;
    Offset end_offset;
  };
  std::optional<EpochEnd> epoch_end(LeaderEpoch asked, LeaderEpoch current) const;

  /// The leader epoch of the record at `offset`, which lies within the log; nullopt: not known, or not any more.
  std::optional<LeaderEpoch> epoch_at(Offset offset) const;

  // ---- Checkpoint ----
  /// Encodes everything applied as Protobuf (partition_state.proto), for decode() at the next
  /// start. It encodes all at once; checkpoints take the state in pieces (PartitionSnapshot).
  std::string encode() const;
  /// Errors: malformed, unsupported (version).
  static Result<PartitionState> decode(std::string_view bytes, std::shared_ptr<ProducerBudget> producers,
                                       std::shared_ptr<const ProducerExpiry> expiry = nullptr);

 private:
  friend class PartitionSnapshot;
  struct Impl;
  explicit PartitionState(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

/// A segment as retention sees it.
struct RetentionSegment {
  Offset next;  ///< the offset after its last record
  std::uint64_t size_bytes = 0;
  std::int64_t max_timestamp_ms = -1;
};
/// Returns the start offset after retention, or nullopt if nothing has to go. It cuts sealed segments.
/// It cuts the active one only when all of it is older than retention; the caller then rolls it first.
/// `now_ms` is nullopt while the clock can't be trusted; then only the limit by bytes counts.
std::optional<Offset> retention_cut(const TopicSettings& settings, std::span<const RetentionSegment> oldest_first,
                                    std::optional<std::int64_t> now_ms);

}  // namespace sluice::broker
