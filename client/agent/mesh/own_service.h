// Follows the agent's own service, and stores the policy `on` when all its instances are in the mesh.
//
// Invariant: the write is conditional, and only replaces a field that nobody has set. Owner: the agent, on the main thread.
#pragma once

#include <atomic>

#include "client/agent/mesh/local_socket.h"
#include "client/agent/mesh/mesh_plan.h"

namespace sluice::agent {

class OwnService {
 public:
  OwnService(const Notes& notes, const MeshPlan& plan, const Client& client);

  /// Takes the changes. `key` is that of the agent's instance.
  void step(const std::string& key);
  /// Call it while the instance works. Returns false while the instance should wait for the write, for 2 s at most.
  bool settle_policy();
  /// Call it while the instance is up. It says once what callers without TLS mean for the instance.
  void warn_of_plaintext();
  /// Why the calls of such callers fail; empty: they don't.
  const std::string& unreachable() const { return unreachable_; }
  /// The host that callers use. It is empty until the registry has the instance.
  const std::string& host() const { return host_; }
  Steady::time_point due_at() const;

 private:
  void take_answer();

  const Notes& notes_;
  const MeshPlan& plan_;
  const Client client_;
  const Service service_;
  const std::shared_ptr<std::atomic<bool>> has_changed_ = std::make_shared<std::atomic<bool>>(true);
  std::string key_, host_, unreachable_;
  std::optional<PolicyWrite> wanted_;
  std::optional<Pending<std::uint64_t>> writing_;
  std::optional<Steady::time_point> wait_until_;
  Steady::time_point write_at_;
  std::chrono::seconds settle_pause_{1};
  bool is_listed_ = false, is_off_ = false, is_plaintext_ = false, has_warned_ = false, has_complained_ = false;
};

}  // namespace sluice::agent
