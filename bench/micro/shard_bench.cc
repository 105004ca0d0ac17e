// The way of a batch through a shard, above a disk that costs nothing: packed into an entry, journal, commit, apply,
// answer. It includes the spill and the checkpoints that follow. Other benchmarks measure only the partition's state.
#include <benchmark/benchmark.h>

#include "bench/micro/batches.h"
#include "bench/micro/null_disk.h"
#include "broker/core/partition/partition_snapshot.h"
#include "broker/shard/shard.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::bench {
namespace {

using namespace broker;

constexpr RaftGroupId kGroup{1};

class Nobody final : public ApplyObserver {
 public:
  void partition_changed(const PartitionId&, bool) override {}
  void table_row_changed(const std::string&, const std::string&, const std::optional<std::string>&,
                         std::uint64_t) override {}
  void leadership_changed(RaftGroupId, const GroupLeadership&) override {}
};

PartitionId partition(std::int32_t index) {
  PartitionId id;
  id.topic.bytes[0] = 7;
  id.index = PartitionIndex(index);
  return id;
}

class OneShard {
 public:
  explicit OneShard(std::int32_t partitions) {
    CHECK(shard_.format() && shard_.recover(), "a new shard starts");
    turn_until([this] { return shard_.ready(); });
    std::int32_t made = 0;
    for (std::int32_t i = 0; i < partitions; ++i)
      replica().submit(CreatePartitionCommand{partition(i), LeaderEpoch(0), TopicSettings{}},
                       [&made](Result<std::uint64_t> result) { made += result ? 1 : 0; });
    turn_until([&] { return made == partitions; });
  }
  Replica& replica() { return *shard_.replica(kGroup); }
  template <class Condition>
  void turn_until(Condition condition) {
    while (!condition()) {
      shard_.turn();
      if (++turns_ % 256 == 0) loop_.poll();  // timers
    }
  }

