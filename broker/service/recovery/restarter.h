// The controller's side of the restart of closed groups. It asks all members again and again, and takes the next step
// when each has followed the rows. It chooses the sources, runs the passes of the mending, and opens all groups in one write.
//
// Invariants: only the operator takes a source away, because after a mere timeout its node could return as a second only
// voter. All decisions are in the rows, so a new controller goes on.
// Owner: RecoveryService, for one term. Thread safety: the first shard's thread.
#pragma once

#include "broker/service/recovery/member_poll.h"
#include "broker/service/recovery/mender.h"
#include "protocol/base/deadline.h"

namespace sluice::broker {

class Restarter {
 public:
  Restarter(ServiceContext& context, Term term) : context_(context), term_(term) { next_step_.set(Nanos(0)); }
  Term term() const { return term_; }

 private:
  void step();
  void end_restarts();
  void take(const MemberPoll& poll);
  /// These four return what the recovery waits for, or an empty text.
  std::string await_nodes(const MemberPoll& poll);
  std::string give_sources(const MemberPoll& poll);
  std::string await_sources(const MemberPoll& poll);
  std::string mend(const MemberPoll& poll);
  void change(RaftGroupId group, const GroupRow& row);
  void write();

  ServiceContext& context_;
  const Term term_;
  pb::RecoveryQuestion question_;
  std::map<RaftGroupId, GroupRow> closed_;  ///< as they were at the question
  pb::RecoveryRow recovery_;                ///< with the next, the draft of this step
  std::vector<TableWrite> writes_;
  std::vector<std::string> results_;  ///< that the row may lack
  SteadyTime tells_from_{0};
  unsigned told_ = 0;
  Deadline next_step_{context_.clock, [this] { step(); }};
  Lifetime life_;
};

}  // namespace sluice::broker
