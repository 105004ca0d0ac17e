#include "client/cli/base/crew.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

namespace sluice::cli {

void Crew::run(std::size_t count, const std::function<void(std::size_t)>& work) {
  constexpr std::size_t kMostThreads = 8;  // they wait for disks and replies most of the time
  constexpr auto kLook = std::chrono::milliseconds(100);
  std::atomic<std::size_t> next = 0;
  std::mutex mutex;
  std::condition_variable ended;
  std::size_t working = std::min(count, kMostThreads);
  std::vector<std::jthread> threads;
  for (std::size_t left = working; left > 0; --left)
    threads.emplace_back([&] {
      for (std::size_t nth = next++; nth < count && goes_on(); nth = next++) work(nth);
      const std::lock_guard lock(mutex);
      --working;
      ended.notify_one();
    });
  std::unique_lock lock(mutex);
  while (!ended.wait_for(lock, kLook, [&] { return working == 0; })) {
    lock.unlock();
    progress_.update(records_, bytes_);
    lock.lock();
  }
}

}  // namespace sluice::cli
