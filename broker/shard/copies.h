// The copies of a shard's groups: those that its replicas take, and the answers to other nodes that take one. A move may
// take hours, so it has another copier than the voters that catch up.
// Owner: Shard, whose turn calls step(). Thread safety: the shard's thread.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <span>

#include "broker/shard/copier.h"
#include "broker/shard/copy_pace.h"
#include "broker/shard/shard_site.h"

namespace sluice::broker {

class CheckpointSchedule;
class Compactor;
class Healer;

class Copies {
 public:
  /// Gets each group whose copier has closed its replica. The shard has to open it again.
  using Closed = UniqueFunction<void(RaftGroupId, Copier::Outcome)>;

  Copies(const ShardSite& site, AskForCopy& ask, CheckpointSchedule& checkpoints, Compactor& compactor, Healer& healer,
         Closed closed)
      : site_(site),
        ask_(ask),
        checkpoints_(checkpoints),
        compactor_(compactor),
        healer_(healer),
        closed_(std::move(closed)) {}

  /// Takes the leaders' offers, and continues the copies. Returns whether it did something.
  bool step();
  /// nullopt: the replica is not being copied.
  std::optional<CopyProgress> progress(RaftGroupId group) const;
  std::span<const std::unique_ptr<Copier>> copiers() const { return copiers_; }
  /// See Shard::invite().
  void note_invitation(RaftGroupId group, LogIndex absent_at) { invited_at_[group] = absent_at; }
  /// The group has left this node.
  void forget(RaftGroupId group) { copies_again_at_.erase(group); }

  void answer(const CopyQuestion& question, CopyAnswered done);

 private:
  void begin_copy(Replica& replica);
  bool continue_copy(std::unique_ptr<Copier>& copier);

  const ShardSite site_;
  AskForCopy& ask_;
  CheckpointSchedule& checkpoints_;
  Compactor& compactor_;
  Healer& healer_;
  Closed closed_;
  CopyPace copy_pace_{site_.options.copy_bytes_per_s};  ///< of the copies that other nodes take
  std::array<std::unique_ptr<Copier>, 2> copiers_;      ///< for a voter that catches up, and for a move
  std::map<RaftGroupId, LogIndex> invited_at_;          ///< of empty replicas
  std::map<RaftGroupId, SteadyTime> copies_again_at_;   ///< of groups whose stuck copy has given way
};

}  // namespace sluice::broker
