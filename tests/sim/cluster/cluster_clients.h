// Idempotent producers with several batches under way. Some answers to them are lost. They then send the batches again,
// in order, to the node that they believe to lead. History checks the acknowledgements against the log.
// Owner: ClusterWorld. One thread.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/cluster/cluster_history.h"
#include "tests/sim/cluster/cluster_node.h"

namespace sluice::broker::sim {

class ClusterWorld;

class ClusterClients {
 public:
  explicit ClusterClients(ClusterWorld& world);

  void begin();
  /// Breaks the connections to this node. The outcome of batches under way there stays unknown.
  void node_down(NodeId node);
  /// Producers make no new batches. They still send those without an acknowledgement.
  void wind_down() { winding_down_ = true; }
  bool settled() const;
  std::string waits_for() const;
  std::uint64_t retries() const { return retries_; }

  /// The highest start that anybody has asked for.
  Offset deleted_before(const PartitionId& partition) { return deleted_before_[partition]; }

 private:
  struct Pending {
    BatchNumber number = 0;
    SharedBytes bytes;

    bool under_way = false;
    bool acknowledged = false;
  };
  struct Producer {
    RaftGroupId group;
    PartitionId partition;
    ProducerId id;
    std::int32_t next_sequence = 0;
    std::deque<Pending> window;
    NodeId target{1};
    /// The broker accepts any first sequence of an unknown producer (Kafka's rule). If the first of two batches were
    /// refused, the broker would accept the second one. So a new producer has one batch under way.
    bool known = false;
    bool resend = false;
    std::uint64_t round = 0;  ///< of attempts; answers of former ones count only if they are good news
    SteadyTime give_up{0};
  };

  void step_later(Producer& producer);
  void step(Producer& producer);
  void make_batch(Producer& producer);
  void send(Producer& producer, Pending& pending);
  void answered(Producer& producer, BatchNumber number, std::uint64_t round, const Result<AppendResult>& result);
  void try_elsewhere(Producer& producer);
  void make_partitions_later();
  void come_and_go_later();
  void delete_records(RaftGroupId group);
  void flood_share(RaftGroupId group);
  void coordinate(RaftGroupId group);
  void come_and_go(RaftGroupId group);

  ClusterWorld& world_;
  std::map<PartitionId, Offset> deleted_before_;
  std::deque<Producer> producers_;
  /// Partitions that the controller makes and deletes, one at a time in a group.
  struct Passing {
    RaftGroupId group;
    std::optional<CreatePartitionCommand> there;  ///< the command that made it
    /// Commands that an earlier controller sent than the deletion's, or in an earlier term.
    std::vector<CreatePartitionCommand> late;
  };
  std::vector<Passing> passing_;
  std::uint8_t last_passing_ = 0;
  std::uint64_t controller_term_ = 1;
  std::uint64_t retries_ = 0;
  bool winding_down_ = false;
};

}  // namespace sluice::broker::sim
