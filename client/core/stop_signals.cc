// See stop_signals.h.
#include "client/core/stop_signals.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <mutex>

#include "client/core/errors.h"

namespace sluice {
namespace {

constexpr std::array kStopSignals{SIGTERM, SIGINT};
constexpr std::int64_t kSameSignalMs = 300;  ///< `timeout` signals the process and then its group

/// Signal handlers belong to the process, so this state does too.
struct {
  std::atomic<int> fd{-1};  ///< never closed, because a handler may be about to write
  std::atomic<pid_t> process{0};
  std::atomic<std::int64_t> raised_ms{-1};  ///< the time of the first signal
  std::mutex mutex;
  int users = 0;
  std::array<struct sigaction, kStopSignals.size()> earlier{};
} stop_state;

void on_stop_signal(int number) {
  const int saved = errno;
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  const std::int64_t now_ms = std::int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
  std::int64_t first_ms = -1;
  const bool is_first = stop_state.raised_ms.compare_exchange_strong(first_ms, now_ms);
  if (stop_state.process != getpid() || (!is_first && now_ms - first_ms > kSameSignalMs)) {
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
    stop_state.raised_ms = -1;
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
