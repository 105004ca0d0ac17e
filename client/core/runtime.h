// The client's seam to the system: one thread of its own with a loop (shared_loop.h), or the simulator's virtual time.
// A caller that waits may turn the loop too. Code in client/core runs on 'the loop's thread' unless its comment says
// otherwise. This is the thread that has the loop at that moment.
#pragma once

#include <sluice/pending.h>

#include <memory>
#include <string>
#include <vector>

#include "client/core/callback_queue.h"
#include "protocol/base/clock.h"
#include "protocol/base/random.h"
#include "protocol/transport/net/stream.h"

namespace sluice {

namespace broker {
class TlsClient;
}

using Dialled = UniqueFunction<void(base::Result<std::unique_ptr<broker::Stream>>)>;

/// For as long as it lives this thread calls back for `loop`, so that waiting for what that has to do would never end.
/// nullptr: it waits for another loop in between, and may. A program may have several clients, and call one in a
/// callback of another.
class CallsBack {
 public:
  explicit CallsBack(const void* loop);
  ~CallsBack();
  CallsBack(const CallsBack&) = delete;
  CallsBack& operator=(const CallsBack&) = delete;
  static bool now();
  static bool now_for(const void* loop);
  /// This thread is the first of a new process: whoever called back on it is not there any more.
  static void forget();

 private:
  const void* const loop_;
  const CallsBack* const outer_;
};

class Runtime {
 public:
  virtual ~Runtime() = default;
  virtual Clock& clock() = 0;
  virtual Random& random() = 0;
  /// From every thread: runs `work` on the loop's thread.
  virtual void post(UniqueFunction<void()> work) = 0;
  /// post() in two steps, for callers that hold a lock. After the lock, the caller calls rouse(). It calls work_off()
  /// instead if it gets a Pending with driver(), because it may wait for the result.
  virtual void queue(UniqueFunction<void()> work) { post(std::move(work)); }
  virtual void rouse() {}
  virtual void work_off() {}
  /// None in the child of a fork().
  virtual std::weak_ptr<sluice_detail::Driver> driver() { return {}; }
  /// Whether this is the loop's thread, or runs a callback for it.
  virtual bool here() const { return CallsBack::now(); }
  /// Where here(): runs `work`, which uses the loop's objects. A callback may have lent the loop (callback_queue.h).
  virtual void with_loop(UniqueFunction<void()> work) { work(); }
  /// On the loop's thread: the client sends heartbeats from now on, so slow callbacks must not stop the loop.
  virtual void protect_heartbeats() {}
  /// On the loop's thread: sets the function that reports slow callbacks.
  virtual void warn_with(CallbackQueue::Warn) {}
  /// On the loop's thread: calls `readable` while `fd` can be read, until unwatch().
  virtual void watch(int /*fd*/, UniqueFunction<void()> /*readable*/) {}
  virtual void unwatch(int /*fd*/) {}
  /// On the loop's thread: so many more things, or less, may come at any time (answers, deliveries, requests).
  virtual void expect(int change) { (void)change; }
  /// On the loop's thread: runs `work` once what came in together is handled.
  virtual void defer(UniqueFunction<void()> work) = 0;
  /// From every thread: ms since 1970 UTC.
  virtual std::int64_t wall_ms() const = 0;
  /// From every thread: a time that never goes back. It need not agree with clock().
  virtual SteadyTime any_steady() const { return std::chrono::steady_clock::now().time_since_epoch(); }
  /// The addresses of a host in the order to try them, at least one. `done` once, on the loop's thread, possibly at
  /// once.
  virtual void resolve(const std::string& host, UniqueFunction<void(base::Result<std::vector<std::string>>)> done) {
    done(std::vector<std::string>{host});
  }
  /// Connects to an address; `done` once, on the loop's thread. Calling what this returns, if anything, gives it up.
  virtual UniqueFunction<void()> dial(const std::string& address, int port,
                                      UniqueFunction<void(base::Result<std::unique_ptr<broker::Stream>>)> done) = 0;
  /// The same for an admin socket, or the one in a data directory. Errors: those of broker::connect_unix().
  virtual UniqueFunction<void()> dial_socket(const std::string& path, Dialled done) {
    defer([path, done = std::move(done)]() mutable { done(fail(Errc::not_found, "there is no socket " + path)); });
    return {};
  }
  /// Begins TLS over a stream, as broker::TlsClient::connect() does.
  virtual UniqueFunction<void()> secure(const broker::TlsClient&, std::unique_ptr<broker::Stream>,
                                        const std::string& /*host*/, Dialled done) {
    defer([done = std::move(done)]() mutable { done(fail(Errc::unsupported, "this runtime has no TLS")); });
    return {};
  }
  /// On the loop's thread: while this is set, end() lets the loop go on. The caller must reset it in a limited time.
  virtual void keep_running(bool /*keeps*/) {}
  /// From every thread, once no handle of the client is left: runs what was posted and ends. Waits for that, unless
  /// this thread is the loop's.
  virtual void end() {}
  /// Whether this is the child of a fork() and the client its parent's: nothing of it works here, and its locks may be
  /// held for ever.
  virtual bool inherited() const { return false; }
};

/// The real one. Names are resolved on a thread of their own, so that a slow DNS server holds up nothing else.
/// Throws std::system_error or std::bad_alloc where the process has no descriptor, thread or memory left for it.
std::shared_ptr<Runtime> make_thread_runtime(Nanos spin);

}  // namespace sluice
