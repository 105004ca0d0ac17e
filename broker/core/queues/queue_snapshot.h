// The state of a queue in a partition at one moment, as chunks for a checkpoint. They are taken a few at a time, while the
// state keeps changing. Pure.
//
// A chunk has QueueHead::attached as a varint, the length and the body of an AttachQueueCommand, and then changes
// (queue_changes.h). Only a queue's first chunk has the body. Invariant: a state has one snapshot at a time. Owner: Capture.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "broker/core/map_snapshot.h"
#include "broker/core/queues/queue_state.h"

namespace sluice::broker {

class QueueSnapshot final : private OpenJobs::Watcher {
 public:
  /// `kept_bytes` counts the jobs that are kept because they have changed since. It outlives this object.
  QueueSnapshot(std::shared_ptr<QueueState> state, std::size_t& kept_bytes);
  ~QueueSnapshot();
  QueueSnapshot(const QueueSnapshot&) = delete;
  QueueSnapshot& operator=(const QueueSnapshot&) = delete;

  bool done() const { return done_; }
  /// Returns the next chunk, of about `chunk_bytes`. done() must be false.
  std::string next(std::size_t chunk_bytes);

 private:
  void adding(Offset from, const JobRange& range) override;
  void removing(Offset from, const JobRange& range) override { adding(from, range); }

  const std::shared_ptr<QueueState> state_;
  const QueueHead head_;
  MapSnapshot<OpenJobs::Map> jobs_;
  std::size_t& kept_bytes_;
  std::size_t kept_ranges_ = 0;
  Offset next_run_{0};
  bool begun_ = false, done_ = false;
};

/// The queues of a Raft group, by QueueHead::attached.
using AttachedQueues = std::map<LogIndex, std::shared_ptr<QueueState>>;

/// Errors: malformed.
Result<void> restore_queue_chunk(std::string_view chunk, AttachedQueues& into);

/// Returns the whole state as one chunk. Equal states have equal bytes.
std::string encode_queue(const QueueState& state);

}  // namespace sluice::broker
