// The leader of a queue in a partition, as its spool and the operators' requests see it. Thread safety: the shard's thread.
#pragma once

#include <cstdint>

#include "broker/core/queues/job_board.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

class Replica;

class SpoolHost {
 public:
  /// nullptr: the leadership, the queue or its partition is gone. The leader is then destroyed in a later step.
  virtual Replica* replica() const = 0;
  /// The changes of one step go into one command. They must stay below half of the journal's largest entry.
  virtual JobBoard& board() = 0;
  /// Ends a step. `done` is called when its changes are applied. That is never inside this call, and may be after the
  /// leader's end. Errors: leadership_lost.
  virtual void commit(UniqueFunction<void(const Result<void>&)> done) = 0;
  /// The leader looks at its board in a later step. commit() includes this.
  virtual void wake() = 0;
  /// Reads on within the limits until this offset is read, also if the queue is paused or has ready jobs.
  virtual void read_past(Offset offset) = 0;
  /// The number of single jobs that the limits still allow to be opened.
  virtual std::uint64_t room() const = 0;

 protected:
  ~SpoolHost() = default;
};

}  // namespace sluice::broker
