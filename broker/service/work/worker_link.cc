#include "broker/service/work/worker_link.h"

#include <algorithm>
#include <iterator>

#include "broker/service/work/queue_leaders.h"

namespace sluice::broker {

template <class Work>
void WorkerLink::send(ShardId shard, Work work) {
  context_.post(shard, [key = key_, all = std::exchange(shards_[shard.value].outcomes, {}),
                        work = std::move(work)](ServiceContext& there) mutable {
    there.service<QueueLeaders>().at_desk(key.queue, [&](QueueDesk& desk) {
      for (auto& [outcomes, settling] : all) {
        auto note = [places = std::move(outcomes.places), to = std::move(settling)](Settled errors) {
          for (std::size_t nth = 0; nth < places.size(); ++nth) to->errors[places[nth]] = std::move(errors[nth]);
          if (--to->waiting == 0) to->done(std::move(to->errors));
        };
        desk.settle(key, outcomes, [&there, origin = key.origin, note = std::move(note)](Settled errors) mutable {
          there.post(origin, [note = std::move(note), errors = std::move(errors)](ServiceContext&) mutable {
            note(std::move(errors));
          });
        });
      }
      work(desk, there);
    });
  });
}

// ---- Coming and going ----

Result<RaftGroupId> WorkerLink::group_of(const PartitionId& partition) const {
  const TopicInfo* const topic = context_.view.find(partition.topic);
  if (topic == nullptr) return fail(Errc::unknown_topic_id, "there is no topic with id " + partition.topic.hex());
  const auto index = static_cast<std::size_t>(partition.index.value);
  if (index >= topic->partitions.size())
    return fail(Errc::unknown_topic,
                "topic '" + topic->name + "' has no partition " + std::to_string(partition.index.value));
  return topic->partitions[index].group;
}

std::vector<WorkedPartitions> WorkerLink::route() {
  std::ranges::sort(partitions_);
  partitions_.erase(std::unique(partitions_.begin(), partitions_.end()), partitions_.end());
  routed_at_ = context_.view.topics_revision();
  unknown_.clear();
  for (AtShard& shard : shards_) shard.partitions.clear();
  std::vector<WorkedPartitions> by_shard(shards_.size());
  for (const PartitionId& partition : partitions_) {
    if (const auto group = group_of(partition)) {
      by_shard[context_.shard_of(*group).value].emplace(partition, *group);
      shards_[context_.shard_of(*group).value].partitions.push_back(partition);
    } else {
      unknown_.push_back({partition, group.error()});
    }
  }
  return by_shard;
}

void WorkerLink::arrive(const CallerPtr& caller, WorkRequest request, UniqueFunction<void(Result<void>)> done) {
  caller_ = caller;
  partitions_ = std::move(request.partitions);
  std::vector<WorkerArrival> arrivals;
  for (WorkedPartitions& partitions : route())
    arrivals.push_back({key_, request.generation, request.name, caller, std::move(partitions)});
  for (const HeldJobs& jobs : request.held)
    if (const auto group = group_of(jobs.partition)) arrivals[context_.shard_of(*group).value].held.push_back(jobs);
  const auto count_down = std::make_shared<UniqueFunction<void(const Result<void>&)>>(
      [waiting = shards_.size(), all = Result<void>(), done = std::move(done)](const Result<void>& one) mutable {
        if (!one) all = one;
        if (--waiting == 0) std::exchange(done, nullptr)(all);
      });
  for (std::uint32_t shard = 0; shard < shards_.size(); ++shard)
    send(ShardId(shard), [arrival = std::move(arrivals[shard]), count_down, origin = key_.origin](
                             QueueDesk& desk, ServiceContext& there) mutable {
      there.post(origin,
                 [count_down, result = desk.arrive(std::move(arrival))](ServiceContext&) { (*count_down)(result); });
    });
}

void WorkerLink::set_partitions(std::vector<PartitionId> partitions) {
  partitions_ = std::move(partitions);
  std::vector<WorkedPartitions> by_shard = route();
  for (std::uint32_t shard = 0; shard < shards_.size(); ++shard)
    send(ShardId(shard), [key = key_, own = std::move(by_shard[shard])](QueueDesk& desk, ServiceContext&) mutable {
      desk.set_partitions(key, std::move(own));
    });
}

void WorkerLink::depart(WorkerDeparture how, UniqueFunction<void()> done) {
  sink_ = nullptr;
  if (std::exchange(departed_, true))
    return context_.post(key_.origin, [done = std::move(done)](ServiceContext&) mutable { done(); });
  if (context_.draining && (how != WorkerDeparture::closed || key_.kind == WorkerKind::kafka))
    how = WorkerDeparture::stopped;
  const auto count_down =
      std::make_shared<UniqueFunction<void()>>([waiting = shards_.size(), done = std::move(done)]() mutable {
        if (--waiting == 0) std::exchange(done, nullptr)();
      });
  for (std::uint32_t shard = 0; shard < shards_.size(); ++shard)
    send(ShardId(shard), [key = key_, how, count_down](QueueDesk& desk, ServiceContext& there) {
      desk.depart(key, how, [&there, origin = key.origin, count_down] {
        there.post(origin, [count_down](ServiceContext&) { (*count_down)(); });
      });
    });
}

// ---- The sink ----

void WorkerLink::start(WorkSink& sink) {
  sink_ = &sink;
  tell_sink_soon();
}

void WorkerLink::end(const Error& why) {
  if (!ended_) ended_ = why;
  tell_sink_soon();
}

void WorkerLink::called_by(ShardId shard) {
  shards_[shard.value].promising = shards_[shard.value].called = true;
  taking_ || busy_ ? decline(shard) : tell_sink();
}

void WorkerLink::decline(ShardId shard) {
  if (std::exchange(shards_[shard.value].called, false))
    send(shard, [key = key_](QueueDesk& desk, ServiceContext&) { desk.decline(key); });
}

void WorkerLink::tell_sink_soon() {
  context_.defer([self = shared_from_this()] { self->tell_sink(); });
}

void WorkerLink::tell_sink() {
  if (sink_ == nullptr) return;
  if (ended_) return std::exchange(sink_, nullptr)->ended(*ended_);
  const bool has_news = !unknown_.empty() || std::ranges::any_of(shards_, &AtShard::promising);
  if (has_news && !taking_ && !busy_ && !std::exchange(told_, true)) sink_->ready();
}

// ---- Takes ----

void WorkerLink::take(TakeRequest request, UniqueFunction<void(TakenJobs)> done) {
  CHECK(!taking_, "one take of a session runs at a time");
  if (!unknown_.empty() && routed_at_ != context_.view.topics_revision()) set_partitions(partitions_);
  taking_ = Taking{{request, most_parts_}, std::move(done), unknown_};
  for (AtShard& shard : shards_) shard.visited = false;
  visit_next();
  send_outcomes();
  // The first answer may wait for a commit, and other workers should not.
  for (std::uint32_t shard = 0; shard < shards_.size(); ++shard) decline(ShardId(shard));
  if (taking_->unanswered == 0) context_.defer([self = shared_from_this()] { self->finish_take(); });
}

/// The shards take turns. Those that are promising go first, and then those whose outcomes may free a job.
void WorkerLink::visit_next() {
  if (taking_->budget.is_full() || departed_ || ended_) return;
  const auto rank = [](const AtShard& at) {
    if (at.visited) return 0;
    return at.promising ? 3 : at.partitions.empty() ? 0 : at.outcomes.empty() ? 1 : 2;
  };
  ShardId best(first_shard_);
  for (std::uint32_t nth = 1; nth < shards_.size(); ++nth)
    if (const ShardId shard((first_shard_ + nth) % context_.shard_count);
        rank(shards_[shard.value]) > rank(shards_[best.value]))
      best = shard;
  AtShard& at = shards_[best.value];
  if (rank(at) == 0) return;
  if (!taking_->budget.has_jobs) first_shard_ = (best.value + 1) % context_.shard_count;
  at.visited = true;
  at.called = false;
  ++taking_->unanswered;
  send(best, [self = shared_from_this(), budget = taking_->budget](QueueDesk& desk, ServiceContext& there) {
    desk.take(self->key_, budget, [self, &there](TakeAnswer answer) {
      there.post(self->key_.origin, [self, shard = there.id, answer = std::move(answer)](ServiceContext&) mutable {
        self->take_answer(shard, std::move(answer));
      });
    });
  });
}

void WorkerLink::take_answer(ShardId shard, TakeAnswer answer) {
  if (answer.progress) {
    shards_[shard.value].promising = answer.progress->more;
    taking_->budget = answer.progress->budget;
    if (answer.progress->replaced)
      for (const PartitionId& partition : shards_[shard.value].partitions)
        taking_->parts.push_back({partition, replaced_session_error()});
    visit_next();
  }
  if (!answer.parts) return;
  std::ranges::move(*answer.parts, std::back_inserter(taking_->parts));
  if (--taking_->unanswered == 0) finish_take();
}

void WorkerLink::finish_take() {
  Taking taken = *std::exchange(taking_, std::nullopt);
  told_ = false;
  if (taken.budget.has_jobs) most_parts_ = std::min(2 * most_parts_, kMostPartsOfTake);
  busy_ = !departed_ && !ended_ && (taken.budget.is_full() || std::ranges::any_of(shards_, &AtShard::promising));
  for (const TakenPart& part : taken.parts) {
    std::size_t bytes = 0;
    for (const SharedBytes& batch : part.batches) bytes += batch.size();
    context_.stats.fetched_bytes += bytes;
    if (bytes > 0 && caller_)
      context_.clients.note(caller_, part.partition.topic, Traffic::fetch, bytes, context_.clock.steady());
  }
  taken.done({std::move(taken.parts), busy_});
}

// ---- Outcomes ----

void WorkerLink::settle(std::vector<Settlement> settlements, UniqueFunction<void(Settled)> done) {
  const auto settling = std::make_shared<Settling>(Settling{Settled(settlements.size()), 0, std::move(done)});
  std::map<PartitionId, PartitionOutcomes> by_partition;
  for (std::size_t nth = 0; nth < settlements.size(); ++nth) {
    const auto group = group_of(settlements[nth].jobs.partition);
    if (!group) {
      settling->errors[nth] = group.error();
      continue;
    }
    PartitionOutcomes& outcomes = by_partition[settlements[nth].jobs.partition];
    outcomes.group = *group;
    outcomes.settlements.push_back(std::move(settlements[nth]));
    outcomes.places.push_back(nth);
  }
  settling->waiting = by_partition.size();
  if (by_partition.empty()) return context_.defer([settling] { settling->done(std::move(settling->errors)); });
  for (auto& [partition, outcomes] : by_partition) {
    Outcomes& waiting = shards_[context_.shard_of(outcomes.group).value].outcomes;
    waiting.emplace_back(std::move(outcomes), settling);
  }
  context_.defer([self = shared_from_this()] { self->send_outcomes(); });
}

void WorkerLink::send_outcomes() {
  for (std::uint32_t shard = 0; shard < shards_.size(); ++shard)
    if (!shards_[shard].outcomes.empty()) send(ShardId(shard), [](QueueDesk&, ServiceContext&) {});
}

}  // namespace sluice::broker
