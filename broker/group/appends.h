// The leader's queue of a group. Requests wait here for a place in the log, and for their outcome. Commands have
// entries of their own; appends of many partitions share one, which is built in the journal's flush buffer.
//
// Invariants: a request's callback is called exactly once, from a turn. pending entries ascend by index. When
// leadership is lost, all that waits is answered. Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "broker/core/commands.h"
#include "broker/group/append_queue.h"
#include "broker/group/refused_batches.h"
#include "broker/group/replica_context.h"
#include "broker/group/run_gather.h"
#include "broker/group/skipping_batches.h"
#include "protocol/base/deadline.h"

namespace sluice::broker {

class DirectWrites;

struct PendingAppend {
  PartitionId partition;
  Offset base_offset;
  std::int64_t append_time_ms = -1;
  bool reply_when_durable = false;
  UniqueFunction<void(Result<AppendResult>)> done;
  std::vector<UniqueFunction<void(Result<AppendResult>)>> duplicates;  ///< share this one's outcome

  void answer(const Result<AppendResult>& result);
};
struct PendingEntry {
  LogIndex index;
  Term term;
  std::vector<PendingAppend> appends;
  UniqueFunction<void(Result<std::uint64_t>)> command_done;
  TopicId grown_topic = {};  ///< of a command that brings TopicSettings::grown_to
  std::uint32_t grown_to = 0;
  std::size_t gathered_bytes = 0;  ///< that RunGather knows of
};

class Appends {
 public:
  Appends(GroupShared& group, const DirectWrites& direct) : group_(group), direct_(direct) {}

  // ---- Requests ----
  void push(AppendRequest request) { queue_.push(std::move(request)); }
  /// A command of its own entry. The result is the table revision for a table write, else 0.
  void submit(Command command, UniqueFunction<void(Result<std::uint64_t>)> done);
  /// Answers with an error that passes, and sees to it that no later batch of the producer takes this one's place.
  void refuse(AppendRequest request, const Error& why);
  void refuse_queued(const Error& why);

  // ---- Into the log ----
  bool submit_commands();
  /// An entry of appends. False: nothing waits, or there is no room now.
  bool submit_appends();

  // ---- Outcomes ----
  /// The requests that wait for the entry that is being applied.
  std::optional<PendingEntry> take_pending(LogIndex index);
  /// The journal has the entries up to `upto`: answers acks=1.
  void in_journal(LogIndex upto);
  /// Answers everybody who waits for an entry; the entries may still be applied.
  void answer_pending(const Error& why);
  /// Leadership is lost: `why` is told to those whose entries may be kept, `elsewhere` to the others.
  void lose(const Error& why, const Error& elsewhere);
  static void answer_duplicate(Partition& partition, AppendRequest request, Offset base);

 private:
  struct QueuedCommand {
    Command command;
    UniqueFunction<void(Result<std::uint64_t>)> done;
  };
  bool submit_command();
  bool waits_for_more(const Stretch& stretch);
  Result<storage::Journal::Reservation> reserve(std::size_t size, bool for_runs);
  /// Checks what waited when its turn has come. nullopt: it was answered, or shares the outcome of an earlier one.
  /// `open`: the entry that is being built.
  std::optional<LeaderEpoch> admit(AppendRequest& request, PendingEntry& open);
  /// Gives the admitted batch, which was copied to `batch`, its offset.
  void place(AppendRequest request, MutableByteSpan batch, LeaderEpoch epoch, PendingEntry& entry,
             std::int64_t time_ms);
  void pack(EntryWriter& writer, PendingEntry& entry, std::int64_t time_ms);
  void take(AppendRequest request, EntryWriter& writer, PendingEntry& entry, std::int64_t time_ms);
  const RefusedBatches::Refused* refused_before(const Partition& partition, const BatchHeader& header,
                                                const PartitionState::Verdict& verdict) const;
  std::optional<LeaderEpoch> admit_marker(Partition& partition, AppendRequest& request);
  AppendRequest pop_append();
  void join(AppendRequest request, Offset offset, PendingEntry& open);
  /// False: the request was answered, or waits for the batch that it conflicts with.
  bool meets_condition(const Partition& partition, AppendRequest& request, PendingEntry& open);

  GroupShared& group_;
  const DirectWrites& direct_;
  AppendQueue queue_;
  RunGather gather_;
  PartitionId gathered_;  ///< of the longest stretch of the last entry
  Deadline gather_ends_{group_.context.clock, [this] { group_.context.wake(); }};
  RefusedBatches refused_batches_;
  SkippingBatches skipping_batches_;
  std::deque<QueuedCommand> commands_;
  std::deque<PendingEntry> pending_;  ///< submitted, not applied, ascending index
};

}  // namespace sluice::broker
