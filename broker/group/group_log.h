// The log of one group on this node: the order of its entries, and their durability. Entries that this node submits or
// that a leader sends go to the journal, and come back committed, in order. The group's state interprets them.
//
// Invariants: applied_index() <= the commit index; an entry's payload is in memory until it is applied, but for those
// that a start found in the journal, which are read back. Only these may have runs (direct_writes.h).
// Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "broker/core/cluster/cluster_view.h"
#include "broker/group/loss_mark.h"
#include "broker/raft/raft_group.h"
#include "storage/journal/journal.h"

namespace sluice::broker {

class DirectWrites;
struct ReplicaContext;

/// The error that ends a node whose leader lacks entries that the node has applied.
Error parted_from(NodeId leader);

/// Whether a group can commit records without its voters that have full disks.
enum class VotersRoom : std::uint8_t { enough, lacking, unknown };

class GroupLog final : private RaftOutput {
 public:
  /// The log reports its own changes here. Called inside its functions; none of them may be called back from here.
  class Events {
   public:
    /// The role, the term or the known leader has changed.
    virtual void role_changed() = 0;
    /// This node is not the leader any more: what it submitted may be replaced.
    virtual void not_leading() = 0;
    /// On the leader: this node's journal has the entries up to `index`. They may not be committed.
    virtual void in_journal(LogIndex index) = 0;
    /// The log can't go on; `fatal`: nor can the process.
    virtual void log_failed(const Error& why, bool fatal) = 0;

   protected:
    ~Events() = default;
  };
  struct Committed {
    Term term;
    EntryType type = EntryType::command;
    SharedBytes payload;
  };

  /// An entry that is durable and not applied. A payload without an owner has to be read back.
  struct Unapplied {
    storage::JournalEntry entry;
    SharedBytes payload;
  };
  /// A leader's word that this replica can only go on behind a checkpoint.
  struct Offer {
    NodeId leader;
    SnapshotMeta checkpoint;
  };

  GroupLog(RaftGroupId group, std::string directory, ReplicaContext& context, Events& events, DirectWrites& direct);
  ~GroupLog() override;

  // ---- Start-up ----
  /// The log begins behind a checkpoint. Without one it is empty, and takes no entries.
  void begin_behind(const SnapshotMeta& checkpoint);
  /// An entry that the journal holds, in its order. Those that the checkpoint covers are dropped.
  void recovered_entry(const storage::JournalEntry& entry, const SharedBytes& payload);
  void recovered_vote(const storage::JournalVote& vote);
  void recovered_files(std::span<const storage::DirEntry> files) { lost_.find(files); }
  /// An earlier process has applied this entry. That counts only if the recovered log has it.
  void recovered_commit(TermAndIndex entry);
  /// That was all. Errors: corrupt (entries are missing behind the checkpoint).
  Result<void> recovered() const;
  /// Adds a configuration with only this node to the recovered log, so many terms later. The caller makes the returned
  /// entry durable before start().
  Unapplied force_alone(std::uint64_t more_terms);
  /// The hard state to make durable before start().
  HardState start_state() const;
  Result<void> start();

  // ---- Leadership ----
  const RaftGroup& raft() const { return raft_; }
  bool leads() const { return raft_.role() == RaftRole::leader; }
  /// Leads, and its barrier is applied.
  bool ready() const { return raft_.ready(); }
  NodeId leader() const { return raft_.leader(); }
  Term term() const { return raft_.term(); }
  /// Whether this node has taken over from another leader a short time ago. Batches may still be on their way there.
  bool is_new_leader() const;
  Millis led_since() const { return led_since_; }
  bool set_leader_timeout(Millis timeout) { return raft_.set_leader_timeout(timeout, now()); }
  /// Errors: as RaftGroup::transfer_leadership().
  Result<void> hand_over(NodeId to) { return raft_.transfer_leadership(to, now()); }

  // ---- Members ----
  /// The configuration at the applied index.
  const RaftConfiguration& members() const { return raft_.configuration(); }
  LogIndex configuration_index() const { return raft_.configuration_index(); }
  LogIndex newest_configuration_index() const { return raft_.newest_configuration_index(); }
  /// Whether other nodes have replicas, as voters or as standbys.
  bool replicated() const { return members().size() != 1; }
  /// Only the leader knows who is in sync.
  /// A replica is in sync if it knows the members, lacks few entries and bytes, and was heard within this time.
  GroupReplicas replicas(Millis heard_within) const;
  /// These two are for the leader. nullopt: the follower has not answered yet.
  std::optional<LogIndex> acknowledged_by(NodeId follower) const { return raft_.acknowledged_by(follower); }
  std::optional<Millis> silence_of(NodeId follower) const;
  /// Errors: as RaftGroup::submit_configuration().
  Result<LogIndex> change_members(const RaftConfiguration& next) { return raft_.submit_configuration(next, now()); }

