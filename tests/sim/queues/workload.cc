#include "tests/sim/queues/workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/queues/spool_id.h"
#include "broker/group/queue_machine.h"
#include "protocol/base/log.h"
#include "tests/sim/queues/audits.h"
#include "tests/sim/queues/operator.h"
#include "tests/sim/queues/publisher.h"

namespace sluice::broker::sim::queues {
namespace {

QueueOptions any_options(Random& random, Millis pace) {
  QueueOptions options{.lease = 3 * pace, .return_within = pace, .call_more_after = pace / 4};
  if (random.one_in(3)) options.return_within = Millis(5);
  options.least_open_jobs = 2 + random.below(3);
  if (!random.one_in(3)) options.most_open_jobs = 6 + random.below(30);
  if (random.one_in(3)) options.memory_bytes = 10'000 + random.below(60'000);
  options.read_bytes = std::size_t{128} << random.below(10);
  options.cache_bytes = std::size_t{1024} << random.below(10);
  options.spool = {.segment_bytes = kMinRawSegmentBytes,
                   .batch_bytes = std::size_t{128} << random.below(6),
                   .move_bytes = std::size_t{512} << random.below(6),
                   .move_read_bytes = std::size_t{1024} << random.below(8),
                   .move_at_jobs = 1 + random.below(random.one_in(4) ? 100 : 8),
                   .garbage_bytes = std::uint64_t{256} << random.below(6),
                   .most_runs = random.one_in(3) ? 24 + random.below(50) : 1'000'000,
                   .search_bytes = std::uint64_t{512} << random.below(8),
                   .open_ahead = pace / (1 + random.below(8)),
                   .opened_jobs = 2 + random.below(20)};
  log_debug("---- {} to {} open jobs, {} bytes, {} runs, moves at {} jobs", options.least_open_jobs,
            options.most_open_jobs, options.memory_bytes, options.spool.most_runs, options.spool.move_at_jobs);
  return options;
}

class QueueWorkload final : public SharedWorkload {
 public:
  QueueWorkload(SimScheduler& scheduler, ServingNodes nodes, std::uint64_t seed, Millis pace)
      : scheduler_(scheduler), scene_(scheduler, std::move(nodes), seed, pace) {
    scene_.options = any_options(scene_.random, pace);
  }

  Stage& stage() override { return scene_; }
  void tune(Settings& settings, Nanos clocks_agree_for) override;
  void begin() override {
    create_topic(kMail, [this] { create_topic(kInvoices, [this] { start_clients(); }); });
  }
  bool has_begun() const override { return operator_.has_workers(); }
  NodeLife* run_to_weak_moment() override;
  void check_everything() override;
  std::string waits_for() const override {
    if (scene_.over) return {};
    const std::string what = unfinished();
    return what.empty() && phase_ != Phase::working ? "the last checks" : what;
  }

 private:
  enum class Phase : std::uint8_t { working, auditing, draining };

  void create_topic(PartitionNumber partition, const Step& then);
  void start_clients();
  void lead_to_end();
  std::string unfinished() const;
  std::string unfinished_in(const Replica& replica) const;
  bool is_spool_full(const Replica& replica, const QueueState& state) const;

