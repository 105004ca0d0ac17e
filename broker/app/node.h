// A node as a process runs it: with real disks, clocks and sockets. It has one thread per shard, one for long
// requests, and one for the platform.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "broker/api/node_status.h"
#include "broker/app/directory/cluster_files.h"
#include "broker/app/directory/data_directory.h"
#include "broker/app/settings/settings.h"
#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/stream.h"
#include "protocol/transport/process/await_addresses.h"
#include "storage/io/memory_warmer.h"

namespace sluice::broker {

class NodeAccess;
class NodeCertificates;
class OperatorServer;
struct NewcomerOptions;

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
  bool do_chores();
  /// The settings, with the ports that this node has picked.
  Settings next_settings() const;
  /// Makes the node look at its certificate's files soon.
  void check_certificate();

  const std::string& kafka_address() const { return kafka_.address; }
  /// Empty if no native clients are served.
  const std::string& native_address() const { return native_.address; }
  /// Empty if no metrics are served.
  const std::string& metrics_address() const { return metrics_address_; }
  /// Empty if Consul's API is not served.
  const std::string& http_address() const { return http_address_; }
  /// Empty if DNS is not served.
  const std::string& dns_address() const { return dns_address_; }
  std::uint32_t shards() const { return identity_.shards; }
  const std::string& io_engine() const { return io_engine_; }
  const Settings& settings() const { return settings_; }

 private:
  struct Thread;
  static bool sleep_through(Millis time);
  Result<void> prepare_directory();
  /// Locks the journals' directory if it is a separate one, and checks that the journals belong to this data directory.
  Result<void> take_journals(storage::Disk& disk, bool finished);
  void fit_settings();
  /// Of a new data directory.
  std::uint32_t wanted_shards() const;
  Result<void> open_threads(bool new_directory);
  /// The address at which every shard serves the clients of one protocol.
  struct Endpoint {
    std::string host;
    int port = 0;         ///< 0 = not served
    std::string address;  ///< host and port
  };
  Result<void> open_listeners();
  /// Opens the listener `at` of every shard. Errors name `setting` and `flag`.
  Result<Endpoint> open_endpoint(std::string_view setting, std::string_view flag, const std::string& listen,
                                 std::unique_ptr<Listener> Thread::* at);
  /// The host and port that clients are told to connect to.
  static Result<std::pair<std::string, int>> advertised(std::string_view setting, const std::string& advertise,
                                                        const Endpoint& endpoint);
  /// Opens the listener of a thread that is no shard's, and returns its address. Errors name `setting` and `flag`.
  Result<std::string> open_single(Thread& thread, std::string_view setting, std::string_view flag,
                                  const std::string& listen, int backlog);
  Result<std::string> open_dns(const std::string& listen);
  /// Calls `open` with the address of a setting, and returns its result. If the setting is `auto`, and its usual address
  /// is taken, it tries a free port.
  static Result<std::string> open_usual(const std::string& setting, const std::string& address,
                                        const std::function<Result<std::string>(const std::string&)>& open);
  /// Opens the listeners for HTTP and DNS.
  Result<void> open_platform();
  /// Opens the server for operators' tools. It answers probes from then on.
  Result<void> open_metrics();
  std::unique_ptr<OperatorServer> make_operator_server(Thread& here);
  /// Runs `step` on all shards' threads at once and waits. Returns the first error.
  Result<void> on_every_shard(const std::function<Result<void>(Thread&)>& step);
  /// Runs `step` on one thread and waits.
  static void on_thread(Thread& thread, const std::function<void(Thread&)>& step);
  /// Serves DATA/admin.sock, or logs why that is impossible.
  void open_admin_socket(Thread& thread);
  Result<void> open_access();
  /// Writes the policy of a new guarded directory, and the first administrator.
  Result<void> settle_posture();
  /// This node's row.
  Result<NodeInfo> describe_self() const;
  Result<void> announce();
  Result<void> serve();

  // node_cluster.cc
  /// With `cluster.join`: finds or founds the cluster, unless the data directory is a member's.
  Result<void> find_cluster(storage::Disk& disk, const std::optional<FoundIdentity>& found);
  /// Asks until there is an outcome, or `patience` is over. Meanwhile it answers other newcomers.
  Result<std::optional<pb::Joined>> ask_to_join(const ClusterKey& key, NewcomerOptions options,
                                                std::optional<Nanos> patience);
  Result<std::unique_ptr<Listener>> listen_for_peers(EventLoop& loop);
  /// Fills in the parts of this node's row that other nodes need.
  Result<void> describe_peer(NodeInfo& self) const;
  Result<void> open_peers();
  /// Writes this node's row, and waits until its views are new enough for clients.
  Result<void> await_cluster();
  /// Closes the connections of clients until serve().
  void refuse_clients();
  Result<void> check_reachable() const;
  Result<ClusterChanged> invite();
  Result<ClusterChanged> join(const std::string& invitation);
  bool has_topics();
  std::function<void(ClusterChange, UniqueFunction<void(Result<ClusterChanged>)>)> chores_for(Thread& thread);

  void forget_runs();
  void end_threads();
  void join_threads();
  /// Starts `step` on every shard and waits until each has called its `done`.
  void wait_for_every_shard(const std::function<void(Thread&, std::function<void()> done)>& step);

  Settings settings_;
  const Pause pause_;
  const std::function<void()> wake_;
  std::mutex chores_mutex_;
  std::vector<UniqueFunction<void()>> chores_;  ///< guarded by the mutex
  std::optional<pb::Joined> admitted_;          ///< by `join`; stop() stores it
  ClusterKey key_;                              ///< empty while the node has no peer port
  int peer_port_ = 0;
  bool founds_ = false;   ///< find_cluster() has chosen this node
  bool serving_ = false;  ///< start() has succeeded
  NodeIdentity identity_;
  bool new_ = false;  ///< this start made the data directory
  std::optional<DirectoryLock> lock_, journal_lock_;
  std::shared_ptr<NodeCertificates> certificates_;
  std::shared_ptr<NodeAccess> access_;
  storage::MemoryWarmer warmer_;
  std::vector<std::unique_ptr<Thread>> threads_;
  std::unique_ptr<Thread> long_requests_;  ///< not a shard's thread (broker/app/long_request_unit.h)
  std::unique_ptr<Thread> platform_;       ///< nor this (broker/app/platform_unit.h)
  Endpoint kafka_, native_;
  std::string metrics_address_, http_address_, dns_address_;
  std::size_t http_descriptors_ = 0;
  std::string io_engine_;
};

}  // namespace sluice::broker
