// See stop_signals.h.
#include "client/core/stop_signals.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <mutex>

#include "client/core/errors.h"

namespace sluice {
namespace {

constexpr std::array kStopSignals{SIGTERM, SIGINT};

/// Signal handlers belong to the process, so this state does too.
struct {
  std::atomic<int> fd{-1};  ///< never closed, because a handler may be about to write
  std::atomic<pid_t> process{0};
  std::atomic<bool> raised{false};
  std::mutex mutex;
  int users = 0;
  std::array<struct sigaction, kStopSignals.size()> earlier{};
} stop_state;

void on_stop_signal(int number) {
  const int saved = errno;
  if (stop_state.process != getpid() || stop_state.raised.exchange(true)) {
    (void)std::signal(number, SIG_DFL);
    (void)std::raise(number);
  } else {
    eventfd_write(stop_state.fd, 1);
  }
  errno = saved;
}

}  // namespace

Result<std::shared_ptr<StopSignals>> StopSignals::install() {
  const std::lock_guard lock(stop_state.mutex);
  if (stop_state.process != getpid()) {
    const int made = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (made < 0) return make_error(ErrorCode::limit_reached, "this process has no descriptor left for signals", true);
    stop_state.fd = made;
    stop_state.process = getpid();
    stop_state.users = 0;
  }
  if (stop_state.users++ == 0) {
    eventfd_t old = 0;
    eventfd_read(stop_state.fd, &old);
    stop_state.raised = false;
    struct sigaction action = {};
    action.sa_handler = on_stop_signal;
    action.sa_flags = SA_RESTART;
    for (std::size_t nth = 0; nth < kStopSignals.size(); ++nth)
      sigaction(kStopSignals[nth], &action, &stop_state.earlier[nth]);
  }
  return std::shared_ptr<StopSignals>(new StopSignals);
}

StopSignals::~StopSignals() {
  const std::lock_guard lock(stop_state.mutex);
  if (--stop_state.users != 0) return;
  for (std::size_t nth = 0; nth < kStopSignals.size(); ++nth)
    sigaction(kStopSignals[nth], &stop_state.earlier[nth], nullptr);
}

int StopSignals::fd() { return stop_state.fd; }

}  // namespace sluice
