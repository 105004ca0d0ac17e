// One group on this shard: its RaftGroup, its partitions' states and logs, its tables. The only place where entries are
// applied. Turns requests into entries in the journal's flush buffer, and committed entries into state and log.
//
// Flow of a turn (Shard::turn): submit_pending() packs what waits into entries; the journal's completions come as
// entries_durable(); apply_committed() applies, completes requests, and tells the ApplyObserver.
// Invariants: applied index <= commit index; a request's callback is called exactly once, from a turn; offsets given to
// an append are the log's own end when it is applied (checked; otherwise the group stops).
// Owner: Shard. Thread safety: the shard's thread.
#pragma once

#include <tsl/robin_map.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/commands.h"
#include "broker/core/tables/table_state.h"
#include "broker/group/appends.h"
#include "broker/group/capture.h"
#include "broker/group/deleted_logs.h"
#include "broker/group/direct_writes.h"
#include "broker/group/group_log.h"
#include "broker/group/group_state.h"
#include "broker/group/memory_appends.h"
#include "broker/group/partition_machine.h"
#include "broker/group/replica_context.h"
#include "broker/group/round_mark.h"
#include "broker/group/spill.h"
#include "broker/group/table_machine.h"
#include "protocol/base/clock.h"
#include "storage/journal/journal.h"
#include "storage/log/partition_log.h"

namespace sluice::broker {

/// An empty file in the directory of a replica that has begun again. A start must not trust its old rows to close it.
inline constexpr std::string_view kClosedFile = "closed";

struct ReadResult {
  Offset high_watermark, log_start_offset;
  std::vector<SharedBytes> batches;
  std::size_t bytes = 0;
  Offset last_stable_offset{-1};
  std::vector<AbortedTransaction> aborted = {};  ///< of a committed read: those among the batches, by first offset
};

class Replica final : private GroupLog::Events {
 public:
  /// A closed replica leaves these entries and runs to the next one.
  struct Legacy {
    std::vector<GroupLog::Unapplied> entries;
    RunsByPartition runs;
  };

  Replica(RaftGroupId group, std::string directory, ReplicaContext& context);
  ~Replica();

  // ---- Start-up ----
  /// Takes a checkpoint's content. A replica without one is empty, and waits for a copy. Errors: malformed, corrupt.
  Result<void> load(const Checkpoint& checkpoint);
  /// An entry that the journal holds, in its order; those the checkpoint covers are dropped. A command that may not be
  /// kept is read back when it is applied.
  void recovered_entry(const storage::JournalEntry& entry, const SharedBytes& payload) {
    log_.recovered_entry(entry, payload);
  }
  /// Takes the entries behind the checkpoint from a closed replica, in place of those of the journal.
  void succeed(const Legacy& legacy);
  void recovered_vote(const storage::JournalVote& vote) { log_.recovered_vote(vote); }
  void recovered_files(std::span<const storage::DirEntry> files) {
    log_.recovered_files(files);
    group_.closed = std::ranges::count(files, kClosedFile, &storage::DirEntry::name) > 0;
  }
  void recovered_commit(TermAndIndex entry) { log_.recovered_commit(entry); }
  /// That was all. Errors: corrupt (entries are missing behind the checkpoint).
  Result<void> recovered() const { return log_.recovered(); }
  GroupLog::Unapplied force_alone(std::uint64_t more_terms) { return log_.force_alone(more_terms); }
  /// For a recovery. No entry says so: this must be the only replica, and a whole checkpoint must follow.
  void skip_revisions(std::uint64_t count) { tables_.skip_revisions(count); }
  /// The hard state to make durable before start().
  HardState start_state() const { return log_.start_state(); }
  Result<void> start();

  // ---- Requests; leader only, answered with not_leader otherwise ----
  /// A producer's batch. It is refused while lacks_room(), unless its topic is in memory or it removes objects.
  void produce(AppendRequest request);
  /// A batch of the broker itself, such as a group's positions. These may use half of the disk's reserve.
  void append(AppendRequest request);
  /// Ends a transaction, unless PartitionState::check_marker() finds the marker late. `done` is called when it is applied.
  void append_marker(const PartitionId& partition, const Marker& marker, UniqueFunction<void(Result<void>)> done);
  /// Answers with an error that passes, and sees to it that no later batch of the producer takes this one's place.
  void refuse(AppendRequest request, const Error& why) { appends_.refuse(std::move(request), why); }
  /// A command of its own entry. The result is the revision for a table write, the term for a delete, else 0.
  void submit(Command command, UniqueFunction<void(Result<std::uint64_t>)> done);
  /// Moves a partition's start to `before`, which is not beyond its end; the result is where it then is.
  void delete_records(const PartitionId& partition, Offset before, UniqueFunction<void(Result<Offset>)> done);
  /// A committed read ends at the last stable offset.
  /// Errors: not_leader, not_ready, unknown_topic, offset_out_of_range, corrupt, io_error.
  void read(const PartitionId& partition, Offset offset, std::size_t max_bytes,
            UniqueFunction<void(Result<ReadResult>)> done, Isolation isolation = Isolation::read_uncommitted);
  /// The same on any replica that has the partition's log.
  void read_applied(const PartitionId& partition, Offset offset, std::size_t max_bytes,
                    UniqueFunction<void(Result<ReadResult>)> done, Isolation isolation = Isolation::read_uncommitted);

