#include "broker/service/recovery/member_poll.h"

#include "broker/core/cluster/leaps.h"
#include "broker/service/cluster/node_questions.h"
#include "broker/service/gather.h"

namespace sluice::broker {
namespace {

/// A leader epoch is its partition's base plus the term. So the lowest base decides how far the term has to leap.
Term term_of_restart(const ServiceContext& context, RaftGroupId group, std::uint64_t highest) {
  std::optional<std::int32_t> base;
  for (const auto& [name, topic] : context.view.topics())
    for (const auto* const partitions : {&topic.partitions, &topic.growing})
      for (const PartitionPlacement& placed : *partitions)
        if (placed.group == group) base = std::min(base.value_or(INT32_MAX), placed.epoch_base.value);
  Leaps leaps(context.cluster_time(), std::chrono::seconds(10));
  return Term(highest + leaps.from(highest + static_cast<std::uint64_t>(base.value_or(0))));
}

/// The node with the newest replica; none: the group has no replica.
NodeId newest_holder(const MemberPoll& poll, RaftGroupId group) {
  const auto newest = std::ranges::max_element(poll.groups.at(group), {}, [](const auto& one) {
    return std::tuple(one.second.has_replica(), one.second.last_term(), one.second.last_index());
  });
  return newest->second.has_replica() ? newest->first : NodeId();
}

void choose_copy(const ServiceContext& context, const MemberPoll& poll, PlannedRestart& planned) {
  using enum GroupRestart::From;
  GroupRestart& restart = planned.restart;
  const pb::PartSummary archived = part_of(restart);
  std::pair newest(archived.term(), archived.index());
  if (context.options.archive.without == ArchiveOptions::Without::newest_source) newest = {};
  std::uint64_t highest =
      std::max({archived.term(), restart.term.value, context.view.leadership(planned.group).term.value});
  restart.from = restart.part.empty() ? nothing : part;
  planned.last_ms = archived.time_ms();
  for (const auto& [node, state] : poll.groups.at(planned.group)) {
    highest = std::max({highest, state.term(), state.last_term()});
    if (!state.has_replica() || std::pair(state.last_term(), state.last_index()) < newest) continue;
    newest = {state.last_term(), state.last_index()};
    restart.from = replica;
    restart.source = node;
    planned.last_ms = state.last_ms();
  }
  restart.term = term_of_restart(context, planned.group, highest);
}

}  // namespace

pb::RecoveryRow recovery_row(const ServiceContext& context) {
  pb::RecoveryRow row;
  return row.ParseFromString(context.view.recovery_row()) ? row : pb::RecoveryRow();
}

pb::PartSummary part_of(const GroupRestart& restart) {
  pb::PartSummary part;
  return part.ParseFromString(restart.part) ? part : pb::PartSummary();
}

bool MemberPoll::is_led(RaftGroupId group) const {
  return std::ranges::any_of(groups.at(group), [](const auto& one) { return one.second.leads(); });
}

void poll_members(ServiceContext& context, const pb::RecoveryQuestion& question, const std::set<NodeId>& lost,
                  UniqueFunction<void(MemberPoll)> done) {
  struct Told {
    pb::RecoveryAnswer answer = {};
    std::optional<Error> error = {};
  };
  std::vector<NodeId> nodes;
  for (const auto& [id, row] : context.view.node_rows())
    if (id != context.options.node && row.state != NodeState::removed && !row.joining() && !lost.contains(id))
      nodes.push_back(id);
  nodes.push_back(context.options.node);
  auto sum_up = [&context, nodes, done = std::move(done)](std::vector<Told> all) mutable {
    MemberPoll poll;
    for (std::size_t nth = 0; const NodeId node : nodes) {
      const pb::RecoveryAnswer& answer = poll.nodes[node] = std::move(all[nth++].answer);
      for (const auto& state : answer.groups()) poll.groups[RaftGroupId(state.group())][node] = state;
      if (!std::ranges::all_of(context.view.group_rows(),
                               [&](const auto& row) { return poll.groups[row.first].contains(node); }))
        poll.silent.push_back(node);
    }
    done(std::move(poll));
  };
  const auto gather = Gather<Told>::begin(context.clock, nodes.size(), std::chrono::seconds(5), std::move(sum_up));
  pb::Question outer;
  outer.set_recovery(question.SerializeAsString());
  for (std::size_t nth = 0; nth < nodes.size(); ++nth)
    ask_whole_node(context, nodes[nth], outer, [gather, nth](std::string_view bytes) {
      Told told;
      if (!told.answer.ParseFromString(bytes)) told.answer.Clear();
      gather->take(nth, std::move(told));
    });
}

std::vector<PlannedRestart> choose_sources(const ServiceContext& context, const MemberPoll& poll,
                                           std::vector<PlannedRestart> groups) {
  struct Room {
    std::uint64_t free_bytes = 0, given_bytes = 0;
  };
  std::map<NodeId, Room> rooms;
  for (const auto& [node, answer] : poll.nodes)
    if (const auto row = context.view.node_rows().find(node); row != context.view.node_rows().end() &&
                                                              row->second.state == NodeState::member &&
                                                              context.view.faults(node).can_write())
      rooms[node].free_bytes = answer.free_bytes() / 10 * 9;
  for (const auto& [group, row] : context.view.group_rows())
    if (row.is_closed() && row.restart->from == GroupRestart::From::part && rooms.contains(row.restart->source))
      if (const auto& state = poll.groups.at(group).at(row.restart->source); !state.leads())
        rooms[row.restart->source].given_bytes +=
            std::max(part_of(*row.restart).size_bytes(), state.done_bytes()) - state.done_bytes();

  std::ranges::sort(groups, {},
                    [](const PlannedRestart& one) { return std::pair(~part_of(one.restart).size_bytes(), one.group); });
  for (PlannedRestart& planned : groups) {
    choose_copy(context, poll, planned);
    if (planned.restart.source != NodeId()) continue;
    const std::uint64_t bytes = part_of(planned.restart).size_bytes() + 1;
    const auto fullness = [bytes](const auto& room) {
      return static_cast<double>(room.second.given_bytes + bytes) / static_cast<double>(room.second.free_bytes + 1);
    };
    // That node can still use its replica if the part turns out to be damaged.
    auto best = rooms.find(newest_holder(poll, planned.group));
    if (best == rooms.end() || fullness(*best) > 1) best = std::ranges::min_element(rooms, {}, fullness);
    if (best == rooms.end() || fullness(*best) > 1) continue;
    planned.restart.source = best->first;
    best->second.given_bytes += bytes;
  }
  std::ranges::sort(groups, {}, &PlannedRestart::group);
  return groups;
}

}  // namespace sluice::broker
