#include "tests/sim/queues/operator.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/log.h"
#include "tests/broker/caller.h"
#include "tests/sim/queues/audits.h"

namespace sluice::broker::sim::queues {

void Operator::start() {
  create_queue();
  if (scene_.random.one_in(2)) scene_.later([this] { create_queue(); }, 4);
  act();
}

// ---- Queues ----

std::vector<TopicSettingChange> Operator::any_settings() {
  Random& random = scene_.random;
  std::vector<TopicSettingChange> settings;
  const auto set = [&](const char* name, const auto& value) {
    log_debug("---- {}={}", name, value);
    settings.push_back({name, TopicSettingChange::Operation::set, fmt::to_string(value)});
  };
  const std::int64_t step_ms = scene_.up_to(scene_.pace).count();
  set("backoff", random.one_in(4) ? "none" : fmt::format("{}ms,{}ms", step_ms, 3 * step_ms));
  set("attempts", random.below(5));
  if (scene_.favours_compaction)
    set("keep", false);
  else
    random.below(5) < 2 ? set("per_key", random.one_in(4) ? 2 : 1) : set("keep", random.one_in(2));
  if (random.one_in(3)) set("running", 2 + random.below(8));
  if (random.one_in(4)) set("isolation", "read_uncommitted");
  if (random.one_in(4)) set("timeout", fmt::format("{}ms", scene_.options.lease.count() + step_ms));
  return settings;
}

void Operator::edit(const QueueEdit& request, const Step& then) {
  const Queue& queue = *std::ranges::find(scene_.queues, request.queue, &Queue::name);
  scene_.wire.call<EditedQueue>(
      {"editing " + queue.name},
      [request](ShardServices& api, const auto& reply) { api.queues().edit(kSomebody, request, reply); },
      [this, &queue, then](const Result<EditedQueue>& edited) {
        if (queue.deleted) return;
        edited || edited.error().code == Errc::queue_exists ? then() : scene_.unexpected(edited.error());
      });
}

void Operator::create_queue() {
  Queue& queue =
      scene_.queues.emplace_back(Queue{fmt::format("queue-{}", scene_.queues.size()), !scene_.random.one_in(3)});
  std::vector topics{std::string(kAddresses[kMail].topic)};
  if (queue.has_invoices) topics.emplace_back(kAddresses[kInvoices].topic);
  const auto enlist = [request = Enlistment{queue.name, {}, topics}](ShardServices& api,
                                                                     const Reply<EditedQueue>& reply) {
    api.queues().enlist(kSomebody, request, [reply](const Result<EditedQueue>& answer) {
      reply(answer && !answer->refused.empty() ? fail(answer->refused.begin()->second) : answer);
    });
  };
  const auto start_workers = scene_.expect<EditedQueue>([this, &queue](const EditedQueue& enlisted) {
    queue.id = enlisted.id;
    for (std::uint64_t left = 1 + scene_.random.below(4); left > 0; --left)
      workers_.emplace_back(scene_, queue, scene_.random.one_in(3) ? WorkerKind::kafka : WorkerKind::native).start();
  });
  if (scene_.random.one_in(2)) topics.resize(1);  // the first worker attaches the other one
  edit({QueueEdit::Kind::create, queue.name, any_settings(), topics},
       [=, this] { scene_.wire.call<EditedQueue>({"enlisting"}, enlist, start_workers); });
}

void Operator::replace(Queue& queue) {
  queue.deleted = true;
  ++scene_.counts["deleted queues"];
  scene_.wire.call<void>(
      {"deleting " + queue.name},
      [&queue](ShardServices& api, const Done& reply) { api.queues().remove(kSomebody, queue.name, false, reply); },
      [this](const Result<void>& removed) {
        if (!removed && removed.error().code != Errc::unknown_queue) scene_.unexpected(removed.error());
      });
  create_queue();
}

void Operator::set_paused(const Queue& queue, bool paused) {
  const TopicSettingChange change{"paused", TopicSettingChange::Operation::set, fmt::to_string(paused)};
  edit({QueueEdit::Kind::alter, queue.name, {change}}, [this, &queue, paused] {
    if (!paused) return;
    ++scene_.counts["pauses"];
    scene_.later([this, &queue] { set_paused(queue, false); }, 4);
  });
}

void Operator::resume_if_paused(const Queue& queue) {
  NodeLife* const node = scene_.wire.leader_of({}, Manner::orderly);
  const QueueDefinition* const is = node != nullptr ? node->api(0).cluster().queues().find(queue.name) : nullptr;
  if (is != nullptr && is->rules.paused) set_paused(queue, false);
}

// ---- Acts ----

void Operator::act() {
  using enum JobChoice::States;
  Random& random = scene_.random;
  scene_.later([this] { act(); }, 2);
  Queue& queue = scene_.queues[random.below(scene_.queues.size())];
  if (queue.deleted || queue.id == QueueId()) return;
  switch (random.below(20)) {
    case 0:
      return give(queue, Order::Verb::purge,
                  {random.one_in(2) ? dead : static_cast<JobChoice::States>(random.below(4))});
    case 1:
    case 2: return give(queue, Order::Verb::redrive, {random.one_in(4) ? waiting : dead});
    case 3: return trim();
    case 4: return set_paused(queue, true);
    case 5: return add_partition();
    case 6: return random.one_in(3) ? replace(queue) : set_wrong_clock();
    default: act_on_job(queue);
  }
}

void Operator::act_on_job(Queue& queue) {
  Random& random = scene_.random;
  const auto found = queue.histories.find(scene_.any_partition());
  if (found == queue.histories.end() || found->second.state().jobs.empty()) return;
  const std::vector<PlacedJob>& jobs = found->second.state().jobs;
  const PlacedJob& job = jobs[random.below(jobs.size())];
  if (random.one_in(2)) return audit_job(scene_, queue, found->first, job.offset);
  const bool dead = (job.state == JobState::dead) != random.one_in(8);
  give(queue, random.one_in(2) ? Order::Verb::purge : Order::Verb::redrive,
       {dead ? JobChoice::States::dead : JobChoice::States::alive, job.offset}, found->first);
}

void Operator::give(Queue& queue, Order::Verb verb, const JobChoice& choice, PartitionNumber partition) {
  NodeLife* const node = scene_.wire.leader_of({}, Manner::orderly);
  if (node == nullptr) return;
  const bool purges = verb == Order::Verb::purge;
  log_debug("---- {} us, {} of {}: states {}, job {} in partition {}", scene_.wire.now().count() / 1000,
            purges ? "purge" : "redrive", queue.name, static_cast<int>(choice.states),
            choice.job.value_or(Offset(-1)).value, partition);
  Order& order = queue.orders.emplace_back(
      Order{verb, choice, choice.job ? &scene_.logs[partition] : nullptr, scene_.true_time()});
  ChosenJobs jobs{queue.name, choice.states};
  if (choice.job)
    jobs.job = JobName{std::string(kAddresses[partition].topic), kAddresses[partition].partition, *choice.job};
  const auto answered = [this, &queue, &order](const Result<std::uint64_t>& count) {
    log_debug("---- an order for {} ends: {}", queue.name, count ? std::to_string(*count) : count.error().message);
    if (count || (order.choice.job && count.error().code == Errc::invalid_argument))
      order.answered = scene_.true_time();
    else if (!queue.deleted && !scene_.wire.may_be_retried(count.error().code))
      scene_.unexpected(count.error());
  };
  QueueApi& api = scene_.wire.any_shard(*node).queues();
  purges ? api.purge(kSomebody, jobs, answered) : api.redrive(kSomebody, jobs, answered);
}

void Operator::trim() {
  const PartitionNumber partition = scene_.any_partition();
  TrueLog& log = scene_.logs[partition];
  NodeLife* const leader = scene_.wire.leader_of(kAddresses[partition], Manner::current);
  if (leader == nullptr) return;
  const Offset end = replica_on(*leader, kAddresses[partition]).partition->state.end_offset();
  const Offset before = end.plus(-static_cast<std::int64_t>(scene_.random.below(25)));
  log.trimmed_to = std::max(log.trimmed_to, before);
  scene_.delete_records(kAddresses[partition], log.trimmed_to, [] {});
}

void Operator::add_partition() {
  if (scene_.partitions > kAdded) return;
  const GrowTopicRequest request{std::string(kAddresses[kAdded].topic), 2, {}};
  scene_.wire.call<void>(
      {"adding a partition"},
      [request](ShardServices& api, const Done& reply) {
        api.topics().grow_topics(kSomebody, {request}, kTimeLimit,
                                 [reply](const std::vector<Result<void>>& all) { reply(all.front()); });
      },
      [this](const Result<void>& grown) {
        if (!grown && grown.error().code != Errc::invalid_partitions) return scene_.unexpected(grown.error());
        scene_.partitions = kAddresses.size();
        ++scene_.counts["added partitions"];
      });
}

/// A cluster does not notice such a small error. So the leader follows its own clock.
void Operator::set_wrong_clock() {
  NodeLife* const leader = scene_.wire.leader_of(kFirstAddress, Manner::current);
  if (leader == nullptr || scene_.wrong_clock.from != WallTime(0)) return;
  scene_.wrong_clock = {scene_.up_to(Millis(1'600)) - Millis(800), scene_.true_time(), WallTime::max()};
  log_info("---- the clock of node {} is wrong by {} ms", leader->api(0).self().value, scene_.wrong_clock.skew.count());
  ++scene_.counts["wrong clocks"];
  leader->set_wall_skew(scene_.wrong_clock.skew);
  const Step mend = [this, leader] {
    if (scene_.wrong_clock.until != WallTime::max()) return;
    scene_.wrong_clock.until = scene_.true_time();
    leader->set_wall_skew(Millis(0));
  };
  leader->before_end(mend);
  scene_.wire.within(4 * scene_.pace, mend);
}

}  // namespace sluice::broker::sim::queues
