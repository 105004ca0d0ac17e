// Builds flushes and writes them. It collects records in the flush that is being filled, and
// seals that flush when a write may start or when it is full. At most `flushes_in_flight`
// are written at a time. Flushes are reported durable as a contiguous prefix.
//
//   filling -> sealed (position and sequence fixed) -> in flight (write, or write then its own sync) -> durable
//
// Invariants:
//  - flushes lie in their files in the order of their sequences;
//  - a flush is reported only when it and all before it are on stable storage;
//  - a sync counts only for a write that completed before the sync was started;
//  - after a failure nothing more is reported.
//
// A marker flush says that all flushes before it are durable. The caller asks for it. If it were automatic,
// a client that waits for each reply before its next record would pay for one marker with each record.
// Thread safety: one shard's thread. Owner: Journal.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "storage/journal/flush_buffers.h"
#include "storage/journal/journal_files.h"

namespace sluice::storage {

class JournalWriter {
 public:
  JournalWriter(const JournalOptions& options, JournalFiles& files, JournalIndex& index, JournalObserver& observer,
                const Clock* clock);
  /// Completions are ignored after the end of `life`.
  void bind(std::weak_ptr<void> life) { life_ = std::move(life); }
  /// `sequence` is that of the last flush that replay accepted.
  void begin(std::uint64_t sequence);

  Result<Journal::Reservation> reserve(std::size_t size);
  Result<Journal::Reservation> borrow(std::size_t size);
  Result<Journal::Appended> append_entry(const JournalEntry& entry, const SharedBytes& payload, ReservationId reserved);
  Result<std::uint64_t> append_vote(const JournalVote& vote);
  /// `original` is the record of JournalIndex::next_to_carry(), with its header.
  Result<std::uint64_t> append_carried(ByteSpan original, bool is_last);
  void flush();
  void mark_idle();
  std::size_t flushes_waiting() const { return sealed_.size(); }
  std::size_t recent_flush_bytes() const { return recent_flush_bytes_; }
  const Lockstep& lockstep() const { return lockstep_; }
  const Congestion& congestion() const { return congestion_; }
  /// A prepared file became ready, or its preparation failed for good.
  void file_ready() { pump(); }
  void file_failed(const Error& error) { failed(error); }

  // See Journal.
  bool waits_for_space() const { return !space_error().empty(); }
  const std::string& space_error() const { return space_error_.empty() ? files_.space_error() : space_error_; }
  void retry();
  void maintain();
  std::uint64_t oldest_write() const {
    return in_flight_.empty() || !refused_.empty() ? 0 : in_flight_.front()->sequence;
  }

  bool clean() const { return durable_record_ == last_record_; }
  JournalMark durable_end() const { return durable_end_; }
  bool broken() const { return broken_; }
  std::uint64_t last_record() const { return last_record_; }
  std::uint64_t durable_record() const { return durable_record_; }
  /// The size of all entries so far, without the carried ones.
  std::uint64_t entry_bytes() const { return entry_bytes_; }
  /// The size that the flush being filled takes in the file so far.
  std::uint64_t filling_bytes() const { return filling_ ? flush_span(filling_->payload_bytes()) : 0; }
  void trim_memory();
  FlushBuffers& buffers() { return buffers_; }
  std::uint64_t memory_bytes() const { return buffers_.allocated_bytes(); }
  const JournalStats& stats() const { return stats_; }

  /// A flush that is still in memory: the owner of its bytes, and where they begin.
  struct Memory {
    std::shared_ptr<const void> owner;
    const std::byte* data = nullptr;
    std::size_t charge = 0;
  };
  std::optional<Memory> in_memory(std::uint64_t file, std::uint64_t offset) const;
  /// Remembers a flush that was read back, for as long as somebody holds its memory.
  void remember(std::uint64_t file, std::uint64_t offset, const Memory& memory);

 private:
  struct Flush {
    JournalFilePtr file;
    std::uint64_t offset = 0;
    std::uint64_t sequence = 0;
    std::uint64_t last_record = 0;
    FlushBuffers::Region region;
    std::size_t capacity = 0;  ///< in bytes, with the header
    std::size_t used = kFlushHeaderBytes;
    std::uint32_t records = 0;
    bool durable = false;
    bool marker = false;
    SteadyTime started{0};  ///< start time of its write
    std::vector<std::pair<RaftGroupId, LogIndex>> entries;

    std::uint32_t payload_bytes() const { return static_cast<std::uint32_t>(used - kFlushHeaderBytes); }
  };
  using FlushPtr = std::shared_ptr<Flush>;
  struct Known {
    std::weak_ptr<const void> owner;
    const std::byte* data = nullptr;
    std::size_t charge = 0;
  };

  Result<void> make_room(std::size_t payload_bytes);
  void forget_empty();
  Result<void> open_flush(std::size_t least);
  std::byte* append_record(const JournalRecord& record);
  JournalPosition next_position(std::size_t payload_bytes, std::uint8_t type) const;
  void seal();
  void pump();
  void start_write(const FlushPtr& flush);
  bool wants_zeros(const Flush& flush) const;
  void preallocate(const JournalFilePtr& file, std::uint64_t least, std::uint64_t more);
  std::uint64_t preallocation_bytes() const;
  void preallocation_done(const JournalFilePtr& file, const Result<void>& result);
  void write_dsync(const FlushPtr& flush);
  void write_then_sync(const FlushPtr& flush);
  void write_failed(const FlushPtr& flush, const Error& error, bool synced);
  void completed(const FlushPtr& flush);
  void failed(const Error& error);
  std::size_t span_of(const Flush& flush) const { return flush_span(flush.payload_bytes()); }

  const JournalOptions& options_;
  JournalFiles& files_;
  JournalIndex& index_;
  JournalObserver& observer_;
  const Clock* const clock_;  ///< may be nullptr
  JournalStats stats_;
  Lockstep lockstep_;
  Congestion congestion_;
  std::weak_ptr<void> life_;
  FlushBuffers buffers_;
  std::shared_ptr<const AlignedBuffer> zeros_;  ///< for preallocate(), made when it is first needed

  FlushPtr filling_;
  std::deque<FlushPtr> sealed_;
  std::deque<FlushPtr> in_flight_;
  std::vector<FlushPtr> refused_;  ///< those in flight for which the disk had no room
  std::string space_error_;        ///< the system's message for them; cleared when a write succeeds
  std::map<std::pair<std::uint64_t, std::uint64_t>, Known> known_;  ///< by file and offset
  std::size_t prune_at_ = 64;
  ReservationId reserved_ = 0;  ///< the current reservation; its payload lies behind filling_->used
  ReservationId last_reservation_ = 0;
  std::size_t reserved_bytes_ = 0;
  std::size_t recent_flush_bytes_ = 0;  ///< see Journal
  std::uint64_t last_sequence_ = 0;     ///< of the last sealed flush
  std::uint64_t durable_sequence_ = 0;  ///< all flushes up to this one are durable
  std::uint64_t last_record_ = 0;
  std::uint64_t durable_record_ = 0;
  std::uint64_t entry_bytes_ = 0;
  JournalMark durable_end_;
  bool last_was_marker_ = false;
  bool broken_ = false;
};

}  // namespace sluice::storage
