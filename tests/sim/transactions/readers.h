// The applications that read committed records and positions. Owner: Workload.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/subscription_api.h"
#include "client/core/subscriber/purge_watch.h"
#include "tests/sim/transactions/scene.h"

namespace sluice::broker::sim::txn {

/// Fetches a partition from its leader, as Kafka's consumers do. Now and then it goes back to any offset.
void follow(Scene& scene, PartitionNumber partition, Offset from);
void read_stable_offset(Scene& scene, PartitionNumber partition, const Step& then);
/// With `stable` it waits until no transaction has a position of the group.
void read_position(Scene& scene, const std::string& id, bool stable, const Step& then);
/// Reads the whole replica of one node. No writer may be left.
void audit(Scene& scene, NodeId node, PartitionNumber partition, const Step& then);

/// Holds the values of a partition, through subscriptions with pauses between them. It reports each true state. It begins
/// again if it may have missed a tombstone.
class View final : private SubscriptionSink {
 public:
  View(Scene& scene, PartitionNumber partition) : scene_(scene), partition_(partition) {}
  void start();
  /// Forgets the values, and subscribes from the start.
  void reload();
  bool has_true_state() const { return has_true_state_; }

 private:
  /// The end of a node empties the slots of its subscriptions.
  using Slot = std::unique_ptr<Subscription>;
  void subscribe();
  void unsubscribe();

  std::size_t room() override { return 1U << 20; }
  void deliver(Delivery delivery) override;
  void joined(SubscribedPartition) override {}
  void gone(std::uint32_t, const Error& why) override;
  void reset(std::uint32_t, Offset from, Offset to, const std::optional<Error>& why) override;
  void sought(std::vector<SeekResult>) override {}

  Scene& scene_;
  const PartitionNumber partition_;
  std::shared_ptr<Slot> slot_;
  Values values_;
  Offset position_{0};
  PurgeWatch purges_;
  bool has_true_state_ = false;
};

}  // namespace sluice::broker::sim::txn
