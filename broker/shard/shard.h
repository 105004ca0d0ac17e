// One thread's share of a node: its Journal, its Replicas, their memory, and the order of a turn. Knows no API:
// requests and waits belong to broker/service.
//
// A turn takes the disk's completions and due ticks, applies what is committed, packs waiting requests into entries
// (groups take turns), and starts one flush. Now and then it spills, takes a checkpoint, or enforces retention. A shard
// with new work calls `wake`, and the loop then calls turn() until it returns false. Life: construct, format() for a
// new data directory, recover(), turn()..., drain(), destroy. Owner: Node (broker/app). Thread safety: one thread, from
// recover() on.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/core/cluster/clock_watch.h"
#include "broker/core/cluster/node_faults.h"
#include "broker/core/partition/damage_report.h"
#include "broker/group/apply_observer.h"
#include "broker/group/checkpointer.h"
#include "broker/group/replica.h"
#include "broker/shard/append_pace.h"
#include "broker/shard/copier.h"
#include "broker/shard/copy_pace.h"
#include "broker/shard/disk_probe.h"
#include "broker/shard/peer_host.h"
#include "broker/shard/shard_report.h"
#include "broker/shard/space_guard.h"
#include "broker/shard/spill_pace.h"
#include "broker/shard/sync_watch.h"
#include "storage/journal/journal.h"
#include "storage/log/compaction/options.h"

