// The memory in which flushes are built: aligned buffers from a bounded, recycled pool. Several flushes
// are carved out of one buffer, one behind the other, so that small flushes cost little even if tail
// caches keep their slices. A buffer returns to the pool when its last slice dies, on any thread.
//
// Invariants: at most `pool_bytes` are alive, except that one buffer may
// always be. A region is never handed out twice while its buffer lives.
// Thread safety: one shard's thread, except that slices may die on any. Owner: JournalWriter.
#pragma once

#include <cstdint>
#include <memory>

#include "protocol/base/bytes.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"

namespace sluice::storage {

class FlushPool;
class MemoryWarmer;

class FlushBuffers {
 public:
  /// A buffer holds one flush of `flush_bytes`, or several. A
  /// `warmer` prepares the next buffer while one is being filled.
  FlushBuffers(std::uint32_t flush_bytes, std::uint64_t pool_bytes, MemoryWarmer* warmer = nullptr);
  ~FlushBuffers();

  struct Region {
    std::shared_ptr<const void> owner;  ///< keeps the buffer alive
    std::byte* data = nullptr;
    std::size_t size = 0;    ///< a multiple of 4 KiB, at least the requested size
    std::size_t charge = 0;  ///< the size of the whole buffer
  };
  /// Returns a region of at least `least` bytes and preferably `wanted`. Call use() or abandon() for the previous
  /// region first. If the region needs a new buffer, `leave` bytes of the pool stay free for others. Errors: busy.
  Result<Region> acquire(std::size_t least, std::size_t wanted, std::uint64_t leave = 0);
  /// Ends the region that was handed out last: `bytes` of it are used, and the next region may begin behind them.
  void use(std::size_t bytes);
  /// Ends that region and never reuses the rest of its buffer, since somebody may still write there.
  void abandon();

  /// Returns a whole buffer of at least `least` bytes, separate from the flushes. Errors: busy.
  Result<Region> take_whole(std::size_t least, std::uint64_t leave = 0);

  /// Returns exactly `size` bytes, separate from the flushes. Consecutive calls share a buffer. Errors: busy.
  Result<Region> lend(std::size_t size, std::uint64_t leave);

  /// Frees the pooled buffers that are not in use.
  void trim();
  /// Call this often. It frees the buffers that were not needed for 30 seconds, or a busy shard would keep its peak for ever.
  void free_unused(SteadyTime now);
  std::uint64_t allocated_bytes() const;
  std::uint32_t buffer_bytes() const { return buffer_bytes_; }

 private:
  std::uint32_t buffer_bytes_;
  std::shared_ptr<FlushPool> pool_;
  SteadyTime next_freeing_{0};
  Region carving_;  ///< the rest of the buffer being carved
  std::weak_ptr<const void> lent_owner_;
  Region lending_;  ///< the rest of the last buffer of lend(), without its owner
};

}  // namespace sluice::storage
