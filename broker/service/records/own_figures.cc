#include "broker/service/records/own_figures.h"

#include <algorithm>
#include <map>

#include "broker/core/cluster/levels.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

enum class FigureFitness : std::uint8_t { unfit, outdated, current };

FigureFitness judge_own_replica(const ServiceContext& context, const Replica* replica, bool only_led) {
  if (replica != nullptr && replica->ready()) return FigureFitness::current;
  if (replica == nullptr || only_led || !has_own_figures(context, *replica)) return FigureFitness::unfit;
  const NodeId self = context.options.node;
  const GroupReplicas told = context.view.replicas(replica->group(), self);
  if (!replica->recovering() && told.all.size() > 1 && std::ranges::binary_search(told.in_sync, self))
    return FigureFitness::current;
  const GroupLeadership led = context.view.leadership(replica->group());
  const bool leader_answers = context.view.level() >= kLevelOfGroupRows && led.ready && led.leader != self;
  return leader_answers ? FigureFitness::unfit : FigureFitness::outdated;
}

Offset transaction_start_of(const PartitionState& state, ProducerId producer) {
  std::vector<PartitionProducer> next;
  ProducerId from = producer;
  state.describe_producers(from, 1, next);
  return next.empty() || next.front().id != producer ? Offset(-1) : next.front().transaction_start;
}

LogFigures figures_in_replica(Shard& shard, Replica& replica, const WantedLog& log, const LogFigureOptions& options) {
  const Partition* partition = options.also_unserved ? replica.find(log.id) : nullptr;
  if (partition == nullptr || partition->memory) {
    const auto served = replicated_partition(shard, log.group, log.id);
    if (!served) return {served.error()};
    partition = *served;
  }
  const PartitionState& state = partition->state;
  return {.error = std::nullopt,
          .start = state.start_offset(),
          .end = state.end_offset(),
          .stable = state.last_stable_offset(),
          .committed_end = state.committed_end(),
          .bytes = replica.size_bytes(*partition),
          .appended_bytes = partition->appended_bytes,
          .newest_ms = options.with_newest ? partition->newest_ms() : -1,
          .oldest = state.oldest_transaction(),
          .transaction_start = log.producer.value < 0 ? Offset(-1) : transaction_start_of(state, log.producer),
          .term = replica.leadership().term,
          .has_gaps = partition->has_gaps(),
          .aborted_before_start = state.aborted_before_start(),
          .start_moved_ms = partition->start_moved_ms};
}

}  // namespace

bool has_own_figures(const ServiceContext& context, const Replica& replica) {
  if (context.nodes == nullptr || replica.ready()) return true;
  if (replica.checkpoint_index() == LogIndex() || replica.held() || replica.stopped()) return false;
  const NodeId self = context.options.node;
  const RaftGroupId group = replica.group();
  const GroupRow* const row = context.view.group_row(group);
  if (row == nullptr || group == kControllerGroup) return true;
  // A replica never learns from its own log that it has left.
  if (!context.view.leadership(group).ready) return row->names(self);
  return std::ranges::binary_search(context.view.replicas(group, self).all, self);
}

std::vector<LogFigures> read_own_figures(const ServiceContext& context, std::span<const WantedLog> logs,
                                         const LogFigureOptions& options, bool only_led) {
  std::map<RaftGroupId, FigureFitness> verdicts;
  std::vector<LogFigures> all;
  all.reserve(logs.size());
  for (const WantedLog& log : logs) {
    Replica* const replica = context.shard->replica(log.group);
    const auto [verdict, is_new] = verdicts.try_emplace(log.group);
    if (is_new) verdict->second = judge_own_replica(context, replica, only_led);
    if (replica == nullptr || verdict->second == FigureFitness::unfit) {
      all.push_back({not_served(log.group)});
      continue;
    }
    all.push_back(figures_in_replica(*context.shard, *replica, log, options));
    all.back().outdated = verdict->second == FigureFitness::outdated;
  }
  return all;
}

}  // namespace sluice::broker
