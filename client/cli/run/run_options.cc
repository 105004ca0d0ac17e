#include "client/cli/run/run_options.h"

#include <fmt/core.h>

#include <cstdlib>

#include "client/cli/base/sandbox_path.h"
#include "client/cli/config/config.h"
#include "client/cli/config/config_text.h"
#include "client/cli/run/settings_watch.h"

namespace sluice::cli {

std::string ServiceRunOptions::chosen_cache_dir() const {
  if (cache_dir) return *cache_dir;
  if (const auto path = path_in_sandbox("cache")) return *path;
  if (const char* const cache = std::getenv("XDG_CACHE_HOME"); cache != nullptr && *cache == '/')
    return std::string(cache) + "/sluice";
  const char* const home = std::getenv("HOME");
  return home != nullptr && *home == '/' ? std::string(home) + "/.cache/sluice" : "";
}

std::optional<RegisterOptions> ServiceRunOptions::registration(const Session& session) const {
  const auto misused = [&](std::string_view problem, std::string_view advice) {
    session.misused(problem, advice);
    return std::nullopt;
  };
  const std::optional<int> number = port ? port_number(*port) : 0;
  if (!number) return misused("--port is 1 to 65535", "name the port that the program listens on");
  if (!check.empty() && (*number == 0 || !is_check(check)))
    return misused("--check is a path, tcp or grpc, and needs --port", "for example --port 8080 --check /health");
  if (!(check_every_s >= 0.1 && check_every_s <= 3600 && drain_s >= 0 && drain_s <= 3600))
    return misused("--check-every is 0.1 to 3600 seconds, and --drain 0 to 3600", "for example --drain 5");
  if (kill_after_s && !(*kill_after_s >= 0 && *kill_after_s <= 3600))
    return misused("--kill-after is 0 to 3600 seconds", "for example --kill-after 30");
  if (follows() && !restarts() && !reload_signal(on_change))
    return misused("--on-change is nothing, restart, HUP, USR1, USR2, WINCH, INT, QUIT or TERM",
                   "for example --on-change restart");
  if (!(splay_s >= 0 && splay_s <= 3600)) return misused("--splay is 0 to 3600 seconds", "for example --splay 30");
  auto options = instance.options(session, name);
  if (!options) return std::nullopt;
  options->port = *number;
  options->host = host;
  options->check_path = check;
  options->check_interval = in_ms(check_every_s);
  return options;
}

void ServiceRunOptions::warn_if_outside_mesh(const Session& session, const Client& client) const {
  const auto is_mesh = [](const std::string& endpoint) {
    return endpoint.starts_with(std::string(kMeshEndpoint) + "=");
  };
  if (mesh || !port || std::ranges::any_of(instance.endpoints, is_mesh) || client.statistics().connections == 0) return;
  // The first question is small, and needs no right. So a cluster without a mesh sends no catalog, and counts no denial.
  client.admin().mesh().then(
      [&session, admin = client.admin(), service = lower_cased(name)](const Result<sluice_mesh::MeshState>& state) {
        if (!state || state->authorities.empty()) return;
        admin.catalog(service).then([&session, service](const Result<Catalog>& catalog) {
          if (catalog && catalog->policies.contains(service) && catalog->policies.at(service).mesh == MeshPolicy::on)
            session.note(
                fmt::format("warning: the policy of {} is --mesh on, so agents and gateways don't call this program; "
                            "start it with --mesh",
                            service));
        });
      });
}

std::string ServiceRunOptions::start_problem(const Error& why) const {
  return fmt::format("cannot start '{}': {}", visible(command.front()), why.message);
}

int ServiceRunOptions::complain_of_start(const Session& session, const Error& why) const {
  session.complain(start_problem(why),
                   "name the program behind --, with its path; a very large setting can be the cause, too");
  return why.service_code;
}

std::map<std::string, std::string> program_variables(const Session& session, const std::vector<ConfigEntry>& entries) {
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

}  // namespace sluice::cli
