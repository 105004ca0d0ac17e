// Keeps an Envoy running. It starts again after a pause when it has ended or hangs.
//
// Invariants: Envoy has its own session, so Ctrl-C spares it. Its keeper ends it with this process (keeper.h).
// Owner: the agent, on the main thread.
#pragma once

#include "client/cli/base/session.h"
#include "client/cli/mesh/agent/mesh_directory.h"
#include "client/cli/mesh/agent/repeated_probe.h"
#include "client/cli/mesh/xds/xds_options.h"
#include "client/cli/run/restart_pauses.h"

namespace sluice::cli::agent {

/// Whether the PATH has a program `envoy`.
bool has_envoy();

class EnvoyProcess {
 public:
  EnvoyProcess(const Session& session, const MeshDirectory& directory, const std::vector<xds::Upstream>& upstreams)
      : session_(session), directory_(directory), upstreams_(upstreams) {}
  ~EnvoyProcess();

  /// The first step starts Envoy.
  void step();
  Steady::time_point due_at() const { return runs() ? answers_.due_at() : start_at_; }
  bool runs() const { return status_.fd() >= 0; }
  bool is_ready() const { return answers_.record().passes() && Steady::now() >= started_at_ + pauses_.trial(); }
  /// The way in which its last run has ended. Empty: none has.
  const std::string& ending() const { return ending_; }

 private:
  void start();
  /// Returns the words for its end, or an empty text if it still runs after `limit`.
  std::string await_end(std::chrono::milliseconds limit);
  void ended(std::string how);

  const Session& session_;
  const MeshDirectory& directory_;
  const std::vector<xds::Upstream>& upstreams_;
  pid_t keeper_ = 0;
  Descriptor status_;
  RepeatedProbe answers_{std::chrono::seconds(1), std::chrono::seconds(2)};
  RestartPauses pauses_;
  Steady::time_point start_at_, started_at_, answered_at_;
  std::string ending_;
  bool was_ready_ = false, is_killed_ = false;
};

}  // namespace sluice::cli::agent
