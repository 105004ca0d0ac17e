// The agent of `sluice service run --mesh`: the control plane of one program. The verb calls it in this order:
//
//   prepare, identify, start, { program_started, step ..., drain, has_released_program ..., close_port }, finish, stop
//
// Invariants: Envoy is ready before the program starts, and ends after it. Only the agent lets the instance be up.
// Owner: the verb, on the main thread. Other threads end its wait for a signal when a step is due.
#pragma once

#include "client/agent/kept_registration.h"
#include "client/agent/mesh/instance_health.h"
#include "client/agent/mesh/mesh_ports.h"
#include "client/agent/mesh/own_service.h"
#include "client/agent/process/child_process.h"

namespace sluice::agent {

class Agent {
 public:
  Agent(const Notes& notes, const RunOptions& given, MeshPlan plan);

  /// These three return kDone, or report a problem and return an exit status. The first needs no broker, and gives
  /// `instance` its endpoint.
  int prepare(RegisterOptions& instance);
  int identify(const Client& client);
  /// Returns when the program may start. From then on, `child` takes the signals.
  int start(const Client& client, ChildProcess& child);

  bool only_calls() const { return plan_.port == 0; }
  /// False: the program only calls, and its user is known to lack the right for an instance.
  bool may_serve() const { return may_serve_; }
  /// The program's configuration. It is empty for a sidecar, and for a caller that may not serve.
  Result<Config> config(const Client& client);
  void add_variables(std::map<std::string, std::string>& variables) const;

  void program_started();
  /// Returns whether the program should read its files again.
  bool step(KeptRegistration& registration);
  /// The time until the next step.
  std::chrono::milliseconds patience() const;
  /// The instance stays drained until the next program_started().
  void drain() { health_.reset(); }
  /// Turns new calls away. Returns whether the calls under way have ended, or their time has.
  bool has_released_program() { return has_finished(Calls::inbound); }
  /// Turns new calls away, and ends that wait. Call it after each run.
  void close_port();
  /// Waits for Envoy's last calls, or for a signal to end.
  void finish(ChildProcess& child);
  /// Ends Envoy and the xDS server. Call it before the client closes.
  void stop();

 private:
  bool has_finished(Calls calls);
  void ask_for_right_to_serve(const Client& client);
  void take_right_to_serve(bool may_serve);
  int open_directory();
  /// The path of a file in the cache that is about this instance, or an empty text.
  std::string memory(std::string_view kind) const;

  const Notes& notes_;
  const RunOptions& given_;
  MeshPlan plan_;
  MeshDirectory directory_;
  MeshPorts ports_;
  Identity identity_;
  std::unique_ptr<DataPlane> plane_;
  std::optional<OwnService> service_;
  std::optional<InstanceHealth> health_;
  std::optional<Steady::time_point> finish_by_;
  bool may_serve_ = true, is_up_ = false, was_up_ = false, owes_reload_ = false;
};

}  // namespace sluice::agent
