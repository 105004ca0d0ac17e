// Brings a replica up to a checkpoint of its leader, when the leader's journal no longer has the entries between them.
//
// 1. applying: the replica applies its committed entries.
// 2. holding: it applies no more, and the shard checkpoints it. So each log ends where that checkpoint says.
// 3. fetching: the leader's newest checkpoint arrives in pieces.
// 4. copying: each partition's log gets the batches up to its end in that checkpoint, and is synced.
// 5. closing: the replica takes no more messages, and its entries and votes become durable.
// 6. writing: the copier writes a checkpoint with the leader's state and this node's segments.
//
// Then the shard opens the group again. Until `closing` the replica answers heartbeats and votes. The copy counts
// when its checkpoint has its name. After a crash, and after a copy that was abandoned, the logs are cut back to the old
// checkpoint. If the leader has moved on meanwhile, it offers a newer checkpoint, and the next copy takes only the rest.
// The leader is the first source. If a source fails, the copier asks the next replica. It pauses while the disk is exhausted.
//
// Entries that can't be applied keep their journal files during such a pause, and the other groups would fill the journal.
// The leader's checkpoint supersedes them. So the copier sheds them: it writes the own checkpoint again, without entries.
//
// The source may have purged a tombstone or an abort marker behind the end of the own log, which still has the records
// that it stood for. Then the partition is copied from its start, as a new generation beside the old files.
//
// Invariants: one question and one disk operation are under way at most. The next batches arrive while the last ones
// are written. A copy is abandoned if the Raft log grows, or has the checkpoint's last entry, or if somebody else closes
// the replica.
// Owner: Copies, which calls step() in each turn. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "broker/shard/copy_source.h"

namespace sluice::broker {

struct CopyProgress {
  std::uint64_t bytes = 0;
  std::uint64_t steps = 0;  ///< grows with any progress
};

class Copier {
 public:
  enum class Outcome : std::uint8_t {
    copied,     ///< the replica is closed and at rest; the next one begins at the new checkpoint
    abandoned,  ///< the same, but the next one begins at the old checkpoint, with the entries behind it
    shed,       ///< the same, but without these entries
    needless,   ///< no file was changed, and the replica goes on
  };

  /// It waits for a checkpoint at or beyond `least`.
  Copier(Replica& replica, ReplicaContext& context, AskForCopy& ask, GroupLog::Offer offer, LogIndex least);
  ~Copier();
  Copier(const Copier&) = delete;
  Copier& operator=(const Copier&) = delete;

  /// Whether a replica that needs a copy has to shed its entries, and the disk has room for that.
  static bool has_to_shed(const Replica& replica, const ReplicaContext& context);

  /// Goes on as far as a turn may. Returns whether it did something.
  bool step();
  RaftGroupId group() const { return replica_.group(); }
  /// Whether the shard has to checkpoint the replica.
  bool waits_for_checkpoint() const { return stage_ == Stage::holding; }
  /// Whether no node has given a usable answer for some seconds.
  bool is_stuck() const;
  /// Whether it has waited for space much longer than it would take to copy the same again.
  bool has_paused_for_long() const;
  CopyProgress progress() const { return progress_; }
  void abandon() { abandoned_ = true; }
  /// Abandons the copy if it keeps files of the partition that could go: those below `start`, or those of an earlier copy.
  void abandon_if_it_holds(const PartitionId& partition, Offset start);
  /// Set at the end.
  std::optional<Outcome> outcome() const { return outcome_; }

 private:
  enum class Stage : std::uint8_t { applying, holding, fetching, copying, closing, writing };
  /// Wraps a callback that ends the operation under way. It is dropped if the copier is gone.
  template <class Then>
  auto resume(Then then);
  void ask(CopyQuestion question);
  Result<CopyAnswer> take_answer();
  void try_later(const Error& why);
  void turn_to_next_source(const Error& why);
  void pause_until(SteadyTime time);
  void disk_failed(const Error& why);

  void take_piece(Result<CopyAnswer> answer);
  Result<void> take_checkpoint(LogIndex index);
  bool copy_partition();
  void begin_partition(const CheckpointedPartition& wanted);
  void end_partition(CheckpointedPartition& wanted);
  Result<storage::PartitionLog*> open_log(const CheckpointedPartition& wanted);
  void take_batches(const Result<CopyAnswer>& answer);
  bool continues_log(const CopyAnswer& answer);
  Result<void> append(const CopyAnswer& answer);
  void next_partition(bool exists);
  bool close();
  bool begins_to_shed();
  void shed();
  void name_deleted_partitions();
  void write_checkpoint();
  void rename_checkpoint(const std::string& temporary, const std::string& path);
  void not_written(const Error& why);

  Replica& replica_;
  ReplicaContext& context_;
  AskForCopy& ask_;
  NodeId source_, leader_;
  std::uint64_t questions_ = 0;  ///< only the answer to the last one counts
  bool follows_leader_ = true;   ///< until a source has failed
  std::optional<SteadyTime> fails_since_;
  Stage stage_ = Stage::applying;
  std::optional<Outcome> outcome_;
  bool abandoned_ = false, sheds_ = false;
  bool waits_ = false;  ///< for the disk or the timer
  bool asks_ = false;
  SteadyTime asked_at_{0};
  std::optional<Result<CopyAnswer>> answer_;  ///< it waits here until the batches before it are written
  Clock::TimerId timer_ = 0;
  const LogIndex last_index_;  ///< of the Raft log when the copy began
  const LogIndex least_;
  CopyProgress progress_;

  LogIndex fetched_index_;
  std::vector<std::byte> file_;  ///< the leader's checkpoint while it arrives, and the own one while it is written
  Checkpoint checkpoint_;        ///< before it has arrived, only `snapshot` is set
  std::size_t next_ = 0;         ///< the partitions before it have their own logs in `checkpoint_`
  storage::PartitionLog* log_ = nullptr;  ///< of partition `next_`
  std::map<PartitionId, std::unique_ptr<storage::PartitionLog>>
      made_;                               ///< of partitions that the replica does not have
  std::optional<Offset> purged_at_start_;  ///< the source's `purged_below` when that log was empty
  std::set<PartitionId> deleted_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
