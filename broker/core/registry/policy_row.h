// The row `policy/SERVICE` of `_discovery` says how agents and gateways call a service. Plain values.
//
//   {"mesh":"on","deadline_ms":2000,"retry":true}     each member may be absent
//
// Invariant: only `off` replaces `on`, so no removal or older copy of a row ends the encryption.
#pragma once

#include <cstdint>
#include <string>

#include "protocol/platform/mesh_choice.h"

namespace sluice::broker {

struct PolicyRow {
  MeshSwitch mesh = MeshSwitch::unset;
  std::uint32_t deadline_ms = 0;  ///< 0: calls have none
  bool retry = false;
};

/// A service that has instances, and concerns the mesh.
struct MeshedService {
  std::string name;  ///< in lower case
  MeshSwitch mesh = MeshSwitch::unset;
  MeshCensus census = {};
};

}  // namespace sluice::broker
