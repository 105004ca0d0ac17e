// All clients of transactions and compacted topics, for a simulated node or cluster. They outlive the nodes. history.h has
// the rules that they check. In the end no transaction may be open, and each replica must have the true log's values.
// Owner: NodeWorld or NodesWorld. One thread.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "tests/sim/stage/shared_workload.h"
#include "tests/sim/transactions/readers.h"
#include "tests/sim/transactions/scene.h"
#include "tests/sim/transactions/writers.h"

namespace sluice::broker::sim::txn {

class Workload final : public SharedWorkload {
 public:
  /// A client usually pauses for up to `pace` between two steps.
  Workload(SimScheduler& scheduler, ServingNodes nodes, std::uint64_t seed, Nanos pace);

  Stage& stage() override { return scene_; }
  /// It also lets epochs begin near their end.
  void tune(Settings& settings, Nanos clocks_agree_for) override;
  void begin() override;
  bool has_begun() const override { return !writers_.empty(); }
  /// See commit_steps.h.
  NodeLife* run_to_weak_moment() override;
  /// It also reads the positions and the coordinators.
  void check_everything() override;
  std::string waits_for() const override;

  Eraser& eraser() { return eraser_; }
  View& view_of_table() { return views_.front(); }

 private:
  void create_topic(PartitionNumber partition);
  void find_coordinators();
  void start_clients();
  void look_around();
  void cut_window();
  void check_id(const std::string& id);

  SimScheduler& scheduler_;
  Scene scene_;
  const Millis keeps_tombstones_;
  std::deque<TransactionalWriter> writers_;
  std::deque<Appender> appenders_;
  std::deque<View> views_;
  Eraser eraser_{scene_};
  std::size_t audits_ = 0, unchecked_ids_ = 0;
};

}  // namespace sluice::broker::sim::txn
