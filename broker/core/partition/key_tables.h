// The data with which a shard's leaders judge conditional appends. Pure; nothing here is stored or replicated.
//
// A partition gets a table with its first conditional batch. Keys share the table's slots by their hash, and a slot has
// the end of the last batch that wrote one of its keys. Where writes are unknown, all slots get the end of the log.
//
// Invariants:
// - No key has a record at or after the offset in its slot. So a conflict can be false, but a success never.
// - A new table has no lower offset than an applied one in any earlier table, on any node. So a conflict with an
//   applied batch is final.
// Owner: ReplicaContext. Thread safety: the shard's thread.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <unordered_map>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

class KeyTables {
 public:
  static constexpr std::size_t kSlots = 4096, kMostTables = 512;
  static constexpr std::size_t kMostUnpackedBytes = 16U << 20;
  static constexpr Nanos kIdleTime = std::chrono::minutes(10);

  bool empty() const { return tables_.empty(); }

  /// Returns an offset from which on the partition has no key of `batch`. `end` is its speculative end.
  /// Errors: invalid_record (a record has no key, or the batch can't be unpacked).
  Result<Offset> unchanged_since(const PartitionId& partition, Offset end, ByteSpan batch, SteadyTime now);
  /// The leader has added a batch to the log, at the offset in `header`.
  void submitted(const PartitionId& partition, const BatchHeader& header, ByteSpan batch);

  /// The leader must call this when it discards its speculation.
  void drop(const PartitionId& partition) { tables_.erase(partition); }
  /// Drops the tables that have judged no batch for kIdleTime.
  void drop_idle(SteadyTime now);

 private:
  struct Table {
    std::array<Offset, kSlots> slots;
    Offset end{-1};  ///< the slots cover all batches below it
    SteadyTime used{0};

    Offset& slot_of(ByteSpan key);
    /// Assumes that unseen batches below `offset` wrote every key.
    void skip_to(Offset offset);
  };

  std::unordered_map<PartitionId, Table> tables_;
  std::vector<std::byte> unpacked_;
};

}  // namespace sluice::broker
