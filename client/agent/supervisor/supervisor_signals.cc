#include "client/agent/supervisor/supervisor_signals.h"

#include "client/agent/process/descriptor.h"

namespace sluice::agent {
namespace {

bool has_controlling_terminal() { return Descriptor(open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC)).fd() >= 0; }

}  // namespace

SupervisorSignals::SupervisorSignals() {
  struct sigaction hangup{};
  sigaction(SIGHUP, nullptr, &hangup);
  ends_with_terminal_ = hangup.sa_handler != SIG_IGN && has_controlling_terminal();  // nohup ignores it
  sigfillset(&awaited_);
  for (const int own : {SIGPIPE, SIGTSTP, SIGTTIN, SIGTTOU, SIGCONT}) sigdelset(&awaited_, own);
  pthread_sigmask(SIG_BLOCK, &awaited_, nullptr);
}

SupervisorSignals::Signal SupervisorSignals::await(std::chrono::milliseconds limit) const {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(limit);
  const timespec time{seconds.count(), std::chrono::nanoseconds(limit - seconds).count()};
  siginfo_t info{};
  if (sigtimedwait(&awaited_, &info, &time) <= 0) return {};
  return {meaning_of(info), info.si_signo, info.si_pid};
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
