// The flags of `sluice service run`. The functions check them, and make the agent's options and plans of them.
// If the flags are wrong, they report the reason and return nothing. Owner: the verb.
#pragma once

#include "client/agent/mesh/mesh_plan.h"
#include "client/agent/run_options.h"
#include "client/agent/supervisor/copy_plan.h"
#include "client/cli/services/service.h"

namespace sluice::cli {

struct RunFlags {
  std::string name, host, check, profile, on_change = "nothing";
  std::optional<std::string> port, cache_dir;
  double check_every_s = 5, drain_s = 1, splay_s = 0;
  std::optional<double> kill_after_s;
  bool logs = false, traces = false;
  InstanceFlags instance;
  std::vector<std::string> command, allowed_variables;
  // For copies:
  std::optional<std::string> instances, backlog, grace, scale_up_every, scale_down_every;
  std::optional<std::int64_t> per;
  // For the mesh:
  std::optional<std::string> mesh, mesh_port, mesh_metrics, mesh_dir;
  std::vector<std::string> upstreams;

  bool follows() const { return !same_word(on_change, "nothing"); }
  std::optional<agent::RunOptions> options(const Session& session) const;

 private:
  std::optional<RegisterOptions> registration(const Session& session) const;
  std::string chosen_cache_dir() const;
};

std::vector<Flag> mesh_flags(RunFlags& given);
std::optional<agent::MeshPlan> plan_mesh(const Session& session, const RunFlags& given,
                                         const RegisterOptions& instance);
/// Without --instances the plan has one copy.
std::optional<agent::CopyPlan> plan_copies(const Session& session, const RunFlags& given, const agent::MeshPlan& mesh,
                                           RegisterOptions first);

}  // namespace sluice::cli
