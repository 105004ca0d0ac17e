// The changes of queues, as commands and checkpoints have them. Each change is a byte and its fields. Numbers are varints,
// and a text has its length in front. Pure.
//
//   1 queue   QueueHead::attached of the queue to which the next changes belong
//   2 put     first offset, jobs, state, flags, attempts, time; then what the flags name: place; key (8 bytes) and line;
//             reason. A running job ends with its lease: term, serial, worker (8 bytes), kind, generation, length
//   3 erase   first offset, offsets
//   4 next    offset
//   5 count   event, jobs to add
//   6 note    event, offset, attempts, time, reason
//   7 spool   topic id (16 bytes), segment bytes
//   8 runs    an edit of the RunSet, as a text
#pragma once

#include <string>
#include <string_view>

#include "broker/core/queues/queue_state.h"
#include "protocol/base/bytes.h"

namespace sluice::broker {

class QueueChanges {
 public:
  /// Names the queue of the next changes.
  QueueChanges& of(const QueueHead& queue);
  void put(const OffsetRange& range, const OpenJob& job);
  void erase(const OffsetRange& range);
  void set_next(Offset next);
  void count(JobEvent event, std::uint64_t jobs);
  void note(JobEvent event, const JobNote& note);
  void set_spool(const TopicId& spool, std::uint64_t segment_bytes);
  void edit_runs(std::string_view edit);

  std::size_t size_bytes() const { return out_.size(); }
  /// Returns the changes, and begins anew.
  std::string take();

 private:
  ByteWriter out_;
  LogIndex queue_;
};

/// The queues to which changes are applied.
class ChangedQueues {
 public:
  /// nullptr: the queue is gone, and its changes do nothing.
  virtual QueueState* attached_at(LogIndex index) = 0;
  virtual void spool_added(const PartitionId& spool, std::uint64_t segment_bytes) = 0;

 protected:
  ~ChangedQueues() = default;
};

/// Errors: malformed. The changes before the malformed one are applied.
Result<void> apply_queue_changes(std::string_view changes, ChangedQueues& queues);

}  // namespace sluice::broker
