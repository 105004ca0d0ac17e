#include "client/agent/supervisor/supervisor_signals.h"

#include "client/agent/process/child_process.h"
#include "client/agent/process/descriptor.h"

namespace sluice::agent {
namespace {

bool has_controlling_terminal() { return Descriptor(open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC)).fd() >= 0; }

}  // namespace

SupervisorSignals::SupervisorSignals(bool in_foreground) : in_foreground_(in_foreground) {
  struct sigaction hangup{};
  sigaction(SIGHUP, nullptr, &hangup);
  ends_with_terminal_ = hangup.sa_handler != SIG_IGN && has_controlling_terminal();  // nohup ignores it
  sigfillset(&awaited_);
  sigdelset(&awaited_, SIGPIPE);
  if (!in_foreground)
    for (const int own : {SIGTSTP, SIGTTIN, SIGTTOU, SIGCONT}) sigdelset(&awaited_, own);
  pthread_sigmask(SIG_BLOCK, &awaited_, nullptr);
}

SupervisorSignals::Signal SupervisorSignals::await(std::chrono::milliseconds limit, pid_t keeper) const {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(limit);
  const timespec time{seconds.count(), std::chrono::nanoseconds(limit - seconds).count()};
  siginfo_t info{};
  if (sigtimedwait(&awaited_, &info, &time) <= 0) return {};
  if (!in_foreground_) return {meaning_of(info), info.si_signo, info.si_pid};
  const auto signal = signal_for_program(info, keeper);
  if (!signal) return {Meaning::child};
  const bool ends = signal->number == SIGTERM || signal->number == SIGINT;
  return {ends ? Meaning::stop : Meaning::pass_on, signal->number, info.si_pid, signal->from_terminal};
}

SupervisorSignals::Meaning SupervisorSignals::meaning_of(const siginfo_t& info) const {
  const bool from_terminal = info.si_code == SI_KERNEL;
  switch (info.si_signo) {
    case SIGCHLD: return Meaning::child;
    case SIGTERM:
    case SIGINT: return Meaning::stop;
    case SIGQUIT: return from_terminal ? Meaning::stop : Meaning::pass_on;
    case SIGHUP: return ends_with_terminal_ && !has_controlling_terminal() ? Meaning::stop : Meaning::pass_on;
    // Apache and gunicorn stop their workers at SIGWINCH, so a resized window must not reach them.
    default: return from_terminal ? Meaning::nothing : Meaning::pass_on;
  }
}

}  // namespace sluice::agent
