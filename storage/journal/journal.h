// The journal: one for each shard, shared by all its Raft groups. It holds their entries, terms and votes, and
// is what makes an acknowledgement true. It knows the format of a record, but not the meaning of a payload.
//
// Life cycle: recover() reads the files on disk, and start() opens a new one. Then append_*() collects records
// in the flush buffer that is being filled. Calling flush() writes that buffer if fewer than `flushes_in_flight`
// writes are in flight. It coalesces on completion, never on a timer: the journal calls flush() itself when a
// write completes. JournalObserver learns of durability as a contiguous prefix. A failed write or sync is
// reported once, through journal_failed(). Nothing is acknowledged after it, and the process has to exit.
//
// Callbacks come only from Disk::poll() and wait(). The exception
// is read(), which answers at once from memory if it can.
//
// A file is called NNNNNNNN.wal. It is written in full once, from front to back, by flushes aligned
// to 4 KiB. Then it is recycled under the next number when (a) no group needs its entries, and (b)
// the vote table of a later, durable file repeats its votes. journal_format.h draws the formats.
//
// Invariants: the entries of a group have dense, ascending indexes. The exception is a truncation by a new leader:
// an index that goes back replaces that entry and all behind it. The journal never appends to a replayed file.
// Thread safety: one shard's thread. Owner: Shard (broker/shard).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/histogram.h"
#include "protocol/base/ids.h"
#include "protocol/base/random.h"
#include "storage/io/disk.h"
#include "storage/journal/congestion.h"
#include "storage/journal/lockstep.h"

namespace sluice::storage {

enum class JournalSync : std::uint8_t {
  automatic,  ///< dsync where the file was written before, fdatasync beyond that
  dsync,
  fdatasync,
};

struct JournalOptions {
  std::string directory;  ///< DATA/shard-K/journal
  std::uint64_t file_bytes = 64U << 20;
  std::uint64_t capacity_bytes = 1U << 30;  ///< of all files together; at least 4 files
  std::uint32_t flush_bytes = 1U << 20;     ///< the most that a flush has, unless one entry is larger
  std::uint32_t flushes_in_flight = 2;
  std::uint32_t max_entry_bytes = 64U << 20;
  std::uint64_t buffer_bytes = 64U << 20;  ///< limit of all flush buffers, also those that tail caches keep
  JournalSync sync = JournalSync::automatic;
  bool direct = true;
  /// The number of small files that already have disk space, each for one start. A start
  /// writes to a new file, and the disk may be full by then. maintain() makes them one by one.
  std::uint32_t start_files = 0;
  /// The disk space that the journal keeps allocated ahead of its end, so that it goes on when another program fills the disk.
  std::uint64_t ahead_bytes = 0;
};

/// The place of an entry's payload, to read it back.
struct JournalPosition {
  std::uint64_t file = 0;    ///< the number in its name
  std::uint64_t offset = 0;  ///< where the flush begins, in bytes
  std::uint32_t flush_bytes = 0;
  std::uint32_t payload_offset = 0;  ///< within the flush
  std::uint32_t payload_bytes = 0;
  std::uint8_t entry_type = 0;  ///< the type that it was appended with
};

/// A point between two flushes. Later records lie at or behind it, also after a crash.
struct JournalMark {
  std::uint64_t file = 0, offset = 0;
  bool operator==(const JournalMark&) const = default;
  bool lies_behind(const JournalPosition& entry) const {
    return entry.file < file || (entry.file == file && entry.offset < offset);
  }
};

/// An entry of a Raft log. `type` is EntryType of broker/raft; the journal only stores it.
struct JournalEntry {
  RaftGroupId group;
  LogIndex index;
  Term term;
  std::uint8_t type = 0;
};

/// Names a reservation in a flush buffer. 0 names none.
using ReservationId = std::uint64_t;

/// A group's term and vote. In journal order, terms never go back, and a vote that was given in a term stays.
struct JournalVote {
  RaftGroupId group;
  Term term;
  NodeId vote;
};

/// Receives the entries and votes that recovery found, in journal order. A payload with
/// an owner may be kept. It lies in a flush buffer, and recovery leaves an eighth of
/// these buffers to the writer. A payload without an owner is valid only during the call.
class JournalVisitor {
 public:
  virtual ~JournalVisitor() = default;
  virtual void on_entry(const JournalEntry& entry, const SharedBytes& payload, const JournalPosition& position) = 0;
  virtual void on_vote(const JournalVote& vote) = 0;
};

class JournalObserver {
 public:
  virtual ~JournalObserver() = default;
  /// All records appended up to and including `sequence` (returned by append_*) are durable.
  virtual void journal_durable(std::uint64_t sequence) = 0;
  /// A write or sync failed: the process has to exit. A lack of space is not reported
  /// here, but by append_*() and waits_for_space(). That holds only if the file is
  /// direct or the write is no dsync write; otherwise it may be the sync that failed.
  virtual void journal_failed(const Error& error) = 0;
};

/// The proof that a checkpoint gives to recovery: entry `index` of `group` was durable in the
/// journal, at `position` (as position() returned it when the checkpoint was taken). The loss of
/// that entry is corruption. So recover() fails unless replay meets the entry there, or the
/// position's file is older than all files that are still needed; the checkpoint allows its release.
///
/// If `position.file` is 0, the place is not known, and the checkpoint proves nothing. In both cases the group
/// does not need its entries up to `index`, and recovery need not read files that hold only such entries.
/// Recovery leaves out the group's entries before `entries_from`, whatever their index: see Journal::restart().
struct JournalProof {
  RaftGroupId group;
  LogIndex index;
  JournalPosition position;
  JournalMark entries_from = {};
};

/// Statistics since the journal object was made.
struct JournalStats {
  std::uint64_t flushes = 0;  ///< durable ones, with those that carry only a marker
  std::uint64_t bytes = 0;    ///< the size of these flushes, in whole blocks
  Histogram write_ns;         ///< from the start of a flush's write until it is durable, by the loop's clock
};

class Journal {
 public:
  /// Without a clock the journal does not measure the times of writes.
  Journal(Disk& disk, Random& random, JournalOptions options, JournalObserver& observer, const Clock* clock = nullptr);
  ~Journal();