 private:
  static ShardOptions options() {
    ShardOptions options;
    options.node = NodeId(1);
    options.cluster_id = "bench";
    options.data_directory = "data";
    options.groups = {RaftGroupId(0), kGroup};
    options.journal.directory = "data/shard-0/journal";
    return options;
  }
  NullDisk disk_;
  EventLoop loop_;
  SeededRandom random_{1};
  Nobody nobody_;
  std::uint64_t turns_ = 0;
  Shard shard_{options(), ShardSeams{disk_, loop_, random_, nobody_, make_producer_budget(100), [] {},
                                     [](const Error& error) {
                                       check_failed("no error", __FILE__, __LINE__, error.message.c_str());
                                     }}};
};

/// Arguments: bytes of a batch's record, number of batches that arrive
/// in one turn, number of partitions that get them round robin.
void shard_append(benchmark::State& state) {
  const auto turn_batches = static_cast<std::int32_t>(state.range(1));
  const auto partitions = static_cast<std::int32_t>(state.range(2));
  OneShard shard(partitions);
  const SharedBytes batch = SharedBytes::take(make_batch(1, static_cast<std::size_t>(state.range(0))));
  const BatchHeader header = *parse_batch_header(batch);
  std::int32_t next = 0;
  for (auto _ : state) {
    std::int32_t answered = 0;
    for (std::int32_t i = 0; i < turn_batches; ++i, next = (next + 1) % partitions) {
      shard.replica().append({partition(next), header, batch, false, [&answered](Result<AppendResult> result) {
                                CHECK(result, "the shard takes it");
                                ++answered;
                              }});
    }
    shard.turn_until([&] { return answered == turn_batches; });
  }
  state.SetItemsProcessed(turn_batches * state.iterations());
  state.SetBytesProcessed(static_cast<std::int64_t>(batch.size()) * turn_batches * state.iterations());
}
BENCHMARK(shard_append)
    ->ArgNames({"bytes", "a_turn", "partitions"})
    ->Args({1024, 1, 1})
    ->Args({1024, 64, 1})
    ->Args({1024, 64, 1000})
    ->Args({64 << 10, 16, 1})
    ->Args({64 << 10, 16, 1000});

/// The work of a partition's state for one batch of an idempotent producer: check, submit, apply.
void partition_apply(benchmark::State& state) {
  PartitionState partition_state(partition(0), LeaderEpoch(0), TopicSettings{}, make_producer_budget(100));
  BatchHeader header =
      *parse_batch_header(make_batch(10, 100, {.producer_id = ProducerId(1), .producer_epoch = 0, .base_sequence = 0}));
  header.leader_epoch = LeaderEpoch(0);
  for (auto _ : state) {
    const auto verdict = partition_state.check(header);
    CHECK(verdict.outcome == PartitionState::Outcome::append);
    header.base_offset = verdict.offset;
    partition_state.submitted(header);
    CHECK(partition_state.apply_append(header, 1'700'000'000'000));
    header.base_sequence =
        header.last_sequence() == std::numeric_limits<std::int32_t>::max() ? 0 : header.last_sequence() + 1;
  }
}
BENCHMARK(partition_apply);

constexpr std::int64_t kManyProducers = 100'000;

/// Makes a partition with as many producers as a node may have, each with its remembered batches.
PartitionState many_producers(const std::shared_ptr<const ProducerExpiry>& expiry = nullptr) {
  PartitionState made(partition(0), LeaderEpoch(0), TopicSettings{}, make_producer_budget(kManyProducers), expiry);
  BatchHeader header = *parse_batch_header(make_batch(1, 100, {.producer_id = ProducerId(1), .producer_epoch = 0}));
  header.leader_epoch = LeaderEpoch(0);
  for (std::int32_t sequence = 0; sequence < 5; ++sequence)
    for (std::int64_t id = 0; id < kManyProducers; ++id) {
      header.producer_id = ProducerId(id * 7919 % kManyProducers);
      header.base_sequence = 1'000'000 + sequence;
      header.base_offset = made.end_offset();
      CHECK(made.apply_append(header, 1'700'000'000'000));
    }
  return made;
}

/// A checkpoint's work on these producers in one turn: a given number of them is measured or written.
void snapshot_piece(benchmark::State& state) {
  const PartitionState producers = many_producers();
  const auto piece = static_cast<std::size_t>(state.range(0));
  const bool write = state.range(1) != 0;
  std::size_t kept_bytes = 0;
  std::unique_ptr<PartitionSnapshot> snapshot;
  std::string bytes;
  const auto begin = [&] {
    snapshot.reset();
    snapshot = std::make_unique<PartitionSnapshot>(producers, ProducerExpiry(), kept_bytes);
    std::size_t all = kManyProducers;
    if (write) snapshot->measure(all);
  };
  begin();
  for (auto _ : state) {
    std::size_t most = piece;
    bytes.clear();
    if (write) snapshot->next(most, bytes);
    if (write ? snapshot->done() : !snapshot->measure(most)) {
      state.PauseTiming();
      begin();
      state.ResumeTiming();
    }
  }
}
BENCHMARK(snapshot_piece)->ArgNames({"producers", "write"})->Args({512, 0})->Args({512, 1});

/// All producers in one turn. A start reads the result back.
void partition_encode(benchmark::State& state) {
  const PartitionState producers = many_producers();
  for (auto _ : state) benchmark::DoNotOptimize(producers.encode());
}
BENCHMARK(partition_encode)->Unit(benchmark::kMillisecond);
void partition_decode(benchmark::State& state) {
  const std::string bytes = many_producers().encode();
  for (auto _ : state) {
    auto decoded = PartitionState::decode(bytes, make_producer_budget(kManyProducers));
    CHECK(decoded);
    state.PauseTiming();
    decoded = fail(Errc::internal, "let go");
    state.ResumeTiming();
  }
}
BENCHMARK(partition_decode)->Unit(benchmark::kMillisecond);

/// One turn's share of forgetting these producers.
void forget_piece(benchmark::State& state) {
  const auto expiry = std::make_shared<ProducerExpiry>();
  std::optional<PartitionState> producers = many_producers(expiry);
  expiry->idle_since_ms = 1'700'000'000'001;
  for (auto _ : state) {
    std::size_t most = 1024;
    if (producers->forget_expired_producers(most)) continue;
    state.PauseTiming();
    expiry->idle_since_ms = 0;
    producers = many_producers(expiry);
    expiry->idle_since_ms = 1'700'000'000'001;
    state.ResumeTiming();
  }
}
BENCHMARK(forget_piece);

/// One batch of each producer in turn: look-up, submit, apply.
void many_producers_apply(benchmark::State& state) {
  PartitionState producers = many_producers();
  BatchHeader header = *parse_batch_header(make_batch(1, 100, {.producer_id = ProducerId(1), .producer_epoch = 0}));
  header.leader_epoch = LeaderEpoch(0);
  for (std::int64_t nth = 0; auto _ : state) {
    header.producer_id = ProducerId(nth * 7919 % kManyProducers);
    header.base_sequence = static_cast<std::int32_t>(1'000'005 + nth++ / kManyProducers);
    const auto verdict = producers.check(header);
    CHECK(verdict.outcome == PartitionState::Outcome::append);
    header.base_offset = verdict.offset;
    producers.submitted(header);
    CHECK(producers.apply_append(header, 1'700'000'000'000));
  }
}
BENCHMARK(many_producers_apply);

}  // namespace
}  // namespace sluice::bench
