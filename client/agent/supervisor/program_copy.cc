#include "client/agent/supervisor/program_copy.h"

#include <fmt/core.h>

#include <csignal>
#include <system_error>

#include "client/agent/process/keeper.h"
#include "client/agent/process/kept_program.h"

namespace sluice::agent {

void ProgramCopy::hire() {
  is_hired_ = true;
  phase_ = Phase::waiting;
  next_at_ = {};
  pauses_ = {};
  refusal_.reset();
  registration_.emplace(context_.notes, context_.client, context_.plan.registration_of(number_),
                        fmt::format("copy {}", number_));
}

void ProgramCopy::retire(Time now) {
  is_hired_ = false;
  if (phase_ == Phase::running) restart(now);
  if (phase_ == Phase::waiting) become_idle();
}

void ProgramCopy::restart(Time now) {
  registration_->drain().forget();
  phase_ = Phase::draining;
  next_at_ = now + context_.given.drain();
  pauses_ = {};
}

void ProgramCopy::become_idle() {
  phase_ = Phase::idle;
  deregister();
}

void ProgramCopy::kill_now() {
  if (keeper_ > 0) kill_kept_processes(keeper_);
  next_at_ = Time::max();
}

void ProgramCopy::send(int signal) const {
  if (keeper_ > 0) kill(keeper_, signal);
}

Result<void> ProgramCopy::start(const std::map<std::string, std::string>& variables, Time now) {
  auto launched = launch(variables);
  if (launched) {
    phase_ = Phase::running;
    was_up_ = false;
    started_at_ = now;
    next_at_ = now + pauses_.trial();
  } else {
    if (telemetry_) telemetry_->program_failed(context_.given.start_problem(launched.error()));
    pauses_.ended_after({});
    next_at_ = now + pauses_.pause();
  }
  return launched;
}

Result<void> ProgramCopy::open_log() {
  const RunOptions& given = context_.given;
  try {
    if (!telemetry_)
      telemetry_.emplace(context_.client,
                         ProgramTelemetry::Options{given.logs, given.traces, given.name, given.instance.version,
                                                   context_.plan.registration_of(number_).id});
    return telemetry_->start();
  } catch (const std::system_error& no_thread) {
    return cannot_run(no_thread.code().value());
  }
}

Result<void> ProgramCopy::launch(const std::map<std::string, std::string>& variables) {
  if (auto opened = open_log(); !opened) return opened;
  ChildProcess::Additions added = telemetry_->additions(variables);
  added.variables["SLUICE_INSTANCE"] = std::to_string(number_);
  if (const int port = context_.plan.first.port; port != 0) added.variables["PORT"] = std::to_string(port + number_);
  // A script without `exec` ends at SIGTERM. The worker that it leaves behind needs the whole grace, too.
  const auto kept = start_kept_program(context_.given.command, program_environment(variables, added.variables),
                                       context_.given.kill_after(context_.plan.grace), nullptr, [&] {
                                         if (added.prepare) added.prepare();
                                         context_.room.prepare_process();
                                       });
  if (!kept) return kept.error();
  keeper_ = kept->keeper;
  status_pipe_.reset(kept->status_pipe);
  return {};
}

Result<void> ProgramCopy::step(Time now) {
  if (phase_ == Phase::running && !was_up_ && now >= next_at_) {
    was_up_ = true;
    registration_->up();
  } else if (phase_ == Phase::draining && now >= next_at_) {
    stop_kept_processes(keeper_);
    phase_ = Phase::stopping;
    next_at_ = now + context_.plan.grace;
  } else if (phase_ == Phase::stopping && now >= next_at_) {
    context_.notes.note(fmt::format("copy {} has not ended within --grace, so it gets SIGKILL", number_));
    kill_now();
  }
  if (!registration_) return {};
  auto stepped = registration_->step(context_.given.timeout, KeptRegistration::Waits::no);
  if (stepped || std::exchange(refusal_, stepped.error().code) == stepped.error().code) return {};
  return stepped;
}

void ProgramCopy::look_for_end(Time now) {
  if (int status = 0; status_pipe_.fd() >= 0 && read(status_pipe_.fd(), &status, sizeof status) > 0)
    program_ended(status, now);
}

void ProgramCopy::program_ended(int status, Time now) {
  status_pipe_.reset();
  telemetry_->program_ended(status);
  if (phase_ != Phase::running) return;
  phase_ = Phase::clearing;
  if (was_up_) registration_->drain().forget();
  pauses_.ended_after(std::chrono::duration_cast<RestartPauses::Span>(now - started_at_));
  context_.notes.note(fmt::format("copy {} has ended: {}; it starts again in {}", number_, ending_text(status),
                                  duration_text(pauses_.pause().count())));
}

void ProgramCopy::keeper_ended(int status, Time now) {
  keeper_ = 0;
  look_for_end(now);
  if (status_pipe_.fd() >= 0) program_ended(status, now);  // the program is killed with its keeper
  if (!is_hired_) return become_idle();
  phase_ = Phase::waiting;
  next_at_ = now + pauses_.pause();
  registration_->begin_again();
}

void ProgramCopy::flush_log(std::chrono::milliseconds limit) {
  if (telemetry_) telemetry_->flush(limit);
}

bool ProgramCopy::has_come_up(Time now) const {
  return is_running() && now - started_at_ >= std::chrono::seconds(1) && registration_->has_come_up();
}

}  // namespace sluice::agent
