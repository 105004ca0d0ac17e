// The settings of all copies, and the action of `--on-change`.
//
// Invariant: a copy restarts only when the copy before it has come up. So bad settings cost one copy.
// Owner: the supervisor.
#pragma once

#include <deque>

#include "client/agent/supervisor/program_copy.h"
#include "client/agent/supervisor/settings_watch.h"

namespace sluice::agent {

class CopySettings {
 public:
  CopySettings(const CopyContext& context, const Config& config);

  /// Returns the present settings as variables. The copy counts as having them.
  const std::map<std::string, std::string>& hand_to(const ProgramCopy& copy);
  /// Restarts or signals the copies that have other settings.
  void follow(std::deque<ProgramCopy>& copies, ProgramCopy::Time now);

 private:
  using Entries = std::shared_ptr<const std::vector<ConfigEntry>>;

  void refresh();
  bool is_outdated(const ProgramCopy& copy);
  void restart_next(std::deque<ProgramCopy>& copies, ProgramCopy::Time now);

  const CopyContext& context_;
  const Config config_;
  SettingsWatch watch_;
  std::uint64_t revision_ = 0;
  Entries present_;
  std::optional<std::map<std::string, std::string>> variables_;  ///< of `present_`
  std::vector<Entries> handed_;                                  ///< by the copy's number
  ProgramCopy* restarting_ = nullptr;
};

}  // namespace sluice::agent
