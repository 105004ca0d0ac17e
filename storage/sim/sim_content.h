// The content of a simulated file: the bytes that every process sees, the bytes on stable
// storage, and the changes in between, in order. SimStore has one of these for each file.
//
// The model is a page cache over a device whose sectors are atomic. A sector on stable storage always holds
// a version that the page cache once had. So a crash keeps a prefix of the unsynced changes to each sector,
// and different sectors are independent of each other. A truncation survives as a whole or not at all.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/random.h"

namespace sluice::sim {

/// Sparse bytes in blocks of 4 KiB. Copies share a block until
/// one of them writes to it. Unwritten blocks read as zeros.
class SparseBytes {
 public:
  static constexpr std::size_t kBlock = 4096;

  std::uint64_t size() const { return size_; }
  void resize(std::uint64_t size);
  /// Returns the number of bytes read, which is less than requested only at the end.
  std::size_t read(std::uint64_t offset, MutableByteSpan into) const;
  void write(std::uint64_t offset, ByteSpan from);
  /// Zeroes the bytes in [from, to), up to the size.
  void zero(std::uint64_t from, std::uint64_t to);
  /// Gives the bytes in [from, to) their blocks, up to the size.
  void allocate(std::uint64_t from, std::uint64_t to);
  std::uint64_t allocated_bytes() const { return blocks_.size() * kBlock; }
  /// The number of blocks that a write of [offset, offset + size) would have to allocate.
  std::uint64_t missing_blocks(std::uint64_t offset, std::uint64_t size) const;

 private:
  using Block = std::array<std::byte, kBlock>;
  static const std::shared_ptr<const Block>& zeros();
  Block& writable(std::uint64_t index);

  std::map<std::uint64_t, std::shared_ptr<const Block>> blocks_;
  std::uint64_t size_ = 0;
};

class SimContent {
 public:
  const SparseBytes& view() const { return view_; }
  const SparseBytes& durable() const { return durable_; }
  bool has_unsynced() const { return !unsynced_.empty(); }

  void write(std::uint64_t offset, ByteSpan from);
  /// Writes bytes that are on stable storage at once, with the size that is needed to read them.
  void write_durable(std::uint64_t offset, ByteSpan from);
  void truncate(std::uint64_t size);
  /// Gives the whole file its blocks. It keeps them after a crash, as far as its size survives.
  void allocate();

  /// A sync that starts at this point covers the changes made so far. Pass the mark to sync() at its end.
  std::uint64_t mark() const { return next_sequence_; }
  void sync(std::uint64_t mark);
  /// Simulates a failed sync. As in Linux, the changes that it covered may be lost, and no later sync writes them.
  void fail_sync(std::uint64_t mark);

  /// Simulates a power failure: a random part of the unsynced changes survives, and every process sees the result.
  void crash(Random& random);

  void flip_bit(std::uint64_t offset, unsigned bit);
  /// Sets bytes in both the visible and the durable content, without extending either.
  void overwrite(std::uint64_t offset, ByteSpan bytes);

 private:
  struct Change {
    std::uint64_t sequence = 0;
    bool is_truncate = false;
    bool abandoned = false;    ///< a sync of it has failed
    std::uint64_t offset = 0;  ///< for a truncation: the new size
    std::vector<std::byte> bytes;
  };
  /// Removes [from, to) from the first `count` unsynced changes, since newer bytes there are durable.
  void supersede(std::size_t count, std::uint64_t from, std::uint64_t to);
  void drop_empty();

  SparseBytes view_;
  SparseBytes durable_;
  std::vector<Change> unsynced_;
  std::uint64_t next_sequence_ = 1;
  std::uint64_t allocated_ = 0;  ///< the bytes below it have blocks
};

}  // namespace sluice::sim
