#include "tests/sim/client/objects/yard.h"

#include "broker/shard/shard.h"

namespace sluice::images::sim {
namespace {

broker::Settings eager_compaction() {
  broker::Settings settings;
  settings.tune_shard = [](broker::ShardOptions& options) {
    options.housekeeping = options.compaction.pause = 200ms;
    options.clocks_agree_for = 0ms;
  };
  return settings;
}

}  // namespace

bool is_outage(const Error& error) {
  return error.retriable || error.code == ErrorCode::timed_out || error.code == ErrorCode::outcome_unknown ||
         error.code == ErrorCode::connection_lost || error.code == ErrorCode::not_connected;
}

std::string content_of(std::uint64_t number) {
  std::string bytes;
  for (std::uint64_t nth = 0; number > 0 && nth <= number * 37 % 120; ++nth)
    bytes.append(std::to_string(number * 1'000 + nth)).push_back(' ');
  return bytes;
}

Yard::Yard(std::uint64_t seed, std::size_t node_count) : Premises(seed, node_count, 0s, eager_compaction()) {
  options.chunk_bytes = 128U << random.below(3);
  options.chunks_in_flight = 1 + random.below(4);
  options.reserved_chunks = 1 + random.below(6);
  bucket = client.objects(std::string(kImageBucket), options);
}

CollectedImages Yard::collect(const CollectorOptions& chosen, Millis ahead) {
  const Collector collector(bucket, chosen);
  CollectedImages report;
  while (!report.finished && promises.kept()) {
    run_for(report.pause);
    const std::int64_t now_ms = (sluice::sim::SimClockOptions().wall_start + ahead).count() + scheduler.now() / 1ms;
    report = await_done<CollectedImages>([&](auto done) { collector.step(now_ms, done); }).value_or(report);
  }
  return report;
}

}  // namespace sluice::images::sim
