// The part of the gate for workers (gate.h). A worker needs Read on the group with the queue's name, and on its topics.
//
// Invariants: a session begins only while this thread's view has its queue. It ends when its caller loses a right. Jobs that it
// takes count against the user's limit. Owner: Gate.
#pragma once

#include "broker/api/work_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class WorkGate final : public WorkApi {
 public:
  using Opened = UniqueFunction<void(Result<std::unique_ptr<WorkSession>>)>;

  WorkGate(ServiceContext& context, BrokerApi& services) : context_(context), services_(services) {}

  void open(const CallerPtr& caller, WorkRequest request, Opened done) override;

 private:
  void open_known(const CallerPtr& caller, WorkRequest request, Opened done);

  ServiceContext& context_;
  BrokerApi& services_;
};

}  // namespace sluice::broker
