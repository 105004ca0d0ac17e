// The threads of a Node, and the ways to run a step on them. Owner: Node. Thread safety: the thread of its owner.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {

class NodeCertificates;
struct NodeThread;

/// Runs `step` on one thread and waits.
void on_thread(NodeThread& thread, const std::function<void(NodeThread&)>& step);

struct NodeThreads {
  /// Starts the loops, with a mailbox from each to each. `loop_options` are those of the shards.
  Result<void> start(std::uint32_t shard_count, const EventLoopOptions& loop_options,
                     const std::shared_ptr<NodeCertificates>& certificates);
  void join();
  /// Runs `step` on all shards' threads at once and waits. Returns the first error.
  Result<void> on_every_shard(const std::function<Result<void>(NodeThread&)>& step);
  /// Starts `step` on every shard and waits until each has called its `done`.
  void wait_for_every_shard(const std::function<void(NodeThread&, std::function<void()> done)>& step);

  std::vector<std::unique_ptr<NodeThread>> shards;
  std::unique_ptr<NodeThread> long_requests;  ///< see long_request_unit.h
  std::unique_ptr<NodeThread> platform;       ///< see platform_unit.h
};

}  // namespace sluice::broker
