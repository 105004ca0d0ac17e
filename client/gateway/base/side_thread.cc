#include "client/gateway/base/side_thread.h"

#include "protocol/base/start_thread.h"

namespace sluice::gateway {

SideThread::~SideThread() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

base::Result<void> SideThread::run(UniqueFunction<void()> job) {
  if (!thread_.joinable()) {
    auto started = start_thread([this] {
      while (auto next = await_job()) next();
    });
    if (!started) return fail(started.error());
    thread_ = std::move(*started);
  }
  {
    const std::lock_guard lock(mutex_);
    jobs_.push_back(std::move(job));
  }
  changed_.notify_one();
  return {};
}

UniqueFunction<void()> SideThread::await_job() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return ends_ || !jobs_.empty(); });
  if (ends_) return nullptr;
  UniqueFunction<void()> job = std::move(jobs_.front());
  jobs_.pop_front();
  return job;
}

}  // namespace sluice::gateway
