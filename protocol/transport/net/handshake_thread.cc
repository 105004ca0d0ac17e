#include "protocol/transport/net/handshake_thread.h"

#include <pthread.h>

#include <utility>

#include "protocol/base/check.h"
#include "protocol/base/start_thread.h"

namespace sluice::broker {

HandshakeThread::~HandshakeThread() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    ending_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void HandshakeThread::run(Job job) {
  if (!thread_.joinable()) {
    auto started = start_thread([this] { serve(); });
    if (!started) return finish(std::move(job));
    thread_ = std::move(*started);
  }
  {
    const std::lock_guard lock(mutex_);
    CHECK(!next_, "one job at a time");
    next_ = std::move(job);
  }
  changed_.notify_one();
}

void HandshakeThread::serve() {
  ::pthread_setname_np(::pthread_self(), "handshakes");
  for (;;) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return next_ || ending_; });
    if (ending_) return;
    Job job = std::exchange(next_, nullptr);
    lock.unlock();
    finish(std::move(job));
  }
}

void HandshakeThread::finish(Job job) {
  auto rest = job();
  job = nullptr;
  loop_.post(std::move(rest));
}

}  // namespace sluice::broker
