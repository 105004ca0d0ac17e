// The flags of `sluice service run`, and what one program and its copies both make of them. Owner: the verb.
#pragma once

#include <sluice/config.h>

#include "client/cli/services/service.h"
#include "protocol/base/words.h"

namespace sluice::cli {

/// A broker that hangs must not keep a program from ending.
inline constexpr std::chrono::milliseconds kLastWordsOfRun{2'000};

struct ServiceRunOptions {
  std::string name, host, check, profile, on_change = "nothing";
  std::optional<std::string> port, cache_dir;
  double check_every_s = 5, drain_s = 1, splay_s = 0;
  std::optional<double> kill_after_s;
  bool logs = false, traces = false;
  InstanceFlags instance;
  std::vector<std::string> command;
  // For copies:
  std::optional<std::string> instances, backlog, grace, scale_up_every, scale_down_every;
  std::optional<std::int64_t> per;
  // For the mesh:
  std::optional<std::string> mesh, mesh_port, mesh_metrics, mesh_dir;
  std::vector<std::string> upstreams;

  bool follows() const { return !same_word(on_change, "nothing"); }
  bool restarts() const { return same_word(on_change, "restart"); }
  std::chrono::milliseconds drain() const { return in_ms(drain_s); }
  std::chrono::milliseconds splay() const { return in_ms(splay_s); }
  std::chrono::milliseconds kill_after(std::chrono::milliseconds usual = std::chrono::seconds(10)) const {
    return kill_after_s ? in_ms(*kill_after_s) : usual;
  }
  std::string chosen_cache_dir() const;
  /// If the flags are wrong, it reports the reason and returns nothing.
  std::optional<RegisterOptions> registration(const Session& session) const;
  /// Warns later if the service takes calls only in the mesh, and this program is outside. It does not wait.
  void warn_if_outside_mesh(const Session& session, const Client& client) const;
  /// Puts an error of start_kept_program() into words.
  std::string start_problem(const Error& why) const;
  /// Reports that error, and returns the exit status for it.
  int complain_of_start(const Session& session, const Error& why) const;

  static std::chrono::milliseconds in_ms(double seconds) {
    return std::chrono::milliseconds(static_cast<std::int64_t>(seconds * 1000));
  }
};

/// Returns the settings as a program's variables, and notes those that it leaves out.
std::map<std::string, std::string> program_variables(const Session& session, const std::vector<ConfigEntry>& entries);

}  // namespace sluice::cli
