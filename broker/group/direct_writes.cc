#include "broker/group/direct_writes.h"

#include <algorithm>
#include <set>

#include "broker/core/queues/spool_id.h"
#include "broker/group/group_log.h"
#include "broker/group/run_entries.h"

namespace sluice::broker {
namespace {

/// A shard is busy while it gets DirectWriteOptions::least_bytes in this time, and a little longer.
constexpr Nanos kBusyWindow = std::chrono::milliseconds(20), kLongestBacklog = 8 * kBusyWindow;
/// The spills of large batches delay small ones even at a low rate. So beside small batches, a large one counts for more.
constexpr Nanos kLargeBatchTakes = kBusyWindow * 3 / 4, kMixedFor = std::chrono::milliseconds(200);
constexpr std::uint32_t kMostSharers = 8;
/// The waiting entries of a shard have up to so many of the largest writes.
constexpr std::size_t kWritesAhead = 4;
/// The truncation of a file blocks the shard for up to milliseconds. So a shard that serves producers waits longer
/// before it ends the runs of a partition, and ends fewer at a time.
struct Ending {
  int after_seconds;
  std::size_t at_once;
};
constexpr Ending kEndingWhenIdle{1, 32}, kEndingWhenServing{60, 2};

}  // namespace

// ---- Deciding ----

void DirectWrites::count_arrival(std::size_t bytes) {
  ReplicaContext& context = group_.context;
  const DirectWriteOptions& options = context.direct_writes;
  if (bytes < options.least_batch_bytes) context.has_new_small_batch = true;
  if (options.least_bytes == 0 || bytes < options.least_batch_bytes) return;
  const SteadyTime now = context.clock.steady();
  if (std::exchange(context.has_new_small_batch, false)) context.mixed_until = now + kMixedFor;
  Nanos takes = kBusyWindow * static_cast<Nanos::rep>(bytes) / static_cast<Nanos::rep>(options.least_bytes);
  // All shards have filled a congested disk, so it is their sum that counts.
  if (context.journal.congestion().lasts()) takes *= std::min(options.shards, kMostSharers);
  if (now < context.mixed_until && takes >= kBusyWindow / 8) takes = std::max(takes, kLargeBatchTakes);
  context.backlog_ends = std::min(std::max(context.backlog_ends, now) + takes, now + kLongestBacklog);
}

bool DirectWrites::is_busy() const {
  ReplicaContext& context = group_.context;
  const DirectWriteOptions& options = context.direct_writes;
  const bool has_much = options.least_bytes > 0 && (under_way() || group_.queued_bytes >= options.least_bytes ||
                                                    context.backlog_ends >= context.clock.steady() + kBusyWindow);
  return has_much && !group_.held && !group_.log.recovering() && !context.disk_full() &&
         context.journal.options().buffer_bytes >= kLeastBuffers * options.most_bytes;
}

bool DirectWrites::is_mixed() const {
  return group_.context.has_new_small_batch || group_.context.clock.steady() < group_.context.mixed_until;
}

/// A sync costs a quick disk more than the second write of a short stretch. But that write would delay small batches.
bool DirectWrites::suits(const Stretch& stretch) const {
  const ReplicaContext& context = group_.context;
  return may_suit(stretch) && (stretch.bytes >= context.direct_writes.sure_stretch_bytes ||
                               context.journal.congestion().lasts() || is_mixed() || is_writing(stretch.partition));
}

bool DirectWrites::is_writing(const PartitionId& id) const {
  const auto writer = writers_.find(id);
  return writer != writers_.end() && writer->second.busy;
}

bool DirectWrites::may_suit(const Stretch& stretch) const {
  const DirectWriteOptions& options = group_.context.direct_writes;
  if (stretch.bytes < options.least_batch_bytes * stretch.batches) return false;
  // The next write of a partition that is writing takes any stretch along.
  if (stretch.bytes < options.least_stretch_bytes && !is_writing(stretch.partition)) return false;
  // Coordinators and spools need the content of their batches in a replay. A share has no room for space ahead of runs.
  const Partition* const partition = group_.find(stretch.partition);
  return partition != nullptr && partition->log && !partition->latest && !is_spool(stretch.partition) &&
         !partition->failed && !partition->state.settings().has_share() && group_.context.observer.allows_runs();
}

/// A device serves its writes in turn, so records that go through the journal wait for these bytes.
bool DirectWrites::has_room() const {
  const ReplicaContext& context = group_.context;
  return !under_way() ||
         (!context.journal_is_shared() && context.direct_bytes < context.direct_writes.most_bytes * kWritesAhead);
}

/// A small record in the same group waits for the runs of its own entry, and for those of the entry before it.
std::size_t DirectWrites::most_entry_bytes() const {
  constexpr std::size_t kMostSharedBytes = 272U << 10;  // four batches of 64 KiB, with their headers
  const bool has_runs = last_entry_ > group_.log.applied_index();
  return std::min(group_.context.max_entry_bytes,
                  has_runs && group_.context.journal_is_shared() ? kMostSharedBytes : SIZE_MAX);
}

DirectWrites::Ends DirectWrites::choose(ByteSpan entry) const {
  Ends ends;
  if (entry.size() < group_.context.direct_writes.least_batch_bytes || !is_busy()) return ends;
  std::set<PartitionId> with_marker;  // a replay needs the content of a marker
  Stretch stretch;
  std::size_t size = kEntryHeaderSize;
  for_each_append(entry, [&](const AppendCommand& append) {
    const auto header = parse_batch_header(append.batch);
    size += append_command_size(append.batch.size());
    stretch.add(append.partition, append.batch.size());
    if (!header || header->control())
      with_marker.insert(append.partition);
    else if (ends.contains(append.partition) || suits(stretch))
      ends[append.partition] = header->next_offset();
  });
  std::erase_if(ends, [&](const auto& end) { return size != entry.size() || with_marker.contains(end.first); });
  return ends;
}

// ---- Writing ----

storage::PartitionLog* DirectWrites::log_of(const PartitionId& id) const {
  const Partition* const partition = group_.find(id);
  return partition != nullptr ? partition->log.get() : nullptr;
}

void DirectWrites::announce(LogIndex index, const SharedBytes& entry) {
  announced_to_ = index;
  known_to_ = std::max(known_to_, index);
  auto reader = EntryReader::open(entry);
  if (!reader) return;
  if (reader->next_is(CommandKind::delete_partition)) {
    const auto read = reader->next();
    if (read) writers_[std::get<DeletePartitionCommand>(std::get<Command>(*read)).partition].deleted_by = index;
    return;
  }
  for_each_append(entry, [&](const AppendCommand& append) {
    storage::PartitionLog* const log = log_of(append.partition);
    if (log && log->announce(entry.slice(append.batch_offset, append.batch.size()), index, reader->time_ms()))
      writers_.try_emplace(append.partition);
  });
}

bool DirectWrites::begin(LogIndex index, const SharedBytes& entry, Ends ends) {
  std::erase_if(ends, [this](const auto& end) {
    // The files of a deleted partition go with the checkpoint that covers the deletion, and not with a later entry.
    const auto writer = writers_.find(end.first);
    return writer == writers_.end() || writer->second.deleted_by > group_.log.applied_index() ||
           log_of(end.first)->announced_end() < end.second;
  });
  if (ends.empty()) return false;
  for (const auto& [id, end] : ends) {
    Writer& writer = writers_.at(id);
    writer.wanted = end;
    writer.quiet_seconds = 0;
    if (!std::exchange(writer.busy, true)) due_.push_back(id);
  }
  if (group_.log.leads())
    for_each_append(entry, [&](const AppendCommand& append) {
      if (!ends.contains(append.partition)) group_.context.journal_shared = group_.context.clock.steady();
    });
  Waiting& waiting = waiting_.emplace_back(entry, std::move(ends));
  waiting.next = waiting.ends.begin();
  group_.context.direct_bytes += entry.size();
  last_entry_ = index;
  if (group_.context.witness.written) group_.context.witness.written(entry);
  return true;
}

bool DirectWrites::write() {
  if (due_.empty() || group_.stopped) return false;
  for (const PartitionId& id : std::exchange(due_, {}))
    log_of(id)->write_run(writers_.at(id).wanted, group_.context.direct_writes.most_bytes,
                          [this, alive = std::weak_ptr(alive_), id](const Result<void>& result) {
                            if (!alive.expired()) written(id, result);
                          });
  return true;
}

void DirectWrites::written(const PartitionId& id, const Result<void>& result) {
  group_.context.wake();
  if (!result && result.error().code == Errc::io_error) return group_.stop(result.error(), true);
  if (!result && result.error().code == Errc::no_space) group_.context.no_space(result.error());
  Writer& writer = writers_.at(id);
  Partition& partition = *group_.find(id);
  if (!result) writer.given_up = writer.wanted;
  writer.busy = result && partition.log->runs_end() < writer.wanted;
  if (writer.busy) due_.push_back(id);
  // Readers need only the last runs, and buffers that return early are still in the processor's cache.
  if (result && !group_.stopped && partition.log->unspilled_bytes() > group_.context.direct_writes.most_bytes)
    spill_.settle(partition, false);
}

std::optional<SharedBytes> DirectWrites::take_written() {
  Waiting& first = waiting_.front();
  while (first.next != first.ends.end()) {
    const auto& [id, end] = *first.next;
    if (log_of(id)->runs_end() >= end)
      ++first.next;
    else if (writers_.at(id).given_up >= end)
      first.next = first.ends.erase(first.next);
    else
      return std::nullopt;
  }
  SharedBytes payload = shorten(first.entry, [&](const AppendCommand& append) -> std::optional<storage::RunPlace> {
    if (!first.ends.contains(append.partition)) return std::nullopt;
    return log_of(append.partition)->place_of(parse_batch_header(append.batch)->base_offset);
  });
  group_.context.direct_bytes -= first.entry.size();
  group_.context.counters.short_entries += first.ends.empty() ? 0 : 1;
  waiting_.pop_front();
  return payload;
}

void DirectWrites::cancel(LogIndex from) {
  if (!knows(from)) return;
  ++group_.context.counters.cancelled_runs;
  known_to_ = LogIndex(from.value - 1);
  announced_to_ = std::min(announced_to_, known_to_);
  last_entry_ = std::min(last_entry_, known_to_);
  forget_expected(from);
  for (auto& [id, writer] : writers_) {
    if (storage::PartitionLog* const log = log_of(id)) log->cancel_runs(from);
    writer.wanted = writer.given_up = Offset(0);
  }
}

void DirectWrites::stop() {
  for (const Waiting& waiting : std::exchange(waiting_, {})) group_.context.direct_bytes -= waiting.entry.size();
}

void DirectWrites::end_quiet() {
  if (group_.stopped || group_.held) return;
  ReplicaContext& context = group_.context;
  const bool serves = context.clock.steady() - context.journal_shared < std::chrono::seconds(1) && !context.disk_full();
  const Ending ending = serves ? kEndingWhenServing : kEndingWhenIdle;
  std::size_t ended = 0;
  for (auto next = writers_.begin(); next != writers_.end();) {
    const auto at = next++;
    Writer& writer = at->second;
    if (writer.busy || writer.deleted_by > group_.log.applied_index()) continue;
    const bool has_written = writer.wanted > Offset(0);
    const int quiet_seconds = writer.quiet_seconds++;
    if (has_written && (quiet_seconds < ending.after_seconds || ended == ending.at_once)) continue;
    if (storage::PartitionLog* const log = log_of(at->first)) {
      const bool over = log->end_runs();
      spill_.count(*group_.find(at->first));
      if (!over) continue;
    }
    ended += has_written ? 1 : 0;
    writers_.erase(at);
  }
}

// ---- Followers that lag ----

void DirectWrites::restore(SharedBytes entry, UniqueFunction<void(Result<SharedBytes>)> done) {
  ++group_.context.counters.restored_entries;
  restore_entry(
      group_.context.disk, group_.directory, std::move(entry), group_.context.journal.options().max_entry_bytes,
      [this, alive = std::weak_ptr(alive_), term = group_.log.term(), done = std::move(done)](auto restored) mutable {
        if (restored) return done(std::move(*restored));
        const auto& [partition, error] = restored.error();
        if (error.code == Errc::corrupt && !alive.expired() && group_.log.term() == term)
          group_.read_failed(partition, error);
        done(fail(error));
      });
}

// ---- Start-up ----

void DirectWrites::forget_expected(LogIndex from) {
  for (auto& [id, runs] : expected_)
    while (!runs.empty() && runs.back().entry >= from) runs.pop_back();
}

void DirectWrites::recovered(LogIndex index, ByteSpan commands) {
  if (knows(index)) {
    forget_expected(index);
    known_to_ = last_entry_ = LogIndex(index.value - 1);
  }
  for_each_run(commands, [&](const AppendRunCommand& run) {
    expected_[run.partition].push_back(
        {index, {run.segment, run.position, run.opened_ms}, run.size_bytes(), run.batches.back().next_offset()});
    known_to_ = last_entry_ = index;
  });
}

void DirectWrites::recovered(RunsByPartition runs) {
  expected_ = std::move(runs);
  for (const auto& [id, list] : expected_)
    if (!list.empty()) known_to_ = last_entry_ = std::max(known_to_, list.back().entry);
}

RunsByPartition DirectWrites::runs() const {
  RunsByPartition all = expected_;
  for (const auto& [id, writer] : writers_)
    if (const storage::PartitionLog* const log = log_of(id)) all[id] = log->runs();
  return all;
}

void DirectWrites::start() {
  for (auto at = expected_.begin(); at != expected_.end();) {
    const PartitionId id = at++->first;
    if (storage::PartitionLog* const log = log_of(id)) created(id, *log);
  }
}

void DirectWrites::created(const PartitionId& id, storage::PartitionLog& log) {
  announced_to_ = {};  // the log lacks the batches that were announced before
  const auto expected = expected_.extract(id);
  if (!expected) return;
  for (const storage::Run& run : expected.mapped()) log.expect_run(run);
  writers_[id].wanted = log.runs_end();
}

}  // namespace sluice::broker
