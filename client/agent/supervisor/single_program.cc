#include "client/agent/supervisor/single_program.h"

#include "client/agent/mesh/agent.h"
#include "client/agent/setting_variables.h"
#include "client/agent/supervisor/program_telemetry.h"
#include "client/agent/supervisor/settings_watch.h"
#include "protocol/base/patience.h"

namespace sluice::agent {
namespace {

using std::chrono::milliseconds;

/// Watches over one run of the program.
class Supervision {
 public:
  Supervision(const Notes& notes, const RunOptions& given, ChildProcess& child, KeptRegistration& registration,
              Agent* mesh)
      : notes_(notes), given_(given), child_(child), registration_(registration), mesh_(mesh) {}

  /// Passes signals on until the program ends. Returns whether it has ended for a restart.
  bool run(SettingsWatch& settings) {
    while (!child_.exit_status()) {
      milliseconds left = given_.follows() ? SettingsWatch::kSettling : std::chrono::seconds(1);
      if (end_at_) left = std::chrono::ceil<milliseconds>(*end_at_ - Clock::now());
      if (mesh_ != nullptr) left = std::min(left, mesh_->patience());
      const auto signal = child_.next_signal(std::max(left, milliseconds(0)));
      if (signal) take(*signal);
      if (mesh_ != nullptr && !child_.exit_status() && mesh_->step(registration_)) take_new_files();
      if (!drained_ && !child_.exit_status()) {
        if (!signal)
          (void)registration_.step(kLastWordsOfRun,
                                   mesh_ != nullptr ? KeptRegistration::Waits::no : KeptRegistration::Waits::yes);
        if (given_.follows() && settings.is_due()) take_change();
      }
      ends_ |= is_over(end_at_);
      if (ends_ && (mesh_ == nullptr || mesh_->has_released_program())) {
        ends_ = false;
        child_.send(SIGTERM);
        if (restarts_) kill_at_ = Clock::now() + given_.kill_after();
      }
      if (is_over(kill_at_)) child_.kill_program();
    }
    return restarts_;
  }

 private:
  using Clock = std::chrono::steady_clock;

  /// Returns true only once.
  static bool is_over(std::optional<Clock::time_point>& time) {
    return time && Clock::now() >= *time && std::exchange(time, std::nullopt);
  }

  /// Callers get time to turn away before the program's SIGTERM.
  void drain() {
    drained_ = true;
    if (mesh_ != nullptr) mesh_->drain();
    end_at_ = Clock::now() + given_.drain();
    (void)registration_.drain(std::clamp(given_.drain(), milliseconds(100), kLastWordsOfRun)).get();
  }

  void take(const ChildProcess::Signal& signal) {
    if (signal.asks_to_end()) {
      const bool is_first = std::exchange(restarts_, false) || !drained_;
      if (!drained_) drain();
      if (is_first && signal.number == SIGTERM) return;
      end_at_.reset();
      ends_ = false;
      if (mesh_ != nullptr) mesh_->close_port();
    }
    if (!signal.from_terminal) child_.send(signal.number);
  }

  void take_change() {
    restarts_ = given_.restarts();
    notes_.note("the settings have changed, so the program " + (restarts_ ? "restarts" : "gets " + given_.on_change));
    restarts_ ? drain() : child_.send(*reload_signal(given_.on_change));
  }

  /// All instances get a new bundle at once, so a signal that ends programs is not sent.
  void take_new_files() {
    const int number = reload_signal(given_.on_change).value_or(0);
    if (number == SIGHUP || number == SIGUSR1 || number == SIGUSR2) child_.send(number);
  }

