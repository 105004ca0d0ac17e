// One numbered copy of the program of `service run`, with its keeper, registration, ingress and log.
// A copy in the foreground retires when its program ends by itself. That of a sidecar has no program.
//
//   idle --hire()--> waiting --start()--> running --> draining --SIGTERM--> stopping --+--> idle, if it is retired
//                       ^                    +---- it ends by itself -----> clearing --+
//                       +--------------------------------------------------------------+
//
// Invariants: no copy in the background waits for the broker. The next run begins only when all processes of the last one are gone.
// Owner: the supervisor, on the main thread. It closes the client before it destroys a copy.
#pragma once

#include "client/agent/ingress.h"
#include "client/agent/process/crash_loop.h"
#include "client/agent/process/restart_pauses.h"
#include "client/agent/supervisor/copy_room.h"
#include "client/agent/supervisor/program_telemetry.h"

namespace sluice::agent {

/// All copies share these objects, which outlive them.
struct CopyContext {
  const Notes& notes;
  const RunOptions& given;
  const CopyPlan& plan;
  const CopyRoom& room;
  const Client& client;
};

class ProgramCopy {
 public:
  using Time = std::chrono::steady_clock::time_point;

  ProgramCopy(const CopyContext& context, int number, Ingress& ingress)
      : context_(context), number_(number), ingress_(ingress) {}

  /// The copy shall run from now on. It must be idle.
  void hire();
  /// Waits for the registration of a hired copy.
  Result<void> register_now();
  /// Errors: those of cannot_run().
  Result<void> open_log();
  /// The copy stops in order, and becomes idle.
  void retire(Time now);
  /// The running copy stops in order, and starts again without a pause.
  void restart(Time now);
  /// The copy has no instance until it is hired again.
  void deregister();
  /// Ends the drain of a retired copy without a SIGTERM, because the program gets another signal.
  void skip_drain(Time now);
  /// Sends SIGKILL to all processes of a copy that stops.
  void kill_now();
  void send(int signal) const;

  bool is_due(Time now) const { return phase_ == Phase::waiting && now >= next_at_ && ingress_.is_open(); }
  /// The time of the next step that must be punctual.
  Time due_at(Time now) const;
  /// Errors: those of cannot_run(). The copy is then due again after a pause.
  Result<void> start(const std::map<std::string, std::string>& variables, Time now);
  /// Does what is due. Returns the error of a failed registration, unless it is the same as the last one.
  Result<void> step(Time now);
  /// Call it after each SIGCHLD.
  void look_for_end(Time now);
  void keeper_ended(int status, Time now);
  void flush_log(std::chrono::milliseconds limit);

  int number() const { return number_; }
  Ingress& ingress() const { return ingress_; }
  /// Of the last run, as waitpid() has it. Nothing: it has not ended.
  std::optional<int> status() const { return status_; }
  pid_t keeper() const { return keeper_; }
  bool is_hired() const { return is_hired_; }
  bool is_idle() const { return phase_ == Phase::idle; }
  bool is_running() const { return phase_ == Phase::running; }
  bool is_registered() const { return registration_ && registration_->is_settled(); }
  bool is_asking() const { return registration_ && registration_->is_asking(); }
  /// Whether it has run for a second, and is up.
  bool has_come_up(Time now) const;

 private:
  /// While it is `clearing`, the program has ended, and its keeper ends the processes that it has left behind.
  enum class Phase : std::uint8_t { idle, waiting, running, draining, stopping, clearing };

  Result<void> launch(const std::map<std::string, std::string>& variables);
  void step_phase(Time now);
  void stop_program(Time now);
  void report();
  void crashed(Time now, bool has_succeeded, const std::string& how);
  void program_ended(int status, Time now);
  void become_idle();

  const CopyContext& context_;
  const int number_;
  Ingress& ingress_;
  Phase phase_ = Phase::idle;
  bool is_hired_ = false, is_up_ = false;
  Time started_at_;
  Time next_at_;  ///< of the phase's next action: the start, up(), SIGTERM or SIGKILL
  RestartPauses pauses_;
  CrashLoop crashes_;
  std::optional<int> status_;
  pid_t keeper_ = 0;
  Descriptor status_pipe_;
  std::optional<KeptRegistration> registration_;  ///< from the first hire() on
  std::optional<ErrorCode> refusal_;
  std::optional<ProgramTelemetry>
      telemetry_;  ///< an idle copy keeps it, because its lines may still wait for the broker
};

}  // namespace sluice::agent
