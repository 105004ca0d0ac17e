#include "broker/service/cluster/elections.h"

#include <algorithm>
#include <utility>

#include "broker/service/cluster/peers.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

/// A gap between two looks is up to 100 ms longer than its pause.
constexpr Millis kShortestLoggedGap{300};

}  // namespace

void Elections::changed(RaftGroupId group, const GroupLeadership& before, const GroupLeadership& own) {
  const NodeId self = context_.options.node;
  const Replica* const replica = context_.shard->replica(group);
  if ((before.leader == self) == (own.leader == self) || replica == nullptr || replica->stopped() || context_.draining)
    return;
  const RaftGroup& raft = replica->log().raft();
  if (raft.only_voter_since() || (raft.is_term_planned() && (own.leader == self || own.term > before.term))) return;
  if (own.leader == self) {
    ++context_.stats.elections;
    return log_info("group {}: this node has won the election of term {}", group.value, own.term.value);
  }
  log_info("group {}: this node has lost its majority in term {}, and does not lead any more", group.value,
           before.term.value);
  deposed_at_ = lost_[group] = context_.clock.steady();
}

void Elections::look() {
  const SteadyTime now = context_.clock.steady();
  const auto gap = std::chrono::duration_cast<Millis>(now - std::exchange(looked_at_, now).value_or(now));
  if (gap >= kShortestLoggedGap) {
    ++context_.stats.pauses;
    log_info("shard {} stood still for up to {} ms", context_.id.value, gap.count());
    note_stall(gap);
  }
  for (auto at = lost_.begin(); at != lost_.end();) {
    const Replica* const replica = context_.shard->replica(at->first);
    // One stall costs a shard all its groups, and counts once.
    const bool is_new = replica != nullptr && at->second - timeout_ > stall_ended_;
    const bool lasts = is_new && replica->log().leader() == NodeId();
    if (is_new && !lasts) note_stall(timeout_ + std::chrono::duration_cast<Millis>(now - at->second));
    at = lasts ? std::next(at) : lost_.erase(at);
  }
  apply_timeout();
}

void Elections::note_stall(Millis length) {
  stall_ended_ = context_.clock.steady();
  stalls_.add(length, stall_ended_);
}

void Elections::add_faults(NodeFaults& faults) const {
  const SteadyTime now = context_.clock.steady();
  faults.election_timeout = stalls_.needed_timeout(now);
  faults.causes_elections =
      faults.election_timeout > Millis(0) && deposed_at_ && now - *deposed_at_ < Stalls::kRememberedFor;
}

void Elections::apply_timeout() {
  const ClusterView& view = context_.view;
  const Millis usual = context_.options.election_timeout;
  Millis wanted = usual;
  NodeId cause;
  for (const auto& [node, row] : view.nodes()) {
    if (view.faults(node).election_timeout <= wanted) continue;
    wanted = std::min(view.faults(node).election_timeout, stalls_.longest_timeout());
    cause = node;
  }
  if (context_.id == kFirstShard && timeout_ == usual && wanted != usual)
    log_warn("node {} often stands still or loses its majority, so the election timeout grows to {} ms", cause.value,
             wanted.count());
  if (context_.id == kFirstShard && timeout_ != usual && wanted == usual)
    log_info("the election timeout is {} ms again", usual.count());
  timeout_ = wanted;
  context_.stats.election_timeout_ms = static_cast<std::uint64_t>(wanted.count());
  context_.nodes->tolerate_pauses(wanted);
  // A leader whose connection has ended is not merely paused.
  for (const auto& replica : context_.shard->replicas())
    replica->set_leader_timeout(view.is_down(replica->log().leader()) ? usual : wanted);
}

}  // namespace sluice::broker
