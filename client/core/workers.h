// The place where the handler of a subscriber or a service runs: threads of its own, the program's executor, or the
// library's thread.
//
// Invariants: tasks start in the order of submit(). The caller limits their number. The threads end by themselves after
// the destructor, so one of them may run it. Thread safety: submit() on the loop's thread. Owner: its user.
#pragma once

#include <sluice/callback.h>
#include <sluice/error.h>

#include <memory>
#include <string>
#include <vector>

#include "client/core/callback_queue.h"
#include "client/core/library_thread.h"

namespace sluice {

class Workers {
 public:
  using Executor = Callback<void(Callback<void()>)>;

  Workers() = default;
  ~Workers();
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;

  /// With an executor, it starts no threads. Errors: invalid_argument, limit_reached.
  Result<void> start(std::uint32_t threads, Executor executor);
  /// Whether tasks run elsewhere than on the library's thread.
  bool apart() const { return static_cast<bool>(executor_); }
  /// `what` is as for call_program().
  template <class Task>
  void submit(const char* what, Task task) {
    apart() ? executor_(std::move(task)) : call_program(what, std::move(task));
  }

 private:
  struct Queue;
  Executor executor_;
  std::shared_ptr<Queue> queue_;
  std::vector<std::unique_ptr<LibraryThread>> threads_;
};

/// Describes the exception that is being handled.
std::string exception_text();

}  // namespace sluice
