// The metrics of each shard. They have the label `shard`.
#include <array>

#include "broker/http/families/family.h"

namespace sluice::broker::metrics {
namespace {

std::string shard_label(const ShardSnapshot& shard) { return std::to_string(shard.id.value); }

MetricFamily requests(const FamilySource& source) {
  MetricFamily family{"sluice_kafka_requests_total", "Requests of Kafka clients.", kCounter, {}};
  for (const ShardSnapshot& shard : source.node.shards)
    for (std::size_t nth = 0; nth < kafka::kApis.size(); ++nth)
      add_sample(family, {{"shard", shard_label(shard)}, {"api", std::string(kafka::kApis[nth].name)}},
                 static_cast<double>(shard.kafka.requests[nth]));
  return family;
}

/// Errors that never happened are left out, because there are a hundred codes.
MetricFamily errors(const FamilySource& source) {
  MetricFamily family{"sluice_kafka_errors_total", "Kafka error codes told to clients.", kCounter, {}};
  for (const ShardSnapshot& shard : source.node.shards)
    for (const auto& [key, count] : shard.kafka.errors)
      add_sample(family,
                 {{"shard", shard_label(shard)},
                  {"api", std::string(kafka::api_info(key.first).name)},
                  {"error", std::string(kafka::error_name(key.second))}},
                 static_cast<double>(count));
  return family;
}

/// This function and the next one leave out what never happened.
MetricFamily native_frames(const FamilySource& source) {
  MetricFamily family{"sluice_native_frames_total", "Frames from native clients.", kCounter, {}};
  for (const ShardSnapshot& shard : source.node.shards)
    for (std::size_t nth = 0; nth < native::kKinds.size(); ++nth)
      if (shard.native.received[nth] > 0)
        add_sample(family, {{"shard", shard_label(shard)}, {"kind", std::string(native::kKinds[nth].name)}},
                   static_cast<double>(shard.native.received[nth]));
  return family;
}
MetricFamily native_errors(const FamilySource& source) {
  MetricFamily family{"sluice_native_errors_total", "Errors told to native clients.", kCounter, {}};
  for (const ShardSnapshot& shard : source.node.shards)
    for (const auto& [code, count] : shard.native.errors)
      add_sample(family, {{"shard", shard_label(shard)}, {"error", std::string(native::error_name(code))}},
                 static_cast<double>(count));
  return family;
}

MetricFamily memory(const FamilySource& source) {
  MetricFamily family{"sluice_memory_bytes", "Memory in use, by what for.", kGauge, {}};
  for (const ShardSnapshot& shard : source.node.shards) {
    const auto kind = [&](const char* name, std::uint64_t bytes) {
      add_sample(family, {{"shard", shard_label(shard)}, {"kind", name}}, static_cast<double>(bytes));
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

/// One figure of each shard.
struct ShardMetric {
  const char* name;
  const char* help;
  MetricType type;
  double (*value)(const ShardSnapshot&);
};
/// The distribution of times on each shard.
struct TimeMetric {
  const char* name;
  const char* help;
  const Histogram& (*times)(const ShardSnapshot&);
};

#define SLUICE_OF_SHARD(expression) [](const ShardSnapshot& s) -> double { return static_cast<double>(expression); }
#define SLUICE_TIMES(expression) [](const ShardSnapshot& s) -> const Histogram& { return expression; }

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
    // Damage.
    ShardMetric{"sluice_scrub_bytes_total", "Bytes that the scrubber has read.", kCounter,
                SLUICE_OF_SHARD(s.shard.damage.scrubbed_bytes)},
    ShardMetric{"sluice_scrub_rounds_total", "Rounds of the scrubber that have ended.", kCounter,
                SLUICE_OF_SHARD(s.shard.damage.scrub_rounds)},
    ShardMetric{"sluice_damage_found_total", "Segments and checkpoints that were found damaged.", kCounter,
                SLUICE_OF_SHARD(s.shard.damage.found)},
    ShardMetric{"sluice_repairs_total", "Damaged segments and checkpoints that were replaced.", kCounter,
                SLUICE_OF_SHARD(s.shard.damage.repaired)},
    ShardMetric{"sluice_repair_bytes_total", "Bytes that repairs have fetched from other replicas.", kCounter,
                SLUICE_OF_SHARD(s.shard.damage.repaired_bytes)},
    ShardMetric{"sluice_damage_trimmed_offsets_total", "Lost offsets that an operator has given up.", kCounter,
                SLUICE_OF_SHARD(s.shard.damage.trimmed_offsets)},
    ShardMetric{"sluice_damaged_segments", "Segments that wait for a repair or a trim.", kGauge,
                SLUICE_OF_SHARD(s.shard.damage.damaged_segments)},
    // Groups.
    ShardMetric{"sluice_raft_election_timeout_seconds", "The election timeout in use; 0 on a single node.", kGauge,
                SLUICE_OF_SHARD(static_cast<double>(s.services.election_timeout_ms) / 1000)},
    ShardMetric{"sluice_raft_elections_total", "Elections that this node has won. Planned hand-overs do not count.",
                kCounter, SLUICE_OF_SHARD(s.services.elections)},
    ShardMetric{"sluice_raft_pauses_total", "Times that this shard of a cluster stood still for about 300 ms or more.",
                kCounter, SLUICE_OF_SHARD(s.services.pauses)},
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
#undef SLUICE_TIMES

}  // namespace

void list_shard_families(Families& all) {
  all.insert(all.end(), {requests, errors, native_frames, native_errors, memory});
  for (const ShardMetric& metric : kShardMetrics)
    all.emplace_back([&metric](const FamilySource& source) {
      MetricFamily family{metric.name, metric.help, metric.type, {}};
      for (const ShardSnapshot& shard : source.node.shards)
        add_sample(family, {{"shard", shard_label(shard)}}, metric.value(shard));
      return family;
    });
  for (const TimeMetric& metric : kTimeMetrics)
    all.emplace_back([&metric](const FamilySource& source) {
      MetricFamily family{metric.name, metric.help, MetricType::Histogram, {}};
      for (const ShardSnapshot& shard : source.node.shards)
        add_times(family, {"shard", shard_label(shard)}, metric.times(shard));
      return family;
    });
}

}  // namespace sluice::broker::metrics
