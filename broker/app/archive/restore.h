// Fills an empty data directory from a point of the archive. A Recovery then makes a node of it.
//
// Invariants: prepare() changes nothing. From the first write until that Recovery has ended, the directory has the need
// "recovering", so no broker serves it. A group's checkpoint is its last file, so a second attempt keeps finished groups.
// Thread safety: one thread. All calls block.
#pragma once

#include "broker/app/archive/points.h"
#include "broker/app/recover/recovery.h"
#include "broker/archive/group_fill.h"

namespace sluice::broker {

struct RestoreOrder {
  ChosenPoint point;
  bool only_verifies = false;
  bool is_drill = false;
  std::set<std::string> topics = {};  ///< of a drill; empty: all
  std::uint32_t nodes = 1;            ///< with more, this directory gets only group 0
  std::set<RaftGroupId> lost = {};    ///< these may lack damaged objects
};

struct RestoreSeams {
  using Step = std::function<Result<void>(archive::Site&, std::size_t nth)>;

  archive::Site& site;
  /// Makes so many steps, perhaps side by side. It ends at the first error.
  std::function<Result<void>(std::size_t count, const Step&)> for_each;
  /// Is called inside the steps.
  std::function<void(std::uint64_t done_bytes, std::uint64_t total_bytes)> progress;
  std::function<Result<void>(const pb::ArchiveManifest&)> write_keys;
};

class Restore {
 public:
  /// `settings.shards` must not be 0.
  Restore(Settings settings, RestoreOrder order, RestoreSeams seams)
      : settings_(std::move(settings)), order_(std::move(order)), seams_(std::move(seams)) {}

  /// Reads the parts, and checks the directory and its room. Errors say what to do.
  Result<void> prepare();
  /// Returns the sentences that the operator reads before the question.
  std::vector<std::string> plan(WallTime now) const;
  /// Returns a sentence for each loss that was accepted. Errors: corrupt (it names the topics and offsets), those of the store
  /// and the disk.
  Result<std::vector<std::string>> run();

  /// These two are for the Recovery.
  const NodeIdentity& identity() const { return identity_; }
  RecoverySources sources() const;

 private:
  archive::GroupFolder folder_of(RaftGroupId group) const { return {order_.point.name.series, group}; }
  const pb::PartSummary& part_of(RaftGroupId group) const;
  std::string directory_of(RaftGroupId group) const;
  bool leaves_out(const TopicInfo& topic) const;
  Result<void> read_topics();
  Result<void> identify();
  Result<void> open_groups();
  Result<void> check_room() const;
  Result<void> make_directories();
  Result<void> finish_group(RaftGroupId group, archive::GroupFill& fill);
  Result<void> check_losses() const;

  const Settings settings_;
  const RestoreOrder order_;
  const RestoreSeams seams_;
  ClusterView view_;
  NodeIdentity identity_;
  std::map<RaftGroupId, std::shared_ptr<archive::GroupFill>> fills_;  ///< of the unfinished groups
  std::map<RaftGroupId, std::vector<std::string>> losses_;
};

}  // namespace sluice::broker
