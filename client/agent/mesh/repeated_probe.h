// Runs a probe again and again. Each run has a thread, so a server that hangs stops nothing else.
//
// Invariant: at most one run is under way, and no finding from before reset() counts. Owner: the main thread.
#pragma once

#include <atomic>
#include <functional>
#include <thread>

#include "client/agent/mesh/local_socket.h"
#include "client/agent/mesh/probe_record.h"

namespace sluice::agent {

/// Ends the main thread's wait for a signal. Any thread may call it.
void wake_main_thread();

class RepeatedProbe {
 public:
  using Work = std::function<Finding(Patience)>;

  /// `limit` is for one run.
  RepeatedProbe(ProbeRecord::Span every, ProbeRecord::Span limit);
  ~RepeatedProbe() { reset(); }

  /// Takes a finding, or starts `work` if that is due. Returns whether it has taken one.
  bool step(Work work);
  /// Cancels a run, and forgets all findings.
  void reset();
  void hurry() { record_.hurry(); }
  /// The time for the next step(). The end of a run wakes the main thread.
  Steady::time_point due_at() const {
    return is_used_ && !thread_.joinable() ? record_.due_at() : Steady::time_point::max();
  }
  const ProbeRecord& record() const { return record_; }

 private:
  const ProbeRecord::Span every_, limit_;
  ProbeRecord record_;
  bool is_used_ = false;
  Descriptor cancel_;
  Finding found_;  ///< the run owns it until `has_found_`
  std::atomic<bool> has_found_ = false;
  std::thread thread_;
};

}  // namespace sluice::agent
