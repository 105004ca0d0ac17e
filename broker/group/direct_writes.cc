#include "broker/group/direct_writes.h"

#include <algorithm>

#include "broker/core/queues/spool_id.h"
#include "broker/group/group_log.h"

namespace sluice::broker {
namespace {

/// Where others write to the journal: they wait for about one of these on a device that takes one write at a time.
constexpr std::size_t kMostSharedRunBytes = 512U << 10;
constexpr std::size_t kRunsOfAPartition = 2;
constexpr std::size_t kRunsOfAShard = 4;
/// Of the journal's flush buffers runs hold so much at most until they are applied, for which their entries need some.
constexpr std::size_t kShareOfBuffers = 4;
/// With room for fewer they wait for each other, and the journal is faster.
constexpr std::size_t kLeastBuffers = 4;

}  // namespace

/// How many runs may hold memory.
std::size_t DirectWrites::buffers() const {
  return group_.context.journal.options().buffer_bytes / kShareOfBuffers / group_.context.direct_writes.most_bytes;
}

bool DirectWrites::worth_it(const Partition& partition) const {
  const DirectWriteOptions& options = group_.context.direct_writes;
  return options.least_bytes > 0 && partition.pending_bytes >= options.least_bytes &&
         partition.pending_bytes / partition.pending_batches >= options.least_batch_bytes && !group_.log.replicated() &&
         !group_.grows && !partition.table_feed && !partition.latest && !partition.marker_waits &&
         !is_spool(partition.state.id()) && buffers() >= kLeastBuffers && group_.ready() && !group_.log.recovering() &&
         partition.log->takes_runs();
}

void DirectWrites::begin(Partition& partition) {
  const PartitionId id = partition.state.id();
  auto queue = std::make_unique<Queue>();
  queue->partition = id;
  queue->waiting = appends_.take(id);
  for (const AppendRequest& request : queue->waiting) queue->waiting_bytes += request.batch.size();
  queues_[id] = std::move(queue);
  partition.direct = true;
}

void DirectWrites::add(AppendRequest request) {
  Queue& queue = *queues_.at(request.partition);
  queue.quiet = false;
  queue.waiting_bytes += request.batch.size();
  queue.waiting.push_back(std::move(request));
}

/// The waiting appends go to the ordinary queue, before those that come later.
void DirectWrites::end(const PartitionId& id) {
  const auto queue = std::move(queues_.extract(id).mapped());
  Partition& partition = *group_.find(id);
  partition.direct = false;
  partition.log->end_runs();
  spill_.count(partition);
  for (AppendRequest& request : queue->waiting) appends_.push(std::move(request));
}

void DirectWrites::end_quiet() {
  for (auto at = queues_.begin(); at != queues_.end() && !group_.stopped;) {
    Queue& queue = *at++->second;  // it may go
    const PartitionState& state = group_.find(queue.partition)->state;
    const bool idle = queue.stage == Queue::Stage::settled && queue.waiting.empty() && queue.runs.empty() &&
                      state.next_offset() == state.end_offset();
    if (idle && std::exchange(queue.quiet, true)) end(queue.partition);
  }
}

void DirectWrites::refuse(const PartitionId& id, const Error& why) {
  const auto queue = std::move(queues_.extract(id).mapped());
  if (Partition* const partition = group_.find(id)) partition->direct = false;
  group_.queued_bytes -= queue->waiting_bytes;
  for (const auto& run : queue->runs)
    for (PendingAppend& append : run->entry.appends) append.answer(fail(why));
  for (AppendRequest& request : queue->waiting) {
    appends_.not_pending(id, request.batch.size());
    request.done(fail(why));
  }
}

void DirectWrites::refuse_all(const Error& why) {
  while (!queues_.empty()) refuse(PartitionId(queues_.begin()->first), why);
}

void DirectWrites::answer_unwritten(const Error& why, bool all) {
  for (auto& [id, queue] : queues_) {
    const bool refused =
        std::ranges::any_of(queue->runs, [](const auto& run) { return run->stage == Queue::Run::Stage::refused; });
    if (!all && !refused) continue;
    for (const auto& run : queue->runs)
      for (PendingAppend& append : run->entry.appends) append.answer(fail(why));
    queue->waiting_bytes = 0;
    for (AppendRequest& request : std::exchange(queue->waiting, {})) {
      group_.queued_bytes -= request.batch.size();
      appends_.not_pending(id, request.batch.size());
      appends_.refuse(std::move(request), why);
    }
  }
}

bool DirectWrites::submit(std::size_t& entries) {
  bool worked = false;
  for (auto& [id, queue] : queues_) {
    for (; entries > 0 && !queue->runs.empty() && queue->runs.front()->stage == Queue::Run::Stage::written; --entries) {
      if (!submit_run(*queue)) return worked;  // it may have stopped
      queue->runs.pop_front();
      worked = true;
    }
  }
  return worked;
}

bool DirectWrites::write() {
  bool worked = false;
  for (auto at = queues_.begin(); at != queues_.end() && !group_.stopped;) {
    Queue& queue = *at++->second;  // it may go
    worked |= advance(queue, *group_.find(queue.partition));
  }
  return worked;
}

bool DirectWrites::advance(Queue& queue, Partition& partition) {
  const bool applied = partition.state.next_offset() == partition.state.end_offset();
  if (queue.stage == Queue::Stage::unsettled && applied) {
    settle(queue, partition);
    return true;
  }
  if (queue.stage != Queue::Stage::settled) return false;
  for (std::size_t nth = 0; nth < queue.runs.size(); ++nth) {  // those behind one that was refused were too
    if (queue.runs[nth]->stage != Queue::Run::Stage::refused) continue;
    if (group_.context.clock.steady() < queue.again || !partition.log->ready_for_run()) return false;
    write_run(queue, nth, partition);
    return true;
  }
  const std::size_t begun = queue.begun() ? queue.runs.back()->bytes : 0;
  const bool marker_is_next = !queue.waiting.empty() && queue.waiting.front().header.control();
  if ((group_.grows || marker_is_next) && !queue.begun()) {
    if (!applied || !queue.runs.empty()) return false;
    partition.marker_waits = marker_is_next;
    end(queue.partition);
    return true;
  }
  if (begun + queue.waiting_bytes == 0) return false;
  const bool alone = begun > 0 && queue.runs.size() == 1;
  if (alone || begun + queue.waiting_bytes >= group_.context.direct_writes.least_bytes / 4)
    return start_run(queue, partition);
  if (!applied) return false;  // what comes when it is applied may be more
  end(queue.partition);
  return true;
}

void DirectWrites::settle(Queue& queue, Partition& partition) {
  queue.stage = Queue::Stage::settling;
  partition.log->settle_for_run(
      [this, alive = std::weak_ptr(alive_), id = queue.partition](const Result<void>& result) {
        if (!alive.expired()) settled(id, result);
      });
}

void DirectWrites::settled(const PartitionId& id, const Result<void>& result) {
  Partition* const partition = group_.find(id);
  if (partition == nullptr || !partition->direct) return;
  spill_.count(*partition);
  if (result) {
    Queue& queue = *queues_.at(id);
    if (queue.stage == Queue::Stage::settling) queue.stage = Queue::Stage::settled;
  } else if (result.error().code == Errc::no_space) {
    group_.context.no_space(result.error());
    end(id);
  } else {
    return group_.stop(result.error(), true);
  }
  group_.context.wake();
}

/// The size of the next run at most; 0: there is to be none now.
std::size_t DirectWrites::most_run_bytes(const Queue& queue) const {
  if (group_.context.journal_is_shared())
    return group_.context.direct_writes_under_way == 0
               ? std::min(group_.context.direct_writes.most_bytes, kMostSharedRunBytes)
               : 0;
  const std::size_t under_way = queue.runs.size() - (queue.begun() ? 1 : 0);
  return under_way < kRunsOfAPartition && group_.context.direct_writes_under_way < kRunsOfAShard
             ? group_.context.direct_writes.most_bytes
             : 0;
}

/// Gives what waits its offsets and its place, and begins to write it. Returns whether something changed.
bool DirectWrites::start_run(Queue& queue, Partition& partition) {
  const std::size_t most = most_run_bytes(queue);
  if (most == 0) return false;
  if (!partition.log->ready_for_run()) {
    if (queue.runs.empty()) queue.stage = Queue::Stage::unsettled;
    return queue.runs.empty();
  }
  if (!queue.begun()) {
    const std::uint64_t segment_bytes = partition.state.settings().segment_bytes;
    const std::size_t first = queue.waiting.front().batch.size();
    const std::size_t bytes =
        std::max<std::size_t>(first, std::min<std::uint64_t>({most, segment_bytes, queue.waiting_bytes}));
    const auto place = partition.log->place_run(partition.state.next_offset(), bytes, group_.wall_ms());
    if (!place && queue.runs.empty()) {
      end(queue.partition);
      return true;
    }
    if (!place || !add_run(queue, *place, bytes)) return false;
  }
  fill_run(queue, most);
  const std::size_t nth = queue.runs.size() - 1;
  if (queue.runs[nth]->bytes == 0) {  // all were answered
    queue.runs.pop_back();
    return true;
  }
  if (most == group_.context.direct_writes.most_bytes && !group_.grows) begin_next_run(queue, partition);
  write_run(queue, nth, partition);
  return true;
}

/// An empty run at `place`. False: there is no memory for it; that others are applied brings the next turn, or that the
/// shard frees tails.
bool DirectWrites::add_run(Queue& queue, const storage::RunPlace& place, std::size_t bytes) {
  if (group_.context.direct_buffers_held >= buffers()) return false;
  auto memory = group_.context.journal.borrow(bytes + 2 * storage::kDiskBlock);
  if (!memory) {
    group_.log.starve();
    return false;
  }
  const auto run = std::make_shared<Queue::Run>();
  run->place = place;
  run->memory = std::move(*memory);
  ++group_.context.direct_buffers_held;
  run->held = std::shared_ptr<const void>(run.get(),
                                          [context = &group_.context](const void*) { --context->direct_buffers_held; });
  queue.runs.push_back(run);
  return true;
}

/// Begins the run behind the last one with the batch that waits first, whose beginning goes into that one's last block.
void DirectWrites::begin_next_run(Queue& queue, const Partition& partition) {
  if (queue.waiting.empty()) return;
  const Queue::Run& last = *queue.runs.back();
  const std::size_t bytes = queue.waiting.front().batch.size();
  storage::RunPlace place = last.place;
  place.position += last.bytes;
  if (bytes < storage::kDiskBlock || place.position + bytes > partition.state.settings().segment_bytes) return;
  if (!add_run(queue, place, bytes)) return;
  fill_run(queue, bytes);
  if (queue.runs.back()->bytes == 0) queue.runs.pop_back();
}

/// Adds to the run that is begun what waits, up to `most` bytes of it in all.
void DirectWrites::fill_run(Queue& queue, std::size_t most) {
  Queue::Run& run = *queue.runs.back();
  const Partition& partition = *group_.find(queue.partition);
  const std::size_t room = run.memory.bytes.size() - run.place.lead();
  const std::uint64_t segment_room =
      partition.state.settings().segment_bytes - std::min(partition.state.settings().segment_bytes, run.place.position);
  most = static_cast<std::size_t>(std::min<std::uint64_t>({most, room, segment_room}));
  std::vector<PendingEntry*> open;  // a duplicate may be in any of them
  for (const auto& under_way : queue.runs) open.push_back(&under_way->entry);
  const std::int64_t time_ms = group_.wall_ms();
  while (!queue.waiting.empty() && !queue.waiting.front().header.control()) {
    const std::size_t bytes = run.bytes + queue.waiting.front().batch.size();
    if (bytes > room || (run.bytes > 0 && bytes > most)) break;
    AppendRequest request = std::move(queue.waiting.front());
    queue.waiting.pop_front();
    queue.waiting_bytes -= request.batch.size();
    group_.queued_bytes -= request.batch.size();
    const auto epoch = appends_.admit(request, open);
    if (!epoch) continue;
    const auto batch = run.memory.bytes.subspan(run.place.lead() + run.bytes, request.batch.size());
    std::ranges::copy(ByteSpan(request.batch), batch.begin());
    run.bytes += batch.size();
    appends_.place(std::move(request), batch, *epoch, run.entry, time_ms);
    const auto header = batch.first(kBatchHeaderSize);
    run.headers.insert(run.headers.end(), header.begin(), header.end());
  }
}

void DirectWrites::write_run(Queue& queue, std::size_t nth, Partition& partition) {
  const std::shared_ptr<Queue::Run>& run = queue.runs[nth];
  run->stage = Queue::Run::Stage::writing;
  ++group_.context.direct_writes_under_way;
  const ByteSpan following = nth + 1 < queue.runs.size() ? queue.runs[nth + 1]->content() : ByteSpan();
  // A run that nobody waits for any more, of a deleted partition, is gone when its write ends.
  partition.log->write_run(
      run->place, run->memory.bytes, run->bytes, following, run->memory.slice,
      [this, alive = std::weak_ptr(alive_), waits = std::weak_ptr(run)](const Result<void>& result) {
        if (alive.expired()) return;
        --group_.context.direct_writes_under_way;
        group_.context.wake();
        if (const auto written = waits.lock()) run_written(*written, result);
      });
}

void DirectWrites::run_written(Queue::Run& run, const Result<void>& result) {
  if (result) {
    run.stage = Queue::Run::Stage::written;
  } else if (result.error().code == Errc::no_space) {
    // Nothing of it was promised to anybody, and it has its offsets: it is written again when there is room.
    group_.context.no_space(result.error());
    queues_.at(run.entry.appends.front().partition)->again = group_.context.clock.steady() + kPauseWhenDiskIsFull;
    run.stage = Queue::Run::Stage::refused;
  } else {
    group_.stop(result.error(), true);
  }
}

bool DirectWrites::submit_run(Queue& queue) {
  Queue::Run& written = *queue.runs.front();
  const std::size_t size = run_entry_size(written.headers.size() / kBatchHeaderSize);
  if (!group_.log.takes(size)) return false;
  AppendRunCommand run;
  run.partition = queue.partition;
  run.segment = written.place.segment;
  run.position = written.place.position;
  run.opened_ms = written.place.opened_ms;
  const SharedBytes payload = SharedBytes::take(encode_run_entry(run, written.headers, group_.wall_ms()));
  auto index = group_.log.submit(payload);
  if (!index) {
    group_.stop(index.error(), false);
    return false;
  }
  written.entry.index = *index;
  written.entry.term = group_.log.term();
  written.entry.run = written.memory.slice.slice(written.place.lead(), written.bytes);
  written.entry.run_held = std::move(written.held);
  appends_.add_pending(std::move(written.entry));
  return true;
}

void DirectWrites::expect(ByteSpan payload) {
  const auto id = partition_of_run(payload);
  if (!id) return;
  auto reader = EntryReader::open(payload);
  if (!reader) return;  // said when it is applied
  auto command = reader->next();
  const auto* const run = command ? std::get_if<AppendRunCommand>(&*command) : nullptr;
  if (run == nullptr) return;
  const std::uint64_t end = run->position + run->size_bytes();
  if (Partition* const partition = group_.find(*id))
    partition->log->expect_run(run->segment, end);
  else
    expected_[*id].emplace_back(run->segment, end);
}

void DirectWrites::tell_expected(const PartitionId& id, storage::PartitionLog& log) {
  if (const auto runs = expected_.extract(id))
    for (const auto& [segment, end] : runs.mapped()) log.expect_run(segment, end);
}

}  // namespace sluice::broker
