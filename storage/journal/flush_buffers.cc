#include "storage/journal/flush_buffers.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "protocol/base/check.h"
#include "storage/io/memory_warmer.h"
#include "storage/journal/journal_format.h"

namespace sluice::storage {

/// The pool. All its buffers share it, so that it outlives them. A buffer whose last slice dies goes onto
/// `returned_`, from any thread. Only the owner's thread takes buffers from there, always the whole list.
class FlushPool : public std::enable_shared_from_this<FlushPool> {
 public:
  struct Buffer {
    AlignedBuffer memory;
    Buffer* next = nullptr;
  };

  FlushPool(std::size_t buffer_bytes, std::uint64_t bound, MemoryWarmer* warmer)
      : buffer_bytes_(buffer_bytes), bound_(bound), ahead_(warmer, buffer_bytes) {
    make_one_ahead();
  }
  ~FlushPool() {
    collect();
    trim();
  }

  /// Returns nullptr if the pool would exceed its bound, or would keep less than `leave` bytes for others.
  std::shared_ptr<Buffer> take(std::size_t bytes, std::uint64_t leave) {
    collect();
    if (leave > 0 && !leaves(std::max(bytes, buffer_bytes_), leave)) return nullptr;
    if (bytes <= buffer_bytes_ && free_ != nullptr) return share(pop_free());
    const std::size_t size = std::max(bytes, buffer_bytes_);
    if (allocated() + size > bound_) {
      trim();
      ahead_.drop();
    }
    if (allocated() != 0 && allocated() + size > bound_) return nullptr;
    std::optional<AlignedBuffer> ready = size == buffer_bytes_ ? ahead_.take_ready() : std::nullopt;
    Buffer* const made = new Buffer{ready ? std::move(*ready) : AlignedBuffer(size), nullptr};
    made_.fetch_add(size, std::memory_order_relaxed);
    make_one_ahead();
    return share(made);
  }

  void trim() {
    while (free_ != nullptr) destroy(pop_free());
  }
  /// Frees as many buffers as were free all the time since the last call.
  void free_unused() {
    for (std::size_t left = least_free_; left > 0; --left) destroy(pop_free());
    collect();
    least_free_ = free_count_;
  }
  void collect() {
    Buffer* buffer = returned_.exchange(nullptr, std::memory_order_acquire);
    while (buffer != nullptr) {
      Buffer* next = buffer->next;
      buffer->next = free_;
      free_ = buffer;
      ++free_count_;
      buffer = next;
    }
  }
  /// Whether `leave` bytes are free or may still be allocated after another `bytes` are in use.
  bool leaves(std::uint64_t bytes, std::uint64_t leave) const {
    std::uint64_t used = made_.load(std::memory_order_relaxed);
    for (const Buffer* buffer = free_; buffer != nullptr; buffer = buffer->next) used -= buffer->memory.size();
    return used + bytes + leave <= bound_;
  }
  /// Includes the buffer that is ordered ahead. It is dropped if it does not fit beside the others.
  std::uint64_t allocated() const { return made_.load(std::memory_order_relaxed) + ahead_.bytes(); }

 private:
  Buffer* pop_free() {
    least_free_ = std::min(least_free_, --free_count_);
    return std::exchange(free_, free_->next);
  }
  void make_one_ahead() {
    if (allocated() + buffer_bytes_ <= bound_) ahead_.order();
  }
  std::shared_ptr<Buffer> share(Buffer* buffer) {
    return {buffer, [pool = shared_from_this()](Buffer* dead) { pool->give_back(dead); }};
  }
  void give_back(Buffer* buffer) {
    if (buffer->memory.size() != buffer_bytes_) {
      destroy(buffer);
      return;
    }
    buffer->next = returned_.load(std::memory_order_relaxed);
    while (
        !returned_.compare_exchange_weak(buffer->next, buffer, std::memory_order_release, std::memory_order_relaxed)) {
    }
  }
  void destroy(Buffer* buffer) {
    made_.fetch_sub(buffer->memory.size(), std::memory_order_relaxed);
    delete buffer;
  }

