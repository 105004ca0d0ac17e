// Fuzzes the decoders of broker/core for journals and checkpoints. The first byte selects: 0 an entry, 1 a partition, 2
// a table, 3 a queue, 4 edits of runs, 5 the jobs of a spool. Accepted input must be usable, and must decode
// again from its own encoding.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <variant>
#include <vector>

#include "broker/core/commands.h"
#include "broker/core/partition/partition_state.h"
#include "broker/core/queues/queue_snapshot.h"
#include "broker/core/queues/spool_batch.h"
#include "broker/core/tables/table_state.h"

namespace sluice::broker {
namespace {

void require(bool holds) {
  if (!holds) std::abort();
}

void fuzz_entry(ByteSpan bytes) {
  const bool with_runs = has_runs(bytes);
  auto reader = EntryReader::open(bytes);
  if (!reader) return;
  TableState table("table", {.max_rows = 100, .max_bytes = 1U << 16, .max_row_bytes = 1U << 12});
  while (!reader->done()) {
    auto next = reader->next();
    if (!next) return;
    if (const auto* append = std::get_if<AppendCommand>(&*next)) {
      require(append->batch.data() == bytes.data() + append->batch_offset);
      require(append->batch_offset + append->batch.size() <= bytes.size());
      continue;
    }
    if (std::holds_alternative<AppendRunCommand>(*next)) {
      require(with_runs);
      continue;
    }
    const auto& command = std::get<Command>(*next);
    const auto encoded = encode_entry(command, reader->time_ms());
    auto again = EntryReader::open(encoded);
    require(again.has_value());
    auto same = again->next();
    require(same.has_value() && again->done());
    require(encode_entry(std::get<Command>(*same), reader->time_ms()) == encoded);
    if (const auto* write = std::get_if<WriteTableCommand>(&command)) static_cast<void>(table.apply(*write));
  }
  require(TableState::decode(table.encode(100)).has_value());
}

void fuzz_partition(std::string_view bytes) {
  const auto budget = make_producer_budget(4);
  {
    const auto expiry = std::make_shared<ProducerExpiry>();
    auto state = PartitionState::decode(bytes, budget, expiry);
    if (!state) return;
    BatchHeader header;
    header.base_offset = state->end_offset();
    header.leader_epoch = LeaderEpoch(0x7fffffff);
    header.last_offset_delta = 2;
    header.record_count = 3;
    header.producer_id = ProducerId(40);
    header.producer_epoch = 1;
    header.base_sequence = 6;
    if (state->check(header).outcome == PartitionState::Outcome::append) {
      state->discard_speculation();
      static_cast<void>(state->apply_append(header, 5));
    }
    state->apply_advance_start(Offset(7));
    expiry->idle_since_ms = 1;
    std::size_t most = 2;
    static_cast<void>(state->forget_expired_producers(most));
    static_cast<void>(state->epoch_end(LeaderEpoch(5), LeaderEpoch(9)));
    const std::string encoded = state->encode();
    const auto again = PartitionState::decode(encoded, budget);
    require(again.has_value());
    require(again->encode() == encoded);
  }
  require(budget->used() == 0);
}

void fuzz_table(std::string_view bytes) {
  // Two chunks; the input determines the size of the first.
  if (bytes.empty()) return;
  const std::size_t cut = static_cast<unsigned char>(bytes[0]) % bytes.size();
  const std::vector<std::string> chunks = {std::string(bytes.substr(1, cut)), std::string(bytes.substr(1 + cut))};
  const auto table = TableState::decode(chunks, {.max_rows = 50, .max_bytes = 1U << 14, .max_row_bytes = 1U << 12});
  if (!table) return;
  const auto encoded = table->encode(64);
  const auto again = TableState::decode(encoded);
  require(again.has_value());
  require(again->encode(64) == encoded);
}

/// The input has the changes behind a sound head.
void fuzz_queue(std::string_view changes) {
  const QueueState empty(QueueHead{LogIndex(1), {TopicId{{1}}, PartitionIndex(0)}, QueueId(1), "queue", {}, Offset(0)});
  AttachedQueues queues, again;
  if (!restore_queue_chunk(encode_queue(empty).append(changes), queues)) return;
  require(restore_queue_chunk(encode_queue(*queues.at(empty.attached)), again).has_value());
}

void fuzz_runs(std::string_view edit) {
  RunSet runs, again;
  if (!runs.apply(edit)) return;
  for (Offset from; runs.from(from) != nullptr;) require(again.apply(runs.chunk(from)).has_value());
  require(again == runs && again.size() == runs.size() && runs.due_jobs(0) <= runs.waiting_jobs());
  for (const bool dead : {false, true})
    for (const SpoolRun& run : runs.earliest(dead, INT64_MAX, runs.size())) {
      const SpoolRun removed = run.removed();
      require(runs.at(run.last) != nullptr && runs.apply(encode_runs({&removed, 1})).has_value());
    }
  while (const SpoolRun* const run = runs.from(Offset(0))) {
    const SpoolRun removed = run->removed();
    require(run->kind == RunKind::blocked && runs.apply(encode_runs({&removed, 1})).has_value());
  }
  require(runs.empty() && runs.bytes() == 0);
}

/// The input has the values of a sound batch, each behind one byte with its length.
void fuzz_spooled_jobs(ByteSpan bytes) {
  BatchBuilder builder({});
  for (ByteReader in(bytes); in.remaining() > 0 && !in.failed();)
    builder.add(-1, std::nullopt, in.take(in.le<std::uint8_t>()));
  if (builder.count() == 0) return;
  const std::vector<std::byte> batch = builder.build();
  const auto jobs = read_spool_batch(batch);
  if (!jobs) return;
  RunWriter writer;
  for (const SpooledJob& job : *jobs) {
    static_cast<void>(parse_record_headers(job.record));
    writer.add(job);
  }
  const RunWriter::Written written = writer.finish(Offset(7), SIZE_MAX);
  const auto again = read_spool_batch(written.batches.front());
  require(again.has_value() && again->size() == jobs->size());
  const SpoolRun run = run_of(written.entries, RunKind::waiting);
  require(run.bytes == written.batches.front().size());
  // A leader checks that its own edits apply.
  const SpoolRun rest = run_behind(run, *again, 1);
  for (const std::string& edit : {encode_runs({&rest, 1}), edit_without(run, *again, run.next().plus(run.jobs / 2))}) {
    RunSet runs;
    require(runs.apply(encode_runs({&run, 1}) + edit).has_value() && runs.waiting_jobs() == run.jobs - 1);
  }
}

}  // namespace
}  // namespace sluice::broker

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const sluice::ByteSpan bytes(reinterpret_cast<const std::byte*>(data) + 1, size - 1);
  switch (data[0]) {
    case 0: sluice::broker::fuzz_entry(bytes); break;
    case 1: sluice::broker::fuzz_partition(sluice::as_text(bytes)); break;
    case 2: sluice::broker::fuzz_table(sluice::as_text(bytes)); break;
    case 3: sluice::broker::fuzz_queue(sluice::as_text(bytes)); break;
    case 4: sluice::broker::fuzz_runs(sluice::as_text(bytes)); break;
    case 5: sluice::broker::fuzz_spooled_jobs(bytes); break;
    default: break;
  }
  return 0;
}