namespace sluice::broker {

class Compactor;
class Healer;
class GroupDirectories;
class Reclaimer;

struct ShardOptions {
  ShardId id;
  std::uint32_t shards = 1;  ///< of the node: they share its disks
  NodeId node;
  std::string cluster_id;
  std::string data_directory;       ///< DATA; groups live in DATA/group-G
  std::vector<RaftGroupId> groups;  ///< pinned to this shard, and on its disk at the start
  RaftConfiguration members;        ///< of groups that format() makes; empty: this node alone
  bool invited = false;             ///< format() makes empty replicas, which copy their groups from other nodes
  bool finds_groups = false;        ///< a start also opens the replicas that `groups` lacks
  bool copies_older_checkpoints =
      false;  ///< than invite() allows. Unsafe; a test sets it to show that its checks can fail
  storage::JournalOptions journal;
  storage::LogOptions log;
  storage::CompactionOptions compaction = {};
  RaftOptions raft;
  DirectWriteOptions direct_writes;
  std::size_t max_open_files = 1024;
  std::size_t max_tail_bytes = 32U << 20;          ///< spilled data that logs keep for readers
  std::size_t max_memory_topic_bytes = 64U << 20;  ///< what memory topics hold
  std::size_t spill_bytes = 16U << 20;             ///< unspilled memory that starts the spill
  std::size_t max_unspilled_bytes = 96U << 20;     ///< of one group; applying waits for the spill beyond it
  std::uint64_t copy_bytes_per_s = 64U << 20;      ///< see CopyPace
  std::uint64_t checkpoint_entries = 10'000;       ///< entries retained by a group that start a checkpoint
  std::size_t checkpoint_logs_at_once = 64;        ///< that a checkpoint syncs
  Millis idle_checkpoint{10'000};  ///< quiet time after which a group is checkpointed and frees its tails
  Millis retention_check{60'000};
  Millis scrub_period{0};  ///< 0: the scrubber is off
  Millis housekeeping{1'000};
  Nanos clocks_agree_for = kClocksAgreeFor;
  std::int64_t producer_expiry_ms = 24LL * 3600 * 1000;
  std::uint64_t min_free_bytes = 64ULL << 20;  ///< produce is refused below this plus what is unspilled
  std::uint64_t reserve_bytes = 16ULL << 20;   ///< keeps commands possible on a full disk
  EntryWitness witness = {};                   ///< only simulators have one
};

/// What a shard needs of the world.
struct ShardSeams {
  storage::Disk& disk;
  Clock& clock;
  Random& random;
  ApplyObserver& observer;
  std::shared_ptr<ProducerBudget> producers;
  UniqueFunction<void()> wake;                     ///< something waits for turn()
  UniqueFunction<void(const Error&)> fatal;        ///< the process has to exit; nothing is acknowledged after this
  UniqueFunction<void()> freed = {};               ///< the shard fell idle and freed much memory; may be empty
  UniqueFunction<void()> starved = {};             ///< the journal waits for buffers that somebody holds; may be empty
  std::shared_ptr<UnspilledTotal> unspilled = {};  ///< of the node; none: of this shard alone
  UniqueFunction<void(RaftGroupId, RaftMessage)> send = {};  ///< to other nodes, see ReplicaContext; may be empty
  AskForCopy ask = {};                                       ///< may be empty if `send` is
};

/// The only file in the directory of a replica that has no checkpoint yet. It is empty, or has an index in decimal digits.
inline constexpr std::string_view kInvitedFile = "invited";

class Shard final : public storage::JournalObserver, public PeerHost {
 public:
  Shard(ShardOptions options, ShardSeams seams);
  ~Shard() override;

  /// Prepares a new data directory: the journal directory, and every group's first checkpoint. Blocking; does
  /// nothing to a group that has one. Durable when it returns.
  Result<void> format();
  /// Reads checkpoints, replays the journal, starts every group. Blocking. Errors: corrupt, io_error. They name the
  /// file and the data at stake, and the node must not serve then.
  Result<void> recover();
  /// The first half of recover(). Returns the time of the newest entry; 0: there is none. With `of_any_cluster`, the
  /// checkpoints may name another cluster. `reader` gets the journal's entries, too.
  Result<WallTime> replay(bool of_any_cluster = false, storage::JournalVisitor* reader = nullptr);
  using MoreTerms = std::function<std::uint64_t(const Replica&)>;
  /// In place of the second half: makes this node the only server of each group, so many terms later. The groups then
  /// commit their whole logs. Blocking.
  Result<void> start_alone(const MoreTerms& more_terms);

  /// Gives a shard without the seams `send` and `ask` its way to other nodes.
  void connect_peers(UniqueFunction<void(RaftGroupId, RaftMessage)> send, AskForCopy ask) {
    context_.send = std::move(send);
    seams_.ask = std::move(ask);
  }

  // PeerHost
  void receive(RaftGroupId group, RaftMessage message) override;
  void was_paused() override;
  std::vector<GroupMessage> beats_for(NodeId node) override;
  void attach(RaftGroupId group, RaftMessage append, std::size_t max_bytes, GroupLog::Attached done) override;
  void answer(const CopyQuestion& question, CopyAnswered done) override;

  // ---- Groups that come and go. Call these between turns ----
  /// Makes an empty replica, which waits for its leader's offer of a checkpoint. The configuration at `absent_at` lacks
  /// this node. An older checkpoint may name an earlier replica as a voter, so the new one copies none of those.
  /// It is durable when this returns. Blocking. Errors: conflict (the group is here), those of the disk.
  Result<void> invite(RaftGroupId group, LogIndex absent_at);
  /// The same for a replica of a new group, which all its voters begin with the same checkpoint. Errors: also conflict if
  /// the group has a stored term, because this node may have voted then.
  Result<void> found(RaftGroupId group, const std::vector<NodeId>& voters);
  /// The term outlasts the replica. 0: there has never been one.
  Term stored_term(RaftGroupId group) const { return journal_->vote_of(group).term; }
  /// nullopt: the replica is not being copied.
  std::optional<CopyProgress> copy_progress(RaftGroupId group) const;
  /// Closes a replica that the configuration at `left_at` has left out, and deletes its directory in the background.
  /// Its term and vote stay. A turn calls `done`. Errors: not_found, busy (it is leaving).
  Result<void> remove(RaftGroupId group, LogIndex left_at, UniqueFunction<void()> done);

  /// One turn; returns whether it did something, so that another may be due at once.
  bool turn();

  ShardId id() const { return options_.id; }
  /// The pointer is valid until the next turn, which may close the replica or open it again.
  Replica* replica(RaftGroupId group);
  const std::vector<std::unique_ptr<Replica>>& replicas() const { return replicas_; }
  /// Every group leads here, past its barrier.
  bool ready() const;
  /// Producing is refused: the disk of the data directory has no room, or that of the journal.
  bool disk_full() const { return space_.full() || (journal_disk_ && journal_disk_->full()); }
  /// Call this just before a write of a small file in the data directory. On a full disk it releases some of the reserve.
  void make_room() { space_.make_room(); }
  /// Whether things may expire by time. It looks at the clocks first.
  bool trusts_clock();
  /// Returns the faults of this shard's disks and clock. A member of a cluster calls this several times a second.
  NodeFaults look_for_faults();
  ClusterTime& cluster_time() { return context_.time; }
  /// Room on the disk of the data directory. Errors: io_error, not_found.
  Result<storage::DiskSpace> disk_space() const { return seams_.disk.space(options_.data_directory); }
  /// Room on the journal's disk, which may be the same. Errors: as disk_space().
  Result<storage::DiskSpace> journal_disk_space() const { return seams_.disk.space(options_.journal.directory); }
  /// The memory of requests and unspilled batches, in bytes.
  std::size_t memory_bytes() const;
  /// How it stands, for metrics; cheap.
  ShardReport report() const;
  DamageStats damage_stats() const;
  /// The damage that the group's leader knows of. A trim gives up the lost offsets of the result, and ends later.
  /// Errors: not_leader; against_policy, with the reason why neither a repair nor a trim can go on.
  Result<DamageReport> damage_of(RaftGroupId group, const PartitionId& partition, DamageRequest request);

  /// Answers what waits with shutting_down, checkpoints every group that has something new, then calls `done`.
  void drain(UniqueFunction<void()> done);

  /// Starts a checkpoint of `group` now (tests, and the admin side later). False: one is under way, or nothing is new.
  bool checkpoint(RaftGroupId group);

  const storage::Lockstep& lockstep() const { return journal_->lockstep(); }
  /// Whether a start would find the entries of direct writes in the journal.
  bool replays_runs() const { return std::ranges::any_of(replicas_, &Replica::replays_runs); }

  // JournalObserver
  void journal_durable(std::uint64_t sequence) override;
  void journal_failed(const Error& error) override;

 private:
  std::string group_directory(RaftGroupId group) const;
  struct Loaded {
    Checkpoint checkpoint;
    LogIndex newest;  ///< index of the newest file, which is damaged when it is not the checkpoint's
  };
  Result<std::optional<Loaded>> load_checkpoint(RaftGroupId group);
  struct Opened {
    storage::JournalProof proof;
    LogIndex newest;  ///< as in Loaded
  };
  Result<Opened> load(Replica& replica, bool of_any_cluster = false);
  Result<void> start_journal();
  Result<void> start_groups();
  Result<void> open(RaftGroupId group, const Replica::Legacy* legacy);
  Result<void> make_replica(RaftGroupId group, std::string_view file, ByteSpan content);
  std::vector<std::byte> first_checkpoint(RaftGroupId group, RaftConfiguration members) const;
  Result<void> add_found_groups();
  bool catch_up();
  void begin_copy(Replica& replica);
  bool continue_copy(std::unique_ptr<Copier>& copier);
  bool remove_closed();
  std::string probe_path() const;
  std::string journal_id_path() const;
  Result<void> check_journal_is_there() const;
  Result<void> check_journal_id() const;
  tl::unexpected<Error> journal_is_gone() const;
  Result<void> keep_journal_id();
  void report_unknown(const std::vector<storage::DirEntry>& entries, Replica& replica);
  Millis next_tick(const Replica& replica) const;
  bool tick_due();
  bool submit_pending();
  std::size_t appends_allowed();
  void check_journal_write(SteadyTime now);
  void arm_tick_timer();
  void arm_idle_mark();
  bool bound_spills(bool behind);
  void spill_step(std::size_t excess_bytes);
  Replica* next_to_spill(bool for_memory);
  void begin_due_checkpoint(bool paced);
  void relieve_pressure();
  void check_space(std::size_t unspilled_bytes);
  void try_again();
  void repeat_checkpoint();
  bool wants_room_back(const Garbage& garbage) const;
  void arm_housekeeping();
  void housekeep();
  bool apply_committed();
  bool checkpoint_quiet();
  void free_memory();
  std::uint64_t largest_checkpoint() const;
  void checkpoint_done(Result<void> result);
  void fatal(const Error& error);
  void continue_drain();

  ShardOptions options_;
  ShardSeams seams_;
  std::unique_ptr<GroupDirectories> directories_;
  std::unique_ptr<storage::Journal> journal_;
  ReplicaContext context_;
  std::vector<std::unique_ptr<Replica>> replicas_;
  SpaceGuard space_;
  std::optional<SpaceGuard> journal_disk_;  ///< of a journal that is not in the data directory
  SteadyTime try_again_at_{0};              ///< what had no space
  SteadyTime next_release_{0};              ///< of the reserve, for the journal
  std::optional<SteadyTime> full_since_;
  std::optional<RaftGroupId> checkpoint_refused_;  ///< it had no space
  SteadyTime next_checkpoint_{0};                  ///< none begins before
  std::unique_ptr<Checkpointer> checkpointer_;
  std::unique_ptr<Checkpointer> finished_checkpointer_;  ///< destroyed in the next turn, not inside its own callback
  CopyPace copy_pace_{options_.copy_bytes_per_s};        ///< of the copies that other nodes take
  std::array<std::unique_ptr<Copier>, 2> copiers_;       ///< for a voter that catches up, and for a move
  std::map<RaftGroupId, LogIndex> invited_at_;           ///< of empty replicas
  std::map<RaftGroupId, SteadyTime> copies_again_at_;    ///< of groups whose stuck copy has given way
  std::unique_ptr<Compactor> compactor_;
  std::unique_ptr<Healer> healer_;
  std::unique_ptr<Reclaimer> reclaimer_;
  struct Leaving {
    LogIndex left_at;
    UniqueFunction<void()> done;
  };
  std::map<RaftGroupId, Leaving> leaving_;
  std::optional<std::uint64_t> durable_;  ///< news of the journal for the next step of the turn
  SteadyTime durable_at_{0};              ///< when the last of it came
  bool idle_mark_armed_ = false;
  std::size_t first_in_turn_ = 0;
  SteadyTime started_at_{0};
  bool recovering_ = true;         ///< a group was, when it was last looked at
  std::size_t put_off_ = 0;        ///< unspilled bytes that the journal held at the start, and that may wait
  std::uint64_t append_room_ = 0;  ///< of the journal, at the start of this turn
  Clock::TimerId tick_timer_ = 0;
  SteadyTime tick_at_{0};
  Millis followers_tick_from_{0};  ///< after a pause
  SpillPace spill_pace_;
  AppendPace pace_;
  Clock::TimerId pace_timer_ = 0;
  std::uint64_t slow_write_ = 0;  ///< the journal's oldest write when it was looked at last; 0: none
  Nanos slow_write_for_{0};       ///< for how long it has been seen
  SteadyTime write_checked_{0};
  SteadyTime starved_told_{0};
  SteadyTime pressure_checked_{0};
  SteadyTime space_checked_{0};
  SteadyTime retention_due_{0};
  ClockWatch clocks_{options_.clocks_agree_for};
  SyncWatch syncs_;
  std::vector<DiskProbe> probes_;  ///< of a member; one for each disk
  struct Quiet {
    LogIndex applied;
    SteadyTime since{0};
  };
  std::vector<Quiet> quiet_;  ///< by replica
  bool quiet_due_ = false;    ///< quiet groups are being checkpointed, one after the other
  std::uint64_t appends_seen_ = 0;
  bool memory_freed_ = false;  ///< since everything fell quiet
  UniqueFunction<void()> drained_;
  bool draining_ = false;
  bool dead_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