  VotersRoom voters_room() const { return voters_room_; }
  void set_voters_room(VotersRoom room) { voters_room_ = room; }
  /// Such a follower may use the last quarter of the reserve, also for the entries before the deletion.
  void set_delays_deletion(bool delays) { delays_deletion_ = delays; }

  // ---- Submitting; leader only ----
  /// Whether an entry of so many bytes would be taken now.
  bool takes(std::size_t bytes) const { return !waits_for_journal() && raft_.can_submit(bytes); }
  /// The journal has no room for earlier entries.
  bool waits_for_journal() const { return !to_journal_.empty() && !waits_for_runs(); }
  /// The next entry for the journal waits for its direct writes.
  bool waits_for_runs() const { return !to_journal_.empty() && to_journal_.front().has_runs; }
  /// Appends a command. `reserved` names the journal's reservation that holds it. Errors: as RaftGroup::submit().
  Result<LogIndex> submit(const SharedBytes& payload, storage::ReservationId reserved = 0);

  // ---- Applying ----
  LogIndex applied_index() const { return applied_; }
  Term applied_term() const { return applied_term_; }
  /// The last entry that this replica has applied, now or before its start.
  TermAndIndex known_commit() const { return std::max(applied_before_, {applied_term_, applied_}); }
  bool has_committed() const { return applied_ < commit_; }
  /// The next entry to apply; nullptr: there is none, or it is being read back, and the next turn has it.
  const SharedBytes* next();
  EntryType next_type() const { return entries_.front().type; }
  /// Takes it: applied_index() is its index from now on.
  Committed take();
  /// The caller has applied the entry that it took.
  void applied() { raft_.applied(applied_, now()); }
  /// Entries that the journal held at the start are still to be applied.
  bool recovering() const { return applied_ < recovered_to_; }
  /// And some of that may be applied: it will be, however long others take to commit the rest.
  bool catching_up() const { return recovering() && has_committed(); }
  /// Asks for what committed entries miss, in their order, so that the disk is busy while others are applied.
  void read_ahead();
  /// Where the next entry to apply lies in the journal, as (file, offset); nothing where it is in memory.
  std::pair<std::uint64_t, std::uint64_t> next_place() const;

  // ---- Called by the shard, through Replica ----
  /// A message of a peer.
  void receive(RaftMessage message);
  /// A heartbeat at the index that `node` has acknowledged, so that it may overtake entries. The core's own heartbeats at
  /// that index are not sent. Returns nothing unless this node leads, and `node` is a member.
  std::optional<RaftMessage> beat_for(NodeId node);
  using Attached = UniqueFunction<void(Result<RaftMessage>)>;
  /// Fills in `prev_term` and the first of the entries that an append names: at least one, and then up to `max_bytes`.
  /// `done` is always called, perhaps inside this call. Errors: busy (ask again); not_leader (of the append's term);
  /// not_found and those of the disk (the follower has been offered a checkpoint instead).
  void attach(RaftMessage append, std::size_t max_bytes, Attached done);
  /// Hands to the journal what it had no room for. Returns whether it took something.
  bool write_waiting();
  /// Everything appended to the journal up to `sequence` is durable.
  void journal_durable(std::uint64_t sequence);
  void tick();
  /// All leaders tick at multiples of the beat, so that a shard with many groups wakes up once for all.
  Millis next_timeout() const;
  /// Takes and sends nothing any more.
  void stop() { stopped_ = true; }
  /// The Raft core met what can't be.
  bool failed() const { return raft_.failed(); }

  // ---- Catching up ----
  bool has_offer() const { return offer_.has_value(); }
  /// The last offer since the previous call.
  std::optional<Offer> take_offer() { return std::exchange(offer_, std::nullopt); }
  LogIndex last_index() const { return raft_.last_index(); }
  /// Some leader has committed entries that this log lacks.
  bool is_behind() const { return last_index() < progress_; }
  bool has_last_entry_of(const SnapshotMeta& checkpoint) const {
    return raft_.has_entry(checkpoint.last_index, checkpoint.last_term);
  }
  /// From now on the replica votes as if it had its present entries, even without them. The caller syncs its directory.
  void vouch_for_entries() {
    lost_.raise({raft_.term_at(last_index()), last_index()}, [] {});
  }
  /// Whether all entries and votes are durable.
  bool durable() const;
  /// For the log that succeeds this one. This one must be stopped and durable.
  std::vector<Unapplied> unapplied() const;

  // ---- Checkpoints ----
  /// The log's part of a checkpoint at the applied index.
  SnapshotMeta snapshot() const;
  /// A checkpoint up to `index` is durable: entries up to there stay only for followers, and pin nothing.
  void trim(LogIndex index);
  void drop_kept();

  /// Whether the journal had no room for somebody since the last call: memory of logs keeps its flush buffers, or its
  /// capacity is in use.
  bool take_starved() { return std::exchange(starved_, false); }
  void starve() { starved_ = true; }

