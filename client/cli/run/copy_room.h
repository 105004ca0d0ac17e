// The copies need their program, open files, and their ids on this machine. All of it is checked at the start,
// because a copy may first be needed days later. Owner: the verb.
#pragma once

#include <sys/resource.h>

#include <deque>

#include "client/cli/base/descriptor.h"
#include "client/cli/run/copy_plan.h"

namespace sluice::cli {

class CopyRoom {
 public:
  /// Reports what is missing. Returns the exit status.
  int claim(const Session& session, const ServiceRunOptions& given, const CopyPlan& plan);
  /// Runs in a copy's process. It gets a session of its own, so that Ctrl-C does not skip the drain.
  void prepare_process() const;

 private:
  bool claim_id(const std::string& name);

  rlimit open_files_{};  ///< as this process got them
  Descriptor no_input_;
  std::deque<Descriptor> ids_;
};

}  // namespace sluice::cli