  SimScheduler& scheduler_;
  Scene scene_;
  Witness witness_{scene_};
  Operator operator_{scene_};
  Phase phase_ = Phase::working;
};

void QueueWorkload::tune(Settings& settings, Nanos clocks_agree_for) {
  scene_.tune_logs(settings, clocks_agree_for);
  settings.tune_shard = [this, tune_logs = settings.tune_shard](ShardOptions& options) {
    tune_logs(options);
    options.retention_check = std::chrono::duration_cast<Millis>(scene_.pace);
    options.witness = {[this](const Replica& replica, const SharedBytes& entry) { witness_.applied(replica, entry); },
                       [this](const SharedBytes& entry) { witness_.written(entry); }};
  };
  settings.tune_services = [this](ServiceOptions& options) { options.queues = scene_.options; };
}

// ---- The beginning ----

void QueueWorkload::create_topic(PartitionNumber partition, const Step& then) {
  Random& random = scene_.random;
  TrueLog& log = scene_.logs[partition];
  log = {.compacted = scene_.favours_compaction || random.one_in(4), .limits_bytes = random.one_in(6)};
  if (random.one_in(2)) log.retention = Millis(10) + scene_.up_to(4 * scene_.pace);
  const decltype(CreateTopicRequest::settings) settings{
      {"retention.ms", std::to_string(log.retention.value_or(Millis(-1)).count())},
      {"retention.bytes", log.limits_bytes ? std::to_string(2'000 + random.below(20'000)) : "-1"},
      {"cleanup.policy", log.compacted ? "compact,delete" : "delete"},
      {"min.cleanable.dirty.ratio", "0.01"},
      {"max.compaction.lag.ms", std::to_string(50 + random.below(300))}};
  for (const auto& [name, value] : settings) log_debug("---- partition {}: {}={}", partition, name, *value);
  const Address& address = kAddresses[partition];
  scene_.create_topic(address, settings, [=, this] {
    scene_.wire.call<void>(
        {"asking for the layout", address},
        [=, this](ShardServices& api, const Done& reply) {
          const TopicInfo* const topic = api.cluster().find(address.topic);
          if (topic == nullptr) return reply(fail(Errc::unknown_topic, "the view is behind"));
          scene_.ids[partition] = {topic->id, address.partition};
          reply({});
        },
        scene_.expect<void>(then));
  });
}

void QueueWorkload::start_clients() {
  scene_.ids[kAdded] = {scene_.ids[kMail].topic, kAddresses[kAdded].partition};
  scene_.logs[kAdded] = scene_.logs[kMail];
  for (int left = scene_.random.one_in(6) ? 3 : 1; left > 0; --left) publish(scene_);
  if (scene_.random.one_in(3)) publish_in_transactions(scene_);
  operator_.start();
  scene_.watch_nodes();
  lead_to_end();
}

NodeLife* QueueWorkload::run_to_weak_moment() {
  const auto& [event, stop] = kWeakMoments[scene_.random.below(kWeakMoments.size())];
  const SteadyTime end = scheduler_.now() + Millis(300);
  const std::uint64_t& count = scene_.counts[event];
  for (const std::uint64_t before = count; count == before;)
    if (scheduler_.now() >= end || !scheduler_.run_next()) return nullptr;
  for (std::uint64_t more = scene_.random.below(8); more > 0; --more) scheduler_.run_next();
  ++scene_.counts[stop];
  return scene_.wire.leader_of(kAddresses[scene_.last_changed], Manner::current);
}

// ---- The end ----

void QueueWorkload::check_everything() {
  if (phase_ != Phase::working) return;
  phase_ = Phase::auditing;
  for (const Queue& queue : scene_.queues)
    if (!queue.deleted) audit_queue(scene_, queue);
  for (NodeLife* const node : scene_.wire.nodes()) audit_spools(scene_, witness_, *node);
}

void QueueWorkload::lead_to_end() {
  scene_.over = phase_ == Phase::draining && unfinished().empty();
  if (scene_.over) return;
  scene_.wire.within(scene_.pace, [this] { lead_to_end(); });
  if (!scene_.winding_down || !scene_.wire.waits_for().empty()) return;
  if (phase_ == Phase::auditing) phase_ = Phase::draining;
  for (Queue& queue : scene_.queues) {
    if (queue.deleted) continue;
    operator_.resume_if_paused(queue);
    const auto has = [&](JobState state) {
      return phase_ == Phase::draining && std::ranges::any_of(queue.histories, [&](const auto& history) {
               return std::ranges::count(history.second.state().jobs, state, &PlacedJob::state) > 0;
             });
    };
    if (has(JobState::dead)) operator_.give(queue, Order::Verb::redrive, {JobChoice::States::dead});
    if (has(JobState::waiting)) operator_.give(queue, Order::Verb::redrive, {JobChoice::States::waiting});
  }
}

