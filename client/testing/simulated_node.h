// A node with one shard on a simulated disk, on its own thread. sluice::testing::Broker is built
// on it. The loop, the clock and the sockets are real; the rest of the process is left out.
//
// The disk survives stop() and crash(). stop() ends the node in order. crash() ends the disk
// first, so that no operation in flight takes effect any more, and then destroys the rest.
// Thread safety: one thread at a time. Owner: testing::Broker.
#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "broker/app/shard_unit.h"
#include "broker/shard/thread_mailbox.h"
#include "protocol/transport/net/event_loop.h"
#include "storage/sim/sim_disk.h"

namespace sluice {

class SimulatedNode {
 public:
  SimulatedNode(broker::Settings settings, std::uint64_t seed);
  ~SimulatedNode();

  /// Returns when the node serves. Errors: in_use, corrupt, ...
  base::Result<void> start();
  void stop();
  void crash();
  bool running() const { return thread_.joinable() && !fatal(); }
  /// The reason why a real process would have exited.
  std::optional<base::Error> fatal() const;

  /// The ports are known after the first start.
  int native_port() const { return native_port_; }
  int kafka_port() const { return kafka_port_; }
  int http_port() const { return http_port_; }
  sim::SimDiskCounters disk_counters();

 private:
  struct Life;
  void run(UniqueFunction<void()> work);
  base::Result<void> open();
  base::Result<void> announce();
  void end();

  broker::Settings settings_;
  sim::SimStore store_;
  SeededRandom random_;
  const broker::NodeIdentity identity_;
  bool formatted_ = false;
  int native_port_ = 0, kafka_port_ = 0, http_port_ = 0;
  std::unique_ptr<Life> life_;
  std::thread thread_;
  mutable std::mutex mutex_;
  std::optional<base::Error> fatal_;  ///< guarded by mutex_
};

}  // namespace sluice
