// The core that all handles of one client share: its thread, its cluster, and the list of open handles. The list keeps
// a handle until the handle or the client is closed. Owner: Client::Impl closes the core. The last handle of any kind
// ends the thread and waits for its end (Handles). Calls after the close get an error there.
#pragma once

#include <sluice/timeouts.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>

#include "client/core/cluster.h"
#include "client/core/platform/standings.h"
#include "client/core/platform/tokens.h"

namespace sluice {

/// Stands for ever: more would not fit into the protocol's milliseconds, nor a clock's nanoseconds.
inline constexpr std::chrono::milliseconds kLongest = std::chrono::hours(24 * 24);

/// Held by each handle of a client, and by nothing else for longer than a call.
struct Handles {
  explicit Handles(std::shared_ptr<Runtime> on) : runtime(std::move(on)) {}
  ~Handles() { runtime->end(); }
  Handles(const Handles&) = delete;
  Handles& operator=(const Handles&) = delete;
  const std::shared_ptr<Runtime> runtime;
};

/// The requests that the client's services have received and not answered. Used on the loop's thread.
struct RequestsTaken {
  std::size_t count = 0;
  std::size_t on_workers = 0;  ///< handlers that have not returned; `count` includes them
  SteadyTime until{0};         ///< from then on no caller waits for an answer
  UniqueFunction<void()> when_answered;
  void answered() {
    if (--count == 0 && when_answered) std::exchange(when_answered, nullptr)();
  }
};

class StopSignals;
class TableRead;

struct Core : std::enable_shared_from_this<Core> {
  Core(ClientOptions chosen, const BrokerEntries& brokers, std::shared_ptr<Runtime> on)
      : options(std::move(chosen)), runtime(std::move(on)), cluster(*runtime, options, brokers) {}

  /// For the calls in which 0 means 'at once'.
  std::chrono::milliseconds or_default(std::chrono::milliseconds timeout) const {
    return timeout == kDefaultTimeout ? options.timeout : timeout;
  }
  /// How long a call may take; 0: as long as the client's calls do.
  std::chrono::milliseconds limit(std::chrono::milliseconds timeout) const {
    if (or_default(timeout).count() < 0) return std::chrono::milliseconds(1);  // the rest of a time that is over
    return std::min(timeout.count() > 0 ? timeout : options.timeout, kLongest);
  }
  SteadyTime deadline(std::chrono::milliseconds timeout) const {
    return runtime->clock().steady() + Nanos(limit(timeout));
  }
  /// Makes the Pending of a call to this client. In the child of a fork() the outcome is there already: an error.
  template <class T>
  Pending<T> pending() const {
    return runtime->inherited() ? refuse<T>(inherited_error()) : Pending<T>(runtime->driver());
  }
  template <class T>
  Pending<T> refuse(Error why) const {
    return Pending<T>::done(std::move(why), runtime->driver());
  }
  /// Runs `work` on the loop's thread, with the core kept alive.
  template <class Work>
  void post(Work work) {
    runtime->post([self = shared_from_this(), work = std::move(work)]() mutable { work(); });
  }
  /// Logs a line from every thread.
  void log(LogLevel level, std::string line) {
    post([this, level, line = std::move(line)] {
      if (!cluster.closed()) cluster.log(level, line);
    });
  }
  /// From every thread: Client::run() is to end with this error, unless it has an earlier one.
  void fail_run(const Error& why) {
    const std::lock_guard lock(mutex);
    if (!run_failure) run_failure = why;
    run_ends.notify_all();
  }

  const ClientOptions options;
  const std::shared_ptr<Runtime> runtime;
  Cluster cluster;                                ///< the loop's thread
  Tokens tokens{*runtime, cluster};               ///< likewise
  RequestsTaken requests;                         ///< likewise
  std::vector<std::shared_ptr<TableRead>> reads;  ///< likewise
  std::shared_ptr<StopSignals> signals;           ///< likewise
  std::weak_ptr<Handles> handles;                 ///< set before there are handles
  /// The loop's thread.
  const std::shared_ptr<Standings> standings = std::make_shared<Standings>(*runtime);
  /// The marks of the values that each Config refuses (protocol/platform/refusal_mark.h). The loop's thread.
  std::map<const void*, std::vector<std::string>> refused_settings;
  /// The creations and deletions under way, by topic. A deletion has a function that sends it at once. The loop's thread.
  std::multimap<std::string, std::function<void()>> topic_changes;
  /// Those that are not over, oldest first. The loop's thread.
  std::vector<std::shared_ptr<sluice_transactions::Transaction::Impl>> transactions;
  /// Those that have not ended. The loop's thread.
  std::vector<std::shared_ptr<sluice_mesh::Identity::Impl>> identities;
  std::atomic<bool> ended{false};  ///< close() has ended the connections

  std::mutex mutex;
  std::vector<std::shared_ptr<Producer::Impl>> producers;                            ///< guarded by mutex
  std::vector<std::shared_ptr<Subscriber::Impl>> subscribers;                        ///< likewise
  std::vector<std::shared_ptr<Responder::Impl>> responders;                          ///< likewise
  std::vector<std::shared_ptr<sluice_discovery::Registration::Impl>> registrations;  ///< likewise
  std::vector<std::shared_ptr<sluice_lock::Lock::Impl>> locks;                       ///< likewise
  std::vector<std::shared_ptr<sluice_transactions::Processor::Impl>> processors;     ///< likewise
  std::vector<std::shared_ptr<sluice_key_value::KeyValue::Impl>> views;              ///< likewise
  std::vector<std::shared_ptr<sluice_work::Worker::Impl>> workers;                   ///< likewise
  bool closing = false;                                                              ///< likewise
  bool stopped = false;                                                              ///< likewise
  std::optional<Error> run_failure;                                                  ///< likewise
  std::condition_variable run_ends;

  template <class T>
  static std::shared_ptr<T> drop(std::vector<std::shared_ptr<T>>& from, const T* what) {
    for (auto& one : from)
      if (one.get() == what) {
        auto found = std::move(one);
        one = std::move(from.back());
        from.pop_back();
        return found;
      }
    return nullptr;
  }
};

/// Keeps `what` until the process has ended.
void keep_forever(std::shared_ptr<void> what);

/// A handle for callers: when the last copy of it goes, `impl` is told by let_go(). In the child of a fork() nothing
/// happens then: other threads may have been at work on all of it, and its sockets are the parent's.
template <class T>
std::shared_ptr<T> handle_of(const Core& core, std::shared_ptr<T> impl) {
  T* const raw = impl.get();
  return {raw, [impl = std::move(impl), runtime = core.runtime.get(), handles = core.handles.lock()](T*) mutable {
            if (runtime->inherited()) {
              keep_forever(std::move(impl));
              return keep_forever(std::move(handles));
            }
            impl->let_go();
            impl.reset();
            handles.reset();
          }};
}

/// A client on a given runtime, as the simulator makes one. The brokers must be valid.
std::shared_ptr<Core> make_core(ClientOptions options, std::shared_ptr<Runtime> runtime);
Client make_client(std::shared_ptr<Core> core);

}  // namespace sluice
