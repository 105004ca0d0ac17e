// Recovery makes a single node of a stopped data directory: that of a cluster's survivor, or an old copy.
//
// It runs the shards without services or listeners. Each group gets this node as its only server, and commits its whole
// log. Clients outlive a disaster, so terms, epochs and revisions rise above all that the lost history may have used. A member
// becomes node 1 of a new cluster, so it can't disturb nodes that still live. It may take groups from the directories
// of other members (holdings.h), whose data stays as it is.
//
// Invariants: read() changes no data. A recovery can be repeated after a crash at any step. Until one has finished, a
// member's directory has the need "recovering", which every start refuses. Thread safety: one thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/app/directory/data_directory.h"
#include "broker/app/recover/holdings.h"
#include "broker/app/settings/settings.h"
#include "broker/core/cluster/leaps.h"
#include "broker/group/checkpoint_file.h"
#include "broker/service/recovery/mending.h"
#include "broker/shard/shard.h"

namespace sluice::broker {

struct RecoverySeams {
  storage::Disk& disk;
  Clock& clock;
  Random& random;
  std::function<Result<void>()> wait;  ///< lets the disk and the clock's timers go on; an error ends the recovery
};

struct ArchivedGroups {
  std::vector<WallTime> times;  ///< of each group's part
  /// Fills a directory, and returns the checkpoint that it still lacks.
  std::function<Result<Checkpoint>(RaftGroupId, const std::string& directory)> fetch;
};

/// Where the groups come from that a survivor lacks.
struct RecoverySources {
  std::vector<StoppedNode> others;                             ///< members of the same cluster
  std::set<RaftGroupId> lost;                                  ///< these begin empty if no directory has them
  std::function<Result<ArchivedGroups>()> find_archived = {};  ///< is called only if other groups are missing
  // The rest is of a restore.
  std::uint32_t nodes = 1;  ///< with more, the node becomes the first member of a cluster, and has only group 0
  std::map<RaftGroupId, GroupRestart> closed = {};  ///< the other groups of that cluster
  std::set<TopicId> emptied = {};                   ///< fillers stand for their records
};

class Recovery final : private ApplyObserver {
 public:
  Recovery(Settings settings, NodeIdentity found, RecoverySeams seams, RecoverySources sources = {});
  ~Recovery() override;
  Recovery(const Recovery&) = delete;
  Recovery& operator=(const Recovery&) = delete;

  /// Returns the time of the newest entry. Errors: those of a start; invalid_argument (a group is missing, or the clock is
  /// wrong).
  Result<WallTime> read();
  /// After read(): sentences about the groups that run() takes from others, or gives up.
  const std::vector<std::string>& notes() const { return choice_.notes; }
  /// Call it after read(). Returns a sentence for each thing that it has mended.
  Result<std::vector<std::string>> run();

 private:
  // ApplyObserver
  void partition_changed(const PartitionId&, bool) override {}
  void table_row_changed(const std::string&, const std::string&, const std::optional<std::string>&,
                         std::uint64_t) override {}
  void leadership_changed(RaftGroupId, const GroupLeadership&) override {}

  void add_shard(ShardOptions options, std::shared_ptr<ProducerBudget> producers);
  void open_shards(const StoppedNode& node);
  void close_shards();
  Result<void> turn_until(const std::function<bool()>& reached);
  Result<void> await_answers();
  void take_answer(const Result<void>& outcome);
  Replica& replica(RaftGroupId group) const { return *shards_[group.value % shards_.size()]->replica(group); }
  const Partition* find(const TopicInfo& topic, PartitionIndex index) const;
  Result<void> apply(RaftGroupId group, Mends mends);
  /// Repeats a rule on each group until it asks for nothing.
  Result<void> mend_all(const std::function<Mends(Replica&)>& rule);
  Result<void> submit(RaftGroupId group, Command command) { return apply(group, {{std::move(command)}}); }
  Result<void> write_rows(std::vector<TableWrite> writes);
  Result<void> mark();
  Result<void> lead_alone(const Shard::MoreTerms& more_terms);
  Result<void> drain();
  Result<void> mend_rows();
  Result<void> mend_groups();
  Result<void> close_other_groups();
  Result<void> finish_commits();
  Result<void> mend_topic(const TopicInfo& topic);
  Result<void> mend_queues();
  Result<void> detach_unknown_queues(RaftGroupId group);
  Result<void> mend_queue(QueueDefinition queue);
  Result<void> finish();
  // recovery_gathering.cc
  Result<void> gather();
  Result<void> prepare_copies(const StoppedNode& from, ShardId shard, std::vector<RaftGroupId> groups);
  Result<void> prepare_empty(RaftGroupId group);
  Result<void> write_gathered(Checkpoint checkpoint);
  Result<void> move_in(RaftGroupId group);
  Result<void> remove_leftovers();

  const Settings settings_;
  const NodeIdentity found_;
  const RecoverySeams seams_;
  const RecoverySources sources_;
  ReplicaChoice choice_;
  ArchivedGroups archived_;
  NodeIdentity single_;
  Leaps leaps_;
  SteadyTime read_at_{0};
  ClusterView view_;
  std::vector<std::string> mended_;
  std::size_t unanswered_ = 0;
  Result<void> outcome_;  ///< the first error of a shard or an answer
  std::vector<std::unique_ptr<Shard>> shards_;
};

}  // namespace sluice::broker
