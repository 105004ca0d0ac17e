// The row `group/G` of `_cluster` says where the replicas of a Raft group should be. Only the controller writes it. The
// group's leader brings the Raft configuration to it (group_plan.h). Plain values; cluster_rows.cc encodes them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

inline constexpr std::string_view kGroupRowKeys = "group/";

/// Why a row's members have changed. The numbers are stored.
enum class MoveReason : std::uint8_t { none = 0, growth = 1, dead_node = 2, removal = 3, zone = 4, bytes = 5 };

/// A group that has lost its majority begins again on one node (docs/internals/recovery.md).
struct GroupRestart {
  enum class From : std::uint8_t { replica = 0, part = 1, nothing = 2 };  ///< the numbers are stored

  bool is_closed = true;  ///< the group has no leader for clients, coordinators and rounds
  NodeId source = {};     ///< 0: none is chosen yet, and the row's members mean nothing
  From from = From::replica;
  Term term = {};           ///< a replica whose log has this term is of the new group
  std::string series = {};  ///< with `part`, a PartSummary: the group in the archive
  std::string part = {};
  friend bool operator==(const GroupRestart&, const GroupRestart&) = default;
};

struct GroupRow {
  /// They ascend, and are not empty. Three or more of them all vote; of fewer, only one does. The row of the controller's
  /// group names only its voters, because all other nodes are its standbys.
  std::vector<NodeId> members;
  NodeId preferred;    ///< the member that leads while all are well
  bool first = false;  ///< the group is new, and its members found it. A change of members drops this
  // The last changes, so that a new controller can explain them and lets the group rest.
  MoveReason reason = MoveReason::none;
  NodeId from = {}, to = {};                    ///< 0 = none
  std::int64_t moved_ms = 0, preferred_ms = 0;  ///< wall times; 0 = never
  std::uint64_t revision = 0;                   ///< of the row; not encoded
  std::optional<GroupRestart> restart = {};     ///< it stays until the group has its voters again

  bool is_closed() const { return restart && restart->is_closed; }
  bool names(NodeId node) const { return std::ranges::binary_search(members, node); }
  friend bool operator==(const GroupRow&, const GroupRow&) = default;
};

std::string group_row_key(RaftGroupId group);
std::string encode_group_row(const GroupRow& row);
/// Errors: malformed.
Result<GroupRow> decode_group_row(std::string_view value);

}  // namespace sluice::broker
