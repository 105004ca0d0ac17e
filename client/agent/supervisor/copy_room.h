// The copies need their program, open files, and their ids on this machine. All of it is checked at the start,
// because a copy may first be needed days later. Owner: the verb.
#pragma once

#include <sys/resource.h>

#include <csignal>
#include <deque>

#include "client/agent/process/descriptor.h"
#include "client/agent/supervisor/copy_plan.h"

namespace sluice::agent {

class CopyRoom {
 public:
  /// Reports what is missing. Returns the exit status. `broker` tells clusters apart. Without it, no id is claimed.
  int claim(const Notes& notes, const RunOptions& given, const CopyPlan& plan,
            const std::optional<std::string>& broker);
  /// Runs in a copy's process. One in the background gets a session of its own, so that Ctrl-C does not skip the drain.
  void prepare_process() const;

 private:
  bool claim_id(const std::string& name);

  std::optional<sigset_t> foreground_mask_;  ///< the blocked signals, as this process got them
  rlimit open_files_{};                      ///< as this process got them
  Descriptor no_input_;
  std::deque<Descriptor> ids_;
};

}  // namespace sluice::agent
