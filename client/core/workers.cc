// See workers.h.
#include "client/core/workers.h"

#include <fmt/format.h>

#include <deque>
#include <exception>

#include "client/core/errors.h"

namespace sluice {

struct Workers::Queue {
  /// Waits for a task. Returns none at the end.
  Callback<void()> take() {
    std::unique_lock lock(mutex);
    changed.wait(lock, [this] { return ended || !tasks.empty(); });
    if (tasks.empty()) return nullptr;
    Callback<void()> task = std::move(tasks.front());
    tasks.pop_front();
    return task;
  }

  std::mutex mutex;
  std::condition_variable changed;
  std::deque<Callback<void()>> tasks;
  bool ended = false;
};

Result<void> Workers::start(std::uint32_t threads, Executor executor) {
  constexpr std::uint32_t kMost = 1'024;
  if (threads > kMost)
    return make_error(ErrorCode::invalid_argument,
                      fmt::format("`workers` is {}, and may be at most {}", threads, kMost));
  executor_ = std::move(executor);
  if (executor_ || threads == 0) return {};
  queue_ = std::make_shared<Queue>();
  try {
    threads_.reserve(threads);
    while (threads_.size() < threads)
      threads_.push_back(std::make_unique<LibraryThread>(
          [queue = queue_] {
            while (const Callback<void()> task = queue->take()) task();
          },
          program_signal_mask()));
  } catch (const std::exception& error) {
    return make_error(ErrorCode::limit_reached,
                      fmt::format("this process can't start {} workers: {}", threads, error.what()), true);
  }
  executor_ = [queue = queue_](Callback<void()> task) {
    {
      const std::lock_guard lock(queue->mutex);
      queue->tasks.push_back(std::move(task));
    }
    queue->changed.notify_one();
  };
  return {};
}

Workers::~Workers() {
  if (!queue_) return;
  {
    const std::lock_guard lock(queue_->mutex);
    queue_->ended = true;
  }
  queue_->changed.notify_all();
  for (const auto& thread : threads_) thread->leave();
}

std::string exception_text() {
  try {
    throw;
  } catch (const std::exception& error) {
    return fmt::format("exception: {}", error.what());
  } catch (...) {
    return "an exception of an unknown type";
  }
}

}  // namespace sluice
