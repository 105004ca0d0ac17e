// Makes and deletes the replicas of one shard, so that they follow the rows of their groups.
//
// A report of a leader may be old. So the node asks the leader whenever its replica, the row and the report disagree.
//
//   named by the row   listed by the leader   has a replica
//   yes                no                     no              it makes an empty replica
//   yes                no                     yes             the leader adds it
//   either             yes                    no              the replica is lost, and the leader removes the node
//   no                 yes                    yes             the leader removes the node
//   no                 no                     yes             it deletes the replica
//
// Invariants: a group has one question or change under way at most. A missing row deletes nothing. A group enters
// `node.json` after its directory is made, and leaves it before that is renamed.
// Owner: Members. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>

#include "broker/service/cluster/members.h"

namespace sluice::broker {

class OwnReplicas {
 public:
  /// `seams` must outlive this object.
  OwnReplicas(ServiceContext& context, MemberSeams& seams);

  /// Call this several times a second, between the shard's turns.
  void look();
  /// Whether a question or a change is under way.
  bool is_busy(RaftGroupId group) { return groups_[group].busy; }
  /// Begins to put away a replica that the restart of its group has replaced.
  void set_aside(RaftGroupId group) { remove(group, mark_of(group), std::nullopt); }

 private:
  /// An answer counts only while this is as it was at the question. Otherwise a leader may rely on the replica.
  struct ReplicaMark {
    bool exists = false;
    Term term;
    LogIndex last_index = {}, configuration = {};
    friend bool operator==(const ReplicaMark&, const ReplicaMark&) = default;
  };
  struct Watched {
    bool busy = false;
    bool stored = false;  ///< in `node.json`
    SteadyTime again_at{0};
    // A change of these ends the wait.
    std::uint64_t row_revision = 0;
    GroupLeadership leadership;
    bool listed = false;
  };
  ReplicaMark mark_of(RaftGroupId group) const;
  void look_at(RaftGroupId group);
  void ask(RaftGroupId group);
  void take_answer(RaftGroupId group, const ReplicaMark& asked, const pb::Answer& answer);
  template <class Make>
  void make(RaftGroupId group, const Make& on_disk);
  void store(RaftGroupId group);
  void remove(RaftGroupId group, const ReplicaMark& asked, std::optional<LogIndex> left_at);
  /// Marks the group as busy until the returned callback runs.
  template <class Then>
  auto resume(RaftGroupId group, Then then);

  ServiceContext& context_;
  MemberSeams& seams_;
  std::map<RaftGroupId, Watched> groups_;
  SteadyTime makes_from_{0};
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
