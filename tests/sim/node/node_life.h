// One life of a simulated node: the units of all its shards in virtual time. Each shard has its own disk on one shared
// store. The threads and sockets of the process are left out; everything below them is the real code.
//
// To end a life, call SimStore::crash() or kill() first and destroy the NodeLife
// afterwards. In this order no pending operation can still take effect. Owner:
// NodeWorld, which outlives it with scheduler and store. Thread safety: one thread.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "broker/app/shard_unit.h"
#include "storage/sim/sim_disk.h"
#include "tests/sim/clock/sim_clock.h"
#include "tests/sim/net/sim_network.h"

namespace sluice::broker::sim {

using sluice::sim::OwnerId;
using sluice::sim::SimClock;
using sluice::sim::SimDisk;
using sluice::sim::SimScheduler;
using sluice::sim::SimStore;

/// In a simulation each shard has its own port for other nodes: this one, plus its number.
inline constexpr int kSimPeerPort = 4152;
DialPeer dial_simulated(sluice::sim::SimNetwork& network, SimClock& clock);

/// The mailbox from one shard to another: it delivers in the order of posting, after seeded delays.
class SimMailbox final : public Mailbox {
 public:
  SimMailbox(SimScheduler& scheduler, OwnerId owner, Random& random, Nanos most)
      : scheduler_(scheduler), owner_(owner), random_(random), most_(most) {}
  void post(Message message) override {
    const Nanos delay(1 + static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(most_.count()))));
    last_ = std::max(last_ + Nanos(1), scheduler_.now() + delay);
    scheduler_.schedule_at(last_, owner_, std::move(message));
  }

 private:
  SimScheduler& scheduler_;
  const OwnerId owner_;
  Random& random_;
  const Nanos most_;
  SteadyTime last_{0};
};

class NodeLife {
 public:
  NodeLife(SimScheduler& scheduler, SimStore& store, const Settings& settings, const NodeIdentity& identity,
           std::uint64_t seed);
  ~NodeLife();

  /// Does the blocking part of the process's start. `format` makes a new directory.
  Result<void> start(bool format);
  /// Makes the node reachable for other nodes at `host`.
  void connect_peers(sluice::sim::SimNetwork& network, const std::string& host);
  /// Whether the node has learnt that it was removed from its cluster.
  bool dismissed() const { return dismissed_; }
  /// Whether every group has its leader. The process waits for this before it listens.
  bool ready() const;
  /// The error with which the process would have exited. The node may still run for a moment, as threads do.
  const std::optional<Error>& fatal() const { return fatal_; }
  /// Drains requests first, then storage, as the process does when it is asked to stop.
  void drain();
  bool drained() const { return shards_drained_ == shards_.size(); }
  /// `ends` is called before the shards are destroyed. A client's subscription must not outlive them.
  void before_end(UniqueFunction<void()> ends) { before_end_.push_back(std::move(ends)); }

  /// The owner of all events and connections of this life.
  OwnerId owner() const { return owner_; }
  ShardUnit& unit(std::uint32_t shard) { return *shards_[shard]->unit; }
  std::uint32_t shard_count() const { return static_cast<std::uint32_t>(shards_.size()); }
  ShardServices& api(std::uint32_t shard) { return shards_[shard]->unit->services(); }
  Shard& shard(std::uint32_t nth) { return shards_[nth]->unit->shard(); }
  /// The replica of a group, on its own shard.
  Replica& replica(RaftGroupId group) { return *find_replica(group); }
  /// nullptr: the node has none.
  Replica* find_replica(RaftGroupId group) { return shard(group.value % shard_count()).replica(group); }
  std::vector<Replica*> replicas();
  /// Whether the node's own rows give it a replica of the group.
  bool should_have(RaftGroupId group);
  /// Sets the wall clocks of all shards.
  void set_wall_skew(Millis skew) {
    for (auto& shard : shards_) shard->clock.set_wall_skew(skew);
  }
  /// The start offset of a partition. A partition that is gone has no records, so its start is after all offsets.
  std::int64_t start_now(const PartitionId& id);

  /// What the nodes' steady clocks show when the scheduler begins.
  static constexpr Nanos kSteadyStart = std::chrono::seconds(100);

 private:
  struct ShardThread {
    ShardThread(SimScheduler& scheduler, OwnerId owner, SimStore& store, std::uint64_t seed)
        : clock(scheduler, owner, {.steady_start = kSteadyStart}),
          random(seed),
          disk_random(seed + 1),
          disk(store, clock, disk_random) {}
    SimClock clock;
    SeededRandom random, disk_random;
    SimDisk disk;
    std::vector<std::unique_ptr<SimMailbox>> outgoing;
    std::unique_ptr<ShardUnit> unit;
    std::unique_ptr<Listener> peer_listener;
    bool turn_due = false;
  };
  void wake(ShardThread& shard);

  SimScheduler& scheduler_;
  const OwnerId owner_;
  SeededRandom random_;
  std::vector<std::unique_ptr<ShardThread>> shards_;
  std::vector<UniqueFunction<void()>> before_end_;
  std::optional<Error> fatal_;
  bool dismissed_ = false;
  std::size_t requests_drained_ = 0, shards_drained_ = 0;
};

}  // namespace sluice::broker::sim
