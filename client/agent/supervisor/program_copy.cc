#include "client/agent/supervisor/program_copy.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <system_error>

#include "client/agent/process/keeper.h"
#include "client/agent/process/kept_program.h"
#include "client/agent/supervisor/settings_watch.h"
#include "protocol/platform/agent_marks.h"

namespace sluice::agent {

void ProgramCopy::hire() {
  is_hired_ = true;
  phase_ = Phase::waiting;
  next_at_ = {};
  pauses_ = {};
  refusal_.reset();
  crashes_ = {};
  RegisterOptions instance = context_.plan.registration_of(number_);
  ingress_.describe(instance);
  registration_.emplace(context_.notes, context_.client, std::move(instance),
                        context_.plan.in_foreground ? "the program" : fmt::format("copy {}", number_));
}

Result<void> ProgramCopy::register_now() {
  return registration_->step(context_.given.timeout, KeptRegistration::Waits::yes);
}

void ProgramCopy::deregister() {
  if (registration_) registration_->forgo();
}

void ProgramCopy::retire(Time now) {
  is_hired_ = false;
  if (phase_ == Phase::running) restart(now);
  if (phase_ == Phase::waiting) become_idle();
}

void ProgramCopy::restart(Time now) {
  if (is_hired_) registration_->mark(kRestartsMeta, "the settings have changed");
  ingress_.drain();
  phase_ = Phase::draining;
  next_at_ = now + context_.given.drain();
  pauses_ = {};
  if (!context_.plan.in_foreground || keeper_ == 0) return registration_->drain().forget();
  // This program may get its signal at once, and callers must turn away first.
  (void)registration_->drain(std::clamp(context_.given.drain(), std::chrono::milliseconds(100), kLastWordsOfRun)).get();
}

void ProgramCopy::skip_drain(Time now) {
  if (phase_ != Phase::draining) return;
  ingress_.close_port();
  phase_ = Phase::stopping;
  next_at_ = Time::max();
  if (keeper_ == 0) keeper_ended(0, now);
}

void ProgramCopy::become_idle() {
  phase_ = Phase::idle;
  deregister();
}

void ProgramCopy::kill_now() {
  if (keeper_ == 0) return;
  kill_kept_processes(keeper_);
  ingress_.close_port();
  next_at_ = Time::max();
}

void ProgramCopy::send(int signal) const {
  if (keeper_ > 0) kill(keeper_, signal);
}

Result<void> ProgramCopy::start(const std::map<std::string, std::string>& variables, Time now) {
  status_.reset();
  ingress_.before_start();
  started_at_ = now;
  auto launched = context_.given.command.empty() ? Result<void>() : launch(variables);
  if (launched) {
    phase_ = Phase::running;
    is_up_ = false;
    ingress_.program_started();
    next_at_ = now + pauses_.trial();
  } else {
    if (telemetry_) telemetry_->program_failed(context_.given.start_problem(launched.error()));
    crashed(now, false, context_.given.start_problem(launched.error()));
    next_at_ = now + pauses_.pause();
  }
  return launched;
}

Result<void> ProgramCopy::open_log() {
  const RunOptions& given = context_.given;
  try {
    if (!telemetry_)
      telemetry_.emplace(context_.client, ProgramTelemetry::Options{
                                              given.logs, given.traces, given.name, given.instance.version,
                                              context_.plan.in_foreground ? registration_->id()
                                                                          : context_.plan.registration_of(number_).id});
    return telemetry_->start();
  } catch (const std::system_error& no_thread) {
    return cannot_run(no_thread.code().value());
  }
}

Result<void> ProgramCopy::launch(const std::map<std::string, std::string>& variables) {
  if (auto opened = open_log(); !opened) return opened;
  ChildProcess::Additions added = telemetry_->additions(variables);
  if (const std::string& version = context_.given.instance.version; !version.empty())
    added.variables[kRunsAsVariable] = context_.given.name + "/" + version;
  ingress_.add_variables(added.variables);
  std::chrono::milliseconds kill_after = context_.given.kill_after();
  if (!context_.plan.in_foreground) {
    added.variables["SLUICE_INSTANCE"] = std::to_string(number_);
    if (const int port = context_.plan.first.port; port != 0) added.variables["PORT"] = std::to_string(port + number_);
    // A script without `exec` ends at SIGTERM. The worker that it leaves behind needs the whole grace, too.
    kill_after = context_.given.kill_after(context_.plan.grace);
  }
  const auto kept = start_kept_program(context_.given.command, program_environment(variables, added.variables),
                                       kill_after, nullptr, [&] {
                                         if (added.prepare) added.prepare();
                                         context_.room.prepare_process();
                                       });
  if (!kept) return kept.error();
  keeper_ = kept->keeper;
  status_pipe_.reset(kept->status_pipe);
  return {};
}

ProgramCopy::Time ProgramCopy::due_at(Time now) const {
  return std::min(ingress_.due_at(), next_at_ > now ? next_at_ : Time::max());
}

void ProgramCopy::step_phase(Time now) {
  if (now < next_at_) return;
  if (phase_ == Phase::running) {
    if (const bool is_up = ingress_.takes_calls(); std::exchange(is_up_, is_up) != is_up)
      is_up ? registration_->up() : registration_->drain().forget();
    if (is_up_) crashes_.works_after(now - started_at_);
  } else if (phase_ == Phase::draining) {
    stop_program(now);
  } else if (phase_ == Phase::stopping && context_.plan.in_foreground) {
    release_keeper(keeper_);
    next_at_ = Time::max();
  } else if (phase_ == Phase::stopping) {
    context_.notes.note(fmt::format("copy {} has not ended within --grace, so it gets SIGKILL", number_));
    kill_now();
  }
}

/// In the foreground, only a restart has a limit. Otherwise the sender of our SIGTERM decides when to kill.
void ProgramCopy::stop_program(Time now) {
  if (keeper_ == 0) return keeper_ended(0, now);
  if (!ingress_.has_released_program()) return;
  phase_ = Phase::stopping;
  if (context_.plan.in_foreground) {
    send(SIGTERM);
    next_at_ = is_hired_ ? now + context_.given.kill_after() : Time::max();
  } else {
    stop_kept_processes(keeper_);
    next_at_ = now + context_.plan.grace;
  }
}

void ProgramCopy::report() {
  const std::string own = crashes_.report();
  registration_->mark(kCrashesMeta, own.empty() ? ingress_.crash_loop() : own);
  if (telemetry_) registration_->mark(kLogsRefusedMeta, telemetry_->refusal());
  registration_->mark(kWaitsMeta, ingress_.obstacle());
}

Result<void> ProgramCopy::step(Time now) {
  if (!registration_) return {};
  ingress_.step(*registration_);
  // All instances get a new bundle at once, so a signal that ends programs is not sent.
  const int reload = ingress_.take_new_files() ? reload_signal(context_.given.on_change).value_or(0) : 0;
  if (reload == SIGHUP || reload == SIGUSR1 || reload == SIGUSR2) send(reload);
  report();
  if (has_come_up(now)) registration_->mark(kRestartsMeta, "");
  step_phase(now);
  auto stepped = registration_->step(context_.given.timeout, KeptRegistration::Waits::no);
  if (stepped || std::exchange(refusal_, stepped.error().code) == stepped.error().code) return {};
  return stepped;
}

void ProgramCopy::look_for_end(Time now) {
  if (int status = 0; status_pipe_.fd() >= 0 && read(status_pipe_.fd(), &status, sizeof status) > 0)
    program_ended(status, now);
}

void ProgramCopy::crashed(Time now, bool has_succeeded, const std::string& how) {
  registration_->mark(kRestartsMeta, "");
  pauses_.ended_after(std::chrono::duration_cast<RestartPauses::Span>(now - started_at_));
  crashes_.ended_after(now - started_at_, has_succeeded, how);
}

void ProgramCopy::program_ended(int status, Time now) {
  status_pipe_.reset();
  telemetry_->program_ended(status);
  status_ = status;
  ingress_.close_port();
  if (context_.plan.in_foreground) {
    if (std::exchange(phase_, Phase::clearing) == Phase::running) is_hired_ = false;
    if (!is_hired_) deregister();
  }
  if (phase_ != Phase::running) return;
  phase_ = Phase::clearing;
  if (is_up_) registration_->drain().forget();
  crashed(now, status == 0, ending_text(status));
  context_.notes.note(fmt::format("copy {} has ended: {}; it starts again in {}", number_, ending_text(status),
                                  duration_text(pauses_.pause().count())));
}

void ProgramCopy::keeper_ended(int status, Time now) {
  keeper_ = 0;
  look_for_end(now);
  if (status_pipe_.fd() >= 0) program_ended(status, now);  // the program is killed with its keeper
  ingress_.close_port();
  if (!is_hired_) return become_idle();
  phase_ = Phase::waiting;
  next_at_ = now + pauses_.pause();
  // In the foreground, only the broker's check needs a new registration, and an operator's removal stays.
  const bool is_checked = !context_.given.mesh && !context_.given.instance.check_path.empty();
  if (!context_.plan.in_foreground || (is_checked && !registration_->has_ended())) registration_->begin_again();
}

void ProgramCopy::flush_log(std::chrono::milliseconds limit) {
  if (telemetry_) telemetry_->flush(limit);
}

bool ProgramCopy::has_come_up(Time now) const {
  return is_running() && now - started_at_ >= std::chrono::seconds(1) && registration_->has_come_up();
}

}  // namespace sluice::agent
