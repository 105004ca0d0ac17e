// `sluice service run`: starts a program with its configuration, and registers it while it runs.
#include "client/cli/run/kept_registration.h"
#include "client/cli/run/program_telemetry.h"
#include "client/cli/run/settings_watch.h"
#include "client/cli/run/supervisor.h"
#include "client/cli/services/child_process.h"

namespace sluice::cli {
namespace {

using std::chrono::milliseconds;

/// Watches over one run of the program.
class Supervision {
 public:
  Supervision(const Session& session, const ServiceRunOptions& given, ChildProcess& child,
              KeptRegistration& registration)
      : session_(session), given_(given), child_(child), registration_(registration) {}

  /// Passes signals on until the program ends. Returns whether it has ended for a restart.
  bool run(SettingsWatch& settings) {
    while (!child_.exit_status()) {
      milliseconds left = given_.follows() ? SettingsWatch::kSettling : std::chrono::seconds(1);
      if (end_at_) left = std::chrono::ceil<milliseconds>(*end_at_ - Clock::now());
      const auto signal = child_.next_signal(std::max(left, milliseconds(0)));
      if (signal) take(*signal);
      if (!drained_ && !child_.exit_status()) {
        if (!signal) (void)registration_.step(kLastWordsOfRun, KeptRegistration::Waits::yes);
        if (given_.follows() && settings.is_due()) take_change();
      }
      if (is_over(end_at_)) {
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
    end_at_ = Clock::now() + given_.drain();
    (void)registration_.drain(std::clamp(given_.drain(), milliseconds(100), kLastWordsOfRun)).get();
  }

  void take(const ChildProcess::Signal& signal) {
    if (signal.number == SIGTERM || signal.number == SIGINT) {
      const bool is_first = std::exchange(restarts_, false) || !drained_;
      if (!drained_) drain();
      if (is_first && signal.number == SIGTERM) return;
      end_at_.reset();
    }
    if (!signal.from_terminal) child_.send(signal.number);
  }

  void take_change() {
    restarts_ = given_.restarts();
    session_.note("the settings have changed, so the program " + (restarts_ ? "restarts" : "gets " + given_.on_change));
    restarts_ ? drain() : child_.send(*reload_signal(given_.on_change));
  }

  const Session& session_;
  const ServiceRunOptions& given_;
  ChildProcess& child_;
  KeptRegistration& registration_;
  std::optional<Clock::time_point> end_at_, kill_at_;
  bool drained_ = false, restarts_ = false;
};

/// Runs the program, and again after each restart. Returns its last exit status.
int run_program(const Session& session, const ServiceRunOptions& given, const Config& config, ChildProcess& child,
                KeptRegistration& registration, ProgramTelemetry& telemetry) {
  SettingsWatch settings(config, given.splay());
  while (true) {
    const auto variables = program_variables(session, settings.take());
    const auto started =
        child.start(given.command, variables, given.kill_after(), nullptr, telemetry.additions(variables));
    if (!started) {
      telemetry.program_failed(given.start_problem(started.error()));
      return given.complain_of_start(session, started.error());
    }
    registration.up();
    const bool restarts = Supervision(session, given, child, registration).run(settings);
    telemetry.program_ended(child.wait_status().value_or(0));
    if (!restarts || child.finish()) return child.exit_status().value_or(kFailed);
    if (given.check.empty() || registration.has_ended()) continue;
    registration.begin_again();
    (void)registration.step(kLastWordsOfRun, KeptRegistration::Waits::yes);
  }
}

int run_service(Session& session, const ServiceRunOptions& given) {
  auto options = given.registration(session);
  if (!options) return kUsage;
  if (given.name.empty()) return session.misused("the name is empty", "name the service before the flags");
  const auto plan = plan_copies(session, given, *options);
  if (!plan) return kUsage;
  if (given.instances) return supervise_copies(session, given, *plan);
  auto client = session.connect({}, given.chosen_cache_dir());
  if (!client) return kFailed;
  // The configuration is followed, so that the cache has the latest one.
  const auto config = client->config(given.name, {given.profile}, session.timeout()).get();
  if (!config) return complain_of_service(session, "cannot read the configuration", config.error());
  KeptRegistration registration(session, *client, std::move(*options), "the program");
  if (const auto made = registration.step(session.timeout(), KeptRegistration::Waits::yes); !made)
    return complain_of_service(session, "cannot register the program", made.error());
  ChildProcess child;
  ProgramTelemetry telemetry(*client,
                             {given.logs, given.traces, given.name, given.instance.version, registration.id()});
  const auto captures = telemetry.start();
  const int status = captures ? run_program(session, given, *config, child, registration, telemetry)
                              : session.complain("cannot make the pipes for --logs", captures.error());
  // Callers must turn away at once, so the instance leaves while its last lines are under way.
  const auto end = std::chrono::steady_clock::now() + kLastWordsOfRun;
  if (given.logs) registration.close();
  telemetry.flush(kLastWordsOfRun);
  client->close(std::max(milliseconds(100), std::chrono::ceil<milliseconds>(end - std::chrono::steady_clock::now())));
  child.finish();
  return status;
}

}  // namespace

Command service_run_verb(Session& session) {
  auto given = std::make_shared<ServiceRunOptions>();
  Command verb;
  verb.name = "run";
  verb.summary = "start a program with its configuration, and register it while it runs";
  verb.details = {
      "The program gets its settings as variables, as `sluice config get --format env` prints them. A variable that is "
      "set already keeps its value. The instance is up as soon as the program runs, or with --check when that passes.",
      "SIGTERM drains the instance, and goes to the program after --drain seconds. Other signals go there at once. The "
      "exit status is the program's. The processes that it leaves behind get SIGTERM, and later SIGKILL.",
      "With --on-change restart, a change of the settings ends the program in the same way, and starts it with the new "
      "variables. A signal such as HUP changes no variable, so the program has to read its settings itself.",
      "With --logs, the program writes into pipes, and `sluice logs` shows its lines. It never waits for the broker. "
      "Many "
      "programs buffer their output in a pipe; `stdbuf -oL` before the program helps.",
      "The last settings are kept in the cache. So the program starts while the broker is down, and is registered when "
      "the broker is back.",
      "With --instances, copies of the program run, and a copy that ends starts again. Each has its own instance, "
      "SLUICE_INSTANCE from 0, and PORT: that of --port plus its number. SIGTERM and Ctrl-C drain and stop all, and "
      "the exit status is 0. With a range and --backlog, their number follows the work of a queue or a consumer "
      "group."};
  verb.arguments = {service_argument(&given->name),
                    {"COMMAND", "the program and its arguments, behind --", &given->command}};
  verb.flags = {
      {"--port", "PORT", "the port that the program listens on", &given->port},
      {"--host", "HOST", "its host for callers [the address that the broker sees]", &given->host},
      {"--check", "CHECK", "it is up only while this passes: tcp, grpc or a path", &given->check},
      {"--check-every", "SECONDS", "the interval of that check [5]", &given->check_every_s},
      {"--drain", "SECONDS", "the time between the drain and the program's SIGTERM [1]", &given->drain_s},
      {"--kill-after", "SECONDS",
       "the time that processes get to end when the program has ended, or restarts [10; for copies --grace]",
       &given->kill_after_s},
      {"--on-change", "ACTION", "when a setting changes: nothing, restart, or a signal such as HUP [nothing]",
       &given->on_change},
      {"--splay", "SECONDS", "that action waits for a random time of up to this, so that instances take turns [0]",
       &given->splay_s},
      {"--instances", "N|MIN..MAX", "keep so many copies running, up to 256; a range needs --backlog",
       &given->instances},
      {"--backlog",
       "NAME",
       "the queue or consumer group whose backlog sets the number of copies",
       &given->backlog,
       {},
       Completes::queues},
      {"--per", "N", "one copy runs for each N jobs or records of that backlog [1]", &given->per},
      {"--scale-up-every", "TIME", "the copies double at most once in this time [10s]", &given->scale_up_every},
      {"--scale-down-every", "TIME", "one copy stops after each such time with too many [1m]",
       &given->scale_down_every},
      {"--grace", "TIME", "the time between a copy's SIGTERM and SIGKILL; it must cover the longest job [30s]",
       &given->grace},
      {"--logs", "", "also keep its output in the topic otlp_logs.SERVICE", &given->logs},
      {"--traces", "", "give OpenTelemetry's SDKs its name, version and id", &given->traces},
      {"--profile", "NAME", "the profile of the configuration [the broker's environment]", &given->profile},
      {"--cache-dir",
       "DIRECTORY",
       "the place of the cache; '' for none [~/.cache/sluice]",
       &given->cache_dir,
       {},
       Completes::files}};
  for (Flag& flag : given->instance.flags()) verb.flags.push_back(std::move(flag));
  verb.instead = "put -- before the program, so that its flags are not read as ours";
  verb.examples = {{"sluice service run orders --port 8080 -- ./orders", "any program becomes an instance"},
                   {"sluice service run orders --port 8080 --version 1.5.0 --check /health -- ./orders",
                    "it gets calls when it answers"},
                   {"sluice service run mailer --instances 0..8 --backlog mailer --per 10 -- ./mailer",
                    "one copy for each ten jobs"}};
  verb.run = [given, &session] { return run_service(session, *given); };
  return verb;
}

}  // namespace sluice::cli
