// The agent of `sluice service run --mesh`: the control plane of one copy of a program.
//
// Invariants: Envoy is ready before the program starts, and stays until the supervisor ends. Only the agent lets the
// instance be up. Owner: Membership, on the main thread.
#pragma once

#include "client/agent/ingress.h"
#include "client/agent/mesh/instance_health.h"
#include "client/agent/mesh/mesh_ports.h"
#include "client/agent/mesh/own_service.h"

namespace sluice::agent {

class Agent final : public Ingress {
 public:
  Agent(const Notes& notes, const RunOptions& given, MeshPlan plan);

  /// Claims the directory and the ports. Returns kDone, or reports a problem and returns an exit status.
  int prepare();
  /// Call it before the first step.
  void join(Client client, Identity identity);
  std::string earlier_key() const { return directory_.earlier_key(); }
  /// The path of a file in the cache that is about this instance, or an empty text.
  std::string memory(std::string_view kind) const;

  void describe(RegisterOptions& instance) const override;
  bool is_open() const override { return plane_ && plane_->was_ready(); }
  std::optional<Failure> start_failure() const override;
  void add_variables(std::map<std::string, std::string>& variables) const override;

  void program_started() override;
  void step(KeptRegistration& registration) override;
  Steady::time_point due_at() const override;
  bool takes_calls() const override { return is_up_; }
  std::string obstacle() const override;
  std::string crash_loop() const override { return plane_ ? plane_->crash_loop() : ""; }
  /// A signal would end a program that is still starting.
  bool take_new_files() override { return health_ && was_up_ && std::exchange(owes_reload_, false); }

  void drain() override { health_.reset(); }
  bool has_released_program() override { return have_ended(Calls::inbound); }
  void close_port() override;
  bool has_finished() override;
  void stop() override;

 private:
  bool have_ended(Calls calls);
  bool open_directory();

  const Notes& notes_;
  const RunOptions& given_;
  MeshPlan plan_;
  MeshDirectory directory_;
  std::string directory_problem_;
  MeshPorts ports_;
  std::optional<Client> client_;
  Identity identity_;
  std::unique_ptr<DataPlane> plane_;  ///< from the first step on
  std::optional<OwnService> service_;
  std::optional<InstanceHealth> health_;
  std::optional<Steady::time_point> finish_by_;
  bool is_up_ = false, was_up_ = false, owes_reload_ = false, has_finished_ = false;
};

}  // namespace sluice::agent
