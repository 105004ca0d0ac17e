#include "broker/service/access/queue_gate.h"

#include <utility>

#include "broker/service/access/group_gate.h"
#include "broker/service/access/sieve.h"

namespace sluice::broker {
namespace {

/// The checks of one call. The first denial counts.
class QueueChecks {
 public:
  QueueChecks(ServiceContext& context, const Caller& caller, const std::string& queue)
      : sieve_(context, caller), queue_(queue) {}

  QueueChecks& on_queue(Operation operation) { return on({Resource::group, operation}, queue_); }
  QueueChecks& on_topic(Operation operation, std::string_view topic) { return on({Resource::topic, operation}, topic); }
  /// After a denial, these two take `done`, answer in a later step, and return false.
  template <class Value>
  bool pass(QueueApi::Done<Value>& done) {
    if (denial_) sieve_.refuse(std::exchange(done, nullptr), fail(*denial_));
    return !denial_;
  }
  bool pass(UniqueFunction<void(ConsumerBeatReply)>& done) {
    if (denial_) sieve_.refuse(std::exchange(done, nullptr), RefusedAs<ConsumerBeatReply>()(queue_, *denial_));
    return !denial_;
  }

 private:
  QueueChecks& on(Right right, std::string_view name) {
    if (!denial_) denial_ = sieve_.check(right, name);
    return *this;
  }

  Sieve sieve_;
  const std::string& queue_;
  std::optional<Error> denial_;
};

}  // namespace

void QueueGate::edit(const CallerPtr& caller, QueueEdit edit, Done<EditedQueue> done) {
  QueueChecks checks(context_, *caller, edit.queue);
  const bool adds = edit.kind == QueueEdit::Kind::create || !edit.attach.empty();
  const bool drops = edit.only_if_idle || !edit.detach.empty();
  if (adds) checks.on_queue(Operation::read);
  if (drops) checks.on_queue(Operation::remove);
  if (!edit.settings.empty() || edit.replace || (!adds && !drops)) checks.on_queue(Operation::alter_configs);
  for (const auto* topics : {&edit.attach, &edit.detach})
    for (const std::string& topic : *topics) checks.on_topic(Operation::read, topic);
  if (checks.pass(done)) inner().edit(caller, std::move(edit), std::move(done));
}

void QueueGate::enlist(const CallerPtr& caller, Enlistment worker, Done<EditedQueue> done) {
  if (QueueChecks(context_, *caller, worker.queue).on_queue(Operation::read).pass(done))
    inner().enlist(caller, std::move(worker), std::move(done));
}

void QueueGate::remove(const CallerPtr& caller, std::string queue, bool only_if_idle, Done<void> done) {
  if (QueueChecks(context_, *caller, queue).on_queue(Operation::remove).pass(done))
    inner().remove(caller, std::move(queue), only_if_idle, std::move(done));
}

void QueueGate::list(const CallerPtr& caller, std::string topic, Done<std::vector<QueueSummary>> done) {
  inner().list(caller, std::move(topic), std::move(done));
}

void QueueGate::describe(const CallerPtr& caller, std::string queue, Done<DescribedQueue> done) {
  if (QueueChecks(context_, *caller, queue).on_queue(Operation::describe).pass(done))
    inner().describe(caller, std::move(queue), std::move(done));
}

void QueueGate::peek(const CallerPtr& caller, std::string queue, JobPeek peek, Done<JobPage> done) {
  if (QueueChecks(context_, *caller, queue).on_queue(Operation::read).pass(done))
    inner().peek(caller, std::move(queue), std::move(peek), std::move(done));
}

void QueueGate::look_up(const CallerPtr& caller, JobQuestion question, Done<JobFacts> done) {
  if (QueueChecks(context_, *caller, question.queue)
          .on_queue(Operation::read)
          .on_topic(Operation::read, question.job.topic)
          .pass(done))
    inner().look_up(caller, std::move(question), std::move(done));
}

void QueueGate::redrive(const CallerPtr& caller, ChosenJobs jobs, Done<std::uint64_t> done) {
  QueueChecks checks(context_, *caller, jobs.queue);
  checks.on_queue(Operation::read);
  if (jobs.job) checks.on_topic(Operation::read, jobs.job->topic);
  if (checks.pass(done)) inner().redrive(caller, std::move(jobs), std::move(done));
}

void QueueGate::purge(const CallerPtr& caller, ChosenJobs jobs, Done<std::uint64_t> done) {
  if (QueueChecks(context_, *caller, jobs.queue).on_queue(Operation::remove).pass(done))
    inner().purge(caller, std::move(jobs), std::move(done));
}

void QueueGate::reset(const CallerPtr& caller, std::string queue, std::vector<JobName> parts,
                      Done<std::vector<Result<void>>> done) {
  if (QueueChecks(context_, *caller, queue).on_queue(Operation::read).pass(done))
    inner().reset(caller, std::move(queue), std::move(parts), std::move(done));
}

void QueueGate::beat(const CallerPtr& caller, std::string queue, ConsumerBeat request,
                     UniqueFunction<void(ConsumerBeatReply)> done) {
  QueueChecks checks(context_, *caller, queue);
  checks.on_queue(Operation::read);
  if (request.topics)
    for (const std::string& topic : *request.topics) checks.on_topic(Operation::describe, topic);
  if (checks.pass(done)) inner().beat(caller, std::move(queue), std::move(request), std::move(done));
}

void QueueGate::describe_members(const CallerPtr& caller, std::vector<std::string> queues,
                                 UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) {
  describe_allowed_groups(context_, caller, std::move(queues), std::move(done),
                          [&](std::vector<std::string> allowed, GroupsDescribed then) {
                            inner().describe_members(caller, std::move(allowed), std::move(then));
                          });
}

void QueueGate::list_share_groups(const CallerPtr& caller, UniqueFunction<void(GroupList)> done) {
  inner().list_share_groups(caller, std::move(done));
}

}  // namespace sluice::broker
