#include "client/agent/mesh/repeated_probe.h"

#include <sys/eventfd.h>

#include <system_error>

#include "client/agent/process/quiet_thread.h"

namespace sluice::agent {

void wake_main_thread() { kill(getpid(), SIGCHLD); }

RepeatedProbe::RepeatedProbe(ProbeRecord::Span every, ProbeRecord::Span limit)
    : every_(every), limit_(limit), record_(every) {}

bool RepeatedProbe::step(Work work) {
  is_used_ = true;
  if (has_found_.exchange(false)) {
    thread_.join();
    record_.take(std::exchange(found_, {}), Steady::now());
    return true;
  }
  if (Steady::now() < due_at()) return false;
  cancel_.reset(eventfd(0, EFD_CLOEXEC));
  try {
    thread_ = quiet_thread([this, work = std::move(work), patience = Patience{Steady::now() + limit_, cancel_.fd()}] {
      found_ = work(patience);
      has_found_ = true;
      wake_main_thread();
    });
  } catch (const std::system_error&) {
    // The program may have used up the threads of its container. The last finding stands meanwhile.
    record_.take(record_.passes() ? Finding{} : Finding{Finding::Kind::silent, "the agent cannot start a thread"},
                 Steady::now());
  }
  return false;
}

void RepeatedProbe::reset() {
  if (thread_.joinable()) {
    eventfd_write(cancel_.fd(), 1);
    thread_.join();
  }
  has_found_ = is_used_ = false;
  record_ = ProbeRecord(every_);
}

}  // namespace sluice::agent
