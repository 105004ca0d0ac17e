// Makes the changes that plan_group() chooses, for the groups that this shard leads. A change that is refused is simply
// chosen again. It also answers the questions of OwnReplicas, from which it learns who has a replica.
// Owner: Members. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "broker/core/cluster/group_plan.h"
#include "broker/service/cluster/leaders.h"

namespace sluice::broker {

class Steering {
 public:
  Steering(ServiceContext& context, Leaders& leaders);
  ~Steering();
  Steering(const Steering&) = delete;
  Steering& operator=(const Steering&) = delete;

  /// Begins at most one change for each group.
  void step();
  /// No node gets a vote before this time.
  void promote_from(SteadyTime time) { promotes_from_ = time; }
  /// As Members::hand_back(), on the group's leader.
  Result<void> hand_back(RaftGroupId group);
  /// As Members::hand_over().
  void stop(UniqueFunction<void()> done);

 private:
  /// The content of a node's last question.
  struct Claim {
    bool has_replica = false;
    Term term;
    SteadyTime until{0};
  };
  /// The leader's knowledge in one term.
  struct Tenure {
    Term term;
    std::map<NodeId, SteadyTime> in_sync_since = {};
    std::map<NodeId, Claim> claims = {};
    std::set<NodeId> removed = {};
    bool awaits_rows = false, has_rows = false;  ///< those that earlier leaders may have acted on
  };
  struct Steered {
    Tenure tenure;
    std::uint64_t memory_appends = 0;
    SteadyTime keeps_leader_until{0};
  };
  Tenure& tenure_of(const Replica& replica);
  pb::Answer answer(const std::string& membership);
  void steer(Replica& replica);
  RaftGroupFacts facts_of(const Replica& replica);
  void add_claims(Tenure& tenure, RaftGroupFacts& facts) const;
  void add_all_nodes(RaftGroupFacts& facts) const;
  bool has_newest_rows(const Replica& replica);
  void make(Replica& replica, RaftGroupChange change);
  void continue_stop(std::set<RaftGroupId> led, SteadyTime until, UniqueFunction<void()> done);

  ServiceContext& context_;
  Leaders& leaders_;
  std::map<RaftGroupId, Steered> groups_;
  SteadyTime next_hand_back_{0}, promotes_from_{0};
  Clock::TimerId stop_timer_ = 0;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
