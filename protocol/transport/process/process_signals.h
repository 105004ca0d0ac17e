// The process handles signals in these ways:
// - SIGTERM and SIGINT end it. So does SIGHUP if the process has a terminal: the terminal was closed.
// - Without a terminal, SIGHUP is a request to read files again. sluiced checks
//   its certificate's files, and goes on. It reads its settings only when it starts.
// - Some signals end a program only because it does not handle them. Log rotation sends such signals. They are ignored.
// - Before a signal of a crash ends the process, the log is written.
// Owner: main.cc, which makes it before any thread, so that all threads leave the signals of the first two kinds to it.
#pragma once

#include <pthread.h>

#include <csignal>
#include <functional>

#include "protocol/base/clock.h"

namespace sluice::broker {

class ProcessSignals {
 public:
  ProcessSignals();

  /// Waits for a signal that ends the process, and returns its number. A SIGHUP that does not calls `reload`.
  /// Returns 0 if `woken` returns true.
  int wait(const std::function<void()>& reload = {}, const std::function<bool()>& woken = {});
  /// Makes wait() call `woken`. Any thread may call this.
  void wake() const;
  /// The same as the first wait(), for at most `limit`. Returns 0 if no signal came.
  int wait(Millis limit);

 private:
  /// Whether the signal ends the process. Logs a line if it does not.
  bool ends(int signal) const;

  sigset_t taken_{};
  const pthread_t thread_ = ::pthread_self();
  bool has_terminal_ = false;
};

}  // namespace sluice::broker
