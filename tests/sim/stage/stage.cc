#include "tests/sim/stage/stage.h"

#include <fmt/format.h>

#include <vector>

#include "tests/broker/caller.h"

namespace sluice::broker::sim {

void Stage::tune_logs(Settings& settings, Nanos clocks_agree_for) {
  const Millis beat = std::chrono::duration_cast<Millis>(pace) / 2;
  storage::CompactionOptions compaction;
  compaction.table_bytes = std::size_t{128} << random.below(5);
  compaction.read_bytes = std::size_t{256} << random.below(8);
  compaction.roll_bytes = std::uint64_t{1024} << random.below(6);
  compaction.merge_bytes = std::uint64_t{1024} << random.below(6);
  compaction.switch_bytes = std::uint64_t{256} << random.below(10);
  compaction.pause = compaction.retry_pause = beat;
  compaction.purge_pause_after_copy = random.one_in(2) ? Millis(0) : 4 * beat;
  settings.tune_shard = [=, tail_bytes = random.below(8'000)](ShardOptions& options) {
    options.compaction = compaction;
    options.housekeeping = beat;
    options.clocks_agree_for = clocks_agree_for;
    options.log.index_interval_bytes = 512;
    options.log.tail_bytes = tail_bytes;
  };
}

void Stage::create_topic(const Address& address, const decltype(CreateTopicRequest::settings)& settings,
                         const Step& then) {
  const CreateTopicRequest request{std::string(address.topic), 1, -1, {}, settings};
  wire.call<CreateTopicResult>(
      {"creating " + request.name},
      [request](ShardServices& api, const Reply<CreateTopicResult>& reply) {
        api.topics().create_topics(
            kSomebody, {request}, kTimeLimit,
            [reply](const std::vector<CreateTopicResult>& all) { reply(unless_failed(all.front())); });
      },
      [=, this](const Result<CreateTopicResult>& made) {
        if (!made && made.error().code != Errc::topic_exists) return unexpected(made.error());
        shrink_segments(address, then);
      });
}

/// No client may ask for such small segments.
void Stage::shrink_segments(const Address& address, const Step& then) {
  wire.call<std::uint64_t>(
      {"shrinking segments", address},
      [=, this](ShardServices&, const Reply<std::uint64_t>& reply) {
        const LocalPartition at = replica_on(*wire.leader_of(address, Manner::orderly), address);
        TopicSettings settings = at.partition->state.settings();
        settings.segment_bytes = kMinRawSegmentBytes;
        if (random.one_in(2)) settings.segment_ms = static_cast<std::int64_t>(20 + random.below(400));
        at.replica->submit(AlterPartitionCommand{at.partition->state.id(), settings}, reply);
      },
      expect<std::uint64_t>([then](std::uint64_t) { then(); }));
}

void Stage::delete_records(const Address& address, Offset before, const Step& then) {
  const DeleteRecordsPart part{address.topic_ref(), address.partition, before};
  wire.call<DeleteRecordsResult>(
      {"deleting records", address, Manner::current},
      [part](ShardServices& api, const Reply<DeleteRecordsResult>& reply) {
        api.topics().delete_records(
            kSomebody, {part}, kTimeLimit,
            [reply](const std::vector<DeleteRecordsResult>& all) { reply(unless_failed(all.front())); });
      },
      expect<DeleteRecordsResult>([then](const DeleteRecordsResult&) { then(); }));
}

void Stage::watch_nodes() {
  for (NodeLife* const node : wire.nodes())
    for (std::uint32_t shard = 0; shard < node->shard_count(); ++shard)
      shards_[{node->owner(), shard}] = node->shard(shard).report().counters;
  later([this] { watch_nodes(); });
}

EventCounts Stage::all_counts() const {
  EventCounts all = counts;
  for (const auto& [shard, counters] : shards_) {
    all["passes"] += counters.compaction_passes;
    all["failed passes"] += counters.compaction_failures;
    all["purges"] += counters.compaction_purges;
    all["whole copies"] += counters.whole_copies;
    all["short entries"] += counters.short_entries;
    all["restored entries"] += counters.restored_entries;
  }
  return all;
}

std::string text_of(const EventCounts& counts) {
  std::string text;
  for (const auto& [event, count] : counts) text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, event);
  return text;
}

}  // namespace sluice::broker::sim
