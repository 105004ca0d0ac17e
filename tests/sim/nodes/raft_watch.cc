#include "tests/sim/nodes/raft_watch.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/record_batch.h"

namespace sluice::broker::sim {
namespace {

/// A replay has only the headers of batches that were written directly. So only the headers count.
std::size_t digest_of(const SharedBytes& entry) {
  EntryReader reader = EntryReader::open(entry).value();
  auto digest = static_cast<std::size_t>(reader.time_ms());
  const auto add = [&](const PartitionId& partition, const BatchHeader& batch) {
    digest += std::hash<std::string>()(fmt::format("{} {} {} {} {}", partition.index.value, batch.base_offset.value,
                                                   batch.size_bytes, batch.producer_id.value, batch.base_sequence));
  };
  while (!reader.done()) {
    const auto command = reader.next().value();
    if (const auto* const append = std::get_if<AppendCommand>(&command))
      add(append->partition, parse_batch_header(append->batch).value());
    else if (const auto* const run = std::get_if<AppendRunCommand>(&command))
      for (const BatchHeader& batch : run->batches) add(run->partition, batch);
    else
      return std::hash<std::string_view>()(as_text(entry));
  }
  return digest;
}

}  // namespace

void RaftWatch::applied(NodeId node, const Replica& replica, const SharedBytes& entry) {
  look_at(node, replica);
  const std::pair own(replica.log().applied_term(), digest_of(entry));
  if (groups_[replica.group()].entries.try_emplace(replica.applied_index(), own).first->second != own)
    violate_(fmt::format("split group {}: node {} applies another entry {}", replica.group().value, node.value,
                         replica.applied_index().value));
}

void RaftWatch::look_at(NodeLife& node) {
  const NodeId self = node.api(0).self();
  const auto expect_rise = [&](std::string_view what, RaftGroupId group, Term& was, Term is) {
    if (is < was)
      violate_(fmt::format("the {} of group {} goes back from {} to {} at node {}", what, group.value, was.value,
                           is.value, self.value));
    was = is;
  };
  for (const Replica* const replica : node.replicas()) {
    look_at(self, *replica);
    // A closed replica may drop a term that the journal has not taken, because it has sent nothing in that term.
    const RaftGroupId group = replica->group();
    const Term stored = node.shard(group.value % node.shard_count()).stored_term(group);
    expect_rise("term", group, groups_[group].lives[node.owner()].term, std::min(stored, replica->log().term()));
  }
  for (const auto& [group, leadership] : node.api(0).cluster().groups())
    if (leadership.ready) expect_rise("epoch", group, groups_[group].lives[node.owner()].epoch, leadership.term);
}

void RaftWatch::look_at(NodeId node, const Replica& replica) {
  const GroupLog& log = replica.log();
  if (!log.leads()) return;
  Group& group = groups_[replica.group()];
  Reign& reign = group.reigns[log.term()];
  reign.applied = std::max(reign.applied, log.applied_index());
  if (replica.ready()) follow_members(replica, group, reign);
  const NodeId known = std::exchange(reign.leader, node);
  if (known == node) return;
  if (known != NodeId())
    return violate_(fmt::format("split group {}: nodes {} and {} lead term {}", replica.group().value, known.value,
                                node.value, log.term().value));
  ++events_["leaders"];
  for (const auto& [term, earlier] : group.reigns)
    if (term < log.term() && earlier.applied > log.last_index())
      return violate_(fmt::format("split group {}: node {} leads term {} without entry {}", replica.group().value,
                                  node.value, log.term().value, earlier.applied.value));
}

void RaftWatch::follow_members(const Replica& leader, Group& group, Reign& reign) {
  const GroupLog& log = leader.log();
  if (std::exchange(reign.configuration, log.configuration_index()) == log.configuration_index()) return;
  std::set<NodeId> gone = std::exchange(reign.members, {});
  for (const RaftServer& server : log.members()) {
    reign.members.insert(server.id);
    gone.erase(server.id);
    events_["servers that returned"] += group.former.erase(server.id);
    if (reign.left.contains(server.id))
      violate_(fmt::format("node {} leaves group {} and returns in term {}", server.id.value, leader.group().value,
                           log.term().value));
  }
  events_["servers that left"] += gone.size();
  group.former.insert(gone.begin(), gone.end());
  reign.left.merge(gone);
}

}  // namespace sluice::broker::sim