 private:
  /// A record that Raft wants to be durable and that the journal had no room for yet.
  struct ToJournal {
    bool is_vote = false;
    storage::JournalEntry entry;
    SharedBytes payload;
    HardState vote;
    storage::ReservationId reserved = 0;
    bool received = false;  ///< the payload lies in the memory of a link
    bool replaces = false;  ///< earlier entries at its index or behind it
    bool has_runs = false;  ///< they are being written
    bool is_short = false;  ///< the payload has the places of its runs, in place of their batches
  };
  enum class Room : std::uint8_t { none, usual, overdraft };
  Room room_for(const ToJournal& record) const;
  bool examine(ToJournal& record);
  bool copy_received(ToJournal& record);
  bool append_next();
  void take_progress(LogIndex commit);
  /// A record that is in the journal and not yet durable.
  struct InJournal {
    std::uint64_t sequence = 0;
    bool is_vote = false;
    LogIndex index;
    Term term;
    HardState vote;
    bool replaces = false;
  };
  struct StoredEntry {
    Term term;
    EntryType type = EntryType::command;
    std::optional<SharedBytes> payload;  ///< nullopt: read it back from the journal
    std::uint32_t read_bytes = 0;        ///< that are, or were
  };
  struct Outgoing;

  // RaftOutput
  void persist_hard_state(const HardState& state) override;
  void persist_entries(LogIndex first, std::span<const Entry> entries) override;
  void send(RaftMessage message) override;
  void committed(LogIndex upto) override;
  void role_changed(RaftRole role, Term term, NodeId leader) override;
  void checkpoint_offered(NodeId leader, const SnapshotMeta& checkpoint) override;

  RaftMessage with_configuration(RaftMessage message) const;
  bool shows_old_copy(const RaftMessage& message);
  bool contradicts_applied(const RaftMessage& message);
  void count_applied(std::size_t bytes);
  bool passes_despite_loss(const RaftMessage& message);
  bool passes_despite_full_disk(RaftMessage& append);
  void keep(const SharedBytes& payload);
  const SharedBytes* kept(LogIndex index) const;
  void depart(const std::shared_ptr<Outgoing>& outgoing);
  bool restore_runs(const std::shared_ptr<Outgoing>& outgoing);
  bool leads_term(Term of) const { return !stopped_ && leads() && term() == of; }
  void offer_checkpoint(const RaftMessage& instead_of);
  void read_back(LogIndex index, Result<SharedBytes> payload);
  Millis now() const;
  /// Of an entry that is not applied.
  std::size_t place_of(LogIndex index) const { return index.value - applied_.value - 1; }

  const RaftGroupId group_;
  ReplicaContext& context_;
  Events& events_;
  DirectWrites& direct_;
  RaftGroup raft_;
  RaftRecovery recovery_;                  ///< until start()
  std::optional<LogIndex> recovered_gap_;  ///< where the journal went on behind a gap, until something replaced that
  std::deque<StoredEntry> entries_;        ///< [applied_ + 1, last index], payloads in memory where possible
  LogIndex applied_, commit_;
  Term applied_term_;
  TermAndIndex applied_before_;
  std::deque<ToJournal> to_journal_;
  std::size_t examined_ = 0;  ///< so many of these were offered to the direct writes
  std::deque<InJournal> in_journal_;
  std::size_t replacing_ = 0;  ///< the records in both queues that replace entries
  /// Applied entries whose runs a follower still lacks. The journal can't give these from its memory.
  std::deque<std::pair<LogIndex, SharedBytes>> kept_;
  std::size_t kept_bytes_ = 0;
  storage::ReservationId submitting_ = 0;  ///< of the entry that is inside submit()
  LogIndex recovered_to_;                  ///< up to here entries may be in the journal alone
  LogIndex read_to_;                       ///< up to here they were asked for
  std::size_t read_bytes_ = 0;             ///< of those asked for and not applied
  std::optional<Offer> offer_;
  LossMark lost_;
  std::map<NodeId, Millis> answered_;      ///< when each follower last did
  std::deque<std::size_t> applied_sizes_;  ///< of the last entries, which a replica in sync may lack
  std::size_t applied_bytes_ = 0;          ///< their sum
  LogIndex in_sync_from_;                  ///< the entry before them
  Millis led_since_{0};
  LogIndex progress_;  ///< the highest index that some leader has committed, as far as this replica knows
  Millis progressed_at_{0};
  VotersRoom voters_room_ = VotersRoom::enough;
  bool delays_deletion_ = false;
  /// The entry at which this follower has stopped because of its disk.
  struct Declined {
    Term in;
    bool has_records = false;
  };
  std::optional<Declined> declined_;
  Term unopposed_term_;  ///< in which it has started as the only voter
  bool led_ = false;     ///< at the last change of role
  bool starved_ = false;
  bool stopped_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
