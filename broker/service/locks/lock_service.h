// LockApi. The object of each thread passes its calls to the one on the platform's thread, which submits them.
//
//   run_steps() --> PlatformService::submit() --> the leader's log --> this node's replica --> take_outcome()
//
// Every node applies every request, so an outcome never travels between nodes. It comes before the answer of the write.
// Owner: ShardServices. Thread safety: its thread.
#pragma once

#include <map>
#include <optional>

#include "broker/api/lock_api.h"
#include "broker/service/locks/session_timers.h"

namespace sluice::broker {

class LockService final : public LockApi {
 public:
  static constexpr ServiceName kName = ServiceName::locks;

  LockService(ServiceContext& context, PlatformService& platform);
  ~LockService();
  LockService(const LockService&) = delete;
  LockService& operator=(const LockService&) = delete;

  // LockApi
  void run_steps(const CallerPtr& caller, LockCall call, LockDone done) override;
  void list_sessions(const CallerPtr& caller, std::string after,
                     UniqueFunction<void(Result<SessionPage>)> done) override;

  // The rest is for the platform's thread.
  void take_outcome(std::uint64_t token, LockOutcome outcome);
  SessionTimers& timers() { return timers_; }
  LockStats stats() const;

 private:
  template <class Value>
  using Callbacks = std::map<std::uint64_t, UniqueFunction<void(Result<Value>)>>;
  struct Waiter {
    UniqueFunction<void()> answer;
    Clock::TimerId timer = 0;
    TableViews::Watch of_key, of_bar;
  };
  /// Calls `work(service, done)` on the platform's thread. The caller's `done` stays on this thread, in `kept`.
  template <class Value, class Work>
  void pass_on(Callbacks<Value> LockService::* kept, UniqueFunction<void(Result<Value>)> done, Work work);
  void run_here(const Caller& caller, LockCall call, LockDone done);
  void write_shared_keys(SharedKeyWrite shared, lock_pb::LockRequest request, LockDone done);
  void try_to_hold(lock_pb::LockRequest request, Millis wait, LockDone done);
  bool is_taken(const std::string& key, const std::string& session) const;
  void end_wait(std::uint64_t number);
  void submit(lock_pb::LockRequest request, LockDone done);
  SessionPage page_for(const Caller& caller, const std::string& after) const;

  ServiceContext& context_;
  PlatformService& platform_;
  const TableView& view_;
  SessionTimers timers_;
  Callbacks<LockOutcome> calls_;
  Callbacks<SessionPage> lists_;
  std::map<std::uint64_t, std::optional<LockOutcome>> outcomes_;  ///< of the requests under way, by token
  std::map<std::uint64_t, Waiter> waiters_;
  std::uint64_t last_number_ = 0;
};

}  // namespace sluice::broker
