#include "broker/app/node_threads.h"

#include <fmt/format.h>
#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <cstring>
#include <future>
#include <mutex>

#include "broker/app/node_certificates.h"
#include "broker/app/node_thread.h"
#include "protocol/base/log.h"
#include "protocol/base/start_thread.h"

namespace sluice::broker {
namespace {

/// `top -H` and debuggers show this name.
void name_this_thread(const std::string& name) { ::pthread_setname_np(::pthread_self(), name.c_str()); }

/// Lowers the priority of the calling thread below the shards' threads, for machines without enough cores for all.
void step_behind_others() {
  constexpr int kNice = 10;
  if (::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), kNice) != 0)
    log_warn("the thread of long requests runs at the shards' priority: {}", std::strerror(errno));
}

}  // namespace

void on_thread(NodeThread& thread, const std::function<void(NodeThread&)>& step) {
  std::promise<void> done;
  thread.loop.post([&] {
    step(thread);
    done.set_value();
  });
  done.get_future().get();
}

Result<void> NodeThreads::start(std::uint32_t shard_count, const EventLoopOptions& loop_options,
                                const std::shared_ptr<NodeCertificates>& certificates) {
  for (std::uint32_t shard = 0; shard < shard_count; ++shard)
    shards.push_back(std::make_unique<NodeThread>(ShardId(shard), loop_options));
  long_requests = std::make_unique<NodeThread>(ShardId(shard_count), EventLoopOptions{.spin = Nanos(0)});
  platform = std::make_unique<NodeThread>(ShardId(shard_count + 1), EventLoopOptions{.spin = Nanos(0)});
  std::vector<NodeThread*> all;
  for (auto& thread : shards) all.push_back(thread.get());
  all.push_back(long_requests.get());
  all.push_back(platform.get());
  std::vector<ThreadMail*> mail;
  mail.reserve(all.size());
  for (NodeThread* thread : all) mail.push_back(&thread->mail);
  ThreadMail::connect(mail);
  for (NodeThread* thread : all) {
    // Only shards ask for a certificate. At the other threads' ports, a browser would prompt its user.
    const auto asks = [thread] {
      return thread->unit && thread->unit->services().access().view().takes_certificates();
    };
    if (certificates->offers_tls())
      thread->tls =
          std::make_shared<TlsServer>(thread->loop, certificates, TlsServerOptions{.asks_for_certificate = asks});
    auto started = start_thread([thread, behind = thread == long_requests.get(),
                                 is_platform = thread == platform.get()] {
      name_this_thread(behind ? "long-requests" : is_platform ? "platform" : fmt::format("shard-{}", thread->id.value));
      if (behind) step_behind_others();
      thread->loop.run();
    });
    if (!started) {
      join();  // no thread may be used unless all of them run
      return fail(started.error());
    }
    thread->thread = std::move(*started);
  }
  return {};
}

Result<void> NodeThreads::on_every_shard(const std::function<Result<void>(NodeThread&)>& step) {
  std::vector<std::promise<Result<void>>> done(shards.size());
  for (std::size_t i = 0; i < shards.size(); ++i)
    shards[i]->loop.post([&step, &thread = *shards[i], &promise = done[i]] { promise.set_value(step(thread)); });
  Result<void> first;
  for (auto& promise : done) {
    Result<void> result = promise.get_future().get();
    if (!result && first) first = std::move(result);
  }
  return first;
}

void NodeThreads::wait_for_every_shard(const std::function<void(NodeThread&, std::function<void()> done)>& step) {
  std::mutex mutex;
  std::condition_variable changed;
  std::size_t waiting = shards.size();
  for (auto& thread : shards)
    thread->loop.post([&, &on = *thread] {
      step(on, [&] {
        const std::lock_guard lock(mutex);
        --waiting;
        changed.notify_one();
      });
    });
  std::unique_lock lock(mutex);
  changed.wait(lock, [&] { return waiting == 0; });
}

void NodeThreads::join() {
  shards.push_back(std::move(long_requests));
  shards.push_back(std::move(platform));
  for (auto& thread : shards) {
    thread->loop.stop();
    if (thread->thread.joinable()) thread->thread.join();
  }
  shards.clear();
}

}  // namespace sluice::broker
