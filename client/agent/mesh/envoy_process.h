// Keeps an Envoy running. It starts again after a pause when it has ended or hangs.
//
// Invariants: Envoy has its own session, so Ctrl-C spares it. Its keeper ends it with this process (keeper.h).
// Owner: the agent, on the main thread.
#pragma once

#include "client/agent/mesh/mesh_directory.h"
#include "client/agent/mesh/mesh_plan.h"
#include "client/agent/mesh/repeated_probe.h"
#include "client/agent/notes.h"
#include "client/agent/process/crash_loop.h"
#include "client/agent/process/restart_pauses.h"

namespace sluice::agent {

/// Whether the PATH has a program `envoy`.
bool has_envoy();

class EnvoyProcess {
 public:
  EnvoyProcess(const Notes& notes, const MeshDirectory& directory, const MeshPlan& plan)
      : notes_(notes), directory_(directory), plan_(plan) {}
  ~EnvoyProcess();

  /// The first step starts Envoy.
  void step();
  Steady::time_point due_at() const { return runs() ? answers_.due_at() : start_at_; }
  bool runs() const { return status_.fd() >= 0; }
  bool is_ready() const { return answers_.record().passes() && Steady::now() >= started_at_ + pauses_.trial(); }
  /// The way in which its last run has ended. Empty: none has.
  const std::string& ending() const { return ending_; }
  std::string crash_loop() const { return crashes_.report(); }

 private:
  void start();
  /// Returns the words for its end, or an empty text if it still runs after `limit`.
  std::string await_end(std::chrono::milliseconds limit);
  void ended(std::string how);

  const Notes& notes_;
  const MeshDirectory& directory_;
  const MeshPlan& plan_;
  pid_t keeper_ = 0;
  Descriptor status_;
  RepeatedProbe answers_{std::chrono::seconds(1), std::chrono::seconds(2)};
  RestartPauses pauses_;
  CrashLoop crashes_;
  Steady::time_point start_at_, started_at_, answered_at_;
  std::string ending_;
  bool was_ready_ = false, is_killed_ = false;
};

}  // namespace sluice::agent
