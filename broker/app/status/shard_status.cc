// This part of ShardUnit adds up the figures of all shards for `sluice status`, and hands them to the rules of the
// problems (broker/core/console). It measures nothing before somebody asks.
#include <sys/vfs.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/app/node_certificates.h"
#include "broker/app/settings/memory_plan.h"
#include "broker/app/shard_unit.h"
#include "broker/core/cluster/partition_limit.h"
#include "broker/core/console/backlog.h"
#include "broker/core/console/node_problems.h"
#include "broker/core/console/problems.h"
#include "broker/core/topics/telemetry_share.h"
#include "broker/http/metrics_text.h"
#include "broker/service/gather.h"
#include "protocol/transport/net/address.h"
#include "protocol/transport/process/log_writer.h"

namespace sluice::broker {
namespace {

/// A survey leaves out late parts by itself. This limit ends before that of the page `/metrics`.
constexpr Millis kSurveyLimit{4'500};
constexpr long kTmpfs = 0x01021994, kRamfs = 0x858458f6;  // linux/magic.h

bool is_in_memory(const std::string& directory) {
  struct statfs system{};
  return !directory.empty() && ::statfs(directory.c_str(), &system) == 0 &&
         (system.f_type == kTmpfs || system.f_type == kRamfs);
}

bool is_on_network(const std::string& listen) {
  const auto address = parse_host_port(listen);
  return address && !address->host.starts_with("127.") && address->host != "::1" && address->host != "localhost";
}

bool follows_from_missing_links(const Problem& problem) {
  return problem.code == "groups_without_leader" || problem.code == "nodes_down" || problem.code == "node_replaced" ||
         problem.code == "link_broken" || problem.code == "replicas_behind";
}

}  // namespace

NodeFacts ShardUnit::facts_behind(const NodeSnapshot& node, const NodeStatus& status) {
  NodeFacts facts;
  facts.uptime = status.uptime;
  for (const ShardSnapshot& one : node.shards) {
    facts.shards.push_back({.journal_bytes = {one.shard.journal_used_bytes, one.shard.journal_capacity_bytes},
                            .raft_groups = one.shard.groups,
                            .raft_groups_led = one.shard.groups_led,
                            .stopped_partitions = one.shard.counters.stopped_partitions,
                            .disk_full = one.shard.disk_full,
                            .clock_trusted = one.shard.clock_trusted,
                            .failing_compactions = one.shard.failing_compactions,
                            .compaction_failure = one.shard.compaction_failure,
                            .damaged_segments = one.shard.damage.damaged_segments,
                            .lost_segments = one.shard.damage.lost_segments});
    facts.connections.used += one.connections + one.native_connections;
    if (const ReachedLimit& limit = one.services.reached_limit; !limit.refused.empty())
      facts.refusals.push_back({limit.refused, limit.advice, clock_.steady() - limit.at});
  }
  facts.connections.limit = status.max_connections;
  facts.cluster = node.cluster;
  services_.members().lasting_faults().filter(facts.cluster);
  facts.faults = services_.cluster().faults(identity_.node);
  facts.data_dir = settings_.data_dir;
  facts.journal_dir = settings_.journal_dir;
  for (const std::string& directory : {settings_.data_dir, settings_.journal_dir})
    if (facts.in_memory.empty() && is_in_memory(directory)) facts.in_memory = directory;
  facts.disk = node.disk;
  facts.journal_disk = node.journal_disk;
  facts.min_free_bytes = settings_.disk_min_free_bytes;
  facts.memory_bytes = {status.memory_bytes, usable_memory()};
  facts.partitions = {node.partitions, status.max_partitions};
  facts.telemetry_is_used_up = TelemetryPartitions::of(services_.cluster()).use_up(node.telemetry_budget_bytes);
  facts.producers = {node.producers, node.max_producers};
  facts.log_dropped_ago = log_dropped_ago();
  facts.tls = {.cert_file = settings_.tls_cert,
               .key_file = settings_.tls_key,
               .is_off = settings_.tls_cert == kNoTls,
               .is_required = services_.access().view().policy().tls,
               .connections = {node.tls.connections, node.tls.max_connections},
               .certificate_left = node.tls.certificate_left,
               .faults = certificates_ ? certificates_->faults() : CertificateFaults()};
  if (certificates_ && clock_.steady().count() < certificates_->rejections_lapse_ns)
    facts.tls.faults.rejected_handshakes = certificates_->rejections;
  facts.services = {node.registry.unavailable, node.registry.unavailable_count, node.registry.holds,
                    node.registry.refusing,    node.registry.refusing_count,    node.registry.rollouts,
                    node.registry.meshed};
  facts.services.stand_ins = node.registry.stand_ins;
  facts.services.marked = node.registry.marked;
  facts.services.has_more_marked = node.registry.marked_services > RegistryStats::kMostServices;
  facts.issuers = node.access.issuers;
  facts.users = node.users;
  facts.is_drill = identity_.has_need(kNeedsDrill);
  facts.archive = node.archive;
  facts.archive_is_beside_data = archive_is_beside_data_;
  return facts;
}

NodeStatus ShardUnit::status_of(const NodeSnapshot& node) {
  NodeStatus status;
  status.uptime = std::chrono::duration_cast<Millis>(clock_.steady() - started_at_);
  status.node = identity_.node;
  status.shards = identity_.shards;
  status.topics = node.topics;
  status.partitions = node.partitions;
  status.disk = node.disk;
  if (!settings_.journal_dir.empty()) status.journal_disk = node.journal_disk;
  if (!node.shards.empty()) {
    status.journal = NodeStatus::Journal{};
    status.connections = NodeStatus::Connections{};
  }
  for (const ShardSnapshot& shard : node.shards) {
    status.journal->used_bytes += shard.shard.journal_used_bytes;
    status.journal->capacity_bytes += shard.shard.journal_capacity_bytes;
    status.connections->kafka += shard.connections;
    status.connections->native += shard.native_connections;
    status.telemetry_bytes += shard.shard.telemetry_bytes;
    status.fetched_bytes += shard.services.fetched_bytes;
    status.write_ns.add(shard.shard.journal.write_ns);
  }
  status.min_free_bytes = settings_.disk_min_free_bytes;
  status.max_connections = settings_.kafka_max_connections;
  status.max_partitions = partition_limit(services_.cluster(), settings_.topics_max_partitions);
  // The real figure would change the sizes of frames in a simulator, so its seeds would not repeat.
  if (!settings_.tune_shard) status.memory_bytes = process_stats(0).resident_bytes;
  status.memory_budget_bytes =
      settings_.memory_budget_bytes != 0 ? settings_.memory_budget_bytes : default_memory_budget(identity_.shards);
  status.environment = settings_.environment;
  status.certificate_left = node.tls.certificate_left;
  status.on_network = std::ranges::any_of(
      std::array{settings_.kafka_listen, native_listen_address(settings_), http_address_}, is_on_network);
  status.console_is_off = !settings_.http_console;
  status.http_address = http_address_;
  status.dns_address = dns_address_;
  status.telemetry_budget_bytes = node.telemetry_budget_bytes;
  const std::uint64_t budget = telemetry_budget(
      services_.cluster(), identity_.node,
      percent_of(node.disk ? node.disk->total_bytes : 0, services_.context().options.telemetry_percent));
  const TelemetryPartitions sharing = TelemetryPartitions::of(services_.cluster());
  status.free_telemetry_shares = sharing.free_shares(budget, false);
  status.free_log_shares = sharing.free_shares(budget, true);
  status.has_archive = !node.archive.url.empty();
  if (node.archive.exact) status.archive_age_ms = node.archive.exact->age_ms;
  status.sessions = node.locks.sessions;
  status.locks = node.locks.locks;
  status.problems = find_problems(facts_behind(node, status));
  return status;
}

void ShardUnit::own_status(UniqueFunction<void(NodeStatus)> done) {
  ask_threads(false, [this, done = std::move(done)](const NodeSnapshot& node) mutable {
    NodeStatus own = status_of(node);
    if (links_ && services_.members().lasting_faults().is_starting())
      std::erase_if(own.problems, follows_from_missing_links);
    done(std::move(own));
  });
}

void ShardUnit::status(const Access& rights, ProblemScope scope, UniqueFunction<void(NodeStatus)> done) {
  ask_cluster(Asker::status, rights, scope,
              [done = std::move(done)](const NodeSnapshot&, NodeStatus whole) mutable { done(std::move(whole)); });
}

Survey& ShardUnit::own_survey() {
  if (!survey_) survey_ = std::make_unique<Survey>(services_.context());
  return *survey_;
}

/// The threads and the survey are asked side by side, and each has its own limit. So one that hangs does not hide the other.
void ShardUnit::ask_cluster(Asker asker, const Access& rights, ProblemScope scope,
                            UniqueFunction<void(NodeSnapshot, NodeStatus)> done) {
  struct Surveyed {
    std::optional<Error> error;
    FiguresPtr figures;
  };
  struct Call {
    Access rights;
    UniqueFunction<void(NodeSnapshot, NodeStatus)> done;
    std::optional<NodeSnapshot> node = {};
    FiguresPtr figures = {};
  };
  const auto call = std::make_shared<Call>(rights, std::move(done));
  const auto answer_if_whole = [this, call, asker, scope] {
    if (!call->node || !call->figures) return;
    if (asker == Asker::metrics) call->node->queues = reported_queues(call->figures->queues);
    if (asker == Asker::metrics) call->node->backlogs = reported_backlogs(*call->figures);
    if (asker == Asker::metrics) call->node->buckets = call->figures->buckets;
    if (asker == Asker::metrics) call->node->balance = call->figures->balance;
    NodeStatus whole = status_of(*call->node);
    const FiguresPtr figures = std::exchange(call->figures, nullptr);
    whole.problems = problems_of(*figures, call->rights, &whole.problems, scope);
    whole.gaps = gaps_of(*figures, whole.problems);
    if (figures->nodes.empty() && figures->missing.empty())  // the survey has not ended in time
      for (const auto& [id, row] : services_.cluster().node_rows()) whole.gaps.nodes.push_back(id);
    std::exchange(call->done, nullptr)(std::move(*call->node), std::move(whole));
  };
  ask_threads(asker == Asker::metrics, [call, answer_if_whole](NodeSnapshot node) {
    call->node = std::move(node);
    answer_if_whole();
  });
  const auto gather = Gather<Surveyed>::begin(
      clock_, 1, kSurveyLimit,
      [self = identity_.node, alive = std::weak_ptr(alive_), call, answer_if_whole](const std::vector<Surveyed>& one) {
        if (alive.expired()) return;
        Figures none;
        none.self = self;
        none.has_all_causes = false;
        call->figures = one.front().error ? std::make_shared<const Figures>(std::move(none)) : one.front().figures;
        answer_if_whole();
      });
  // A person asks after a change, and expects to see it. Scrapes may share the figures of the last two seconds.
  services_.post(services_.context().platform, [gather, fresh = asker == Asker::status, origin = shard_.id(),
                                                platform = platform_, first = units_.front()](ServiceContext& there) {
    Survey& survey = platform != nullptr ? platform->survey() : first->own_survey();
    survey.watch(fresh, [gather, origin, &there](FiguresPtr figures) {
      there.post(origin,
                 [gather, figures = std::move(figures)](ServiceContext&) { gather->take(0, {std::nullopt, figures}); });
    });
  });
}

}  // namespace sluice::broker
