// Direct writes: a busy shard writes large batches once, to their segments, and the journal gets only their places.
// A *run* is the consecutive batches of one such write; the stored format, the settings and the metrics use this word.
//
// Each replica decides for itself, between Raft and its journal. Memory and the wire have the entry as it was submitted.
//
// First, choose() finds the partitions of an entry that are worth a write of their own.
// Then announce() tells the logs of all batches that are not applied, because a run also writes those before it.
// Then begin() lets the entry wait, and with it the group's later records. The call write() makes its runs durable.
// Last, take_written() gives the journal the short entry (run_entries.h). Batches that found no space stay in it.
//
// Invariants: a short entry in the journal names durable bytes. These stay until a checkpoint covers the entry, or
// until its replacement is durable. Owner: Replica; GroupLog drives it. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/group/append_queue.h"
#include "broker/group/spill.h"

namespace sluice::broker {

using RunsByPartition = std::map<PartitionId, std::vector<storage::Run>>;

class DirectWrites {
 public:
  /// The flush buffers must have room for so many of the largest writes. Otherwise the journal is faster.
  static constexpr std::size_t kLeastBuffers = 16;
  /// The offset behind an entry's last batch, for some of its partitions.
  using Ends = std::map<PartitionId, Offset>;

  DirectWrites(GroupShared& group, Spill& spill) : group_(group), spill_(spill) {}
  ~DirectWrites() { stop(); }
  DirectWrites(const DirectWrites&) = delete;
  DirectWrites& operator=(const DirectWrites&) = delete;

  // ---- Deciding ----
  /// A batch or an entry has reached this node.
  void count_arrival(std::size_t bytes);
  /// Whether the disk's work matters more than the time of a single record, which is shorter through the journal.
  bool is_busy() const;
  /// Whether small batches arrive between the large ones.
  bool is_mixed() const;
  bool suits(const Stretch& stretch) const;
  /// Whether it suits now, or will when it has grown.
  bool may_suit(const Stretch& stretch) const;
  /// Whether another entry may wait for runs.
  bool has_room() const;
  /// The size of the leader's next entry at most.
  std::size_t most_entry_bytes() const;
  /// Empty: the entry goes to the journal as it is.
  Ends choose(ByteSpan entry) const;

  // ---- Writing ----
  LogIndex announced_to() const { return announced_to_; }
  void announce(LogIndex index, const SharedBytes& entry);
  /// The entry must be announced. Returns whether it waits now.
  bool begin(LogIndex index, const SharedBytes& entry, Ends ends);
  /// Starts the writes that are due. Returns whether there were some.
  bool write();
  /// The payload of the oldest waiting entry for the journal. nullopt: it still waits.
  std::optional<SharedBytes> take_written();
  bool under_way() const { return !waiting_.empty(); }
  /// Whether a log may know batches of this entry, or of a later one.
  bool knows(LogIndex index) const { return index <= known_to_; }
  /// The replacement of this entry and of all later ones is durable.
  void cancel(LogIndex from);
  /// Gives up the entries that wait.
  void stop();
  /// Once a second: partitions without recent runs return the disk space that they have allocated ahead.
  void end_quiet();

  // ---- Followers that lag ----
  /// The last entry that may be short in the journal.
  LogIndex last_entry() const { return last_entry_; }
  bool may_have_runs(LogIndex index) const { return index <= last_entry_; }
  /// As restore_entry(). A damaged segment stops its partition.
  void restore(SharedBytes entry, UniqueFunction<void(Result<SharedBytes>)> done);

  // ---- Start-up ----
  /// An entry of the journal, in its order. `commands` is empty if it has none that will be applied.
  void recovered(LogIndex index, ByteSpan commands);
  /// Takes runs() of a closed replica, in place of what its entries have said.
  void recovered(RunsByPartition runs);
  RunsByPartition runs() const;
  /// Tells the logs of their runs.
  void start();
  void created(const PartitionId& id, storage::PartitionLog& log);

 private:
  struct Writer {
    Offset wanted{0};       ///< entries wait for the batches below it
    Offset given_up{0};     ///< the journal takes the batches below it that have no run
    LogIndex deleted_by;    ///< the last announced entry that deletes the partition
    bool busy = false;      ///< its write is due or under way
    int quiet_seconds = 0;  ///< the calls of end_quiet() since its last run
  };
  struct Waiting {
    SharedBytes entry;
    Ends ends;
    Ends::iterator next;  ///< the partitions before it have ended their writes
  };

  storage::PartitionLog* log_of(const PartitionId& id) const;
  bool is_writing(const PartitionId& id) const;
  void written(const PartitionId& id, const Result<void>& result);
  void forget_expected(LogIndex from);

  GroupShared& group_;
  Spill& spill_;
  std::map<PartitionId, Writer> writers_;  ///< of the logs that know batches or runs
  std::deque<Waiting> waiting_;
  std::vector<PartitionId> due_;
  LogIndex announced_to_, known_to_, last_entry_;
  RunsByPartition expected_;                               ///< by a start, until the logs exist
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
