// The ports of a program and of its Envoy.
//
// Callers learn of no new port while the broker is away. So the port that the agent chooses follows from the instance's
// name, and the cache remembers an exception. Owner: the agent.
#pragma once

#include "client/agent/mesh/mesh_plan.h"
#include "client/agent/process/descriptor.h"

namespace sluice::agent {

/// The address at which Envoy takes calls: --host if that is one of this machine, and otherwise all.
std::string listen_host(const MeshPlan& plan);
/// An address at which others can reach Envoy's program directly, or an empty text. Ask only while the program listens.
std::string exposed_address(const MeshPlan& plan);

class MeshPorts {
 public:
  /// Checks that the ports of the flags are free, and completes `plan.mesh_port`. `memory` is the path of a file, or empty.
  Result<void> claim(MeshPlan& plan, const std::string& memory);

 private:
  /// Returns an errno, or 0. Envoy listens only while its program does, so a name in the kernel keeps other agents away.
  int reserve(const std::string& host, int port);
  Result<int> choose(const MeshPlan& plan, const std::string& memory);

  Descriptor reservation_;
};

}  // namespace sluice::agent