std::string QueueWorkload::unfinished() const {
  if (std::string request = scene_.wire.waits_for(); !request.empty()) return request;
  for (NodeLife* const node : scene_.wire.nodes()) {
    for (const Queue& queue : scene_.queues)
      for (const PartitionNumber partition : scene_.partitions_of(queue)) {
        if (!belongs_on(*node, kAddresses[partition])) continue;
        const Replica* const replica = replica_on(*node, kAddresses[partition]).replica;
        if (replica == nullptr || replica->queues().find(scene_.ids[partition], queue.id) == nullptr)
          return fmt::format("partition {} lacks {}", partition, queue.name);
      }
    for (const Replica* const replica : node->replicas())
      if (std::string what = unfinished_in(*replica); !what.empty()) return what;
  }
  return {};
}

std::string QueueWorkload::unfinished_in(const Replica& replica) const {
  const bool drains = phase_ == Phase::draining;
  const auto due_by = drains ? std::nullopt : std::optional(scene_.true_time() + std::chrono::hours(1));
  auto spools = std::ranges::count_if(replica.partitions(), [](const auto& one) { return is_spool(one.first); });
  for (const auto& [attached, state] : replica.queues().all()) {
    const Queue& queue = *std::ranges::find(scene_.queues, state->name, &Queue::name);
    if (queue.deleted && state->id != queue.id) {  // a request without an answer has created it again
      spools -= state->spool ? 1 : 0;
      continue;
    }
    if (queue.deleted) return queue.name + " is not detached";
    const PartitionNumber partition = scene_.number_of(state->partition);
    const History& history = queue.histories.at(partition);
    std::string what = history.unfinished(due_by);
    if (what.empty() && (drains || !is_spool_full(replica, *state))) what = history.unread();
    if (what.empty() && state->spool) {
      --spools;
      const auto bytes =
          witness_.bytes_from(*state->spool, replica.partitions().at(*state->spool)->state.start_offset());
      const std::uint64_t live = witness_.live_bytes(*state);
      const SpoolOptions& options = scene_.options.spool;
      if (bytes > (drains ? 0 : 2 * live + options.garbage_bytes + options.segment_bytes))
        what = fmt::format("the spool keeps {} bytes for {}", bytes, live);
    }
    if (!what.empty()) return fmt::format("{} ({}, partition {})", what, queue.name, partition);
  }
  return spools == 0 ? "" : "a spool has no queue";
}

/// Dead jobs and those for tomorrow stay open then, so reading may wait for good.
bool QueueWorkload::is_spool_full(const Replica& replica, const QueueState& state) const {
  std::size_t runs = 0;
  for (const auto& [attached, each] : replica.queues().all()) runs += each->runs.size();
  std::size_t groups = 1;
  for (NodeLife* const node : scene_.wire.nodes())
    if (node->api(0).self() == replica.log().leader()) groups = groups_sharing_limits(*node);
  const std::size_t share = scene_.options.spool.most_runs / groups;
  const std::int64_t most_bytes = replica.partitions().at(state.partition)->state.settings().retention_bytes;
  return state.jobs.size() >= scene_.options.least_open_jobs &&
         (runs >= share - share / 4 || (most_bytes >= 0 && std::cmp_greater_equal(state.runs.bytes(), most_bytes)));
}

}  // namespace

std::unique_ptr<SharedWorkload> make_workload(SimScheduler& scheduler, ServingNodes nodes, std::uint64_t seed,
                                              Millis pace) {
  return std::make_unique<QueueWorkload>(scheduler, std::move(nodes), seed, pace);
}

}  // namespace sluice::broker::sim::queues
