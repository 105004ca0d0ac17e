// A LockApi that keeps what it is asked. The test gives the answers.
#pragma once

#include <deque>

#include "broker/api/lock_api.h"

namespace sluice::broker {

struct FakeLocks final : LockApi {
  void run_steps(const CallerPtr&, LockCall call, LockDone done) override {
    calls.emplace_back(std::move(call), std::move(done));
  }
  void list_sessions(const CallerPtr&, std::string, UniqueFunction<void(Result<SessionPage>)> done) override {
    lists.push_back(std::move(done));
  }

  std::deque<std::pair<LockCall, LockDone>> calls;
  std::deque<UniqueFunction<void(Result<SessionPage>)>> lists;
};

}  // namespace sluice::broker
