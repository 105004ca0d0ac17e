// Makes trouble for a cluster and its archive, drills some points, and then loses all disks. The clients live on, and must
// find everything in the restored cluster. Owner: a test. Thread safety: one thread.
#pragma once

#include "tests/sim/archive/archive_cluster.h"

namespace sluice::broker::sim {

class ArchiveWorld final : public ArchiveCluster {
 public:
  explicit ArchiveWorld(std::uint64_t seed, ArchiveOptions::Without without = {}) : ArchiveCluster(seed, without) {}
  std::string run();

 private:
  void act();
  /// Runs until some leader's mark is at this stage. nullptr: that has not happened.
  Machine* run_to_mark(RoundMark::Stage stage);
  void delete_topic_at_mark();
  void delay_releases();
  void lose_object();
  void damage_replica();
  void play_clone();
  void drill_some_point();
  void end_with_disaster();
};

}  // namespace sluice::broker::sim
