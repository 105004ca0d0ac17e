// All that a program needs to make and take calls: its files, and by its mode the xDS server and Envoy.
//
// Invariants: a new bundle is in place before a certificate that needs it. The file `callers` never names a user who has
// lost the right. Owner: the agent, on the main thread.
#pragma once

#include <set>

#include "client/agent/mesh/envoy_process.h"
#include "client/agent/mesh/mesh_plan.h"
#include "client/agent/mesh/probes.h"
#include "client/agent/xds/xds_server.h"

namespace sluice::agent {

class DataPlane {
 public:
  DataPlane(const Notes& notes, const MeshPlan& plan, Client client, Identity identity, MeshDirectory& directory);

  /// Starts, renews and repairs the parts. Returns whether the identity's files have changed.
  bool step();
  Steady::time_point due_at() const;
  /// Why the start has failed, or an empty text.
  std::string start_failure() const;
  /// Whether the program can make calls.
  bool is_ready() const { return !envoy_ || envoy_->is_ready(); }
  bool was_ready() const { return was_ready_; }
  std::string crash_loop() const { return envoy_ ? envoy_->crash_loop() : ""; }
  /// Whether Envoy or a gRPC program has taken its configuration.
  bool is_followed() const { return xds_ && xds_->accepted(); }
  /// Why the instance must get no calls, or an empty text.
  std::string problem() const;
  /// Opens or closes Envoy's port for callers. They try another instance after a refused connection, but not after a 503.
  void admit(bool admits);
  /// Call it after each step() until it is true. It begins anew then.
  bool has_finished(Calls calls);
  /// Lets calls reach the program again after has_finished().
  void forward_again();
  void stop_counting() { idle_.reset(); }

 private:
  Result<bool> keep_identity();
  Result<void> keep_callers(bool& has_changed);
  Result<void> keep_xds();
  void take_upkeep(std::string failure);

  const Notes& notes_;
  const MeshPlan& plan_;
  Client client_;
  Identity identity_;
  MeshDirectory& directory_;
  const xds::Options options_;
  std::vector<MeshDirectory::File> bootstrap_;
  const std::shared_ptr<std::atomic<bool>> is_due_ = std::make_shared<std::atomic<bool>>(true);
  std::string failure_;
  std::set<std::string> written_callers_;
  Steady::time_point keep_at_, remind_at_, touch_at_ = Steady::time_point::max();
  bool admits_ = false, was_ready_ = false, lacks_callers_ = false;
  std::unique_ptr<xds::XdsServer> xds_;
  std::optional<EnvoyProcess> envoy_;
  RepeatedProbe idle_{std::chrono::milliseconds(50), std::chrono::seconds(2)};
  int idle_findings_ = 0;
};

}  // namespace sluice::agent
