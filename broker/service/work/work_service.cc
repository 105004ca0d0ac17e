#include "broker/service/work/work_service.h"

#include <map>

#include "broker/service/subscriptions/subscription_service.h"
#include "broker/service/work/queue_leaders.h"
#include "broker/service/work/worker_link.h"

namespace sluice::broker {

/// The sessions of a shard's connections.
class WorkSessions final : public WorkApi {
 public:
  explicit WorkSessions(ServiceContext& context) : context_(context) {}

  void open(const CallerPtr& caller, WorkRequest request,
            UniqueFunction<void(Result<std::unique_ptr<WorkSession>>)> done) override;
  void end(std::optional<QueueId> queue, const Error& why) {
    for (const auto& [number, open] : open_)
      if (!queue || open.link->key().queue == queue) open.link->end(why);
  }
  static void call(ServiceContext& context, const WorkSessionKey& key) {
    context.post_to<WorkService>(key.origin, [number = key.number, shard = context.id](WorkService& origin) {
      const auto& open = static_cast<WorkSessions&>(origin.api()).open_;
      if (const auto found = open.find(number); found != open.end())
        std::shared_ptr(found->second.link)->called_by(shard);
    });
  }

 private:
  class Session;
  struct Open {
    std::shared_ptr<WorkerLink> link;
    std::size_t subscribed = 0;
  };
  /// A session counts as one more than its partitions. Errors: limit_reached.
  Result<void> subscribe(Open& open, std::size_t partitions);
  void forget(std::uint64_t number, WorkerDeparture how);

  ServiceContext& context_;
  std::map<std::uint64_t, Open> open_;
  std::uint64_t last_number_ = 0;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< a dropped callback may own a session
};

class WorkSessions::Session final : public WorkSession {
 public:
  Session(WorkSessions& sessions, Open& open) : sessions_(sessions), open_(open) {}
  ~Session() override {
    if (!alive_.expired()) sessions_.forget(open_.link->key().number, WorkerDeparture::disconnected);
  }

  void start(WorkSink& sink) override { open_.link->start(sink); }
  void set_partitions(std::vector<PartitionId> partitions) override {
    const auto allowed = sessions_.subscribe(open_, partitions.size());
    allowed ? open_.link->set_partitions(std::move(partitions)) : open_.link->end(allowed.error());
  }
  void take(TakeRequest request, UniqueFunction<void(TakenJobs)> done) override {
    open_.link->take(request, std::move(done));
  }
  void settle(std::vector<Settlement> settlements, UniqueFunction<void(Settled)> done) override {
    open_.link->settle(std::move(settlements), std::move(done));
  }
  void close(UniqueFunction<void()> done) override { open_.link->depart(WorkerDeparture::closed, std::move(done)); }

 private:
  WorkSessions& sessions_;
  Open& open_;
  const std::weak_ptr<int> alive_ = sessions_.alive_;
};

void WorkSessions::open(const CallerPtr& caller, WorkRequest request,
                        UniqueFunction<void(Result<std::unique_ptr<WorkSession>>)> done) {
  const std::uint64_t number = ++last_number_;
  Open added{std::make_shared<WorkerLink>(
      context_, WorkSessionKey{request.id, request.worker, request.kind, context_.id, number})};
  const Result<void> allowed = context_.draining ? fail(Errc::shutting_down, "the node shuts down")
                                                 : subscribe(added, request.partitions.size());
  if (!allowed) return context_.defer([allowed, done = std::move(done)]() mutable { done(fail(allowed.error())); });
  Open& open = open_[number] = std::move(added);
  open.link->arrive(caller, std::move(request),
                    [this, &open, number, done = std::move(done)](const Result<void>& arrived) mutable {
                      if (arrived) return done(std::make_unique<Session>(*this, open));
                      forget(number, WorkerDeparture::stopped);
                      done(fail(arrived.error()));
                    });
}

Result<void> WorkSessions::subscribe(Open& open, std::size_t partitions) {
  auto& subscriptions = context_.service<SubscriptionService>();
  subscriptions.let_go(open.subscribed);
  Result<void> allowed = subscriptions.may_hold(partitions + 1);
  if (allowed) open.subscribed = partitions + 1;
  subscriptions.hold(open.subscribed);
  return allowed;
}

void WorkSessions::forget(std::uint64_t number, WorkerDeparture how) {
  const Open open = std::move(open_.extract(number).mapped());
  context_.service<SubscriptionService>().let_go(open.subscribed);
  open.link->depart(how, [] {});
}

WorkService::WorkService(ServiceContext& context)
    : leaders_(std::make_unique<QueueLeaders>(context, &WorkSessions::call)),
      sessions_(std::make_unique<WorkSessions>(context)) {
  context.offer(*this);
}

WorkService::~WorkService() = default;

WorkApi& WorkService::api() { return *sessions_; }

void WorkService::end_sessions(QueueId queue, const Error& why) { sessions_->end(queue, why); }

void WorkService::drain() { sessions_->end(std::nullopt, {Errc::shutting_down, "the node shuts down"}); }

Result<WorkService::Led> WorkService::find(RaftGroupId group, const PartitionId& partition, QueueId queue) {
  return leaders_->find(group, partition, queue).map([](QueueLeader* leader) { return Led{leader, &leader->spool()}; });
}

Result<void> WorkService::add_figures(RaftGroupId group, std::optional<QueueId> queue, pb::LedQueues& into) {
  return leaders_->add_figures(group, queue, into);
}

std::size_t WorkService::worker_count(QueueId queue) const { return leaders_->worker_count(queue); }

void WorkService::partition_changed(const PartitionId& partition) { leaders_->partition_changed(partition); }

void WorkService::queue_changed(RaftGroupId group, const PartitionId& partition, QueueId queue) {
  leaders_->queue_changed(group, partition, queue);
}

void WorkService::queues_changed(RaftGroupId group, const std::optional<PartitionId>& partition) {
  leaders_->queues_changed(group, partition);
}

}  // namespace sluice::broker
