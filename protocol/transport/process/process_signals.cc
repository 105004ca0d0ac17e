#include "protocol/transport/process/process_signals.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "protocol/base/log.h"
#include "protocol/transport/process/log_writer.h"

namespace sluice::broker {
namespace {

/// It is ignored, but it stays pending while it is blocked.
constexpr int kWakeSignal = SIGUSR2;

bool is_default(int signal) {
  struct sigaction now{};
  return ::sigaction(signal, nullptr, &now) == 0 && now.sa_handler == SIG_DFL;
}

/// A profiler or a sanitizer may have a handler already, and the parent process may have set a signal to be ignored.
void set_if_default(int signal, void (*handler)(int)) {
  if (is_default(signal)) std::signal(signal, handler);
}

void write_log_and_die(int signal) {
  finish_log();
  std::signal(signal, SIG_DFL);
  ::raise(signal);  // arrives when this handler returns
}

bool open_terminal() {
  const int terminal = ::open("/dev/tty", O_RDONLY | O_NOCTTY | O_CLOEXEC);
  if (terminal >= 0) ::close(terminal);
  return terminal >= 0;
}

}  // namespace

ProcessSignals::ProcessSignals() : has_terminal_(open_terminal()) {
  for (const int signal : {SIGUSR1, SIGUSR2, SIGALRM, SIGVTALRM, SIGPROF, SIGIO, SIGPIPE, SIGXFSZ})
    set_if_default(signal, SIG_IGN);
  for (int signal = SIGRTMIN; signal <= SIGRTMAX; ++signal) set_if_default(signal, SIG_IGN);
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL}) set_if_default(signal, write_log_and_die);
  sigemptyset(&taken_);
  sigaddset(&taken_, SIGTERM);
  sigaddset(&taken_, SIGINT);
  if (is_default(SIGHUP)) sigaddset(&taken_, SIGHUP);  // nohup ignores it
  sigset_t blocked = taken_;
  sigaddset(&blocked, kWakeSignal);
  ::pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
}

void ProcessSignals::wake() const { ::pthread_kill(thread_, kWakeSignal); }

bool ProcessSignals::ends(int signal) const {
  if (signal != SIGHUP || has_terminal_) return true;
  log_info("SIGHUP: sluiced checks its certificate and goes on; it reads its settings only when it starts");
  return false;
}

int ProcessSignals::wait(const std::function<void()>& reload, const std::function<bool()>& woken) {
  sigset_t awaited = taken_;
  sigaddset(&awaited, kWakeSignal);
  for (int signal = 0;;) {
    if (::sigwait(&awaited, &signal) != 0) continue;
    if (signal == kWakeSignal && woken && woken()) return 0;
    if (signal == kWakeSignal) continue;
    if (ends(signal)) return signal;
    if (reload) reload();
  }
}

int ProcessSignals::wait(Millis limit) {
  const auto end = std::chrono::steady_clock::now() + limit;
  for (;;) {
    const Nanos left = std::max(Nanos(0), Nanos(end - std::chrono::steady_clock::now()));
    const timespec rest{.tv_sec = left / std::chrono::seconds(1), .tv_nsec = left.count() % 1'000'000'000};
    const int signal = ::sigtimedwait(&taken_, nullptr, &rest);
    if (signal > 0 && ends(signal)) return signal;
    if (signal < 0 && left == Nanos(0)) return 0;
  }
}

}  // namespace sluice::broker