  const std::size_t buffer_bytes_;
  const std::uint64_t bound_;
  std::atomic<std::uint64_t> made_{0};
  std::atomic<Buffer*> returned_{nullptr};
  Buffer* free_ = nullptr;
  std::size_t free_count_ = 0, least_free_ = 0;
  BufferStock ahead_;
};

namespace {

/// The size of a huge page if the pool has room for several: a direct write from a huge page takes half the CPU.
std::uint32_t buffer_size(std::uint32_t flush_bytes, std::uint64_t pool_bytes) {
  constexpr std::uint64_t kHugePage = 2U << 20, kLeastBuffers = 4;
  const std::uint64_t least = journal_round_up(flush_bytes, kJournalBlock);
  const bool huge = flush_bytes >= kHugePage / 2 && pool_bytes >= kLeastBuffers * kHugePage;
  return static_cast<std::uint32_t>(huge ? std::max(least, kHugePage) : least);
}

}  // namespace

FlushBuffers::FlushBuffers(std::uint32_t flush_bytes, std::uint64_t pool_bytes, MemoryWarmer* warmer)
    : buffer_bytes_(buffer_size(flush_bytes, pool_bytes)),
      pool_(std::make_shared<FlushPool>(buffer_bytes_, pool_bytes, warmer)) {}
FlushBuffers::~FlushBuffers() = default;

Result<FlushBuffers::Region> FlushBuffers::acquire(std::size_t least, std::size_t wanted, std::uint64_t leave) {
  least = journal_round_up(least, kJournalBlock);
  // Use the rest of the buffer that is being carved, unless it is so small that flushes would be chopped up.
  if (carving_.size >= std::max(least, std::min<std::size_t>(wanted, buffer_bytes_ / 4))) return carving_;
  auto whole = take_whole(least, leave);
  if (whole)
    carving_ = std::move(*whole);
  else if (carving_.size < least)
    return whole;
  return carving_;
}

Result<FlushBuffers::Region> FlushBuffers::take_whole(std::size_t least, std::uint64_t leave) {
  auto buffer = pool_->take(journal_round_up(least, kJournalBlock), leave);
  if (buffer == nullptr)
    return fail(Errc::busy, "all flush buffers of the journal are in use: wait until tails are spilled");
  const AlignedBuffer& memory = buffer->memory;
  Region region{nullptr, memory.data(), memory.size(), memory.size()};
  region.owner = std::move(buffer);
  return region;
}

Result<FlushBuffers::Region> FlushBuffers::lend(std::size_t size, std::uint64_t leave) {
  std::shared_ptr<const void> owner = lent_owner_.lock();
  if (!owner || lending_.size < size) {
    auto whole = take_whole(size, leave);
    if (!whole) return whole;
    lending_ = std::move(*whole);
    lent_owner_ = owner = std::exchange(lending_.owner, nullptr);
  }
  lending_.size -= size;
  return Region{std::move(owner), std::exchange(lending_.data, lending_.data + size), size, lending_.charge};
}

void FlushBuffers::use(std::size_t bytes) {
  CHECK(bytes <= carving_.size && bytes % kJournalBlock == 0);
  carving_.data += bytes;
  carving_.size -= bytes;
  if (carving_.size == 0) carving_ = {};
}

void FlushBuffers::abandon() { carving_ = {}; }

void FlushBuffers::trim() {
  if (carving_.size == buffer_bytes_) carving_ = {};
  pool_->collect();
  pool_->trim();
}

void FlushBuffers::free_unused(SteadyTime now) {
  if (now < next_freeing_) return;
  next_freeing_ = now + std::chrono::seconds(30);
  pool_->free_unused();
}

std::uint64_t FlushBuffers::allocated_bytes() const { return pool_->allocated(); }

}  // namespace sluice::storage
