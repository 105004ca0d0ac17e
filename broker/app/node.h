// A node as a process runs it: with real disks, clocks and sockets. It has one thread per shard, one for long
// requests, and one for the platform.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "broker/app/membership.h"
#include "storage/io/file_shrinker.h"
#include "storage/io/memory_warmer.h"

namespace sluice::broker {

class ArchiveThreads;
class NodeAccess;
class NodeCertificates;

/// Of a new data directory.
std::uint32_t wanted_shards(const Settings& settings);

class Node {
 public:
  /// start() calls `pause` between its questions to the name service. `pause` returns true if the process should end.
  /// Any thread may call `wake`. The owner then has to call do_chores().
  explicit Node(Settings settings, Pause pause = sleep_through, std::function<void()> wake = [] {});
  ~Node();

  /// Locks the data directory, recovers and serves. Returns when the listeners accept. A member of a cluster
  /// waits for the other nodes first.
  /// Errors: config, in_use, corrupt, io_error, shutting_down, ...
  Result<void> start();
  /// Finishes requests, makes checkpoints, ends the threads and unlocks the data directory.
  void stop();
  /// Does the blocking work of `invite` and `join`. Returns true if the node was admitted to a cluster. The owner then
  /// calls stop(), and starts another Node with next_settings().
  bool do_chores() { return membership_.do_chores(); }
  /// The settings, with the ports that this node has picked.
  Settings next_settings() const { return listeners_.next_settings(); }
  /// Makes the node look at its certificate's files soon.
  void check_certificate();

  const std::string& kafka_address() const { return listeners_.kafka_address(); }
  /// Empty if no native clients are served.
  const std::string& native_address() const { return listeners_.native_address(); }
  /// Empty if no metrics are served.
  const std::string& metrics_address() const { return listeners_.metrics_address(); }
  /// Empty if Consul's API is not served.
  const std::string& http_address() const { return listeners_.http_address(); }
  /// Empty if DNS is not served.
  const std::string& dns_address() const { return listeners_.dns_address(); }
  std::uint32_t shards() const { return identity_.shards; }
  const std::string& io_engine() const { return io_engine_; }
  const Settings& settings() const { return settings_; }

 private:
  static bool sleep_through(Millis time);
  Result<void> prepare_directory();
  /// Locks the journals' directory if it is a separate one, and checks that the journals belong to this data directory.
  Result<void> take_journals(storage::Disk& disk, bool finished);
  void fit_settings();
  Result<void> open_threads(bool new_directory);
  Result<void> open_access();
  /// Writes the policy of a new guarded directory, and the first administrator.
  Result<void> settle_posture();
  Result<void> serve();
  void forget_runs();
  void end_threads();

  Settings settings_;
  const Pause pause_;
  bool serving_ = false;  ///< start() has succeeded
  NodeIdentity identity_;
  bool new_ = false;  ///< this start made the data directory
  std::optional<DirectoryLock> lock_, journal_lock_;
  std::shared_ptr<NodeCertificates> certificates_;
  std::shared_ptr<NodeAccess> access_;
  storage::MemoryWarmer warmer_;
  std::optional<storage::FileShrinker> shrinker_;
  NodeThreads threads_;
  std::unique_ptr<ArchiveThreads> archive_;
  NodeListeners listeners_{settings_, pause_, threads_};
  Membership membership_;
  std::size_t http_descriptors_ = 0;
  std::string io_engine_;
};

}  // namespace sluice::broker
