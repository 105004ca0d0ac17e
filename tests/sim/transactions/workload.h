// All clients of transactions and compacted topics, for a simulated node or cluster. They outlive the nodes. history.h has
// the rules that they check. In the end no transaction may be open, and each replica must have the true log's values.
//
// A world calls tune() and begin(), and makes its trouble. Then it calls wind_down(), and check_everything() as often as
// it likes. After each of these two it runs until waits_for() is empty.
// Owner: NodeWorld or NodesWorld. One thread.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "tests/sim/transactions/readers.h"
#include "tests/sim/transactions/scene.h"
#include "tests/sim/transactions/writers.h"

namespace sluice::broker::sim::txn {

class Workload {
 public:
  /// A client usually pauses for up to `pace` between two steps.
  Workload(SimScheduler& scheduler, ServingNodes nodes, std::uint64_t seed, Nanos pace);

  /// Makes the limits of compaction tiny and its times short, and lets epochs begin near their end.
  void tune(Settings& settings, Nanos clocks_agree_for);
  void begin();
  bool has_begun() const { return !writers_.empty(); }
  void wind_down() { scene_.winding_down = true; }
  /// Reads all replicas, positions and coordinators, and then judges the history. The replicas must have caught up.
  void check_everything();
  /// Names a request or a transaction that has not ended; empty: there is none.
  std::string waits_for() const;

  /// See commit_steps.h.
  NodeLife* run_into_commit();
  Wire& wire() { return scene_.wire; }
  Eraser& eraser() { return eraser_; }
  View& view_of_table() { return views_.front(); }

  const std::string& violation() const { return scene_.history.violation(); }
  void count(std::string_view event) { ++scene_.counts[event]; }
  Counts counts() const;

 private:
  void create_topic(PartitionNumber partition);
  void shrink_segments(PartitionNumber partition, const Step& then);
  void find_coordinators();
  void start_clients();
  void look_around();
  void cut_window();
  void watch_nodes();
  void check_id(const std::string& id);

  SimScheduler& scheduler_;
  Scene scene_;
  const Millis keeps_tombstones_;
  std::deque<TransactionalWriter> writers_;
  std::deque<Appender> appenders_;
  std::deque<View> views_;
  Eraser eraser_{scene_};
  std::map<std::pair<OwnerId, std::uint32_t>, ShardCounters> shards_;  ///< of each life
  std::size_t audits_ = 0, unchecked_ids_ = 0;
};

/// For a summary: `3 aborts, 5 commits`.
std::string text_of(const Counts& counts);

}  // namespace sluice::broker::sim::txn
