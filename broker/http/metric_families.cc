#include "broker/http/metric_families.h"

#include <array>

#include "broker/http/request_metrics.h"
#include "broker/http/transaction_metrics.h"
#include "protocol/base/version.h"

namespace sluice::broker {
namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;

constexpr MetricType kCounter = MetricType::Counter;
constexpr MetricType kGauge = MetricType::Gauge;

// The buckets of histograms end at the powers of two from 8 microseconds to 34 seconds.
constexpr unsigned kFirstBound = 13;
constexpr unsigned kLastBound = 35;

struct Source {
  const NodeSnapshot& node;
  const ProcessStats& process;
};

double seconds(std::uint64_t nanos) { return static_cast<double>(nanos) / 1e9; }
std::string shard_label(const ShardSnapshot& shard) { return std::to_string(shard.id.value); }

void set(ClientMetric& metric, MetricType type, double value) {
  if (type == kCounter)
    metric.counter.value = value;
  else
    metric.gauge.value = value;
}
void add(MetricFamily& family, std::vector<ClientMetric::Label> labels, double value) {
  ClientMetric& metric = family.metric.emplace_back();
  metric.label = std::move(labels);
  set(metric, family.type, value);
}

/// One figure of each shard.
struct ShardMetric {
  const char* name;
  const char* help;
  MetricType type;
  double (*value)(const ShardSnapshot&);
};
/// One figure of the node.
struct NodeMetric {
  const char* name;
  const char* help;
  MetricType type;
  double (*value)(const Source&);
};
/// The distribution of times on each shard.
struct TimeMetric {
  const char* name;
  const char* help;
  const Histogram& (*times)(const ShardSnapshot&);
};

#define SLUICE_OF_SHARD(expression) [](const ShardSnapshot& s) -> double { return static_cast<double>(expression); }
#define SLUICE_OF_NODE(expression) [](const Source& n) -> double { return static_cast<double>(expression); }
#define SLUICE_TIMES(expression) [](const ShardSnapshot& s) -> const Histogram& { return expression; }

constexpr std::array kNodeMetrics{
    NodeMetric{"process_cpu_seconds_total", "CPU time, user and system.", kCounter,
               SLUICE_OF_NODE(n.process.cpu_seconds)},
    NodeMetric{"process_resident_memory_bytes", "Resident memory.", kGauge, SLUICE_OF_NODE(n.process.resident_bytes)},
    NodeMetric{"process_start_time_seconds", "When the process began, since 1970.", kGauge,
               SLUICE_OF_NODE(n.process.start_time_seconds)},
    NodeMetric{"sluice_shards", "Shards of the node.", kGauge, SLUICE_OF_NODE(n.node.shards.size())},
    NodeMetric{"sluice_topics", "Topics of clients.", kGauge, SLUICE_OF_NODE(n.node.topics)},
    NodeMetric{"sluice_partitions", "Partitions of clients' topics.", kGauge, SLUICE_OF_NODE(n.node.partitions)},
    NodeMetric{"sluice_producers", "Idempotent producers that are remembered.", kGauge,
               SLUICE_OF_NODE(n.node.producers)},
    NodeMetric{"sluice_producers_limit", "Idempotent producers beyond which new ones wait.", kGauge,
               SLUICE_OF_NODE(n.node.max_producers)},
    NodeMetric{"sluice_group_lag_other_records",
               "Lag of the consumer groups and topics that sluice_group_lag_records leaves out, as there are too many.",
               kGauge, SLUICE_OF_NODE(n.node.groups.other_records)},
    NodeMetric{"sluice_service_taken_over_total", "Instances that a newer registration took from a connection.",
               kCounter, SLUICE_OF_NODE(n.node.registry.taken_over)},
    NodeMetric{"sluice_lock_sessions", "Sessions of the cluster.", kGauge, SLUICE_OF_NODE(n.node.locks.sessions)},
    NodeMetric{"sluice_locks_held", "Keys that a session holds.", kGauge, SLUICE_OF_NODE(n.node.locks.locks)},
    NodeMetric{"sluice_lock_sessions_expired_total", "Sessions that this node has ended for their TTL or a check.",
               kCounter, SLUICE_OF_NODE(n.node.locks.expired)},
    NodeMetric{"sluice_log_lines_dropped_total", "Lines of the log that were lost because nobody took them in time.",
               kCounter, SLUICE_OF_NODE(n.node.dropped_log_lines)},
};

constexpr std::array kShardMetrics{
    // Connections.
    ShardMetric{"sluice_kafka_connections", "Open connections of Kafka clients.", kGauge,
                SLUICE_OF_SHARD(s.connections)},
    ShardMetric{"sluice_kafka_connections_opened_total", "Connections that Kafka clients opened.", kCounter,
                SLUICE_OF_SHARD(s.kafka.connections_opened)},
    ShardMetric{"sluice_kafka_connections_failed_total",
                "Connections that the broker closed for what the client sent, or did not send or take in time.",
                kCounter, SLUICE_OF_SHARD(s.kafka.connections_failed)},
    ShardMetric{"sluice_kafka_connections_refused_total", "Connections beyond the limit, closed as they came.",
                kCounter, SLUICE_OF_SHARD(s.kafka.connections_refused)},
    ShardMetric{"sluice_kafka_received_bytes_total", "Bytes from Kafka clients.", kCounter,
                SLUICE_OF_SHARD(s.kafka.received_bytes)},
    ShardMetric{"sluice_kafka_sent_bytes_total", "Bytes to Kafka clients.", kCounter,
                SLUICE_OF_SHARD(s.kafka.sent_bytes)},
    ShardMetric{"sluice_kafka_fetch_sessions", "Fetch sessions that are kept.", kGauge,
                SLUICE_OF_SHARD(s.fetch_sessions)},
    ShardMetric{"sluice_native_connections", "Open connections of native clients.", kGauge,
                SLUICE_OF_SHARD(s.native_connections)},
    ShardMetric{"sluice_native_connections_opened_total", "Connections that native clients opened.", kCounter,
                SLUICE_OF_SHARD(s.native.connections_opened)},
    ShardMetric{"sluice_native_connections_failed_total",
                "Connections that the broker closed for what the client sent, or did not send or take in time.",
                kCounter, SLUICE_OF_SHARD(s.native.connections_failed)},
    ShardMetric{"sluice_native_connections_refused_total", "Connections beyond the limit, closed as they came.",
                kCounter, SLUICE_OF_SHARD(s.native.connections_refused)},
    ShardMetric{"sluice_native_received_bytes_total", "Bytes from native clients.", kCounter,
                SLUICE_OF_SHARD(s.native.received_bytes)},
    ShardMetric{"sluice_native_sent_bytes_total", "Bytes to native clients.", kCounter,
                SLUICE_OF_SHARD(s.native.sent_bytes)},
    ShardMetric{"sluice_subscriptions", "Subscriptions of native clients.", kGauge, SLUICE_OF_SHARD(s.subscriptions)},
    ShardMetric{"sluice_subscribed_partitions", "Followed partitions, once for each subscription.", kGauge,
                SLUICE_OF_SHARD(s.subscribed_partitions)},
    // Records.
    ShardMetric{"sluice_produced_batches_total", "Record batches appended.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.appended_batches)},
    ShardMetric{"sluice_produced_records_total", "Records appended.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.appended_records)},
    ShardMetric{"sluice_produced_bytes_total", "Bytes of record batches appended, as they came.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.appended_bytes)},
    ShardMetric{"sluice_duplicate_batches_total", "Retried batches of idempotent producers that were there already.",
                kCounter, SLUICE_OF_SHARD(s.shard.counters.duplicate_batches)},
    ShardMetric{"sluice_conditional_batches_total", "Conditional batches whose keys were unchanged.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.conditional_batches)},
    ShardMetric{"sluice_conditional_conflicts_total",
                "Conditional batches that were refused, because a key may have changed.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.conflicts)},
    ShardMetric{"sluice_fetched_bytes_total", "Bytes of record batches given to readers.", kCounter,
                SLUICE_OF_SHARD(s.services.fetched_bytes)},
    // Journal and segments.
    ShardMetric{"sluice_journal_flushes_total", "Durable writes to the journal.", kCounter,
                SLUICE_OF_SHARD(s.shard.journal.flushes)},
    ShardMetric{"sluice_journal_written_bytes_total", "Bytes written to the journal.", kCounter,
                SLUICE_OF_SHARD(s.shard.journal.bytes)},
    ShardMetric{"sluice_journal_used_bytes", "Journal files that a checkpoint does not make free yet.", kGauge,
                SLUICE_OF_SHARD(s.shard.journal_used_bytes)},
    ShardMetric{"sluice_journal_capacity_bytes", "What the journal may use.", kGauge,
                SLUICE_OF_SHARD(s.shard.journal_capacity_bytes)},
    ShardMetric{"sluice_checkpoints_total", "Checkpoints of groups.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.checkpoints)},
    ShardMetric{"sluice_checkpoints_without_space_total", "Checkpoints put off since the disk was full.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.checkpoints_without_space)},
    ShardMetric{"sluice_checkpointed_producers_total",
                "Producers looked at for checkpoints, each twice: for their size, and to write them.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.checkpointed_producers)},
    ShardMetric{"sluice_expired_producers_total", "Producers looked at to forget expired ones.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.expired_producers)},
    ShardMetric{"sluice_spill_writes_total", "Writes to segments.", kCounter,
                SLUICE_OF_SHARD(s.shard.logs.spill_writes)},
    ShardMetric{"sluice_spilled_bytes_total", "Bytes of record batches written to segments.", kCounter,
                SLUICE_OF_SHARD(s.shard.logs.spilled_bytes)},
    ShardMetric{"sluice_run_writes_total", "Writes to segments of what does not go through the journal.", kCounter,
                SLUICE_OF_SHARD(s.shard.logs.run_writes)},
    ShardMetric{"sluice_run_bytes_total", "Bytes of record batches that skipped the journal.", kCounter,
                SLUICE_OF_SHARD(s.shard.logs.run_bytes)},
    ShardMetric{"sluice_segment_reads_total", "Reads of segments, for what memory did not hold.", kCounter,
                SLUICE_OF_SHARD(s.shard.logs.segment_reads)},
    ShardMetric{"sluice_segment_read_bytes_total", "Bytes read from segments.", kCounter,
                SLUICE_OF_SHARD(s.shard.logs.segment_bytes)},
    ShardMetric{"sluice_open_segment_files", "Open segment files.", kGauge, SLUICE_OF_SHARD(s.shard.logs.open_files)},
    ShardMetric{"sluice_disk_full", "1 while producing is refused for want of disk space.", kGauge,
                SLUICE_OF_SHARD(s.shard.disk_full ? 1 : 0)},
    ShardMetric{"sluice_unspilled_bytes", "Committed data in memory that is not in segments yet.", kGauge,
                SLUICE_OF_SHARD(s.shard.unspilled_bytes)},
    // Compaction.
    ShardMetric{"sluice_compaction_passes_total", "Passes of compaction that have reached their end.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.compaction_passes)},
    ShardMetric{"sluice_compaction_failures_total", "Passes of compaction that have failed. They are tried again.",
                kCounter, SLUICE_OF_SHARD(s.shard.counters.compaction_failures)},
    ShardMetric{"sluice_compaction_removed_bytes_total", "Bytes by which compaction has shrunk segments.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.compaction_removed_bytes)},
    ShardMetric{"sluice_compaction_purges_total",
                "Tombstones and abort markers that compaction has removed for their age.", kCounter,
                SLUICE_OF_SHARD(s.shard.counters.compaction_purges)},
    ShardMetric{"sluice_compaction_failing_partitions", "Partitions whose last pass of compaction has failed.", kGauge,
                SLUICE_OF_SHARD(s.shard.failing_compactions)},
    // Groups.
    ShardMetric{"sluice_raft_groups", "Raft groups with a replica here.", kGauge, SLUICE_OF_SHARD(s.shard.groups)},
    ShardMetric{"sluice_raft_groups_led", "Raft groups that are led here and serve.", kGauge,
                SLUICE_OF_SHARD(s.shard.groups_led)},
    ShardMetric{"sluice_raft_partitions", "Partitions of the Raft groups, the broker's own included.", kGauge,
                SLUICE_OF_SHARD(s.shard.partitions)},
    ShardMetric{"sluice_stopped_partitions",
                "Partitions that are not served since their disk failed or a file is damaged. The log names them.",
                kGauge, SLUICE_OF_SHARD(s.shard.counters.stopped_partitions)},
    ShardMetric{"sluice_loop_sleeps_total", "How often the shard's loop had nothing to do, and slept.", kCounter,
                SLUICE_OF_SHARD(s.loop.sleeps)},
    ShardMetric{"sluice_service_split_fallbacks_total", "Requests whose part of a split had no instance.", kCounter,
                SLUICE_OF_SHARD(s.services.split_fallbacks)},
};

constexpr std::array kTimeMetrics{
    TimeMetric{"sluice_produce_seconds", "From a produce request to its answer.", SLUICE_TIMES(s.services.produce_ns)},
    TimeMetric{"sluice_fetch_read_seconds", "Reading for a fetch request, without waiting for records.",
               SLUICE_TIMES(s.services.fetch_ns)},
    TimeMetric{"sluice_follow_delay_seconds",
               "From the commit of a setting or an instance to the socket of a native follower.",
               SLUICE_TIMES(s.native.follow_delay_ns)},
    TimeMetric{"sluice_journal_write_seconds", "From the start of a journal write until it is durable.",
               SLUICE_TIMES(s.shard.journal.write_ns)},
    TimeMetric{"sluice_loop_turn_seconds", "Turns of the shard's loop that had work: their sum is its busy time.",
               SLUICE_TIMES(s.loop.turn_ns)},
};

#undef SLUICE_OF_SHARD
#undef SLUICE_OF_NODE
#undef SLUICE_TIMES

MetricFamily build_info(const Source&) {
  MetricFamily family{"sluice_build_info", "Always 1; the version is a label.", kGauge, {}};
  add(family, {{"version", kVersion}}, 1);
  return family;
}

MetricFamily space_of(const std::optional<storage::DiskSpace>& disk, const char* name, const char* help) {
  MetricFamily family{name, help, kGauge, {}};
  if (!disk) return family;
  add(family, {{"kind", "free"}}, static_cast<double>(disk->free_bytes));
  add(family, {{"kind", "total"}}, static_cast<double>(disk->total_bytes));
  return family;
}

MetricFamily disk_space(const Source& source) {
  return space_of(source.node.disk, "sluice_disk_bytes", "The data directory's disk.");
}

MetricFamily journal_disk_space(const Source& source) {
  return space_of(source.node.journal_disk, "sluice_journal_disk_bytes",
                  "The journals' disk: the same one, unless journal_dir names another.");
}

MetricFamily requests(const Source& source) {
  MetricFamily family{"sluice_kafka_requests_total", "Requests of Kafka clients.", kCounter, {}};
  for (const ShardSnapshot& shard : source.node.shards)
    for (std::size_t nth = 0; nth < kafka::kApis.size(); ++nth)
      add(family, {{"shard", shard_label(shard)}, {"api", std::string(kafka::kApis[nth].name)}},
          static_cast<double>(shard.kafka.requests[nth]));
  return family;
}

/// Errors that never happened are left out, because there are a hundred codes.
MetricFamily errors(const Source& source) {
  MetricFamily family{"sluice_kafka_errors_total", "Kafka error codes told to clients.", kCounter, {}};
  for (const ShardSnapshot& shard : source.node.shards)
    for (const auto& [key, count] : shard.kafka.errors)
      add(family,
          {{"shard", shard_label(shard)},
           {"api", std::string(kafka::api_info(key.first).name)},
           {"error", std::string(kafka::error_name(key.second))}},
          static_cast<double>(count));
  return family;
}

/// This function and the next one leave out what never happened.
MetricFamily native_frames(const Source& source) {
  MetricFamily family{"sluice_native_frames_total", "Frames from native clients.", kCounter, {}};
  for (const ShardSnapshot& shard : source.node.shards)
    for (std::size_t nth = 0; nth < native::kKinds.size(); ++nth)
      if (shard.native.received[nth] > 0)
        add(family, {{"shard", shard_label(shard)}, {"kind", std::string(native::kKinds[nth].name)}},
            static_cast<double>(shard.native.received[nth]));
  return family;
}
MetricFamily native_errors(const Source& source) {
  MetricFamily family{"sluice_native_errors_total", "Errors told to native clients.", kCounter, {}};
  for (const ShardSnapshot& shard : source.node.shards)
    for (const auto& [code, count] : shard.native.errors)
      add(family, {{"shard", shard_label(shard)}, {"error", std::string(native::error_name(code))}},
          static_cast<double>(count));
  return family;
}

MetricFamily group_lag(const Source& source) {
  MetricFamily family{
      "sluice_group_lag_records", "Records that a consumer group has not processed, by topic.", kGauge, {}};
  for (const TopicLag& lag : source.node.groups.topics)
    add(family, {{"group", lag.group}, {"topic", lag.topic}}, static_cast<double>(lag.records));
  return family;
}

MetricFamily with_group_signs(MetricFamily family, const Source& source, std::size_t GroupSigns::* figure) {
  for (const GroupSigns& signs : source.node.groups.signs)
    if (signs.*figure > 0) add(family, {{"group", signs.group}}, static_cast<double>(signs.*figure));
  return family;
}

MetricFamily group_muted(const Source& source) {
  return with_group_signs({"sluice_group_muted", "1 for each consumer group that an operator has muted.", kGauge, {}},
                          source, &GroupSigns::muted);
}

MetricFamily group_restarts(const Source& source) {
  return with_group_signs({"sluice_group_recent_restarts",
                           "Restarts of a consumer group's members within the last 15 minutes.",
                           kGauge,
                           {}},
                          source, &GroupSigns::restarts);
}

MetricFamily group_unknown_lags(const Source& source) {
  return with_group_signs({"sluice_group_unknown_lag_partitions",
                           "Partitions with records in which a member has committed nothing.",
                           kGauge,
                           {}},
                          source, &GroupSigns::unknown_lags);
}

MetricFamily group_unmoved(const Source& source) {
  MetricFamily family{
      "sluice_group_unmoved_seconds",
      "Longest time that a partition with unprocessed records has kept its position, by group and topic.",
      kGauge,
      {}};
  for (const TopicLag& lag : source.node.groups.topics)
    add(family, {{"group", lag.group}, {"topic", lag.topic}}, static_cast<double>(lag.unmoved_ms) / 1000);
  return family;
}

MetricFamily problems(const Source& source) {
  MetricFamily family{"sluice_problem", "1 for each problem that `sluice status` shows.", kGauge, {}};
  for (const Problem& problem : source.node.problems)
    add(family,
        {{"code", problem.code},
         {"subject", problem.public_subject()},
         {"severity", std::string(problem.severity_name())}},
        1);
  return family;
}

MetricFamily memory(const Source& source) {
  MetricFamily family{"sluice_memory_bytes", "Memory in use, by what for.", kGauge, {}};
  for (const ShardSnapshot& shard : source.node.shards) {
    const auto kind = [&](const char* name, std::uint64_t bytes) {
      add(family, {{"shard", shard_label(shard)}, {"kind", name}}, static_cast<double>(bytes));
    };
    kind("journal_buffers", shard.shard.journal_memory_bytes);
    kind("tails", shard.shard.logs.tail_bytes);
    kind("memory_topics", shard.shard.memory_topic_bytes);
    kind("queued_appends", shard.shard.queued_bytes);
    kind("requests", shard.request_bytes);
    kind("replies", shard.reply_bytes);
  }
  return family;
}

void add_times(MetricFamily& family, ClientMetric::Label label, const Histogram& histogram) {
  ClientMetric& told = family.metric.emplace_back();
  told.label.push_back(std::move(label));
  told.histogram.sample_count = histogram.count();
  told.histogram.sample_sum = seconds(histogram.sum());
  for (unsigned bit = kFirstBound; bit <= kLastBound; ++bit)
    told.histogram.bucket.push_back({histogram.count_to_power(bit), seconds(std::uint64_t{1} << bit)});
}

MetricFamily times(const TimeMetric& metric, const NodeSnapshot& node) {
  MetricFamily family{metric.name, metric.help, MetricType::Histogram, {}};
  for (const ShardSnapshot& shard : node.shards) add_times(family, {"shard", shard_label(shard)}, metric.times(shard));
  return family;
}

MetricFamily http_requests(const Source& source) {
  MetricFamily family{"sluice_http_requests_total", "Requests answered at http.listen.", kCounter, {}};
  for (const auto& [api, stats] : source.node.http.apis)
    for (const auto& [code, count] : stats.requests)
      add(family, {{"api", std::string(api)}, {"code", std::to_string(code)}}, static_cast<double>(count));
  return family;
}
MetricFamily http_times(const Source& source) {
  MetricFamily family{
      "sluice_http_seconds", "Time until a response is made, without blocking queries.", MetricType::Histogram, {}};
  for (const auto& [api, stats] : source.node.http.apis) add_times(family, {"api", std::string(api)}, stats.answer_ns);
  return family;
}
MetricFamily http_connections(const Source& source) {
  MetricFamily family{"sluice_http_connections", "Open connections at http.listen.", kGauge, {}};
  if (!source.node.http.apis.empty()) add(family, {}, static_cast<double>(source.node.http.connections));
  return family;
}
MetricFamily http_evictions(const Source& source) {
  MetricFamily family{"sluice_http_evictions_total", "Connections at http.listen ended to make room.", kCounter, {}};
  if (!source.node.http.apis.empty()) add(family, {}, static_cast<double>(source.node.http.evictions));
  return family;
}

MetricFamily service_instances(const Source& source) {
  MetricFamily family{"sluice_service_instances", "Instances of the first 1,000 services.", kGauge, {}};
  for (const RegistryStats::Service& service : source.node.registry.services)
    for (std::size_t nth = 0; nth < kStateNames.size(); ++nth)
      add(family, {{"service", service.name}, {"state", std::string(kStateNames[nth])}}, service.by_state[nth]);
  return family;
}
MetricFamily service_leases(const Source& source) {
  MetricFamily family{"sluice_service_leases", "Checks of instances.", kGauge, {}};
  for (std::size_t nth = 0; nth < kCheckKindNames.size(); ++nth)
    add(family, {{"by", std::string(kCheckKindNames[nth])}}, static_cast<double>(source.node.registry.leases[nth]));
  return family;
}
MetricFamily service_expiries(const Source& source) {
  MetricFamily family{
      "sluice_service_expired_total", "Instances that became suspect, went down or were forgotten.", kCounter, {}};
  add(family, {{"reason", "suspect"}}, static_cast<double>(source.node.registry.became_suspect));
  add(family, {{"reason", "down"}}, static_cast<double>(source.node.registry.became_down));
  add(family, {{"reason", "forgotten"}}, static_cast<double>(source.node.registry.forgotten));
  return family;
}
MetricFamily dns_queries(const Source& source) {
  MetricFamily family{"sluice_dns_queries_total", "Queries answered at dns.listen.", kCounter, {}};
  for (const auto& [kind, count] : source.node.dns)
    add(family, {{"type", std::string(kind.first)}, {"rcode", std::string(kind.second)}}, static_cast<double>(count));
  return family;
}
MetricFamily cluster_nodes(const Source& source) {
  MetricFamily family{
      "sluice_cluster_node_up", "1 if this node has a connection to that member of the cluster.", kGauge, {}};
  for (const ClusterHealth::Member& member : source.node.cluster.members)
    add(family, {{"node", std::to_string(member.row.id.value)}}, member.down ? 0 : 1);
  return family;
}

MetricFamily cluster_groups(const Source& source) {
  MetricFamily family{
      "sluice_cluster_groups_lacking", "Raft groups that lack a leader, a replica in sync, or failover.", kGauge, {}};
  const ClusterHealth& cluster = source.node.cluster;
  if (cluster.groups == 0) return family;
  add(family, {{"what", "leader"}}, cluster.without_leader);
  add(family, {{"what", "replica"}}, cluster.lacking_replicas);
  add(family, {{"what", "failover"}}, cluster.without_failover);
  return family;
}

MetricFamily tls_connections(const Source& source) {
  MetricFamily family{"sluice_tls_connections", "Open connections that use TLS, of all listeners.", kGauge, {}};
  add(family, {}, static_cast<double>(source.node.tls.connections));
  return family;
}
MetricFamily tls_handshakes(const Source& source) {
  MetricFamily family{"sluice_tls_handshakes_total", "TLS handshakes that clients began.", kCounter, {}};
  add(family, {{"result", "ok"}}, static_cast<double>(source.node.tls.handshakes));
  add(family, {{"result", "failed"}}, static_cast<double>(source.node.tls.failed_handshakes));
  add(family, {{"result", "refused"}}, static_cast<double>(source.node.tls.refused_connections));
  return family;
}
MetricFamily tls_certificate(const Source& source) {
  MetricFamily family{"sluice_tls_certificate_days_left", "Days until the certificate in use expires.", kGauge, {}};
  if (const auto& left = source.node.tls.certificate_left)
    add(family, {}, std::chrono::duration<double, std::chrono::days::period>(*left).count());
  return family;
}
MetricFamily unauthenticated_connections(const Source& source) {
  MetricFamily family{"sluice_unauthenticated_connections", "Connections that must still log in.", kGauge, {}};
  add(family, {}, static_cast<double>(source.node.unauthenticated.connections));
  return family;
}
MetricFamily unauthenticated_closed(const Source& source) {
  MetricFamily family{
      "sluice_unauthenticated_closed_total", "Connections that did not log in soon enough.", kCounter, {}};
  add(family, {{"reason", "timeout"}}, static_cast<double>(source.node.unauthenticated.timed_out));
  add(family, {{"reason", "evicted"}}, static_cast<double>(source.node.unauthenticated.evicted));
  return family;
}
MetricFamily failed_logins(const Source& source) {
  MetricFamily family{"sluice_auth_failed_logins_total", "Logins that failed.", kCounter, {}};
  for (const auto& [mechanism, count] : source.node.access.failed_logins)
    add(family, {{"mechanism", std::string(mechanism)}}, static_cast<double>(count));
  return family;
}
MetricFamily denials(const Source& source) {
  MetricFamily family{"sluice_auth_denials_total", "Operations that were denied.", kCounter, {}};
  for (const auto& [operation, count] : source.node.access.denials)
    add(family, {{"operation", std::string(operation)}}, static_cast<double>(count));
  return family;
}

/// For the families of other files.
template <MetricFamily (*Make)(const NodeSnapshot&)>
MetricFamily of_snapshot(const Source& source) {
  return Make(source.node);
}

constexpr std::array kOthers{build_info,
                             disk_space,
                             journal_disk_space,
                             requests,
                             errors,
                             native_frames,
                             native_errors,
                             memory,
                             group_lag,
                             group_unmoved,
                             group_muted,
                             group_restarts,
                             group_unknown_lags,
                             of_snapshot<ended_transactions_family>,
                             of_snapshot<transactional_ids_family>,
                             of_snapshot<oldest_transaction_family>,
                             http_requests,
                             http_times,
                             http_connections,
                             http_evictions,
                             service_instances,
                             service_leases,
                             service_expiries,
                             of_snapshot<request_counts_family>,
                             of_snapshot<request_times_family>,
                             dns_queries,
                             cluster_nodes,
                             cluster_groups,
                             tls_connections,
                             tls_handshakes,
                             tls_certificate,
                             unauthenticated_connections,
                             unauthenticated_closed,
                             failed_logins,
                             denials,
                             problems};

constexpr struct {
  const char* name;
  const char* help;
} kPartitionFamilies[kPartitionFigures] = {
    {"sluice_partition_log_end_offset", "The next offset."},
    {"sluice_partition_log_start_offset", "The first offset that can be read."},
    {"sluice_partition_size_bytes", "Size of what can be read."},
};

}  // namespace

std::size_t family_count() { return kOthers.size() + kNodeMetrics.size() + kShardMetrics.size() + kTimeMetrics.size(); }

MetricFamily make_family(std::size_t nth, const NodeSnapshot& node, const ProcessStats& process) {
  const Source source{node, process};
  if (nth < kOthers.size()) return kOthers[nth](source);
  nth -= kOthers.size();
  if (nth < kNodeMetrics.size()) {
    const NodeMetric& metric = kNodeMetrics[nth];
    MetricFamily family{metric.name, metric.help, metric.type, {}};
    add(family, {}, metric.value(source));
    return family;
  }
  nth -= kNodeMetrics.size();
  if (nth < kShardMetrics.size()) {
    const ShardMetric& metric = kShardMetrics[nth];
    MetricFamily family{metric.name, metric.help, metric.type, {}};
    for (const ShardSnapshot& shard : source.node.shards)
      add(family, {{"shard", shard_label(shard)}}, metric.value(shard));
    return family;
  }
  return times(kTimeMetrics[nth - kShardMetrics.size()], source.node);
}

MetricFamily partition_family(PartitionFigure figure, const std::vector<PartitionValue>& values) {
  const auto& [name, help] = kPartitionFamilies[static_cast<std::size_t>(figure)];
  MetricFamily family{name, help, kGauge, {}};
  family.metric.reserve(values.size());
  for (const PartitionValue& value : values)
    add(family, {{"topic", value.topic}, {"partition", std::to_string(value.partition)}}, value.value);
  return family;
}

}  // namespace sluice::broker
