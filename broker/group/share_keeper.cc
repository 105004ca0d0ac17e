#include "broker/group/share_keeper.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "broker/core/topics/telemetry_share.h"
#include "broker/group/group_log.h"
#include "broker/group/run_entries.h"
#include "protocol/base/size_text.h"

namespace sluice::broker {
namespace {

/// This also paces the checkpoints of a flood. Followers take theirs without a pause, so they keep up.
constexpr Nanos kLookAtSharesEvery = std::chrono::milliseconds(10);
constexpr Nanos kLongestWaitForShare = std::chrono::seconds(5);

std::uint64_t share_of(const Partition& partition) {
  return share_for(static_cast<std::uint64_t>(partition.state.settings().retention_bytes));
}

/// Whether the files fit the share when they have the batches in memory, and these further ones.
bool fits_share(const Partition& partition, std::uint64_t bytes, std::uint64_t batches) {
  const storage::PartitionLog::Files files = partition.log->files();
  bytes += partition.log->unspilled_bytes();
  batches += partition.log->unspilled_batches();
  return disk_bytes_of(files.bytes + bytes, files.segments + most_segments(partition.state.settings(), bytes,
                                                                           batches)) <= share_of(partition);
}

}  // namespace

void ShareKeeper::changed(const PartitionId& id) {
  const Partition* const partition = group_.find(id);
  if (partition != nullptr && partition->log && partition->state.settings().has_share() &&
      partition->state.settings().retention_bytes >= 0) {
    if (!kept_.contains(id)) kept_.emplace(id, std::make_shared<Kept>());
    return look_soon();
  }
  if (const auto released = kept_.extract(id))
    for (Waiting& one : std::exchange(released.mapped()->waiting, {})) pass(std::move(one.request));
}

// ---- The leader ----

void ShareKeeper::lead() {
  if (!kept_.empty()) look_soon();
}

void ShareKeeper::follow(const Error& why) {
  for (const auto& [id, kept] : kept_) refuse_waiting(*kept, why);
}

void ShareKeeper::add(const Partition& partition, AppendRequest request) {
  const KeptPtr& kept = kept_.at(request.partition);
  kept->waiting.push_back({std::move(request), group_.context.clock.steady()});
  pass_fitting(partition, kept);
  if (!kept->waiting.empty()) look_soon();
}

void ShareKeeper::pass_fitting(const Partition& partition, const KeptPtr& kept) {
  // A new topic has a share of 0 until the others have made room.
  const std::uint64_t share = share_of(partition);
  while (!kept->waiting.empty() && group_.ready() && share > 0) {
    const std::size_t bytes = kept->waiting.front().request.batch.size();
    const bool never_fits = disk_bytes_of(bytes, 1) > share;
    if (!never_fits && !fits_share(partition, kept->passed_bytes + bytes, kept->passed_batches + 1)) return;
    AppendRequest request = std::move(kept->waiting.front().request);
    kept->waiting.pop_front();
    if (never_fits) {
      request.done(
          fail(Errc::too_large,
               fmt::format("a batch of {} does not fit {}, whose share of the disk is {}: send smaller batches, or "
                           "raise telemetry.disk_percent",
                           size_text(bytes), group_.context.observer.text_of(request.partition), size_text(share))));
      continue;
    }
    kept->passed_bytes += bytes;
    ++kept->passed_batches;
    request.reply_when_durable = false;  // the batch counts here until the log has it
    request.done = [kept, bytes, done = std::move(request.done)](Result<AppendResult> result) mutable {
      kept->passed_bytes -= bytes;
      --kept->passed_batches;
      done(std::move(result));
    };
    pass(std::move(request));
  }
}

void ShareKeeper::pass(AppendRequest request) {
  group_.queued_bytes += request.batch.size();
  appends_.push(std::move(request));
  group_.context.wake();
}

void ShareKeeper::refuse_waiting(Kept& kept, const Error& why) {
  for (Waiting& one : std::exchange(kept.waiting, {})) appends_.refuse(std::move(one.request), why);
}

void ShareKeeper::look_soon() {
  if (std::exchange(looks_soon_, true)) return;
  group_.context.clock.call_after(kLookAtSharesEvery, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    looks_soon_ = false;
    if (group_.stopped) return;
    if (group_.held) return look_soon();
    for (const auto& [id, kept] : kept_) {
      Partition& partition = *group_.find(id);
      // This first use of the files removes those that a crash or a copy has left. A later use reports its error.
      if (!std::exchange(kept->swept, true)) partition.log->new_generation([](const Result<std::uint32_t>&) {});
      if (group_.log.leads() && make_room(partition, kept)) look_soon();
    }
    group_.context.wake();
  });
}

