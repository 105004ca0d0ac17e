// Keeps the files of each telemetry partition within its share of the disk (broker/core/topics/telemetry_share.h). Retention
// alone looks too seldom for that. At the leader, a batch that does not fit waits for these steps:
//
//   earlier batches are applied -> spill -> the start moves -> checkpoint -> the old files are removed
//
// A follower applies such a batch when it has removed its own old files.
//
// Invariants: the batches of a partition keep their order. The leader holds back no batch of another partition. The timer runs only
// while a partition lacks room. Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>

#include "broker/group/appends.h"
#include "broker/group/spill.h"

namespace sluice::broker {

class ShareKeeper {
 public:
  ShareKeeper(GroupShared& group, Appends& appends, Spill& spill) : group_(group), appends_(appends), spill_(spill) {}

  /// Whether the leader has to pass the partition's batches to add().
  bool keeps(const PartitionId& id) const { return !kept_.empty() && kept_.contains(id); }
  void add(const Partition& partition, AppendRequest request);
  /// Whether this committed entry has to wait. A later turn asks again.
  bool delays(const SharedBytes& entry) { return !kept_.empty() && must_wait(entry); }
  /// The replica has applied all committed entries.
  void caught_up() { behind_since_.reset(); }

  /// The partition was made, loaded, altered or deleted.
  void changed(const PartitionId& id);
  void lead();
  /// Answers the batches that wait.
  void follow(const Error& why);

 private:
  struct Waiting {
    AppendRequest request;
    SteadyTime since;
  };
  struct Kept {
    std::deque<Waiting> waiting;                       ///< limited by the memory of requests, and in time
    std::size_t passed_bytes = 0, passed_batches = 0;  ///< not applied yet
    bool cutting = false, swept = false;
  };
  using KeptPtr = std::shared_ptr<Kept>;

  void pass_fitting(const Partition& partition, const KeptPtr& kept);
  void pass(AppendRequest request);
  void refuse_waiting(Kept& kept, const Error& why);
  void look_soon();
  bool make_room(Partition& partition, const KeptPtr& kept);
  bool removes_files(const Partition& partition);
  bool must_wait(const SharedBytes& entry);
  bool spills_before(const SharedBytes& entry);

  GroupShared& group_;
  Appends& appends_;
  Spill& spill_;
  std::map<PartitionId, KeptPtr> kept_;
  bool looks_soon_ = false;
  std::optional<SteadyTime> behind_since_;                 ///< of a follower that has waited for room
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
