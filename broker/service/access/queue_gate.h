// The part of the gate for queues (gate.h). A queue has the rights of the group with its name.
//
// The gate checks the queue, and the topics that a request names. Other rights depend on the queue's definition, which this
// thread's view may lack. QueueService checks those (queues/queue_rights.h). Owner: Gate.
#pragma once

#include "broker/api/queue_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class QueueGate final : public QueueApi {
 public:
  QueueGate(ServiceContext& context, BrokerApi& services) : context_(context), services_(services) {}

  Result<void> available() const override { return inner().available(); }
  Millis default_lease() const override { return inner().default_lease(); }
  void edit(const CallerPtr& caller, QueueEdit edit, Done<EditedQueue> done) override;
  void enlist(const CallerPtr& caller, Enlistment worker, Done<EditedQueue> done) override;
  void remove(const CallerPtr& caller, std::string queue, bool only_if_idle, Done<void> done) override;
  void list(const CallerPtr& caller, std::string topic, Done<std::vector<QueueSummary>> done) override;
  void describe(const CallerPtr& caller, std::string queue, Done<DescribedQueue> done) override;
  void peek(const CallerPtr& caller, std::string queue, JobPeek peek, Done<JobPage> done) override;
  void look_up(const CallerPtr& caller, JobQuestion question, Done<JobFacts> done) override;
  void redrive(const CallerPtr& caller, ChosenJobs jobs, Done<std::uint64_t> done) override;
  void purge(const CallerPtr& caller, ChosenJobs jobs, Done<std::uint64_t> done) override;
  void reset(const CallerPtr& caller, std::string queue, std::vector<JobName> parts,
             Done<std::vector<Result<void>>> done) override;
  void beat(const CallerPtr& caller, std::string queue, ConsumerBeat request,
            UniqueFunction<void(ConsumerBeatReply)> done) override;
  void describe_members(const CallerPtr& caller, std::vector<std::string> queues,
                        UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) override;
  void list_share_groups(const CallerPtr& caller, UniqueFunction<void(GroupList)> done) override;

 private:
  QueueApi& inner() const { return services_.queues(); }

  ServiceContext& context_;
  BrokerApi& services_;
};

}  // namespace sluice::broker
