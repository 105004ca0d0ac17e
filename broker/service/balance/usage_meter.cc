#include "broker/service/balance/usage_meter.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "broker/service/cluster/members.h"
#include "broker/service/cluster/peers.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

using FloatSeconds = std::chrono::duration<double>;
constexpr FloatSeconds kPresentLoadOver{3};
/// As long as a leader refuses to hand such a group back.
constexpr Nanos kMemoryCountsAsBusyFor = std::chrono::minutes(1);

/// An exponential average of bytes a second, after `bytes` more in the time `passed`.
double averaged_load(double before, std::uint64_t bytes, FloatSeconds passed, FloatSeconds over) {
  return before - std::expm1(-passed / over) * (static_cast<double>(bytes) / passed.count() - before);
}

std::uint32_t reported_ms(Nanos time) {
  return static_cast<std::uint32_t>(std::min<std::int64_t>(time / Millis(1), UINT32_MAX));
}

/// Finds the partition that has more than half of a sum.
struct MainPartition {
  std::uint64_t sum = 0, most = 0;
  PartitionId id;

  void add(const PartitionId& partition, std::uint64_t amount) {
    sum += amount;
    if (amount > most) std::tie(id, most) = std::pair(partition, amount);
  }
  std::string name(const ClusterView& view) const {
    const TopicInfo* const topic = most > sum / 2 ? view.find(id.topic) : nullptr;
    return topic == nullptr ? "" : fmt::format("partition {} of topic '{}'", id.index.value, topic->name);
  }
};

}  // namespace

pb::NodeUsage UsageMeter::measure() {
  count_loads();
  pb::NodeUsage usage;
  usage.set_load(static_cast<std::uint64_t>(present_load_));
  for (const auto& [id, metered] : groups_) {
    pb::NodeUsage::Group& group = *usage.add_groups();
    group.set_id(id.value);
    group.set_load(static_cast<std::uint64_t>(metered.load));
    group.set_keeps_leader(context_.clock.steady() < metered.keeps_leader_until);
    if (const Replica* const replica = context_.shard->replica(id)) describe(*replica, group);
  }
  if (context_.id == context_.shard_of(kControllerGroup)) describe_node(usage);
  return usage;
}

void UsageMeter::count_loads() {
  const SteadyTime now = context_.clock.steady();
  const Nanos passed = std::max(Nanos(1), now - std::exchange(counted_at_, now));
  // A replica that was opened again counts from 0.
  const auto rise = [](std::uint64_t& seen, std::uint64_t counter) {
    const std::uint64_t before = std::exchange(seen, counter);
    return counter < before ? counter : counter - before;
  };
  std::erase_if(groups_,
                [this](const auto& one) { return one.second.load < 1 && !context_.shard->replica(one.first); });
  for (const auto& replica : context_.shard->replicas()) groups_.try_emplace(replica->group());
  std::uint64_t all_bytes = 0;
  for (auto& [id, metered] : groups_) {
    const Replica* const replica = context_.shard->replica(id);
    const std::uint64_t bytes = rise(metered.load_bytes, replica != nullptr ? replica->load_bytes() : 0);
    metered.load = averaged_load(metered.load, bytes, passed, context_.options.balance.calm);
    all_bytes += bytes;
    if (rise(metered.memory_appends, replica != nullptr ? replica->memory_appends() : 0) > 0)
      metered.keeps_leader_until = now + kMemoryCountsAsBusyFor;
  }
  present_load_ = averaged_load(present_load_, all_bytes, passed, kPresentLoadOver);
}

void UsageMeter::describe(const Replica& replica, pb::NodeUsage::Group& group) const {
  MainPartition largest, busiest;
  for (const auto& [id, partition] : replica.partitions()) {
    if (partition->log) largest.add(id, partition->size_bytes());
    busiest.add(id, partition->appended_bytes);
  }
  group.set_bytes(largest.sum);
  group.set_applied(replica.applied_index().value);
  if (replica.ready()) {
    group.set_largest(largest.name(context_.view));
    group.set_busiest(busiest.name(context_.view));
  }
  if (const auto copy = context_.shard->copy_progress(replica.group())) {
    group.set_copied_bytes(copy->bytes);
    group.set_copy_steps(copy->steps + 1);
  }
}

void UsageMeter::describe_node(pb::NodeUsage& usage) const {
  if (const auto disk = context_.shard->disk_space()) {
    usage.set_disk_bytes(disk->total_bytes);
    usage.set_free_bytes(disk->free_bytes);
    usage.set_used_bytes(disk->total_bytes - std::min(disk->total_bytes, disk->free_bytes + disk->reserved_bytes));
  }
  usage.set_uptime_ms(reported_ms(context_.clock.steady() - started_at_));
  for (const auto& [id, row] : context_.view.nodes())
    if (context_.nodes != nullptr && context_.nodes->reachable(id, kControllerGroup)) usage.add_hears(id.value);
  for (const NodeId id : context_.view.down()) {
    const auto silence = context_.service<Members>().silences().of(id);
    if (!silence) continue;
    pb::NodeUsage::Silence& told = *usage.add_silences();
    told.set_node(id.value);
    told.set_watched_ms(reported_ms(silence->watched));
    if (silence->unheard) told.set_unheard_ms(reported_ms(*silence->unheard));
  }
}

}  // namespace sluice::broker
