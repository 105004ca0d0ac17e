// One life of a node on a disk that can lose power. The units of all shards run on one real loop in one thread, over
// real disk engines. Compared with Node of broker/app, only the threads and the sockets are missing.
//
// To end a life, call PowerLossMedium::lose_power() first and destroy the node afterwards. In this order no pending
// operation can still take effect. Owner: a test. Thread safety: one thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/app/shard_unit.h"
#include "broker/shard/thread_mailbox.h"
#include "protocol/transport/net/event_loop.h"
#include "tests/sim/disk/power_loss_disk.h"

namespace sluice::broker {

/// `name` is "uring" or "threads". Errors: unsupported, if the system refuses the engine.
Result<std::unique_ptr<storage::Disk>> make_engine(std::string_view name);

class OneThreadNode {
 public:
  OneThreadNode(sim::PowerLossMedium& medium, std::string_view engine, Settings settings, std::uint64_t seed);
  ~OneThreadNode();

  /// The step after which the making of a new directory stops.
  enum class Format : std::uint8_t { identity, shards, whole };
  /// Does the blocking part of the process's start, before the loops run: makes a new directory up to the step `until`,
  /// and recovers. Only tests that lose power during the making stop before `whole`.
  Result<void> start(std::uint32_t shards_of_new, Format until = Format::whole);
  /// Runs one turn of every shard. If there was nothing to do, sleeps until the disk has completed something.
  void turn();
  /// Takes turns until `ready`. Returns false if the node gave up or the maximum number of turns was not enough.
  template <class Ready>
  bool turn_until(Ready ready) {
    for (std::uint64_t turns = 0; turns < kMostTurns && !fatal_; ++turns) {
      if (ready()) return true;
      turn();
    }
    return false;
  }
  bool ready() const;
  /// Drains requests first, then storage, as the process does when it is asked to stop.
  void drain();
  bool drained() const { return shards_drained_ == shards_.size(); }
  /// The error with which the process would have exited.
  const std::optional<Error>& fatal() const { return fatal_; }

  std::uint32_t shard_count() const { return static_cast<std::uint32_t>(shards_.size()); }
  ShardServices& api(std::uint32_t shard) { return shards_[shard]->unit->services(); }
  ShardUnit& unit(std::uint32_t shard) { return *shards_[shard]->unit; }
  Shard& shard(std::uint32_t nth) { return shards_[nth]->unit->shard(); }
  Replica& replica(RaftGroupId group) { return *shard(group.value % shard_count()).replica(group); }
  WallTime wall() const { return loop_.wall(); }

 private:
  static constexpr std::uint64_t kMostTurns = 50'000'000;
  struct ShardParts {
    explicit ShardParts(std::uint64_t seed) : random(seed) {}
    SeededRandom random;
    std::unique_ptr<sim::PowerLossDisk> disk;
    std::vector<std::unique_ptr<ThreadMailbox>> outgoing;  ///< by receiver
    std::vector<ThreadMailbox*> incoming;                  ///< by sender
    std::unique_ptr<ShardUnit> unit;
  };
  std::unique_ptr<sim::PowerLossDisk> new_disk();
  void make_shards();

  sim::PowerLossMedium& medium_;
  const std::string engine_;
  const Settings settings_;
  SeededRandom random_;
  EventLoop loop_{{.spin = Nanos(0)}};
  NodeIdentity identity_;
  std::vector<std::unique_ptr<ShardParts>> shards_;
  std::optional<Error> fatal_;
  std::size_t requests_drained_ = 0, shards_drained_ = 0;
};

}  // namespace sluice::broker
