// Programs that add settings, instances and locks at any node, and read them as Consul's API does without `?stale`.
// Each write adds a key, and no key goes. So the reads of a table are linearizable if each has all keys that were
// acknowledged or read before it began, and if one of any two reads contains the other.
// Owner: World. It outlives the nodes. Thread safety: one thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "tests/sim/nodes/fleet.h"

namespace sluice::broker::sim {

class TableUsers {
 public:
  explicit TableUsers(Fleet& world) : world_(world) {}

  void step();
  void write();
  /// The node may be paused. Its platform thread then wakes before its shards.
  void read_at(Machine& machine);
  std::uint64_t reads() const { return reads_; }

 private:
  using Keys = std::set<std::string>;
  void judge(Machine& machine, std::string_view table, const Keys& known_before);

  Fleet& world_;
  std::map<std::string_view, Keys> known_, largest_read_;  ///< by table
  std::uint64_t writes_ = 0, reads_ = 0;
};

}  // namespace sluice::broker::sim