  /// Errors: as RaftGroup::submit_configuration().
  Result<LogIndex> change_members(const RaftConfiguration& next);
  /// Errors: as RaftGroup::transfer_leadership().
  Result<void> hand_over(NodeId to) { return log_.hand_over(to); }

  // ---- Look-ups ----
  const GroupLog& log() const { return log_; }
  RaftGroupId group() const { return group_.id; }
  bool ready() const;  ///< leads, and its barrier is applied
  GroupLeadership leadership() const;
  Partition* find(const PartitionId& partition) { return group_.find(partition); }
  const GroupShared::Partitions& partitions() const { return group_.partitions; }
  const TableState* table(std::string_view name) const { return tables_.find(name); }
  const TableMachine& tables() const { return tables_; }
  QueueMachine& queues() { return *queues_; }
  const QueueMachine& queues() const { return *queues_; }
  /// The size of a partition, with the spools of its queues.
  std::uint64_t size_bytes(const Partition& partition) const;
  /// The size of the largest batch that fits an entry.
  std::size_t most_batch_bytes() const;
  /// Partitions whose files wait for a checkpoint before they are unlinked.
  std::vector<PartitionId> deleting() const { return deleted_logs_.ids(); }
  std::int64_t group_time_ms() const { return group_.time_ms; }
  Term controller_term() const { return state_.controller_term(); }
  LogIndex applied_index() const { return log_.applied_index(); }
  LogIndex checkpoint_index() const { return checkpoint_index_; }
  std::uint64_t checkpoint_bytes() const { return checkpoint_bytes_; }  ///< size of its file
  std::uint64_t entries_since_checkpoint() const { return applied_index().value - checkpoint_index_.value; }
  /// A checkpoint would hold something new, or would allow files to be deleted.
  bool wants_checkpoint() const { return entries_since_checkpoint() > 0 || (garbage().since && !group_.held); }
  /// Whether a start would find the entries of direct writes in the journal.
  bool replays_runs() const { return direct_.last_entry() > checkpoint_index_; }
  const Garbage& garbage() const { return spill_.garbage(); }
  std::size_t queued_bytes() const { return group_.queued_bytes; }
  /// Appends wait, or the changes of queues.
  bool wants_to_append() const;
  std::size_t unspilled_bytes() const { return spill_.unspilled_bytes(); }
  std::uint64_t memory_appends() const { return memory_.count(); }
  /// The bytes of the batches that were appended and read through this object, plus kLoadOfBatch for each.
  std::uint64_t load_bytes() const { return load_bytes_; }
  static constexpr std::uint64_t kLoadOfBatch = 1024;
  /// This node's disk is full, or the group has no majority without its full disks.
  bool lacks_room() const { return context_.disk_full() || log_.voters_room() == VotersRoom::lacking; }
  /// The rest of the disk's reserve is kept for work that has begun, and for deletions.
  bool reserve_spent() const { return context_.reserve_spent; }
  void set_voters_room(VotersRoom room) { log_.set_voters_room(room); }
  void set_delays_deletion(bool delays) { log_.set_delays_deletion(delays); }
  bool stopped() const { return group_.stopped; }
  /// The replica of a closed group (group_row.h) hears no other node, and is never ready. So it runs no retention,
  /// compaction, jobs or coordinator. As an only voter it still takes commands and the broker's own batches.
  void set_closed(bool closed);
  bool is_closed() const { return group_.closed; }

