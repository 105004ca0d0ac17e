// Decides whether one run of a program may get calls, and tells people why not.
//
//   with Envoy:  the program listens -> its check passes -> Envoy opens the port -> the port speaks the mesh's TLS
//   otherwise:                                                                      the port speaks the mesh's TLS
//
// Owner: the agent, on the main thread.
#pragma once

#include "client/agent/mesh/data_plane.h"

namespace sluice::agent {

class InstanceHealth {
 public:
  InstanceHealth(const Notes& notes, const MeshPlan& plan, Identity identity, DataPlane& plane);

  /// Returns whether the instance may get calls. `host` is its address in the registry, if that is known.
  bool step(const std::string& host);
  Steady::time_point due_at() const { return std::min({listens_.due_at(), check_.due_at(), tls_.due_at()}); }
  /// The obstacle that people were last told of. Empty: there is none.
  const std::string& told() const { return told_; }

 private:
  /// These return the obstacle, which is an empty text before the first finding.
  std::optional<std::string> step_program();
  std::optional<std::string> step_tls(const std::string& host);
  void tell(const std::optional<std::string>& obstacle);

  const Notes& notes_;
  const MeshPlan& plan_;
  const Identity identity_;
  DataPlane& plane_;
  RepeatedProbe listens_, check_, tls_;
  CertificateLag lag_;
  Steady::time_point quiet_until_;
  std::string told_, probed_host_;
  bool has_warned_ = false, has_followed_ = false;
};

}  // namespace sluice::agent
