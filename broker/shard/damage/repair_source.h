// Answers the questions of other replicas' repairs, one after the other. A damaged replica sends all that it still has.
//
// Invariants: it says that it lacks offsets only if it can't get them from its Raft log any more. Each question gets an
// answer. Owner: Healer. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <optional>

#include "broker/shard/damage/damage_site.h"
#include "storage/log/repair/salvage.h"

namespace sluice::broker {

class RepairSource {
 public:
  explicit RepairSource(DamageSite& site) : site_(site) {}

  /// `done` may be called inside the call. Errors: as answer_copy_question(), and as Salvage::step().
  void answer(const CopyQuestion& question, CopyAnswered done);
  bool has_work() const { return !asked_.empty(); }
  /// Only if has_work().
  storage::Progress step();
  /// Once a second: closes the files of the last answer.
  void look();
  /// The replica is destroyed.
  void forget(RaftGroupId group);

 private:
  struct Asked {
    CopyQuestion question;
    PartitionId partition;
    CopyAnswered done;
    SteadyTime since;
  };
  storage::Progress read(Replica& replica, Partition& partition);
  storage::Progress end(Result<CopyAnswer> answer);

  DamageSite& site_;
  std::deque<Asked> asked_;
  storage::Salvage salvage_;
  PartitionId salvaged_;
  Offset purged_below_;  ///< when the read began
  bool reads_ = false, was_asked_ = false;
};

}  // namespace sluice::broker