  // ---- Damage; see GroupShared ----
  bool damaged() const { return !group_.damaged_partitions.empty(); }
  const std::set<PartitionId>& damaged_partitions() const { return group_.damaged_partitions; }
  /// The partition counts as damaged until healed(), but is still served.
  void suspect(const PartitionId& partition);
  void healed(const PartitionId& partition);
  /// Asks for a checkpoint at once, also without new entries. Returns its number for has_checkpointed().
  std::uint64_t renew_checkpoint();
  bool has_checkpointed(std::uint64_t number) const { return durable_capture_ >= number; }
  Error damage_error(const PartitionId& partition) const { return group_.damage_error(partition); }
  Error read_failed(const PartitionId& partition, Error why) { return group_.read_failed(partition, std::move(why)); }

  // ---- Called by the shard ----
  /// A message of a peer.
  void receive(RaftMessage message) {
    if (!group_.closed) log_.receive(std::move(message));
  }
  std::optional<RaftMessage> beat_for(NodeId node) { return log_.beat_for(node); }
  void attach(RaftMessage append, std::size_t max_bytes, GroupLog::Attached done) {
    log_.attach(std::move(append), max_bytes, std::move(done));
  }
  /// Packs waiting requests into entries, appends into so many at most: none while only control commands may use the
  /// journal. Returns whether it did something.
  bool submit_pending(std::size_t append_entries);
  /// Begins to write what goes past the journal. Returns whether it did something.
  bool write_direct() { return direct_.write(); }
  bool apply_committed();
  /// Everything appended to the journal up to `sequence` is durable.
  void journal_durable(std::uint64_t sequence) { log_.journal_durable(sequence); }
  void tick() { log_.tick(); }
  /// As in RaftGroup.
  void set_leader_timeout(Millis timeout) {
    if (log_.set_leader_timeout(timeout)) context_.wake();
  }
  Millis next_timeout() const { return log_.next_timeout(); }
  /// Starts to write what is only in memory to segments, a few logs at a time, unless that is under way. A log's first
  /// spill in this life looks at its files, which blocks: unless it is urgent those go one after the other, a turn
  /// each.
  void spill(bool urgent = true) { spill_.start(urgent); }
  /// See Spill::oldest_ms() and Spill::start_oldest().
  std::optional<std::int64_t> oldest_to_spill_ms() { return spill_.oldest_ms(); }
  std::size_t spill_oldest() { return spill_.start_oldest(); }
  bool spilling() const { return spill_.under_way(); }
  /// Entries that the journal held at the start are still to be applied.
  bool recovering() const { return log_.recovering(); }
  /// And some of that may be applied: it will be, however long others take to commit the rest.
  bool catching_up() const { return log_.catching_up(); }
  /// Where the next entry to apply lies in the journal, as (file, offset); nothing where it is in memory.
  std::pair<std::uint64_t, std::uint64_t> next_place() const { return log_.next_place(); }
  void drop_tails() { spill_.drop_tails(); }
  /// Frees the applied entries that are kept for slower followers.
  void drop_kept_entries() { log_.drop_kept(); }
  /// Whether requests had to wait for the journal since the last call: memory of logs keeps its flush buffers, or its
  /// capacity is in use.
  bool take_starved() { return log_.take_starved(); }
  /// Submits commands that expire old records and idle producers.
  void expire(const Expiry& due) { state_.expire(due); }
  /// Retention of memory topics by age: cheap, for more often.
  void expire_memory() { memory_.expire(); }
  /// Once a second.
  void end_quiet_direct_writes() { direct_.end_quiet(); }
  /// Lets go of producers that have expired, or whose partition was deleted, a few at a time. Returns whether it did
  /// something.
  bool forget_producers() { return partitions_.forget_producers(); }
  /// Answers producers whose batches wait for space on a disk. Those that have their offsets are still written when
  /// there is some, and a retry of an idempotent producer then finds them. `journal`: it has no space either.
  void answer_unwritten(const Error& why, bool journal);
  /// Unlinks the files of deleted records, although the disk has no room for the checkpoint that should come first.
  void remove_deleted_now();
  /// Fails everything that waits; nothing is submitted any more.
  void stop_requests(const Error& why);

  // ---- Catching up, and closing ----
  std::optional<GroupLog::Offer> take_offer() { return log_.take_offer(); }
  void vouch_for_entries() { log_.vouch_for_entries(); }
  /// A held replica applies nothing. After its next checkpoint the Copier may append to the partitions' logs.
  void hold(bool held) { group_.held = held; }
  /// Whether a checkpoint is being taken, runs are being written, or files of deleted partitions are being removed.
  bool changes_files() const { return capture_ || direct_.under_way() || deleted_logs_.removing(); }
  bool held() const { return group_.held; }
  std::unique_ptr<storage::PartitionLog> make_log(const PartitionId& partition, const TopicSettings& settings) {
    return group_.make_log(partition, settings);
  }
  /// Fails everything that waits, and takes no more messages. The journal still gets the entries that were accepted.
  void close();
  /// Whether a closed replica may be destroyed, so that another one can take over its files and its entries.
  bool at_rest() const;
  Legacy legacy() const { return {log_.unapplied(), direct_.runs()}; }

