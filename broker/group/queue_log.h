// The changes that the leaders of a Raft group's queues have decided, on their way into the Raft log. One command is in
// flight, and the next one collects changes meanwhile. So outcomes and new leases share a flush.
//
// Invariants: changes are applied in their order. A command ends only at may_cut(), at commit(), or in the shard's turn. The
// first command that fails closes the log for good, because later changes build on it.
// Owner: QueueMachine, for one term. The leaders share it. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "broker/core/queues/queue_changes.h"
#include "broker/group/appends.h"

namespace sluice::broker {

class QueueLog : public std::enable_shared_from_this<QueueLog> {
 public:
  using Committed = UniqueFunction<void(const Result<void>&)>;

  QueueLog(GroupShared& group, Appends& appends);

  /// While it is open, its Replica exists and leads. A closed log drops its changes.
  bool is_open() const { return group_ != nullptr; }
  QueueChanges& changes() { return changes_; }
  /// The changes so far leave a sound state, so a command may end here.
  void may_cut() {
    if (changes_.size_bytes() >= command_bytes_) cut();
  }
  /// Calls `done` when the changes so far are applied, and never inside this call. It always takes a new command, so
  /// success proves that this node still led after the call. The log is open. Errors: leadership_lost.
  void commit(Committed done);
  /// For changes that nobody waits for. A command of their own would delay the lease that usually follows.
  void commit_soon();
  /// Whether several commands wait. Work that nobody waits for pauses then.
  bool is_behind() const { return full_.size() >= 2; }

  // ---- For QueueMachine ----
  /// The changes wait while the disk has only the space that a deletion needs.
  bool wants_to_submit() const {
    return is_open() && !in_flight_ && (urgent_ || !full_.empty()) && !group_->context.reserve_nearly_gone;
  }
  void submit();
  /// Returns those who wait.
  std::vector<Committed> close();
  void fail_all(const Error& why);

 private:
  struct Cut {
    std::string changes;
    std::vector<Committed> waiting;
  };
  void cut();
  void applied(const Result<std::uint64_t>& result);

  GroupShared* group_;
  Appends& appends_;
  const std::size_t command_bytes_;
  std::vector<Committed> submitted_;  ///< they wait for the command in flight
  std::deque<Cut> full_;
  QueueChanges changes_;
  std::vector<Committed> waiting_;  ///< for `changes_`
  bool in_flight_ = false, urgent_ = false, timer_runs_ = false;
};

}  // namespace sluice::broker
