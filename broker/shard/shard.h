// One thread's share of a node: its Journal, its Replicas, their memory, and the order of a turn. Knows no API:
// requests and waits belong to broker/service.
//
// A turn takes the disk's completions and due ticks, applies what is committed, packs waiting requests into entries
// (groups take turns), and starts one flush. Now and then it spills, takes a checkpoint, or enforces retention. A shard
// with new work calls `wake`, and the loop then calls turn() until it returns false. Life: construct, format() for a
// new data directory, recover(), turn()..., drain(), destroy. Owner: Node (broker/app). Thread safety: one thread, from
// recover() on.
#pragma once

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
#include "broker/group/replica.h"
#include "broker/shard/append_pace.h"
#include "broker/shard/compaction_pace.h"
#include "broker/shard/copier.h"
#include "broker/shard/copy_pace.h"
#include "broker/shard/disk_probe.h"
#include "broker/shard/peer_host.h"
#include "broker/shard/shard_report.h"
#include "broker/shard/shard_site.h"
#include "broker/shard/space_guard.h"
#include "broker/shard/spill_pace.h"
#include "broker/shard/sync_watch.h"
#include "protocol/base/deadline.h"
#include "protocol/base/lifetime.h"
#include "storage/journal/journal.h"

namespace sluice::broker {

class CheckpointSchedule;
class Compactor;
class Copies;
class Healer;
class GroupDirectories;
class Reclaimer;
class Restarts;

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
  std::shared_ptr<WrittenTotal> written = std::make_shared<WrittenTotal>();  ///< of the node
};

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
  /// Without `left_at`, a restart of the group has replaced the replica, and its directory stays as `group-G.replaced`.
  Result<void> remove(RaftGroupId group, std::optional<LogIndex> left_at, UniqueFunction<void()> done);
  /// For groups that begin again on this node.
  Restarts& restarts() { return *restarts_; }

  /// One turn; returns whether it did something, so that another may be due at once.
  bool turn();

  ShardId id() const { return options_.id; }
  /// The memory for records that are read before a fetch asks for them.
  std::size_t read_ahead_bytes() const { return options_.max_tail_bytes / 4; }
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
  const ProducerBudget& producer_budget() const { return *context_.producers; }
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

  /// For uploads to the archive, which are paced like copies, and may need the group's tombstones as these do.
  Nanos pause_after_upload(std::size_t bytes);
  void delay_purges(RaftGroupId group);
  const storage::Lockstep& lockstep() const { return journal_->lockstep(); }
  /// Whether a start would find the entries of direct writes in the journal.
  bool replays_runs() const { return std::ranges::any_of(replicas_, &Replica::replays_runs); }

  // JournalObserver
  void journal_durable(std::uint64_t sequence) override;
  void journal_failed(const Error& error) override;

 private:
  ShardSite site() { return {options_, replicas_, context_, space_, draining_, dead_}; }
  std::string group_directory(RaftGroupId group) const;
  Result<void> start_groups();
  Result<void> open(RaftGroupId group, const Replica::Legacy* legacy, bool has_claimed_term = false);
  void open_alone(RaftGroupId group, const Replica::Legacy* legacy);
  void open_after_copy(RaftGroupId group, Copier::Outcome outcome);
  Result<void> make_replica(RaftGroupId group, std::string_view file, ByteSpan content);
  Result<void> add_found_groups();
  bool remove_closed();
  std::string probe_path() const;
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
  void relieve_pressure();
  void check_space(std::size_t unspilled_bytes);
  void try_again();
  void arm_housekeeping();
  void housekeep();
  bool apply_committed();
  void free_memory();
  std::uint64_t largest_checkpoint() const;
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
  SpillPace spill_pace_;
  std::unique_ptr<Compactor> compactor_;
  std::unique_ptr<Healer> healer_;
  std::unique_ptr<CheckpointSchedule> checkpoints_;
  std::unique_ptr<Copies> copies_;
  std::unique_ptr<Reclaimer> reclaimer_;
  std::unique_ptr<Restarts> restarts_;
  struct Leaving {
    std::optional<LogIndex> left_at;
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
  Deadline next_tick_{seams_.clock, [this] { seams_.wake(); }};
  SteadyTime tick_at_{0};
  Millis followers_tick_from_{0};  ///< after a pause
  AppendPace pace_;
  CopyPace upload_pace_{options_.copy_bytes_per_s};
  SteadyTime uploads_from_{0};
  Deadline next_append_{seams_.clock, [this] { seams_.wake(); }};
  std::uint64_t slow_write_ = 0;  ///< the journal's oldest write when it was looked at last; 0: none
  Nanos slow_write_for_{0};       ///< for how long it has been seen
  SteadyTime write_checked_{0};
  SteadyTime starved_told_{0};
  SteadyTime pressure_checked_{0};
  SteadyTime space_checked_{0};
  std::uint64_t counted_writes_ = 0;  ///< this shard's part of ShardSeams::written
  SteadyTime retention_due_{0};
  ClockWatch clocks_{options_.clocks_agree_for};
  SyncWatch syncs_;
  std::vector<DiskProbe> probes_;  ///< of a member; one for each disk
  std::uint64_t appends_seen_ = 0;
  bool memory_freed_ = false;  ///< since everything fell quiet
  UniqueFunction<void()> drained_;
  bool draining_ = false;
  bool dead_ = false;
  Lifetime life_;
};

}  // namespace sluice::broker
