// All clients of the workload share the topics, the wire and the history. Owner: Workload.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/topics/coordinator_topics.h"
#include "tests/sim/stage/stage.h"
#include "tests/sim/transactions/history.h"

namespace sluice::broker::sim::txn {

/// The ledger keeps all records. The table is compacted. The window is compacted, too, and its start moves.
inline constexpr PartitionNumber kLedger = 0, kTable = 1, kWindow = 2;
inline constexpr std::array<Address, 3> kAddresses{{{"ledger", {}}, {"table", {}}, {"window", {}}}};
/// Each id has a consumer group of the same name, for its positions.
inline constexpr std::array<const char*, 3> kIds{"steady", "contested", "moody"};

inline Address coordinator_of(std::string_view id) { return {kTransactionsTopic, coordinator_partition(id)}; }
inline Address positions_of(std::string_view id) { return {kGroupsTopic, coordinator_partition(id)}; }

/// A commit whose first request is about to leave.
struct Commit {
  Author author;
  std::vector<Address> partitions;
};

struct Scene final : Stage {
  using Stage::Stage;

  void violate(const std::string& what) override { history.violate(what); }
  const std::string& violation() const override { return history.violation(); }
  /// A few keys are in use at a time. So most keys keep their last value or tombstone for good.
  Change any_change() {
    const Key oldest = changes++ / 16;
    if (random.one_in(8)) return {random.below(oldest + 1), true};
    return {oldest + random.below(5), random.one_in(6)};
  }

  History history;
  std::function<void(Commit)> on_commit;
  std::uint64_t changes = 0, producers = 0;
};

}  // namespace sluice::broker::sim::txn
