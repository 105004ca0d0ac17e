// The part of ShardUnit that collects metrics. It asks the shards with messages and puts their answers together.
#include <algorithm>
#include <memory>
#include <utility>

#include "broker/app/node_certificates.h"
#include "broker/app/shard_unit.h"
#include "broker/core/topics/telemetry_share.h"
#include "broker/service/archive/archive_service.h"
#include "broker/service/gather.h"
#include "broker/service/records/own_figures.h"
#include "protocol/transport/process/log_writer.h"

namespace sluice::broker {

ShardSnapshot ShardUnit::snapshot() {
  ShardSnapshot now;
  now.id = shard_.id();
  if (loop_stats_) now.loop = loop_stats_();
  now.shard = shard_.report();
  now.services = services_.stats();
  now.kafka = kafka_.stats();
  now.native = native_.stats();
  now.connections = kafka_.session_count();
  now.native_connections = native_.session_count();
  now.subscriptions = services_.subscriptions().count();
  now.subscribed_partitions = services_.subscriptions().cursor_count();
  now.request_bytes = kafka_.memory().held().request_bytes;
  now.reply_bytes = kafka_.memory().held().reply_bytes;
  now.fetch_sessions = kafka_.fetch_sessions().session_count();
  services_.context().service<RequestService>().responders().figures().for_each(
      [&](const RequestSeries& series) { now.requests.push_back(series.totals()); });
  return now;
}

NodeSnapshot ShardUnit::node_snapshot() {
  NodeSnapshot node;
  const ClusterView& view = services_.cluster();
  node.partitions = view.partition_count();
  node.topics = static_cast<std::size_t>(
      std::ranges::count_if(view.topics(), [](const auto& topic) { return !topic.second.internal; }));
  if (links_) node.cluster = health_of(view, identity_.node);
  node.producers = producers_->used();
  node.access = services_.access().stats();
  services_.access().meter().add_to(node.users);
  if (connections_)
    for (const auto& [user, count] : connections_->users().by_user())
      node.users.connections.push_back(
          {user, count, user.empty() ? 0 : services_.access().view().limits_of(user).connections.value_or(0)});
  node.max_producers = producers_->max();
  node.dropped_log_lines = dropped_log_lines();
  if (certificates_) {
    node.tls = {.connections = certificates_->connections,
                .max_connections = certificates_->max_connections,
                .handshakes = certificates_->handshakes,
                .failed_handshakes = certificates_->failed_handshakes,
                .refused_connections = certificates_->refused_connections};
    if (const auto expires = certificates_->expiry()) node.tls.certificate_left = *expires - clock_.wall();
  }
  if (connections_) {
    const LoginPlaces& places = connections_->logins();
    node.unauthenticated = {places.used, places.timed_out, places.evicted};
  }
  node.archive = known_archive_status(services_.context());
  if (!node.archive.url.empty() && !node.archive.unprotected)
    node.archive.unprotected = std::chrono::duration_cast<Millis>(clock_.steady() - started_at_);
  if (auto space = shard_.disk_space()) node.disk = *space;
  if (auto space = shard_.journal_disk_space()) node.journal_disk = *space;
  if (TelemetryPartitions::of(view).all() > 0)
    node.telemetry_budget_bytes = telemetry_budget(
        view, identity_.node,
        percent_of(node.disk ? node.disk->total_bytes : 0, services_.context().options.telemetry_percent));
  return node;
}

void ShardUnit::collect(UniqueFunction<void(NodeSnapshot)> done) {
  ask_cluster(Asker::metrics, Access::of_administrator(), ProblemScope::whole,
              [done = std::move(done)](NodeSnapshot node, NodeStatus status) mutable {
                node.problems = std::move(status.problems);
                done(std::move(node));
              });
}

void ShardUnit::ask_threads(bool with_lags, UniqueFunction<void(NodeSnapshot)> done) {
  struct Part {
    std::optional<Error> error;
    UniqueFunction<void(NodeSnapshot&)> add_to;
  };
  // The parts are those of the shards, then that of the platform, then the lags.
  const std::size_t of_platform = identity_.shards, of_lags = of_platform + (platform_ != nullptr ? 1 : 0);
  const auto gather = Gather<Part>::begin(
      clock_, of_lags + (with_lags ? 1 : 0), kStatusLimit,
      [this, alive = std::weak_ptr(alive_), done = std::move(done)](std::vector<Part> parts) mutable {
        if (alive.expired()) return;
        NodeSnapshot node = node_snapshot();
        node.shards.reserve(identity_.shards);
        if (std::ranges::none_of(parts, [](const Part& part) { return part.error.has_value(); }))
          for (Part& part : parts) part.add_to(node);
        done(std::move(node));
      });
  const auto answer = [gather, asker = shard_.id()](ServiceContext& there, std::size_t nth,
                                                    UniqueFunction<void(NodeSnapshot&)> add_to) {
    there.post(asker, [gather, nth, add_to = std::move(add_to)](ServiceContext&) mutable {
      gather->take(nth, {std::nullopt, std::move(add_to)});
    });
  };
  for (std::uint32_t shard = 0; shard < identity_.shards; ++shard)
    services_.post(ShardId(shard), [answer, shard, unit = units_[shard]](ServiceContext& there) {
      // A snapshot is tens of KiB, so it is passed by pointer.
      answer(there, shard, [told = std::make_unique<ShardSnapshot>(unit->snapshot())](NodeSnapshot& node) {
        node.shards.push_back(std::move(*told));
      });
    });
  if (platform_ != nullptr)
    services_.post(platform_->id(), [answer, of_platform, unit = platform_](ServiceContext& there) {
      answer(there, of_platform,
             [http = unit->http().stats(), registry = unit->services().registry().stats(),
              locks = unit->services().locks().stats(), dns = unit->dns().stats()](NodeSnapshot& node) mutable {
               node.http = std::move(http);
               node.registry = std::move(registry);
               node.dns = std::move(dns);
               node.locks = locks;
             });
    });
  if (!with_lags) return;
  services_.group_service().lags([gather, of_lags](GroupLags lags) {
    gather->take(of_lags, {std::nullopt,
                           [lags = std::move(lags)](NodeSnapshot& node) mutable { node.groups = std::move(lags); }});
  });
}

std::optional<double> ShardUnit::partition_value(RaftGroupId group, const PartitionId& id, PartitionFigure figure) {
  Replica* const replica = shard_.replica(group);
  const Partition* const partition = replica == nullptr ? nullptr : replica->find(id);
  if (partition == nullptr || !has_own_figures(services_.context(), *replica)) return std::nullopt;
  switch (figure) {
    case PartitionFigure::log_end_offset: return static_cast<double>(partition->state.end_offset().value);
    case PartitionFigure::log_start_offset: return static_cast<double>(partition->state.start_offset().value);
    case PartitionFigure::size_bytes: return static_cast<double>(replica->size_bytes(*partition));
  }
  return std::nullopt;
}

void ShardUnit::partition_values(const PartitionCursor& from, std::size_t most, PartitionFigure figure,
                                 UniqueFunction<void(PartitionPage)> done) {
  struct Asked {
    std::size_t nth = 0;  ///< its index in the page
    RaftGroupId group;
    PartitionId id;
    std::optional<double> value;
  };
  struct OfShard {
    std::optional<Error> error;
    std::vector<Asked> items;
  };
  PartitionPage asked;
  std::vector<std::vector<Asked>> by_shard(identity_.shards);
  const auto& topics = services_.cluster().topics();
  auto topic = topics.lower_bound(from.topic);
  std::size_t index = topic != topics.end() && topic->first == from.topic ? from.partition : 0;
  for (; topic != topics.end(); ++topic, index = 0) {
    const TopicInfo& info = topic->second;
    if (info.phase != TopicPhase::live) continue;
    for (; index < info.partitions.size() && asked.values.size() < most; ++index) {
      const PartitionIndex partition(static_cast<std::int32_t>(index));
      const RaftGroupId group = info.partitions[index].group;
      by_shard[group.value % identity_.shards].push_back({asked.values.size(), group, {info.id, partition}, {}});
      asked.values.push_back({info.name, partition.value, 0});
    }
    if (index == info.partitions.size()) continue;
    asked.next = {info.name, index};
    break;
  }
  const auto gather = Gather<OfShard>::begin(
      clock_, identity_.shards, kStatusLimit,
      [asked = std::move(asked), done = std::move(done)](const std::vector<OfShard>& shards) mutable {
        PartitionPage page{{}, std::move(asked.next)};
        std::vector<std::optional<double>> values(asked.values.size());
        for (const OfShard& shard : shards) {
          if (shard.error) page.error = shard.error;
          for (const Asked& item : shard.items) values[item.nth] = item.value;
        }
        for (std::size_t nth = 0; nth < values.size(); ++nth)
          if (const std::optional<double> value = values[nth])
            page.values.emplace_back(std::move(asked.values[nth])).value = *value;
        done(std::move(page));
      });
  for (std::uint32_t shard = 0; shard < identity_.shards; ++shard)
    services_.post(ShardId(shard), [gather, shard, items = std::move(by_shard[shard]), asker = shard_.id(),
                                    unit = units_[shard], figure](ServiceContext& there) mutable {
      for (Asked& item : items) item.value = unit->partition_value(item.group, item.id, figure);
      there.post(asker, [gather, shard, items = std::move(items)](ServiceContext&) mutable {
        gather->take(shard, {std::nullopt, std::move(items)});
      });
    });
}

}  // namespace sluice::broker