/// Takes the next step. Returns whether the partition still lacks room.
bool ShareKeeper::make_room(Partition& partition, const KeptPtr& kept) {
  const PartitionId& id = partition.state.id();
  if (kept->passed_batches == 0 && !kept->waiting.empty() &&
      group_.context.clock.steady() - kept->waiting.front().since >= kLongestWaitForShare)
    refuse_waiting(
        *kept,
        {Errc::no_space,
         fmt::format("{} gets records faster than it can delete old ones; retry, or raise telemetry.disk_percent",
                     group_.context.observer.text_of(id))});
  pass_fitting(partition, kept);
  if (kept->waiting.empty() && fits_share(partition, kept->passed_bytes, kept->passed_batches)) return false;
  if (!group_.ready() || kept->passed_batches > 0 || kept->cutting || removes_files(partition)) return true;
  if (partition.log->unspilled_bytes() > 0) {
    spill_.settle(partition, false);  // only the spill decides where segments end
    return true;
  }
  std::vector<RetentionSegment> segments;
  for (const auto& segment : partition.log->segments())
    segments.push_back({segment.next, segment.size_bytes, segment.max_timestamp_ms});
  const auto cut = share_cut(partition.state.settings(), segments,
                             kept->waiting.empty() ? 0 : kept->waiting.front().request.batch.size());
  if (cut && *cut > partition.state.start_offset()) {
    kept->cutting = true;
    appends_.submit(AdvanceStartCommand{id, *cut}, [kept](const Result<std::uint64_t>&) { kept->cutting = false; });
  } else if (cut) {
    spill_.add_garbage(0, true);  // a checkpoint finds the segments below the start
  }
  return true;
}

/// Whether some files are about to go. Those from before the share still need an urgent checkpoint.
bool ShareKeeper::removes_files(const Partition& partition) {
  if (partition.log->has_garbage() && group_.capture == nullptr) spill_.add_garbage(0, true);
  return partition.log->files().dead_segments > 0;
}

// ---- Committed entries ----

bool ShareKeeper::must_wait(const SharedBytes& entry) {
  if (!has_appends(entry)) return spills_before(entry);
  // The group's other partitions must not wait for a start or for a new leader.
  if (group_.log.leads() || group_.log.recovering()) return false;
  std::map<PartitionId, Stretch> added;
  bool waits = false;
  for_each_append(entry, [&](const AppendCommand& append) {
    if (waits || !keeps(append.partition)) return;
    const Partition& partition = *group_.find(append.partition);
    if (!removes_files(partition)) return;
    Stretch& more = added[append.partition];
    more.add(append.partition, append.batch.size());
    waits = !fits_share(partition, more.bytes, more.batches);
  });
  if (!waits) return false;
  // A follower that stayed behind would fill its journal.
  const SteadyTime now = group_.context.clock.steady();
  if (!behind_since_) behind_since_ = now;
  return now - *behind_since_ < kLongestWaitForShare;
}

/// Segments end at the same records on all replicas. Otherwise the leader's cuts would fall within a follower's segment,
/// and free nothing there. So a new size waits for the spill. So does a cut, while a write would keep the active segment.
bool ShareKeeper::spills_before(const SharedBytes& entry) {
  auto reader = EntryReader::open(entry);
  if (!reader || !group_.log.replicated() || spill_.refused()) return false;
  const bool alters = reader->next_is(CommandKind::alter_partition);
  if (!alters && !reader->next_is(CommandKind::advance_start)) return false;
  const auto read = reader->next();
  if (!read) return false;
  const auto& command = std::get<Command>(*read);
  const PartitionId id =
      alters ? std::get<AlterPartitionCommand>(command).partition : std::get<AdvanceStartCommand>(command).partition;
  if (!keeps(id)) return false;
  Partition& partition = *group_.find(id);
  if (!alters && !partition.log->spilling() && group_.capture == nullptr) return false;
  if (partition.log->unspilled_bytes() > 0) spill_.settle(partition);
  return partition.log->unspilled_bytes() > 0;
}

}  // namespace sluice::broker