  /// Replays the files on disk, oldest first; blocking. Replay ends at the first invalid flush if
  /// nothing proves that it was once durable (a torn write). Otherwise recover() fails with
  /// Errc::corrupt; the message names the file, the position and the lost data. The replayed data is
  /// synced before this returns. The visitor may also get entries that their group no longer needs.
  /// Call this once, before start(). Errors: corrupt, unsupported (a newer version's file), io_error.
  Result<void> recover(JournalVisitor& visitor, std::span<const JournalProof> proofs = {});
  /// Opens the first file that this process writes; blocking. `votes` holds the current term and vote of
  /// every group of the shard, and they are durable when this returns. Votes that recover() found are kept
  /// even if `votes` does not repeat them. The entries that it found stay pinned until release() or forget(),
  /// which may be called before start() too. Call restart() for groups that this shard no longer has.
  Result<void> start(std::span<const JournalVote> votes);

  /// Reserves `size` bytes of payload, for the next entry, in the flush buffer that is being filled. The payload is then
  /// written in place, once: fill the bytes, and pass them to append_entry() with the reservation's id. Any other
  /// reservation or append in between drops this one. Errors:
  ///  - too_large;
  ///  - no_space: the disk is full, see waits_for_space();
  ///  - busy: the journal's capacity is in use (release() frees some), or writes in flight
  ///    and slices in tail caches use up the flush buffers, or the next file is still
  ///    being prepared. Try again after journal_durable, or when tails were spilled;
  ///  - io_error: the journal has failed.
  struct Reservation {
    MutableByteSpan bytes;
    SharedBytes slice;  ///< the same bytes; keeps the flush buffer alive, for tail caches
    ReservationId id = 0;
  };
  Result<Reservation> reserve(std::size_t size);

  /// Returns `size` bytes of the flush buffers for an entry that is not appended as it is. A quarter of the buffers
  /// stays free for flushes. Errors: busy, io_error.
  Result<Reservation> borrow(std::size_t size);

