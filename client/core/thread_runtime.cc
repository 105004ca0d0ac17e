// See runtime.h.
#include <sluice/pending.h>

#include <algorithm>
#include <atomic>
#include <filesystem>

#include "client/core/library_thread.h"
#include "client/core/runtime.h"
#include "client/core/shared_loop.h"
#include "protocol/transport/net/name_cache.h"
#include "protocol/transport/net/resolve.h"
#include "protocol/transport/net/tcp.h"
#include "protocol/transport/net/tls.h"
#include "protocol/transport/net/unix_socket.h"

namespace sluice {
namespace {

thread_local const CallsBack* calls_back = nullptr;

using Addresses = base::Result<std::vector<std::string>>;
using Resolved = UniqueFunction<void(Addresses)>;

/// The library's threads take no signals, and its loop has to be roused.
broker::NameCache::LookUp look_up_for(std::shared_ptr<SharedLoop> loop) {
  return [loop = std::move(loop)](const std::string& host, Resolved done) {
    const auto answer = [loop, done = std::make_shared<Resolved>(std::move(done))](Addresses found) {
      loop->post([done, found = std::move(found)] { (*done)(found); });
    };
    try {
      start_thread([answer, host] { answer(broker::resolve_to_connect(host)); }).detach();
    } catch (const std::exception& error) {
      answer(fail(Errc::io_error, "the name '" + host + "' was not looked up, for want of a thread: " + error.what()));
    }
  };
}

class ThreadRuntime final : public Runtime {
 public:
  explicit ThreadRuntime(Nanos spin) : loop_(std::make_shared<SharedLoop>(spin)) {}
  ~ThreadRuntime() override { end(); }

  Clock& clock() override { return loop_->loop(); }
  Random& random() override { return random_; }
  void post(UniqueFunction<void()> work) override {
    if (!inherited()) loop_->post(std::move(work));
  }
  void queue(UniqueFunction<void()> work) override {
    if (!inherited()) loop_->queue(std::move(work));
  }
  void rouse() override { loop_->rouse(); }
  void work_off() override {
    if (!inherited()) loop_->work_off();
  }
  std::weak_ptr<sluice_detail::Driver> driver() override {
    if (inherited()) return {};
    return loop_;
  }
  bool here() const override { return !inherited() && loop_->here(); }
  void with_loop(UniqueFunction<void()> work) override { loop_->callbacks().with_loop(std::move(work)); }
  void protect_heartbeats() override { loop_->callbacks().protect(); }
  void warn_with(CallbackQueue::Warn warn) override { loop_->callbacks().warn_with(std::move(warn)); }
  void watch(int fd, UniqueFunction<void()> readable) override { loop_->loop().watch_fd(fd, std::move(readable)); }
  void unwatch(int fd) override { loop_->loop().unwatch_fd(fd); }
  void expect(int change) override { loop_->expect(change); }
  void defer(UniqueFunction<void()> work) override { loop_->loop().defer(std::move(work)); }
  std::int64_t wall_ms() const override {
    return std::chrono::duration_cast<Millis>(std::chrono::system_clock::now().time_since_epoch()).count();
  }
  void resolve(const std::string& host, Resolved done) override {
    if (broker::is_numeric_host(host)) return done(std::vector<std::string>{host});
    // The answer comes later, because the caller may only begin to wait for its connection after this call.
    names_->resolve(host, [&loop = loop_->loop(), done = std::move(done)](Addresses found) mutable {
      loop.defer([done = std::move(done), found = std::move(found)]() mutable { done(std::move(found)); });
    });
  }
  UniqueFunction<void()> dial(const std::string& address, int port,
                              UniqueFunction<void(base::Result<std::unique_ptr<broker::Stream>>)> done) override {
    return broker::connect_tcp(loop_->loop(), address, port, std::move(done));
  }
  UniqueFunction<void()> dial_socket(const std::string& path, Dialled done) override {
    std::error_code ignored;
    const bool directory = std::filesystem::is_directory(path, ignored);
    const std::string socket = directory ? (std::filesystem::path(path) / "admin.sock").string() : path;
    return broker::connect_unix(loop_->loop(), socket, std::move(done));
  }
  UniqueFunction<void()> secure(const broker::TlsClient& client, std::unique_ptr<broker::Stream> stream,
                                const std::string& host, Dialled done) override {
    return client.connect(loop_->loop(), std::move(stream), host, std::move(done));
  }
  void keep_running(bool keeps) override { loop_->keep_running(keeps); }
  void end() override {
    if (ended_.exchange(true) || inherited()) return;
    loop_->end();
    if (here())
      thread_.leave();
    else
      thread_.join();
  }
  bool inherited() const override { return loop_->inherited(); }

 private:
  SeededRandom random_{os_seed()};
  const std::shared_ptr<SharedLoop> loop_;
  const std::shared_ptr<broker::NameCache> names_ =
      std::make_shared<broker::NameCache>(loop_->loop(), look_up_for(loop_), broker::NameCache::kForNodes);
  std::atomic<bool> ended_{false};
  LibraryThread thread_{[loop = loop_] { loop->run(); }};
};

}  // namespace

std::shared_ptr<Runtime> make_thread_runtime(Nanos spin) { return std::make_shared<ThreadRuntime>(spin); }

CallsBack::CallsBack(const void* loop) : loop_(loop), outer_(std::exchange(calls_back, this)) {}
CallsBack::~CallsBack() { calls_back = outer_; }
bool CallsBack::now() { return calls_back != nullptr && calls_back->loop_ != nullptr; }
bool CallsBack::now_for(const void* loop) {
  for (const CallsBack* one = calls_back; one != nullptr; one = one->outer_)
    if (one->loop_ == loop) return true;
  return false;
}
void CallsBack::forget() { calls_back = nullptr; }
bool sluice_detail::on_library_thread() { return CallsBack::now(); }

}  // namespace sluice
