// The offset of the last record of each key in the dirty part of a log.
//
// A quarter of a key's hash chooses its slot, and the slot holds the other 96 bits. So a million keys fit into 16 MiB.
// The first offsets of the dirty part also have a bit each, which says that their record is gone. For these a pass
// hashes no key twice, and does not read again what it drops. The bits take at most a quarter of the slots' memory.
//
// A key from the head of a large batch has passed no CRC, and a flipped bit can turn it into another record's key. So the
// table lists such a batch when its key first decides a removal, and the pass then reads it whole.
//
// Invariants: offsets are entered in ascending order. One slot always stays empty. Owner: KeyScan.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "protocol/base/ids.h"
#include "storage/io/disk.h"
#include "storage/log/compaction/key_hash.h"

namespace sluice::storage {

class KeyTable {
 public:
  /// For records in [from, to). The slots take at most `most_bytes`.
  KeyTable(KeyHash hash, Offset from, Offset to, std::size_t most_bytes);

  /// Enters a record, which replaces the earlier ones of its key. Returns false if the table has no room for it.
  bool put(ByteSpan key, Offset offset, bool from_head);
  /// Notes that the records in [first, next) go, whatever their keys are.
  void drop(Offset first, Offset next);

  /// Whether a later record of the key was entered.
  bool is_replaced(ByteSpan key, Offset offset);
  /// Returns an offset up to `limit` such that all records from `offset` to it are replaced or dropped.
  Offset gone_until(Offset offset, Offset limit) const;
  /// Returns the next record that must pass its CRC before anything is removed.
  std::optional<Offset> take_unchecked();

 private:
  struct Slot {
    std::array<std::uint32_t, 3> hash;
    std::uint32_t distance;  ///< of the record from `origin_`; 0: the slot is empty
  };
  /// The slot of this key, or the empty one that it would take.
  Slot& find(const KeyHash::Digest& digest);
  std::optional<std::uint64_t> bit_of(Offset offset) const;
  std::vector<bool>::reference is_from_head(const Slot& slot) {
    return from_head_[static_cast<std::size_t>(&slot - slots_.data())];
  }
  void rely_on(const Slot& slot);

  KeyHash hash_;
  Offset from_;
  std::optional<Offset> origin_;  ///< just before the first record that was entered
  AlignedBuffer memory_;          ///< goes back to the system with the table
  std::span<Slot> slots_;
  std::span<std::uint64_t> gone_;
  std::vector<bool> from_head_;    ///< for each slot
  std::vector<Offset> unchecked_;  ///< the pass empties it after each step
  std::size_t room_ = 0;           ///< for further keys
};

}  // namespace sluice::storage
