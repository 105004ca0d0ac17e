// The library's own threads: their signals, their end, and their state after a fork().
//
// A thread that outlived main() would use what the program has destroyed. So the last handle of a client joins the
// client's thread. A callback may drop the last handle, and its thread can't wait for itself. That thread ends alone,
// and the end of the program waits for it, but for no longer than kExitPatience. Thread safety: every function from
// every thread; a LibraryThread by one at a time.
#pragma once

#include <chrono>
#include <csignal>
#include <memory>
#include <optional>
#include <thread>

#include "protocol/base/unique_function.h"

namespace sluice {

inline constexpr std::chrono::seconds kExitPatience{2};

/// How many fork()s lie between this process and the one that loaded the library. A client that was made under another
/// number has no thread in this process, and its locks may be held for ever.
unsigned forks();

/// The signals that the calling thread blocks. A thread of the library answers for the program's thread that started it.
sigset_t program_signal_mask();

/// Starts a thread. Without a `mask` it blocks all signals except crashes and SIGPROF, because they are the program's.
/// A thread for handlers needs program_signal_mask(), because the processes that they start inherit it.
/// Throws std::system_error where the process may have no more threads.
std::thread start_thread(UniqueFunction<void()> work, std::optional<sigset_t> mask = {});

class LibraryThread {
 public:
  /// Throws as start_thread().
  explicit LibraryThread(UniqueFunction<void()> work, std::optional<sigset_t> mask = {});
  /// Either join() or leave() was called.
  ~LibraryThread() = default;
  void join() { thread_.join(); }
  /// It ends by itself, and the program's end waits for that.
  void leave();

 private:
  const std::shared_ptr<bool> done_ = std::make_shared<bool>(false);  ///< guarded by the mutex of all that were left
  std::thread thread_;
};

}  // namespace sluice
