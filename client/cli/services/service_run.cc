// `sluice service run`: starts a program with its configuration, and registers it while it runs.
#include <fmt/core.h>

#include <atomic>
#include <cstdlib>

#include "client/cli/config/config.h"
#include "client/cli/config/config_text.h"
#include "client/cli/services/child_process.h"
#include "client/cli/services/service.h"

namespace sluice::cli {
namespace {

using std::chrono::milliseconds;

/// A broker that hangs must not keep a program from ending.
constexpr milliseconds kLastWords{2'000};

struct ServiceRunOptions {
  std::string name, host, check, profile;
  std::optional<std::string> port, cache_dir;
  double check_every_s = 5, drain_s = 1, kill_after_s = 10;
  InstanceFlags instance;
  std::vector<std::string> command;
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
  if (!given.check.empty() && (*port == 0 || !given.check.starts_with('/')))
    return misused("--check is a path, and needs --port", "for example --port 8080 --check /health");
  if (!(given.check_every_s >= 0.1 && given.check_every_s <= 3600 && given.drain_s >= 0 && given.drain_s <= 3600))
    return misused("--check-every is 0.1 to 3600 seconds, and --drain 0 to 3600", "for example --drain 5");
  if (!(given.kill_after_s >= 0 && given.kill_after_s <= 3600))
    return misused("--kill-after is 0 to 3600 seconds", "for example --kill-after 30");
  auto options = given.instance.options(session, given.name);
  if (!options) return std::nullopt;
  options->port = *port;
  options->host = given.host;
  options->starting = true;
  options->check_path = given.check;
  options->check_interval = in_ms(given.check_every_s);
  return options;
}

std::map<std::string, std::string> environment_for(const Session& session, const Config& config) {
  std::map<std::string, std::string> variables = variables_of(session, config.entries());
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
    options_.on_end = [&session, lost = lost_](const Error& why) {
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
};

/// Passes signals on until the program ends. Before the first SIGTERM, callers get time to turn away.
int supervise(ChildProcess& child, KeptRegistration& registration, milliseconds drain) {
  using Clock = std::chrono::steady_clock;
  std::optional<Clock::time_point> end_at;
  bool drained = false;
  while (!child.exit_status()) {
    const milliseconds left =
        end_at ? std::chrono::ceil<milliseconds>(*end_at - Clock::now()) : std::chrono::seconds(1);
    const auto signal = child.next_signal(std::max(left, milliseconds(0)));
    const bool ends = signal && (signal->number == SIGTERM || signal->number == SIGINT);
    if (ends && !std::exchange(drained, true)) {
      const bool holds_back = signal->number == SIGTERM && drain.count() > 0;
      if (holds_back) end_at = Clock::now() + drain;
      (void)registration->drain(std::clamp(drain, milliseconds(100), kLastWords)).get();
      if (holds_back) continue;
    }
    if (!signal && !drained && !child.exit_status()) registration.renew_if_free();
    if (signal && !signal->from_terminal) child.send(signal->number);
    if (!ends && end_at && Clock::now() >= *end_at) child.send(SIGTERM);
    if (ends || (end_at && Clock::now() >= *end_at)) end_at.reset();
  }
  return child.exit_status().value_or(kFailed);
}

int run_service(Session& session, const ServiceRunOptions& given) {
  auto options = registration_for(session, given);
  if (!options) return kUsage;
  if (given.name.empty()) return session.misused("the name is empty", "name the service before the flags");
  auto client = connect_as_author(session, given.cache_dir.value_or(usual_cache_dir()));
  if (!client) return kFailed;
  // The configuration is followed, so that the cache has the latest one.
  const auto config = client->config(given.name, {given.profile}, session.timeout()).get();
  if (!config) return complain_of_service(session, "cannot read the configuration", config.error());
  KeptRegistration registration(session, *client, std::move(*options));
  if (const auto made = registration.make(session.timeout()); !made)
    return complain_of_service(session, "cannot register the program", made.error());
  ChildProcess child;
  const auto started = child.start(given.command, environment_for(session, *config), in_ms(given.kill_after_s));
  if (started)
    registration->up().forget();
  else
    session.complain(fmt::format("cannot start '{}': {}", visible(given.command.front()), started.error().message),
                     "name the program behind --, with its path; a very large setting can be the cause, too");
  const int status = started ? supervise(child, registration, in_ms(given.drain_s)) : started.error().service_code;
  client->close(kLastWords);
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
      "The last settings are kept in the cache. So the program starts while the broker is down, and is registered when "
      "the broker is back."};
  verb.arguments = {service_argument(&given->name),
                    {"COMMAND", "the program and its arguments, behind --", &given->command}};
  verb.flags = {{"--port", "PORT", "the port that the program listens on", &given->port},
                {"--host", "HOST", "its host for callers [the address that the broker sees]", &given->host},
                {"--check", "PATH", "it is up only while the broker gets a status 2xx for this path", &given->check},
                {"--check-every", "SECONDS", "the interval of that check [5]", &given->check_every_s},
                {"--drain", "SECONDS", "the time between the drain and the program's SIGTERM [1]", &given->drain_s},
                {"--kill-after", "SECONDS", "the time that processes get to end when the program has ended [10]",
                 &given->kill_after_s},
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
