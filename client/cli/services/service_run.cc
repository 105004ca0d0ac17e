// `sluice service run`: starts a program with its configuration, and registers it while it runs.
#include <fmt/core.h>

#include <atomic>
#include <cstdlib>

#include "client/cli/config/config.h"
#include "client/cli/config/config_text.h"
#include "client/cli/services/child_process.h"
#include "client/cli/services/program_telemetry.h"
#include "client/cli/services/service.h"
#include "client/cli/services/settings_watch.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

using std::chrono::milliseconds;

/// A broker that hangs must not keep a program from ending.
constexpr milliseconds kLastWords{2'000};

struct ServiceRunOptions {
  std::string name, host, check, profile, on_change = "nothing";
  std::optional<std::string> port, cache_dir;
  double check_every_s = 5, drain_s = 1, kill_after_s = 10, splay_s = 0;
  bool logs = false, traces = false;
  InstanceFlags instance;
  std::vector<std::string> command;

  bool follows() const { return !same_word(on_change, "nothing"); }
  bool restarts() const { return same_word(on_change, "restart"); }
};

milliseconds in_ms(double seconds) { return milliseconds(static_cast<std::int64_t>(seconds * 1000)); }

std::string usual_cache_dir() {
  if (const char* const cache = std::getenv("XDG_CACHE_HOME"); cache != nullptr && *cache == '/')
    return std::string(cache) + "/sluice";
  const char* const home = std::getenv("HOME");
  return home != nullptr && *home == '/' ? std::string(home) + "/.cache/sluice" : "";
}

std::optional<RegisterOptions> registration_for(const Session& session, const ServiceRunOptions& given) {
  const auto misused = [&](std::string_view problem, std::string_view advice) {
    session.misused(problem, advice);
    return std::nullopt;
  };
  const std::optional<int> port = given.port ? port_number(*given.port) : 0;
  if (!port) return misused("--port is 1 to 65535", "name the port that the program listens on");
  if (!given.check.empty() && (*port == 0 || !is_check(given.check)))
    return misused("--check is a path, tcp or grpc, and needs --port", "for example --port 8080 --check /health");
  if (!(given.check_every_s >= 0.1 && given.check_every_s <= 3600 && given.drain_s >= 0 && given.drain_s <= 3600))
    return misused("--check-every is 0.1 to 3600 seconds, and --drain 0 to 3600", "for example --drain 5");
  if (!(given.kill_after_s >= 0 && given.kill_after_s <= 3600))
    return misused("--kill-after is 0 to 3600 seconds", "for example --kill-after 30");
  if (given.follows() && !given.restarts() && !reload_signal(given.on_change))
    return misused("--on-change is nothing, restart, HUP, USR1, USR2, WINCH, INT, QUIT or TERM",
                   "for example --on-change restart");
  if (!(given.splay_s >= 0 && given.splay_s <= 3600))
    return misused("--splay is 0 to 3600 seconds", "for example --splay 30");
  auto options = given.instance.options(session, given.name);
  if (!options) return std::nullopt;
  options->port = *port;
  options->host = given.host;
  options->starting = true;
  options->check_path = given.check;
  options->check_interval = in_ms(given.check_every_s);
  return options;
}

std::map<std::string, std::string> environment_for(const Session& session, const std::vector<ConfigEntry>& entries) {
  std::map<std::string, std::string> variables = variables_of(session, entries);
  // Everybody who may change the configuration could run code in the program otherwise.
  std::erase_if(variables, [&](const auto& variable) {
    const bool loads_code =
        variable.first == "LD_PRELOAD" || variable.first == "LD_AUDIT" || variable.first == "LD_LIBRARY_PATH";
    if (loads_code) session.note(variable.first + " is left out: the configuration can't set it");
    return loads_code;
  });
  for (const auto& [name, value] : variables) {
    const std::string capitals = variable_name(name).value_or(name);
    if (const char* const set = std::getenv(capitals.c_str());
        set != nullptr && set != value && std::getenv(name.c_str()) == nullptr)
      session.note(fmt::format("{0} keeps its value, but {1} gets that of the setting; set {1} too, to override both",
                               capitals, name));
  }
  return variables;
}

/// The program's registration. A second start of the same program takes it over, and often ends at once because its port
/// is in use. The first program then registers again.
class KeptRegistration {
 public:
  KeptRegistration(const Session& session, Client client, RegisterOptions options)
      : client_(std::move(client)), options_(std::move(options)) {
    options_.on_end = [&session, lost = lost_, replaces = replaces_](const Error& why) {
      if (why.code == ErrorCode::in_use && replaces->exchange(false)) return;
      session.note("the program is not registered any more: " + visible(why.message));
      *lost = why.code == ErrorCode::in_use;
    };
  }
  Result<void> make(milliseconds limit) {
    auto made = client_.register_service(options_, limit).get();
    if (!made) return made.error();
    registration_ = std::move(*made);
    return {};
  }
  /// A new process has to pass the check anew. So a new registration takes the old one over.
  void begin_again() {
    if (options_.check_path.empty() || *lost_ || registration_.state() == InstanceState::down) return;
    *replaces_ = true;
    if (!make(kLastWords)) *lost_ = true;
    *replaces_ = false;
  }
  void renew_if_free() {
    if (!*lost_) return;
    const auto catalog = client_.admin().catalog(options_.name, kLastWords).get();
    const auto has_key = [this](const Instance& one) {
      return one.key == registration_.key() && one.state != InstanceState::down;
    };
    if (!catalog || std::ranges::any_of(catalog->instances, has_key)) return;
    *lost_ = false;
    if (make(kLastWords))
      registration_.up().forget();
    else
      *lost_ = true;
  }
  const Registration* operator->() const { return &registration_; }

 private:
  const Client client_;
  RegisterOptions options_;
  Registration registration_;
  const std::shared_ptr<std::atomic<bool>> lost_ = std::make_shared<std::atomic<bool>>(false);
  const std::shared_ptr<std::atomic<bool>> replaces_ = std::make_shared<std::atomic<bool>>(false);
};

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
        if (!signal) registration_.renew_if_free();
        if (given_.follows() && settings.is_due()) take_change();
      }
      if (is_over(end_at_)) {
        child_.send(SIGTERM);
        if (restarts_) kill_at_ = Clock::now() + in_ms(given_.kill_after_s);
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
    end_at_ = Clock::now() + in_ms(given_.drain_s);
    (void)registration_->drain(std::clamp(in_ms(given_.drain_s), milliseconds(100), kLastWords)).get();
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
  SettingsWatch settings(config, in_ms(given.splay_s));
  while (true) {
    const auto variables = environment_for(session, settings.take());
    const auto started =
        child.start(given.command, variables, in_ms(given.kill_after_s), nullptr, telemetry.additions(variables));
    if (!started) {
      const std::string problem =
          fmt::format("cannot start '{}': {}", visible(given.command.front()), started.error().message);
      telemetry.program_failed(problem);
      session.complain(problem,
                       "name the program behind --, with its path; a very large setting can be the cause, too");
      return started.error().service_code;
    }
    registration->up().forget();
    const bool restarts = Supervision(session, given, child, registration).run(settings);
    telemetry.program_ended(child.wait_status().value_or(0));
    if (!restarts || child.finish()) return child.exit_status().value_or(kFailed);
    registration.begin_again();
  }
}

