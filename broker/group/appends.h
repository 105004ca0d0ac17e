// The leader's queue of a group. Requests wait here for a place in the log, and for their outcome. Commands have
// entries of their own; appends of many partitions share one, which is built in the journal's flush buffer.
//
// Invariants: a request's callback is called exactly once, from a turn. pending entries ascend by index. When
// leadership is lost, all that waits is answered. Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "broker/core/commands.h"
#include "broker/group/append_queue.h"
#include "broker/group/refused_batches.h"
#include "broker/group/replica_context.h"

namespace sluice::broker {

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
  SharedBytes run = {};  ///< the bytes of its batches, of an append_run
  std::shared_ptr<const void> run_held = {};
};

class Appends {
 public:
  explicit Appends(GroupShared& group) : group_(group) {}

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
  /// Checks what waited when its turn has come. nullopt: it was answered, or shares the outcome of an earlier one.
  /// `open`: entries that are being built.
  std::optional<LeaderEpoch> admit(AppendRequest& request, std::span<PendingEntry* const> open);
  /// Gives the admitted batch, which was copied to `batch`, its offset.
  void place(AppendRequest request, MutableByteSpan batch, LeaderEpoch epoch, PendingEntry& entry,
             std::int64_t time_ms);
  /// All that waits of one partition, in its order.
  std::deque<AppendRequest> take(const PartitionId& partition) { return queue_.take(partition); }
  /// An append to the partition does not wait any more and is not under way.
  void not_pending(const PartitionId& partition, std::size_t bytes);

  // ---- Outcomes ----
  void add_pending(PendingEntry entry) { pending_.push_back(std::move(entry)); }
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
  void pack(EntryWriter& writer, PendingEntry& entry, std::int64_t time_ms);
  void take(AppendRequest request, EntryWriter& writer, PendingEntry& entry, std::int64_t time_ms);
  const RefusedBatches::Refused* refused_before(const Partition& partition, const BatchHeader& header,
                                                const PartitionState::Verdict& verdict) const;
  std::optional<LeaderEpoch> admit_marker(Partition& partition, AppendRequest& request);
  AppendRequest pop_append();
  void join(AppendRequest request, Offset offset, std::span<PendingEntry* const> open);
  /// False: the request was answered, or waits for the batch that it conflicts with.
  bool meets_condition(const Partition& partition, AppendRequest& request, std::span<PendingEntry* const> open);

  GroupShared& group_;
  AppendQueue queue_;
  RefusedBatches refused_batches_;
  std::deque<QueuedCommand> commands_;
  std::deque<PendingEntry> pending_;  ///< submitted, not applied, ascending index
};

}  // namespace sluice::broker
