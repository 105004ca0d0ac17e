#include "client/cli/run/run_flags.h"

#include <cstdlib>

#include "client/agent/supervisor/settings_watch.h"
#include "client/cli/base/sandbox_path.h"

namespace sluice::cli {

std::string RunFlags::chosen_cache_dir() const {
  if (cache_dir) return *cache_dir;
  if (const auto path = path_in_sandbox("cache")) return *path;
  if (const char* const cache = std::getenv("XDG_CACHE_HOME"); cache != nullptr && *cache == '/')
    return std::string(cache) + "/sluice";
  const char* const home = std::getenv("HOME");
  return home != nullptr && *home == '/' ? std::string(home) + "/.cache/sluice" : "";
}

std::optional<RegisterOptions> RunFlags::registration(const Session& session) const {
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
  if (follows() && !same_word(on_change, "restart") && !agent::reload_signal(on_change))
    return misused("--on-change is nothing, restart, HUP, USR1, USR2, WINCH, INT, QUIT or TERM",
                   "for example --on-change restart");
  if (!(splay_s >= 0 && splay_s <= 3600)) return misused("--splay is 0 to 3600 seconds", "for example --splay 30");
  auto options = instance.options(session, name);
  if (!options) return std::nullopt;
  options->port = *number;
  options->host = host;
  options->check_path = check;
  options->check_interval = agent::RunOptions::in_ms(check_every_s);
  return options;
}

std::optional<agent::RunOptions> RunFlags::options(const Session& session) const {
  auto registered = registration(session);
  if (!registered) return std::nullopt;
  return agent::RunOptions{.name = name,
                           .profile = profile,
                           .on_change = on_change,
                           .command = command,
                           .instance = std::move(*registered),
                           .cache_dir = chosen_cache_dir(),
                           .timeout = session.timeout(),
                           .drain_s = drain_s,
                           .splay_s = splay_s,
                           .kill_after_s = kill_after_s,
                           .logs = logs,
                           .traces = traces,
                           .verbose = session.options.verbose,
                           .backlog = backlog,
                           .mesh = mesh,
                           .allowed_variables = allowed_variables};
}

}  // namespace sluice::cli