  // ---- For the Checkpointer ----
  /// Begins to take the group's content as of applied_index(); one at a time.
  Capture& begin_capture();
  /// Ends it. `durable`: what it took is a durable checkpoint now; that trims the core and the journal, and unlinks
  /// what became garbage.
  /// `file_bytes`: of the checkpoint, if it became durable; else nothing.
  void end_capture(std::optional<std::uint64_t> file_bytes);
  void remove_replaced_checkpoint(LogIndex index);
  const std::string& directory() const { return group_.directory; }
  /// Takes note of what the partition's log holds in memory, and of the files that it does not need any more.
  void count_log(Partition& partition) { spill_.count(partition); }

  // ---- For the archive; see round_mark.h ----
  /// Only on a leader. An earlier mark is lost.
  std::shared_ptr<RoundMark> announce_mark();
  void release_mark();
  /// Call this unless the mark is lost.
  void end_mark();
  /// Lets checkpoints unlink the files of the mark's checkpoint again.
  void release_marked_files();
  bool is_marking_before(RoundMark::Stage stage) const { return mark_ && mark_->stage < stage; }
  bool is_mark_at(RoundMark::Stage stage) const { return mark_ && mark_->stage == stage; }
  bool captures() const { return capture_ != nullptr; }

  // ---- For the Reclaimer ----
  /// Some replica has dropped the records below `start`. The leader trims them, unless that is done or under way.
  void complete_trim(const Partition& partition, Offset start);
  /// Gives up the records below `start`, whose deletion is not applied here. Only the log's start moves.
  void drop_records(Partition& partition, Offset start);
  /// The partitions that have a directory which neither this replica nor its entries use. Unfinished copies leave these.
  std::vector<PartitionId> strays() const;

  // ---- For the Compactor ----
  const std::set<PartitionId>& compacted() const { return group_.compacted; }
  /// Seals the partition's active segment with all present records.
  void roll_log(Partition& partition) {
    partition.log->roll();
    spill_.settle(partition);
  }
  /// A pass has changed the log's state, so the group wants a checkpoint.
  void log_compacted(Partition& partition) {
    spill_.count(partition);
    spill_.add_garbage(0);
  }

 private:
  // GroupLog::Events
  void role_changed() override { role_changed_ = true; }
  void not_leading() override;
  void in_journal(LogIndex index) override { appends_.in_journal(index); }
  void log_failed(const Error& why, bool fatal) override { stop(why, fatal); }

  void leadership_lost(const Error& why);

  Result<void> apply_entry(LogIndex index, const SharedBytes& payload);
  void announce();
  /// Submits a released mark. Returns whether other entries may follow.
  bool passes_mark();
  void capture_mark();
  void lose_mark(std::string why);
  bool keeps_marked_files() const { return is_mark_at(RoundMark::Stage::taken) && mark_->keeps_files; }
  void stop(const Error& why, bool fatal);

  ReplicaContext& context_;
  GroupLog log_;
  GroupShared group_;
  Spill spill_{group_};
  DirectWrites direct_{group_, spill_};
  Appends appends_{group_, direct_};
  MemoryAppends memory_{group_, appends_};
  DeletedLogs deleted_logs_;

  PartitionMachine partitions_{group_, appends_, spill_, direct_, memory_, deleted_logs_};
  TableMachine tables_{group_, spill_};
  const std::unique_ptr<QueueMachine> queues_;
  const std::unique_ptr<ShareKeeper> shares_;
  GroupState state_;

  LogIndex checkpoint_index_;
  std::uint64_t checkpoint_bytes_ = 0;
  std::unique_ptr<Capture> capture_;  ///< while a checkpoint is taken
  std::shared_ptr<RoundMark> mark_;
  std::uint64_t captures_ = 0, durable_capture_ = 0;
  std::uint64_t load_bytes_ = 0;
  std::size_t removal_bytes_ = 0;  ///< that produce() has taken since it last found room
  storage::JournalMark entries_from_;
  GroupLeadership announced_;
  bool role_changed_ = false;  ///< the core's step has reported it, and the observer has not heard of it yet
  std::size_t reads_ = 0;      ///< under way
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
