// The time until which a program may run. `sluice` moves it on, and the keeper enforces it, also while `sluice` is stopped.
// Thread safety: both processes use it at once, in shared memory.
#pragma once

#include <sys/mman.h>

#include <atomic>
#include <chrono>
#include <memory>

namespace sluice::agent {

struct ProgramLease {
  using Time = std::chrono::steady_clock::time_point;
  static_assert(std::atomic<Time>::is_always_lock_free);

  std::atomic<Time> until{Time()};
  std::atomic<bool> ended{false};  ///< the keeper has begun to stop the program
  bool kills_at_once = false;      ///< its end brings SIGKILL, and no SIGTERM first

  /// Later children of this process share the lease. nullptr: there is no memory.
  static std::shared_ptr<ProgramLease> make() {
    void* const memory = mmap(nullptr, sizeof(ProgramLease), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) return nullptr;
    return {std::construct_at(static_cast<ProgramLease*>(memory)),
            [](ProgramLease* lease) { munmap(lease, sizeof *lease); }};
  }
};

}  // namespace sluice::agent
