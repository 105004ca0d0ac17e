// QueueApi behind the gate. Changes of definitions go to the controller's QueueJobs, members to the coordinator of the name, and
// questions about jobs to the partitions' leaders.
//
// Invariant: a queue is reported as unknown only after the view has caught up with the controller.
// Owner: ShardServices. Thread safety: the thread of its context.
#pragma once

#include "broker/api/queue_api.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/queues/queue_jobs.h"

namespace sluice::broker {

class QueueService final : public QueueApi {
 public:
  static constexpr ServiceName kName = ServiceName::queues;

  QueueService(ServiceContext& context, TopicJobs& topics);

  /// The queue that a row of `_cluster` defines in the view; 0: none.
  QueueId queue_in_row(std::string_view key) const;
  /// The view has taken a row. `before` is the result of queue_in_row() before that.
  void row_changed(std::string_view key, QueueId before);
  /// Continues unfinished changes. Called when the controller's group begins to lead, after TopicJobs::resume().
  void resume();

  // QueueApi
  Result<void> available() const override;
  Millis default_lease() const override { return context_.options.queues.lease; }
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
  void answer(const pb::Question& outer, QuestionHandlers::Reply done);
  /// Calls `then` in a later step. The definition is valid during that call.
  void with_queue(std::string name, Done<const QueueDefinition*> then);
  /// Errors: group_not_empty, not_ready.
  void when_idle(const QueueDefinition& queue, Done<void> then);
  /// Adds the caller and its rights to keep, and brings the order to the controller.
  void send(const CallerPtr& caller, pb::QueueOrder order, Done<EditedQueue> done);
  void send_if_idle(const CallerPtr& caller, pb::QueueOrder order, Done<EditedQueue> done);
  void enlist_as(WorkerKind kind, const CallerPtr& caller, const Enlistment& worker, Done<EditedQueue> done);
  void beat_enlisted(const CallerPtr& caller, const std::string& queue, ConsumerBeat request,
                     UniqueFunction<void(ConsumerBeatReply)> done);
  /// `checked` has the id for which the caller's right and the workers were checked; 0: there was no queue.
  void reset_idle(const CallerPtr& caller, Enlistment checked, std::vector<JobName> parts,
                  Done<std::vector<Result<void>>> done);

  ServiceContext& context_;
  QueueJobs jobs_;
};

}  // namespace sluice::broker
