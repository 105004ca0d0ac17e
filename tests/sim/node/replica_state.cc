#include "tests/sim/node/replica_state.h"

#include <fmt/format.h>

#include <map>

#include "broker/core/tables/tables.h"
#include "broker/group/queue_machine.h"

namespace sluice::broker::sim {
namespace {

std::map<std::string, std::string> state_of(const Replica& replica) {
  std::map<std::string, std::string> state;
  state["time"] = std::to_string(replica.group_time_ms());
  state["controller"] = std::to_string(replica.controller_term().value);
  for (const auto& [id, partition] : replica.partitions()) {
    state["partition " + id.text()] = partition->state.encode();
    if (!partition->latest) continue;
    partition->latest->for_each("", "", [&](std::string_view key, const LatestRecord& record) {
      state[fmt::format("latest record {}", key)] = record.value;
      return true;
    });
    for (const auto& [key, rows] : partition->latest->pending())
      for (const PendingRows::Row& row : rows)
        state["pending rows " + key] += fmt::format("{}={}{};", row.producer.value, row.value, row.headers);
  }
  for (const auto& [index, queue] : replica.queues().all())
    state[fmt::format("queue {} in {}", queue->name, queue->partition.text())] = encode_queue(*queue);
  for (const std::string_view name : {kClusterTable, kConfigTable, kDiscoveryTable, kAuthTable})
    if (const TableState* const table = replica.table(name))
      for (const auto& [key, row] : table->rows())
        state[fmt::format("row {} of {}", key, name)] = fmt::format("{}@{}", row.value, row.revision);
  return state;
}

}  // namespace

std::string difference_of(const Replica& one, const Replica& other) {
  const auto first = state_of(one), second = state_of(other);
  std::string differs;
  for (const auto& [what, state] : first)
    if (const auto at = second.find(what); at == second.end() || at->second != state) differs += " " + what + ",";
  for (const auto& [what, state] : second)
    if (!first.contains(what)) differs += " " + what + ",";
  return differs;
}

}  // namespace sluice::broker::sim
