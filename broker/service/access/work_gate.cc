#include "broker/service/access/work_gate.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/api/queue_api.h"
#include "broker/core/queues/queue_rows.h"
#include "broker/service/access/sieve.h"
#include "broker/service/cluster/leaders.h"

namespace sluice::broker {
namespace {

/// The rights that a session needs. A topic is checked as soon as the view has it. Before that, nothing can be routed to it.
class WorkerRights {
 public:
  WorkerRights(ServiceContext& context, CallerPtr caller, const WorkRequest& request)
      : context_(context), caller_(std::move(caller)), queue_(request.queue) {
    set_partitions(request.partitions);
  }

  void set_partitions(const std::vector<PartitionId>& partitions) {
    auto before = std::exchange(topics_, {});
    for (const PartitionId& partition : partitions) topics_[partition.topic] = before[partition.topic];
    checked_at_.reset();
  }
  /// The first denial stays. The check costs nothing while rules and topics are the same.
  const std::optional<Error>& denial() {
    const Versions now(context_.auth.changes(), context_.view.topics_revision());
    if (denial_ || std::exchange(checked_at_, now) == now) return denial_;
    denial_ = Sieve(context_, *caller_).check({Resource::group, Operation::read}, queue_);
    for (const auto& [topic, was_allowed] : topics_) check(topic);
    return denial_;
  }
  /// A denial by id hides the topic's name, but a worker that was allowed to read the topic may know that.
  void check(const TopicId& id) {
    const TopicInfo* const topic = denial_ ? nullptr : context_.view.find(id);
    if (topic == nullptr) return;
    const auto own = topics_.find(id);
    Sieve sieve(context_, *caller_);
    denial_ = own != topics_.end() && own->second ? sieve.check(Right{Resource::topic, Operation::read}, topic->name)
                                                  : sieve.check(Operation::read, {{}, id});
    if (!denial_ && own != topics_.end()) own->second = true;
  }
  void count(const TakenJobs& taken) const {
    std::size_t bytes = 0;
    for (const TakenPart& part : taken.parts)
      for (const SharedBytes& batch : part.batches) bytes += batch.size();
    context_.service<AccessService>().count(*caller_, Traffic::fetch, bytes, context_.clock.steady());
  }

 private:
  using Versions = std::pair<std::uint64_t, std::uint64_t>;

  ServiceContext& context_;
  const CallerPtr caller_;
  const std::string queue_;
  std::map<TopicId, bool> topics_;  ///< true: it has passed a check
  std::optional<Versions> checked_at_;
  std::optional<Error> denial_;
};

class GuardedWorkSession final : public WorkSession {
 public:
  GuardedWorkSession(ServiceContext& context, std::shared_ptr<WorkerRights> rights, std::unique_ptr<WorkSession> inner)
      : context_(context),
        rights_(std::move(rights)),
        inner_(std::move(inner)),
        watch_(context.service<AccessService>().watch([this] { review(); })) {}

  void start(WorkSink& sink) override {
    sink_ = &sink;
    if (review()) inner_->start(sink);
  }
  void set_partitions(std::vector<PartitionId> partitions) override {
    rights_->set_partitions(partitions);
    if (review()) inner_->set_partitions(std::move(partitions));
  }
  void take(TakeRequest request, UniqueFunction<void(TakenJobs)> done) override {
    if (!review()) return context_.defer([done = std::move(done)]() mutable { done({}); });
    inner_->take(request, [rights = rights_, done = std::move(done)](TakenJobs taken) mutable {
      if (rights->denial()) return done({{}, true});  // at the latest, the next take ends the session
      rights->count(taken);
      done(std::move(taken));
    });
  }
  void settle(std::vector<Settlement> settlements, UniqueFunction<void(Settled)> done) override {
    for (const Settlement& one : settlements) rights_->check(one.jobs.partition.topic);
    if (review()) return inner_->settle(std::move(settlements), std::move(done));
    context_.defer([refused = Settled(settlements.size(), Error{rights_->denial()->code, "not allowed"}),
                    done = std::move(done)]() mutable { done(std::move(refused)); });
  }
  void close(UniqueFunction<void()> done) override {
    sink_ = nullptr;
    inner_ ? inner_->close(std::move(done)) : context_.defer(std::move(done));
  }

 private:
  /// Returns whether the session may go on. Otherwise the sink is told once, in a later step.
  bool review() {
    if (!rights_->denial()) return true;
    context_.defer([this, alive = std::weak_ptr(watch_), why = *rights_->denial()] {
      if (alive.expired() || sink_ == nullptr) return;
      inner_.reset();  // the listener may keep this object until its client's next request
      std::exchange(sink_, nullptr)->ended(why);
    });
    return false;
  }

  ServiceContext& context_;
  const std::shared_ptr<WorkerRights> rights_;
  std::unique_ptr<WorkSession> inner_;  ///< null only after a denial
  WorkSink* sink_ = nullptr;
  const AccessApi::Watch watch_;
};

/// Id 0 stands for any.
const QueueDefinition* queue_of_worker(const ClusterView& view, std::string_view name, QueueId id) {
  const QueueDefinition* const queue = view.queues().find(name);
  return queue != nullptr && (id == QueueId() || id == queue->id) ? queue : nullptr;
}

}  // namespace

/// A worker ends for good when it hears that its queue is gone. So the view catches up before that.
void WorkGate::open(const CallerPtr& caller, WorkRequest request, Opened done) {
  if (auto denial = WorkerRights(context_, caller, request).denial())
    return Sieve(context_, *caller).refuse(std::move(done), fail(*denial));
  if (queue_of_worker(context_.view, request.queue, request.id) != nullptr)
    return open_known(caller, std::move(request), std::move(done));
  catch_up_view(context_, [this, caller, request = std::move(request),
                           done = std::move(done)](const Result<void>& caught) mutable {
    if (queue_of_worker(context_.view, request.queue, request.id) != nullptr)
      return open(caller, std::move(request), std::move(done));
    if (!caught || !context_.view.leadership(kControllerGroup).ready)
      return done(fail(Errc::not_ready, "this node may not know all queues yet; retry"));
    const auto allowed = services_.queues().available();
    done(fail(allowed ? no_queue_named(request.queue) : allowed.error()));
  });
}

void WorkGate::open_known(const CallerPtr& caller, WorkRequest request, Opened done) {
  request.id = context_.view.queues().find(request.queue)->id;
  // An anonymous client loses its rights only together with its connection.
  auto rights =
      context_.auth.is_unchecked(caller->login) ? nullptr : std::make_shared<WorkerRights>(context_, caller, request);
  Opened opened = [this, name = request.queue, id = request.id, rights = std::move(rights),
                   done = std::move(done)](Result<std::unique_ptr<WorkSession>> session) mutable {
    if (queue_of_worker(context_.view, name, id) == nullptr) return done(fail(no_queue_named(name)));
    if (session && rights)
      *session = std::make_unique<GuardedWorkSession>(context_, std::move(rights), std::move(*session));
    done(std::move(session));
  };
  services_.work().open(caller, std::move(request), std::move(opened));
}

}  // namespace sluice::broker
