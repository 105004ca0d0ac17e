#include "broker/service/cluster/known_leader.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {
namespace {

/// An only voter needs no votes, so an old copy of it can claim any term. But it lacks the later configurations.
bool is_of_old_copy(const LedGroup& led, LogIndex configuration) {
  return led.replicas.voters.size() == 1 && led.configuration != LogIndex() && led.configuration < configuration;
}

}  // namespace

void KnownLeader::claim(NodeId node, LedGroup led) {
  if (led.term < believed_.term && is_of_old_copy(believed_, led.configuration)) term_ = led.term;
  configuration_ = std::max(configuration_, led.configuration);
  claims_.insert_or_assign(node, std::move(led));
}

void KnownLeader::withdraw(NodeId node) {
  const auto claim = claims_.extract(node);
  if (claim && claim.mapped().term >= term_) withdrawn_ = {node, claim.mapped().term, false};
}

void KnownLeader::forget_before(Term term) {
  if (believed_.term >= term) return;
  believed_ = {};
  configuration_ = {};
  std::erase_if(claims_, [term](const auto& claim) { return claim.second.term < term; });
}

bool KnownLeader::counts(NodeId node, const LedGroup& led, NodeId self, const OwnReplica& own) const {
  if (own.leadership.leader == node && own.leadership.term == led.term) return true;
  // Every node has the controller's group, and all groups of a node that tells no configurations.
  if (node == self || led.group == kControllerGroup || led.configuration == LogIndex()) return false;
  if (is_of_old_copy(led, std::max(configuration_, own.configuration))) return false;
  // A voter misses a silent leader sooner than the links do.
  const bool would_follow = own.configuration != LogIndex() && own.leadership.term >= led.term &&
                            std::ranges::binary_search(led.replicas.voters, self) &&
                            std::ranges::binary_search(led.replicas.in_sync, self);
  return !would_follow;
}

GroupLeadership KnownLeader::decide(NodeId self, const OwnReplica& own, const std::set<NodeId>& down) {
  GroupLeadership best{NodeId(), term_, false};
  if (own.leadership.leader != NodeId() && own.leadership.term >= term_ && own.leadership != withdrawn_)
    best = own.leadership;
  for (const auto& [node, led] : claims_) {
    if (led.term < best.term || !counts(node, led, self, own)) continue;
    best = {node, led.term, true};
    believed_ = led;
  }
  term_ = best.term;
  return down.contains(best.leader) ? GroupLeadership{NodeId(), term_, false} : best;
}

}  // namespace sluice::broker
