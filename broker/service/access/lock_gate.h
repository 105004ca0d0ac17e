// The part of the gate for sessions, locks and transactions (gate.h). Owner: Gate.
#pragma once

#include "broker/api/lock_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class LockGate final : public LockApi {
 public:
  LockGate(ServiceContext& context, BrokerApi& services) : context_(context), services_(services) {}

  /// The keys of a tree are unknown here. So DELETE_TREE needs the right to all possible ones, and GET_TREE is filtered.
  void run_steps(const CallerPtr& caller, LockCall call, LockDone done) override;
  /// A list is never refused. It may be empty.
  void list_sessions(const CallerPtr& caller, std::string after,
                     UniqueFunction<void(Result<SessionPage>)> done) override {
    services_.locks().list_sessions(caller, std::move(after), std::move(done));
  }

 private:
  ServiceContext& context_;
  BrokerApi& services_;
};

}  // namespace sluice::broker
