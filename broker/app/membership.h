// A node as a member of a cluster: its row, its peer port, its start, and the blocking work of `invite` and `join`.
// Owner: Node. Thread safety: the thread of its owner. Only the result of chores_for() runs on a shard's thread.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/node_status.h"
#include "broker/app/directory/cluster_files.h"
#include "broker/app/directory/data_directory.h"
#include "broker/app/node_listeners.h"

namespace sluice::broker {

struct NewcomerOptions;

class Membership {
 public:
  /// The node sets `identity` and `certificates` during its start. It describes `pause` and `wake`.
  Membership(const Settings& settings, const NodeIdentity& identity,
             const std::shared_ptr<NodeCertificates>& certificates, NodeThreads& threads, NodeListeners& listeners,
             const Pause& pause, std::function<void()> wake)
      : settings_(settings),
        identity_(identity),
        certificates_(certificates),
        threads_(threads),
        listeners_(listeners),
        pause_(pause),
        wake_(std::move(wake)) {}

  /// With `cluster.join`: finds or founds the cluster, unless the data directory is a member's. A new directory will
  /// have `new_shards`.
  Result<void> find_cluster(storage::Disk& disk, const std::optional<FoundIdentity>& found, std::uint32_t new_shards);
  /// Whether find_cluster() has chosen this node.
  bool founds() const { return founds_; }
  bool has_peer_port() const { return !key_.key.empty(); }
  /// Writes this node's row, and waits until its views are new enough for clients.
  Result<void> enter();

  std::function<void(ClusterChange, UniqueFunction<void(Result<ClusterChanged>)>)> chores_for(NodeThread& thread);
  /// See Node::do_chores().
  bool do_chores();
  /// Withdraws from an admission if the node has got a topic since. Call it when the node takes no more requests.
  void review_admission();
  /// Lets the next start join, if the node was admitted. Call it when the threads have ended.
  void store_admission();

 private:
  /// Asks until there is an outcome, or `patience` is over. Meanwhile it answers other newcomers.
  Result<std::optional<pb::Joined>> ask_to_join(const ClusterKey& key, NewcomerOptions options,
                                                std::optional<Nanos> patience);
  Result<std::unique_ptr<Listener>> listen_for_peers(EventLoop& loop);
  /// Fills in the parts of this node's row that other nodes need.
  Result<void> describe_peer(NodeInfo& self) const;
  Result<void> open_peers();
  /// This node's row.
  Result<NodeInfo> describe_self() const;
  Result<void> announce();
  Result<void> await_cluster();
  Result<ClusterChanged> invite();
  Result<ClusterChanged> join(const std::string& text);
  bool has_topics();

  const Settings& settings_;
  const NodeIdentity& identity_;
  const std::shared_ptr<NodeCertificates>& certificates_;
  NodeThreads& threads_;
  NodeListeners& listeners_;
  const Pause& pause_;
  const std::function<void()> wake_;
  std::mutex chores_mutex_;
  std::vector<UniqueFunction<void()>> chores_;  ///< guarded by the mutex
  std::optional<pb::Joined> admitted_;          ///< by `join`
  ClusterKey key_;                              ///< empty while the node has no peer port
  int peer_port_ = 0;
  bool founds_ = false;
  std::uint32_t founders_ = 0;  ///< as in ClusterView
};

}  // namespace sluice::broker
