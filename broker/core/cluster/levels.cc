#include "broker/core/cluster/levels.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::broker {

Result<void> check_level(std::uint32_t cluster, std::uint32_t own) {
  if (cluster > own)
    return fail(Errc::unsupported,
                fmt::format("the cluster has finished its upgrade to level {}, and this sluiced knows "
                            "only level {}; install the release of the other nodes",
                            cluster, own));
  return {};
}

CommonLevel common_level(const std::map<NodeId, NodeInfo>& rows) {
  CommonLevel common;
  for (const auto& [id, row] : rows) {
    if (row.state == NodeState::removed) continue;
    if (common.of == NodeId() || row.level < common.level) common = {row.level, id};
    if (row.level == common.level) common.due_ms = std::max(common.due_ms, row.level_due_ms);
  }
  return common;
}

Result<std::uint32_t> finished_level(const std::map<NodeId, NodeInfo>& rows) {
  const CommonLevel common = common_level(rows);
  for (const auto& [id, row] : rows)
    if (row.state != NodeState::removed && row.level > common.level)
      return fail(Errc::invalid_argument, fmt::format("node {} runs an older release than node {}; upgrade it first",
                                                      common.of.value, id.value));
  return common.level;
}

}  // namespace sluice::broker
