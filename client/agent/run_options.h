// The checked options of `sluice service run`, which one program and its copies share. Owner: the verb.
#pragma once

#include <sluice/client.h>
#include <sluice/config.h>
#include <sluice/discovery.h>

#include "client/agent/notes.h"
#include "protocol/base/words.h"

namespace sluice::agent {

/// A broker that hangs must not keep a program from ending.
inline constexpr std::chrono::milliseconds kLastWordsOfRun{2'000};

struct RunOptions {
  std::string name, profile, on_change;
  std::vector<std::string> command;      ///< empty for a sidecar
  RegisterOptions instance;              ///< as the flags describe it, without the additions for the mesh or a copy
  std::string cache_dir;                 ///< empty: there is no cache
  std::chrono::milliseconds timeout{0};  ///< of one call to the broker
  double drain_s = 0, splay_s = 0;
  std::optional<double> kill_after_s;
  bool logs = false, traces = false, verbose = false;
  std::optional<std::string> backlog, mesh;
  std::vector<std::string> allowed_variables;  ///< settings may set them, although they are guarded

  bool follows() const { return !same_word(on_change, "nothing"); }
  bool restarts() const { return same_word(on_change, "restart"); }
  std::chrono::milliseconds drain() const { return in_ms(drain_s); }
  std::chrono::milliseconds splay() const { return in_ms(splay_s); }
  std::chrono::milliseconds kill_after(std::chrono::milliseconds usual = std::chrono::seconds(10)) const {
    return kill_after_s ? in_ms(*kill_after_s) : usual;
  }
  /// Warns later if the service takes calls only in the mesh, and this program is outside. It does not wait.
  void warn_if_outside_mesh(const Notes& notes, const Client& client) const;
  /// Puts an error of start_kept_program() into words.
  std::string start_problem(const Error& why) const;
  /// Reports that error, and returns the exit status for it.
  int complain_of_start(const Notes& notes, const Error& why) const;

  static std::chrono::milliseconds in_ms(double seconds) {
    return std::chrono::milliseconds(static_cast<std::int64_t>(seconds * 1000));
  }
};

}  // namespace sluice::agent