int run_service(Session& session, const ServiceRunOptions& given) {
  auto options = registration_for(session, given);
  if (!options) return kUsage;
  if (given.name.empty()) return session.misused("the name is empty", "name the service before the flags");
  auto client = session.connect({}, given.cache_dir.value_or(usual_cache_dir()));
  if (!client) return kFailed;
  // The configuration is followed, so that the cache has the latest one.
  const auto config = client->config(given.name, {given.profile}, session.timeout()).get();
  if (!config) return complain_of_service(session, "cannot read the configuration", config.error());
  KeptRegistration registration(session, *client, std::move(*options));
  if (const auto made = registration.make(session.timeout()); !made)
    return complain_of_service(session, "cannot register the program", made.error());
  ChildProcess child;
  ProgramTelemetry telemetry(*client,
                             {given.logs, given.traces, given.name, given.instance.version, registration->id()});
  const auto captures = telemetry.start();
  const int status = captures ? run_program(session, given, *config, child, registration, telemetry)
                              : session.complain("cannot make the pipes for --logs", captures.error());
  // Callers must turn away at once, so the instance leaves while its last lines are under way.
  const auto end = std::chrono::steady_clock::now() + kLastWords;
  if (given.logs) registration->close().forget();
  telemetry.flush(kLastWords);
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
      "the broker is back."};
  verb.arguments = {service_argument(&given->name),
                    {"COMMAND", "the program and its arguments, behind --", &given->command}};
  verb.flags = {
      {"--port", "PORT", "the port that the program listens on", &given->port},
      {"--host", "HOST", "its host for callers [the address that the broker sees]", &given->host},
      {"--check", "CHECK", "it is up only while this passes: tcp, grpc or a path", &given->check},
      {"--check-every", "SECONDS", "the interval of that check [5]", &given->check_every_s},
      {"--drain", "SECONDS", "the time between the drain and the program's SIGTERM [1]", &given->drain_s},
      {"--kill-after", "SECONDS", "the time that processes get to end when the program has ended, or restarts [10]",
       &given->kill_after_s},
      {"--on-change", "ACTION", "when a setting changes: nothing, restart, or a signal such as HUP [nothing]",
       &given->on_change},
      {"--splay", "SECONDS", "that action waits for a random time of up to this, so that instances take turns [0]",
       &given->splay_s},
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
                    "it gets calls when it answers"}};
  verb.run = [given, &session] { return run_service(session, *given); };
  return verb;
}

}  // namespace sluice::cli
