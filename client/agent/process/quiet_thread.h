// `sluice service run` takes all signals on its main thread, so its other threads must block them.
// Owner: the caller, which joins the thread.
#pragma once

#include <csignal>
#include <functional>
#include <thread>

namespace sluice::agent {

inline std::thread quiet_thread(std::function<void()> work) {
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  std::thread thread(std::move(work));
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return thread;
}

}  // namespace sluice::agent
