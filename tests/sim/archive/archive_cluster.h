// A simulated cluster with an archive of tiny objects and short hours, and with its operator's commands.
// ArchiveWorld and RecoveryWorld derive from it. Owner: a test. Thread safety: one thread.
#pragma once

#include "broker/app/archive/restore.h"
#include "tests/sim/archive/sim_objects.h"
#include "tests/sim/archive/true_history.h"
#include "tests/sim/nodes/scale_cluster.h"

namespace sluice::broker::sim {

class ArchiveCluster : public ScaleCluster {
 public:
  ~ArchiveCluster() override { machines_.clear(); }
  std::string summary() const;

 protected:
  ArchiveCluster(std::uint64_t seed, ArchiveOptions::Without without);
  /// Starts dead machines again, unless they are lost.
  void after_step() override;

  /// Without `shards`, the seed chooses them for each node.
  void found_with(std::size_t nodes, std::optional<std::uint32_t> shards = {});
  ArchiveStatus archive_status() const;
  /// Returns where the lowest round that can fulfil the wish is kept.
  std::shared_ptr<const std::uint64_t> ask_for_point();
  /// `sluice archive now`. Returns the point's id.
  std::string make_point();
  /// All listed points, but for those that were broken on purpose.
  std::vector<ChosenPoint> points();
  /// Checks that each point has all its objects, and that each exact one is of one instant.
  void check_points();
  /// `sluiced recover --archive`. The power fails during some attempts. `filled` is called before the Recovery.
  void restore(SimStore& store, const RestoreOrder& order, const std::function<void()>& filled = {});
  /// Restores a point beside the cluster, and compares its records with the history.
  void drill(const ChosenPoint& point);
  /// Replaces all machines with new ones, and starts the first `nodes` of them from a point.
  void lose_all_and_restore(const std::string& point, std::uint32_t nodes);

  SimObjects objects_{scheduler_, seed_};
  TrueHistory history_;
  ArchiveOptions archive_;
  std::set<const Machine*> kept_off_;
  std::set<std::string> broken_objects_;

 private:
  bool is_broken(archive::Site& site, const ChosenPoint& point);
  bool had_wrong_clock() const;

  WallTime clocks_agreed_at_{0};  ///< the history orders entries by their times
};

}  // namespace sluice::broker::sim
