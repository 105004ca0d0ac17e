// Replica, on every node: committed entries become state, and checkpoints of it begin and end.
#include <fmt/format.h>

#include <algorithm>

#include "broker/core/tables/table_feed.h"
#include "broker/group/replica.h"
#include "broker/group/share_keeper.h"
#include "protocol/base/log.h"

namespace sluice::broker {

bool Replica::apply_committed() {
  if (log_.failed()) stop({Errc::internal, "its Raft core met what can't be"}, false);
  if (std::exchange(role_changed_, false)) announce();
  if (group_.held) return false;
  const LogIndex before = applied_index();
  if (recovering()) log_.read_ahead();
  while (!group_.stopped && log_.has_committed()) {
    if (spill_.unspilled_bytes() > context_.max_unspilled_bytes || (recovering() && context_.many_unspilled())) {
      spill_.start();  // its completion brings the next turn
      break;
    }
    if (group_.much_captured_early()) break;  // so does the checkpoint's
    const SharedBytes* const next = log_.next();
    if (next == nullptr) break;
    if (recovering() && log_.next_type() == EntryType::command && spill_.comes_first(*next)) break;
    if (log_.next_type() == EntryType::command && shares_->delays(*next)) break;
    const GroupLog::Committed entry = log_.take();
    if (entry.type != EntryType::command) continue;
    // All replicas fail at the same entry. If that ended their processes, one entry would end the whole cluster.
    if (auto applied = apply_entry(applied_index(), entry.payload); !applied)
      stop({applied.error().code, fmt::format("entry {}: {}", applied_index().value, applied.error().message)},
           !log_.replicated());
    if (is_mark_at(RoundMark::Stage::submitted) && applied_index() == mark_->index) {
      mark_->stage = RoundMark::Stage::applied;
      break;  // this turn begins its checkpoint
    }
  }
  if (applied_index() == before) return false;
  if (!log_.has_committed()) shares_->caught_up();
  if (recovering()) log_.read_ahead();
  if (!group_.stopped) log_.applied();
  announce();
  if (context_.send) context_.observer.applied_more(group_.id);
  return true;
}

Result<void> Replica::apply_entry(LogIndex index, const SharedBytes& payload) {
  auto reader = EntryReader::open(payload);
  if (!reader) return fail(reader.error());
  group_.time_ms = std::max(group_.time_ms, reader->time_ms());
  std::optional<PendingEntry> pending = appends_.take_pending(index);
  std::size_t nth = 0;
  while (!reader->done()) {
    auto command = reader->next();
    if (!command) return fail(command.error());
    if (const auto* append = std::get_if<AppendCommand>(&*command)) {
      PendingAppend* waiting = pending && nth < pending->appends.size() ? &pending->appends[nth] : nullptr;
      ++nth;
      if (auto applied = partitions_.apply_append(*append, payload, reader->time_ms(), waiting); !applied)
        return applied;
    } else if (const auto* run = std::get_if<AppendRunCommand>(&*command)) {
      if (auto applied = partitions_.apply_run(*run, reader->time_ms()); !applied) return applied;
    } else {
      auto result = state_.apply(std::get<Command>(*command), reader->time_ms());
      if (pending && pending->command_done) std::exchange(pending->command_done, nullptr)(std::move(result));
    }
  }
  if (context_.witness.applied) context_.witness.applied(*this, payload);
  return {};
}

// ---- Checkpoint ----

Capture& Replica::begin_capture() {
  CHECK(!capture_, "one checkpoint of a group at a time");
  CheckpointHeader header;
  header.group = group_.id;
  header.cluster_id = context_.cluster_id;
  header.snapshot = log_.snapshot();
  header.group_time_ms = group_.time_ms;
  header.entries_from = entries_from_;
  header.controller_term = state_.controller_term();
  if (auto position = context_.journal.position(group_.id, applied_index())) header.journal_position = *position;
  capture_ = std::make_unique<Capture>(++captures_, std::move(header));
  state_.capture(*capture_);
  group_.capture = capture_.get();
  spill_.checkpoint_begins();
  if (is_mark_at(RoundMark::Stage::applied)) capture_mark();
  return *capture_;
}

void Replica::end_capture(std::optional<std::uint64_t> file_bytes) {
  const std::unique_ptr<Capture> capture = std::move(capture_);
  group_.capture = nullptr;
  if (!file_bytes) {
    spill_.checkpoint_failed();
    if (is_mark_at(RoundMark::Stage::capturing)) lose_mark("its disk has no room for a checkpoint");
    return;
  }
  durable_capture_ = capture->number();
  checkpoint_bytes_ = *file_bytes;
  checkpoint_index_ = capture->header().snapshot.last_index;
  log_.trim(checkpoint_index_);
  for (const PartitionId& id : capture->with_garbage()) {
    Partition* const partition = find(id);
    if (partition == nullptr) continue;
    // The archive has no telemetry, whose producers wait for the room.
    if (keeps_marked_files() && !partition->state.settings().has_share()) {
      mark_->has_put_off = true;
      continue;
    }
    partition->log->remove_garbage([](const Result<void>& removed) {
      if (!removed) log_warn("a segment below its log's start was not removed: {}", removed.error().message);
    });
    partition->garbage_seen = partition->log->garbage_bytes();
  }
  if (keeps_marked_files())
    mark_->has_put_off |= !capture->deleting().empty();
  else
    deleted_logs_.remove(capture->deleting());
  if (!is_mark_at(RoundMark::Stage::capturing)) return;
  mark_->stage = RoundMark::Stage::taken;
  mark_->is_whole = capture->deleting().size() == mark_->deleting;
  if (mark_->settled) mark_->settled();
}

}  // namespace sluice::broker
