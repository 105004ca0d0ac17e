#include "broker/app/archive/archive_threads.h"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>

#include "protocol/base/start_thread.h"

namespace sluice::broker {

struct ArchiveThreads::Shared {
  struct Job {
    UniqueFunction<void(archive::Site&)> work;
    UniqueFunction<void()> done;
    EventLoop* loop;
  };

  explicit Shared(ArchiveAccess to) : access(std::move(to)) {}

  void serve(archive::Workers::Lane lane) {
    ::pthread_setname_np(::pthread_self(), "archive");
    ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), 10);
    std::optional<ThreadSite> own;
    std::unique_lock lock(mutex);
    std::deque<Job>& jobs = lanes[lane];
    const auto has_news = [&] { return stopped || !jobs.empty(); };
    for (;;) {
      if (!changed.wait_for(lock, std::chrono::seconds(1), has_news)) {
        lock.unlock();
        own.reset();
        lock.lock();
        changed.wait(lock, has_news);
      }
      if (stopped) break;
      Job job = std::move(jobs.front());
      jobs.pop_front();
      lock.unlock();
      if (!own) own.emplace(access);
      std::exchange(job.work, nullptr)(own->site);
      lock.lock();
      if (!stopped) job.loop->post(std::move(job.done));
    }
    ++ended;
    changed.notify_all();
  }

  const ArchiveAccess access;
  std::mutex mutex;  ///< guards the rest
  std::condition_variable changed;
  std::map<archive::Workers::Lane, std::deque<Job>> lanes;
  bool stopped = false;
  std::size_t ended = 0;
};

class ArchiveThreads::Port final : public archive::Workers {
 public:
  Port(std::shared_ptr<Shared> shared, EventLoop& loop) : shared_(std::move(shared)), loop_(loop) {}

  void post(Lane lane, UniqueFunction<void(archive::Site&)> job, UniqueFunction<void()> done) override {
    const std::lock_guard lock(shared_->mutex);
    if (!shared_->stopped) shared_->lanes[lane].push_back({std::move(job), std::move(done), &loop_});
    shared_->changed.notify_all();
  }

 private:
  const std::shared_ptr<Shared> shared_;
  EventLoop& loop_;
};

ArchiveThreads::ArchiveThreads(ArchiveAccess access) : shared_(std::make_shared<Shared>(std::move(access))) {}

ArchiveThreads::~ArchiveThreads() {
  std::unique_lock lock(shared_->mutex);
  shared_->stopped = true;
  shared_->access.store->close();
  shared_->changed.notify_all();
  const bool have_ended =
      shared_->changed.wait_for(lock, std::chrono::seconds(5), [this] { return shared_->ended == threads_.size(); });
  lock.unlock();
  for (std::thread& thread : threads_) have_ended ? thread.join() : thread.detach();
}

Result<void> ArchiveThreads::start() {
  using enum archive::Workers::Lane;
  for (const auto lane : {control, data, data}) {
    auto thread = start_thread([shared = shared_, lane] { shared->serve(lane); });
    if (!thread) return fail(thread.error());
    threads_.push_back(*std::move(thread));
  }
  return {};
}

std::unique_ptr<archive::Workers> ArchiveThreads::workers_for(EventLoop& loop) const {
  return std::make_unique<Port>(shared_, loop);
}

}  // namespace sluice::broker
