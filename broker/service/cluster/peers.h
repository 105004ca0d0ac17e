// The interface between the services of a shard and its links to other nodes. Thread safety: the shard's thread.
#pragma once

#include <string>
#include <vector>

#include "broker/core/cluster/cluster_time.h"
#include "broker/core/cluster/cluster_view.h"
#include "protocol/base/bytes.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// The first shards of all nodes are linked.
inline constexpr ShardId kFirstShard{0};

/// The part of a node's row that links need. `node.json` has it, too: a start needs links before it can read rows.
struct PeerAddress {
  NodeId id;
  std::uint32_t shards = 1;
  std::string host = {};
  int port = 0;  ///< 0 = it is not dialled
  bool removed = false;
  std::uint64_t revision = 0;  ///< of the row
  bool is_sound() const { return id.value > 0 && shards > 0 && shards <= kMostShards && port >= 0 && port <= 65535; }
  friend bool operator==(const PeerAddress&, const PeerAddress&) = default;
};

/// A group that a node leads, and whose barrier it has applied.
struct LedGroup {
  RaftGroupId group;
  Term term;
  GroupReplicas replicas;
  LogIndex applied = {};        ///< only of the controller's group
  LogIndex configuration = {};  ///< the index of the applied one; a node of level 1 tells 0
};

/// A node tells this to the other nodes.
struct NodeReport {
  std::vector<LedGroup> groups;
  bool stopping = false;
  NodeFaults faults = {};
  /// A node of level 1 reports each of its shards by itself. The receiving link then sets these two.
  ShardId shard{0};
  std::uint32_t shards = 0;

  bool is_whole() const { return shards == 0; }
  bool covers(RaftGroupId group) const { return is_whole() || group.value % shards == shard.value; }
};

class Peers {
 public:
  /// Adds a node, or changes its address. A removal is final, and needs only the id.
  virtual void set_peer(const PeerAddress& peer) = 0;
  /// Asks for a link to the shard of `group` on `node`. The wish holds for a second. A node that is no peer is ignored.
  virtual void need(NodeId node, RaftGroupId group) = 0;
  /// Whether ask() has a way to the shard of `group` on `node`.
  virtual bool reachable(NodeId node, RaftGroupId group) const = 0;
  /// The nodes to which this shard lacks a direct link that it needs. They may be reachable through a third node.
  virtual std::set<NodeId> unlinked() const = 0;
  /// The nodes of which this shard has lately refused a second process.
  virtual std::set<NodeId> cloned() const = 0;
  /// Takes a question (questions.proto) to the shard of `group` on `node`. Below level 2 the group must be one of this
  /// shard's. `done` is called once, and never inside this call. Errors: io_error and timed_out (the outcome is unknown), busy.
  virtual void ask(NodeId node, RaftGroupId group, SharedBytes question,
                   UniqueFunction<void(Result<SharedBytes>)> done) = 0;
  /// The result of PeerService::report() has changed, so the other nodes are told.
  virtual void announce() = 0;
  /// Sends the controller's heartbeats at once, so that followers apply what is committed.
  virtual void tell_commits() = 0;
  /// Keeps the links to a node that stands still for so long.
  virtual void tolerate_pauses(Millis longest) = 0;

 protected:
  ~Peers() = default;
};

class PeerService {
 public:
  virtual NodeReport report() = 0;
  virtual void take_report(NodeId node, NodeReport report) = 0;
  /// Each beat carries these times.
  virtual ToldTime time() = 0;
  virtual void take_time(NodeId node, ToldTime told) = 0;
  /// `done` is called once, perhaps inside this call.
  virtual void answer(const SharedBytes& question, UniqueFunction<void(SharedBytes)> done) = 0;
  /// The same for a node that has the cluster's key and wants to join.
  virtual void answer_newcomer(const SharedBytes& question, UniqueFunction<void(SharedBytes)> done) = 0;
  /// Another node has said that this one was removed from the cluster.
  virtual void dismissed(NodeId by) = 0;
  /// Another node has said that a different process is connected as this node.
  virtual void refused_as_clone(NodeId by) = 0;

  // ---- For shards that have no link to a node ----
  /// Whether the first shard has a link to the node, and that link takes questions for any shard.
  virtual bool has_first_link(NodeId node) const = 0;
  /// Peers::ask() on the first shard, for a node that has_first_link().
  virtual void ask_over_first_link(NodeId node, RaftGroupId group, const SharedBytes& question,
                                   UniqueFunction<void(Result<SharedBytes>)> done) = 0;
  /// answer() on another shard. `done` is called on this one.
  virtual void answer_on_shard_of(RaftGroupId group, const SharedBytes& question,
                                  UniqueFunction<void(SharedBytes)> done) = 0;
  /// Returns a node that has direct links to this one and to `node`; 0: none is known.
  virtual NodeId third_to(NodeId node) const = 0;
  /// Calls take_time() on all shards but the first.
  virtual void share_time(NodeId node, ToldTime told) = 0;

 protected:
  ~PeerService() = default;
};

}  // namespace sluice::broker
