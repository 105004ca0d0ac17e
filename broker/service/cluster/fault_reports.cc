#include "broker/service/cluster/fault_reports.h"

#include <algorithm>
#include <vector>

#include "broker/core/cluster/cluster_health.h"
#include "broker/service/cluster/leaders.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

/// A leader that has just taken over from the only full node may not have heard its sound follower yet.
bool may_soon_have_room(const ServiceContext& context, const Replica& replica) {
  const std::vector<NodeId> voters = context.view.replicas(replica.group(), context.options.node).voters;
  const auto has_room = [&](NodeId node) {
    return !context.view.faults(node).disk_full && !context.view.is_down(node);
  };
  const bool is_new = !replica.ready() || context.clock.steady() - replica.log().led_since() < Millis(300);
  return is_new && 2 * std::ranges::count_if(voters, has_room) > std::ssize(voters);
}

VotersRoom room_of_voters(const ServiceContext& context, const Replica& replica) {
  if (lacks_space(context.view, replica.group(), context.options.node))
    return may_soon_have_room(context, replica) ? VotersRoom::unknown : VotersRoom::lacking;
  return context.view.leadership(replica.group()).ready ? VotersRoom::enough : VotersRoom::unknown;
}

void tell_replicas_of_room(const ServiceContext& context) {
  if (context.shard == nullptr) return;
  for (const auto& replica : context.shard->replicas()) replica->set_voters_room(room_of_voters(context, *replica));
}

}  // namespace

void FaultReports::look() {
  tell_replicas_of_room(context_);
  NodeFaults faults = context_.shard->look_for_faults();
  faults.unlinked = context_.nodes->unlinked();
  faults.cloned = context_.nodes->cloned();
  context_.service<Leaders>().elections().add_faults(faults);
  // A file system that hangs may block the first shard's thread. This shard must hand over anyway.
  if (faults.disk_slow && context_.id != ShardId(0)) {
    NodeFaults known = context_.view.faults(context_.options.node);
    known.disk_slow = true;
    context_.view.set_faults(context_.options.node, known);
  }
  if (faults == told_) return;
  if (faults.disk_slow && !told_.disk_slow) log_warn("shard {} has waited a second for its disk", context_.id.value);
  if (context_.id == ShardId(0) && faults.clock_ahead.count() != 0 && told_.clock_ahead.count() == 0)
    log_warn("this machine's clock differs by {} minutes from the cluster's; look at `timedatectl`",
             faults.clock_ahead.count());
  told_ = faults;
  context_.post_to<FaultReports>(ShardId(0),
                                 [shard = context_.id, faults](FaultReports& first) { first.take_own(shard, faults); });
}

void FaultReports::take_own(ShardId shard, const NodeFaults& faults) {
  of_shards_[shard] = faults;
  NodeFaults all;
  for (const auto& [id, some] : of_shards_) all.add(some);
  tell_views(context_.options.node, all);
}

void FaultReports::take_report(NodeId node, const NodeReport& report) {
  if (context_.id == ShardId(0) && report.shard == ShardId(0)) tell_views(node, report.faults);
}

void FaultReports::tell_views(NodeId node, const NodeFaults& faults) {
  if (faults == context_.view.faults(node)) return;
  const auto take = [node, faults](ServiceContext& there) {
    there.view.set_faults(node, faults);
    tell_replicas_of_room(there);
    if (node == there.options.node && there.nodes != nullptr) there.nodes->announce();
  };
  take(context_);
  for (std::uint32_t thread = 1; thread < context_.peers.size(); ++thread) context_.post(ShardId(thread), take);
}

}  // namespace sluice::broker