  const Notes& notes_;
  const RunOptions& given_;
  ChildProcess& child_;
  KeptRegistration& registration_;
  Agent* const mesh_;
  std::optional<Clock::time_point> end_at_, kill_at_;
  bool drained_ = false, restarts_ = false;
  bool ends_ = false;  ///< the drain is over, and SIGTERM waits for the calls under way
};

/// Runs the program, and again after each restart. Returns its last exit status.
int run_program(const Notes& notes, const RunOptions& given, const Config& config, ChildProcess& child,
                KeptRegistration& registration, ProgramTelemetry& telemetry, Agent* mesh) {
  SettingsWatch settings(config, given.splay());
  while (true) {
    const auto variables = program_variables(notes, settings.take(), given.allowed_variables);
    auto additions = telemetry.additions(variables);
    if (mesh != nullptr) mesh->add_variables(additions.variables);
    const auto started = child.start(given.command, variables, given.kill_after(), nullptr, additions);
    if (!started) {
      telemetry.program_failed(given.start_problem(started.error()));
      return given.complain_of_start(notes, started.error());
    }
    mesh != nullptr ? mesh->program_started() : registration.up();
    const bool restarts = Supervision(notes, given, child, registration, mesh).run(settings);
    if (mesh != nullptr) mesh->close_port();
    telemetry.program_ended(child.wait_status().value_or(0));
    if (!restarts || child.finish()) return child.exit_status().value_or(kFailed);
    if (mesh != nullptr || given.instance.check_path.empty() || registration.has_ended()) continue;
    registration.begin_again();
    (void)registration.step(kLastWordsOfRun, KeptRegistration::Waits::yes);
  }
}

/// Serves the program of another container, until a signal and the drain after it. A second signal skips the drain.
int run_sidecar(const RunOptions& given, ChildProcess& signals, KeptRegistration& registration, Agent& mesh) {
  const auto is_told_to_end = [&](milliseconds limit) {
    mesh.step(registration);
    const auto signal = signals.next_signal(std::min(limit, mesh.patience()));
    return signal && (signal->asks_to_end() || signal->number == SIGQUIT);
  };
  mesh.program_started();
  while (!is_told_to_end(std::chrono::seconds(1)))
    (void)registration.step(kLastWordsOfRun, KeptRegistration::Waits::no);
  mesh.drain();
  registration.drain().forget();
  for (const auto end = Steady::now() + given.drain(); Steady::now() < end;)
    if (is_told_to_end(milliseconds(50))) break;
  return kDone;
}

}  // namespace

int run_single_program(const Notes& notes, const RunOptions& given, const Client& client, RegisterOptions options,
                       Agent* mesh) {
  if (const int status = mesh != nullptr ? mesh->identify(client) : kDone; status != kDone) return status;
  // The configuration is followed, so that the cache has the latest one.
  const auto config =
      mesh != nullptr ? mesh->config(client) : client.config(given.name, {given.profile}, given.timeout).get();
  if (!config) return complain_of_service(notes, "cannot read the configuration", config.error());
  KeptRegistration registration(notes, client, std::move(options), "the program");
  if (mesh != nullptr && !mesh->may_serve()) registration.forgo();
  if (const auto made = registration.step(given.timeout, KeptRegistration::Waits::yes); !made) {
    if (mesh == nullptr || !mesh->only_calls() || made.error().code != ErrorCode::unauthorized)
      return complain_of_service(notes, "cannot register the program", made.error());
    registration.forgo();
  }
  given.warn_if_outside_mesh(notes, client);
  ChildProcess child;
  ProgramTelemetry telemetry(client, {given.logs, given.traces, given.name, given.instance.version, registration.id()});
  const auto captures = telemetry.start();
  int status = !captures         ? notes.complain("cannot make the pipes for --logs", captures.error())
               : mesh != nullptr ? mesh->start(client, child)
                                 : kDone;
  if (status == kDone) {
    status = mesh != nullptr && given.command.empty()
                 ? run_sidecar(given, child, registration, *mesh)
                 : run_program(notes, given, *config, child, registration, telemetry, mesh);
    if (mesh != nullptr) {
      registration.close();
      mesh->finish(child);
    }
  }
  if (mesh != nullptr) mesh->stop();
  // Callers must turn away at once, so the instance leaves while its last lines are under way.
  const auto end = std::chrono::steady_clock::now() + with_patience(kLastWordsOfRun);
  if (given.logs) registration.close();
  telemetry.flush(with_patience(kLastWordsOfRun));
  client.close(std::max(milliseconds(100), std::chrono::ceil<milliseconds>(end - std::chrono::steady_clock::now())));
  child.finish();
  return status;
}

}  // namespace sluice::agent
