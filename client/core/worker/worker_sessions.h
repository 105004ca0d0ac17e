// A worker's sessions, one at each node that leads some of its partitions. It decides which node gets the free places.
// Invariants: the nodes with jobs take turns. At most one session takes jobs of a partition.
// Thread safety: the loop's thread. Owner: Worker::Impl.
#pragma once

#include "client/core/worker/node_session.h"

namespace sluice {

class WorkerSessions {
 public:
  WorkerSessions(WorkerParts worker, const WorkOptions& options);

  /// The topics, their leaders or the connections have changed.
  void follow_layout();
  /// Sends the job's outcome with the next step, or else its renewal. Without a session, the next one does that.
  void queue(const HeldJobPtr& job);
  /// Opens and replaces sessions, and sends their frames. Returns the time for the next step.
  SteadyTime step(std::uint32_t places, SteadyTime now);
  /// Ends all sessions for good. `left` is called when their nodes have heard it. Without a function, the nodes treat the
  /// end as a lost connection.
  void end(const std::function<void()>& left);

 private:
  struct Leader {
    LedPartitions partitions;
    std::shared_ptr<NodeSession> session;
    Nanos pause = NodeSession::kLeastPause;
  };
  void keep_open(NodeId node, Leader& leader, SteadyTime now);
  NodeSession* choose(SteadyTime now);

  const WorkerParts worker_;
  native::pb::Work work_;  ///< what all sessions share, and the last generation
  std::map<NodeId, Leader> leaders_;
  NodeId turn_;
  SteadyTime turn_ends_{0};
  bool ended_ = false;
};

}  // namespace sluice
