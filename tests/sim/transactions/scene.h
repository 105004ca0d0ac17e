// All clients of the workload share the topics, the wire and the history. Owner: Workload.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/coordinator_topics.h"
#include "tests/sim/transactions/history.h"
#include "tests/sim/transactions/wire.h"

namespace sluice::broker::sim::txn {

/// The ledger keeps all records. The table is compacted. The window is compacted, too, and its start moves.
inline constexpr PartitionNumber kLedger = 0, kTable = 1, kWindow = 2;
inline constexpr std::array<Address, 3> kAddresses{{{"ledger", {}}, {"table", {}}, {"window", {}}}};
/// Each id has a consumer group of the same name, for its positions.
inline constexpr std::array<const char*, 3> kIds{"steady", "contested", "moody"};
inline constexpr Millis kTimeLimit{400};  ///< of a request

inline Address coordinator_of(std::string_view id) { return {kTransactionsTopic, coordinator_partition(id)}; }
inline Address positions_of(std::string_view id) { return {kGroupsTopic, coordinator_partition(id)}; }

/// How often each kind of event has happened.
using Counts = std::map<std::string_view, std::uint64_t>;
using Step = std::function<void()>;

/// A commit whose first request is about to leave.
struct Commit {
  Author author;
  std::vector<Address> partitions;
};

struct Scene {
  Scene(SimScheduler& scheduler, ServingNodes nodes, std::uint64_t seed, Nanos longest_pause)
      : random(seed), wire(scheduler, random, std::move(nodes)), pace(longest_pause) {}

  /// Runs a client's next step after a pause, unless the workload winds down.
  void later(Step step, int times_slower = 1) {
    wire.within(pace * times_slower, [this, step = std::move(step)] {
      if (!winding_down) step();
    });
  }
  /// Returns a callback for a call that must succeed.
  template <class Value, class Then>
  Reply<Value> expect(Then then) {
    return [this, then = std::move(then)](Result<Value> result) {
      if (!result) return unexpected(result.error());
      result.map(then);
    };
  }
  void unexpected(const Error& error) {
    history.violate("wrong answer: " + std::string(errc_name(error.code)) + ": " + error.message);
  }
  /// A few keys are in use at a time. So most keys keep their last value or tombstone for good.
  Change any_change() {
    const Key oldest = changes++ / 16;
    if (random.one_in(8)) return {random.below(oldest + 1), true};
    return {oldest + random.below(5), random.one_in(6)};
  }

  SeededRandom random;
  Wire wire;
  History history;
  Counts counts;
  const Nanos pace;
  std::function<void(Commit)> on_commit;
  std::uint64_t changes = 0, producers = 0;
  bool winding_down = false;
};

}  // namespace sluice::broker::sim::txn