  /// Appends an entry. If `reserved` names the current reservation, the payload is its first bytes and stays in place.
  /// Any other payload is copied. Returns the record's sequence: sequences ascend by one for each record. An index may
  /// leave a gap only above what was released, so call release() up to an installed checkpoint first. Errors: as
  /// reserve().
  struct Appended {
    std::uint64_t sequence = 0;
    SharedBytes payload;  ///< the slice in the flush buffer
  };
  Result<Appended> append_entry(const JournalEntry& entry, const SharedBytes& payload, ReservationId reserved = 0);
  Result<std::uint64_t> append_vote(const JournalVote& vote);
  /// Starts to write the appended records if fewer than `flushes_in_flight` writes are in flight.
  void flush();
  /// The number of full flushes that wait for a write to end. While there are some, another
  /// record would only wait here, and not with the caller, who knows whose turn it is.
  std::size_t flushes_waiting() const;
  /// Roughly the size of the largest recent write. It shrinks by an eighth with each smaller write.
  std::size_t recent_flush_bytes() const;
  const Lockstep& lockstep() const;
  const Congestion& congestion() const;
  /// Call this when everything is durable and no more is coming soon. It writes one marker flush, whose
  /// `synced_through` says that all before it is durable. Without the marker, a rotten last flush looks
  /// like a torn one. Does nothing if some record is not durable yet, or if the last flush is a marker.
  void mark_idle();
  /// True while the disk has no room for a flush or for the next file. Appends then fail with no_space until
  /// retry() succeeds. Records that were appended before are not lost, and become durable at that point.
  bool waits_for_space() const;
  /// The system's message for that lack of space. Empty if nothing waits for space.
  const std::string& space_error() const;
  /// Repeats what failed for lack of space. Call it from time to time: nothing else does.
  void retry();
  /// The number of the oldest flush whose write is in flight. 0 if there is none, or if the disk has no room for it.
  std::uint64_t oldest_write() const;
  /// True if every appended record is durable.
  bool clean() const;

  /// The place of an entry's payload. It is known as soon as the entry is appended, except for `flush_bytes`:
  /// that is 0 until the entry's flush is full or being written. Errors: not_found (gone, or replaced).
  Result<JournalPosition> position(RaftGroupId group, LogIndex index) const;
  /// Reads a payload back: from the flush buffer if that is still in memory, otherwise from the
  /// file, with a check of the CRC. `done` may be called before this returns. Errors: not_found,
  /// io_error, corrupt, busy (the flush buffers are used up: try again when tails were spilled).
  void read(const JournalPosition& position, UniqueFunction<void(Result<SharedBytes>)> done);

  /// Says that a durable checkpoint of `group` covers all entries up to `index`. They pin no file any more. The last
  /// `readable` of them can still be read, for followers, until their file is needed for new records.
  void release(RaftGroupId group, LogIndex index, std::size_t readable = 0);
  /// Drops all entries of `group`, whose records must be durable. Its next entry is the one behind `index`. Its term and
  /// vote stay. The dropped entries are still in the files, so the group's proofs need durable_end() as `entries_from`.
  void restart(RaftGroupId group, LogIndex index);
  /// The point behind all durable records.
  JournalMark durable_end() const;
  /// The last term and vote that were appended or recovered for `group`. Both are 0 if there are none.
  JournalVote vote_of(RaftGroupId group) const;
  /// Says that a group was deleted or moved away. It no longer pins any file.
  void forget(RaftGroupId group);

  /// Begins to write the needed entries of `group` again, so that they pin no old file. It may overdraw the journal.
  /// Returns false if a carry is under way, if it would free nothing, or if less has been appended since the group's last
  /// carry than that one wrote. Releases before level 3 can't replay such a journal.
  bool begin_carry(RaftGroupId group);
  /// Call this between reservations, and then flush(). Returns whether it did something.
  bool continue_carry();
  void end_carry();
  /// The group whose carry is under way, or has records that are not durable yet.
  std::optional<RaftGroupId> carried_group() const;

  struct Usage {
    std::uint64_t used_bytes = 0;  ///< size of the files that cannot be recycled yet
    std::uint64_t capacity_bytes = 0;
    std::vector<RaftGroupId> oldest_pinned_by;  ///< groups whose release would free the oldest file
  };
  Usage usage() const;
  /// The same value as in usage().
  std::uint64_t capacity_bytes() const;
  /// Says that the disk is short of space, or no longer is. While it is, the capacity is
  /// four files, and files that nobody needs are deleted instead of kept for their next use.
  void set_small(bool small);
  /// While this is set, appends may make files beyond the capacity, up to four times of it.
  void set_overdraft(bool overdraft);
  /// Call it about once a second. It returns disk space if the journal has to be small, makes the files for starts,
  /// and renews the space ahead.
  void maintain();
  /// The number of bytes that can still be appended before the capacity is reached.
  std::uint64_t append_room() const;
  const JournalOptions& options() const;
  const JournalStats& stats() const;
  /// The memory of flush buffers, with those that slices in tail caches keep alive.
  std::uint64_t memory_bytes() const;
  /// A random id that all files of this journal carry, for as long as it has any. 0 before the first start().
  /// The owner keeps a copy elsewhere, to notice that the journal is gone or was replaced by another.
  std::uint64_t id() const;
  /// Frees the pooled flush buffers that nobody uses. For an idle shard.
  void trim_memory();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;  // completions hold it while they run
};

}  // namespace sluice::storage
