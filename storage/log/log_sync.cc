// Marks and syncs, which a checkpoint needs from a log. A mark grows with the spill
// until everything that was in memory at the mark is in segments. Then the segments
// written since the last sync are synced, and the directories of new ones.
#include <algorithm>
#include <utility>

#include "storage/log/log_impl.h"

namespace sluice::storage {

std::string PartitionLog::Impl::parent_directory() const {
  const std::size_t slash = directory_.find_last_of('/');
  if (slash == std::string::npos) return ".";
  return slash == 0 ? "/" : directory_.substr(0, slash);
}

void PartitionLog::Impl::mark() {
  mark_.reset();
  collect_garbage();  // includes segments that a start found below the log's start
  mark_ = Mark{spilled_state(), !tail_.has_unspilled()};
  mark_->state.end_offset = end_;
  removable_garbage_ = garbage_.size();
}

/// The active segment has grown by one batch, up to `next`.
void PartitionLog::Impl::grow_mark(Offset next, bool new_segment) {
  if (!mark_ || mark_->complete) return;
  LogState& state = mark_->state;
  if (new_segment) state.segments.emplace_back();
  state.segments.back() = state_of(segments_.back());
  mark_->complete = next == state.end_offset;
}

struct PartitionLog::Impl::Sync {
  Sync(std::shared_ptr<Impl> log, SyncCallback callback) : busy(std::move(log)), done(std::move(callback)) {}
  Busy busy;
  SyncCallback done;
  LogState state;
  std::size_t left = 1;  // one for sync_start() itself
  Result<void> result;
};

bool PartitionLog::Impl::needs_sync() const {
  const auto is_unsynced = [](const Segment& segment) { return segment.unsynced; };
  return syncing_ || directory_unsynced_ || std::any_of(segments_.begin(), segments_.end(), is_unsynced) ||
         std::any_of(garbage_.begin(), garbage_.end(), is_unsynced);
}

void PartitionLog::Impl::sync(SyncCallback done) {
  if (removing_) return done(fail(gone()));
  if (syncing_) return waiting_syncs_.push_back(std::move(done));
  if (!mark_ || mark_->complete) return sync_start(std::move(done));
  spill([self = shared_from_this(), done = std::move(done)](Result<void> spilled) mutable {
    if (!spilled) {
      self->mark_.reset();  // gives up the checkpoint
      return done(fail(std::move(spilled.error())));
    }
    self->sync(std::move(done));
  });
}

void PartitionLog::Impl::sync_start(SyncCallback done) {
  LogState state = mark_ ? std::move(mark_->state) : spilled_state();
  const bool marked = std::exchange(mark_, std::nullopt).has_value();
  if (!needs_sync()) return done(std::move(state));
  syncing_ = true;
  const auto op = std::make_shared<Sync>(shared_from_this(), std::move(done));
  op->state = std::move(state);
  std::vector<std::pair<std::uint64_t, std::string>> unsynced;
  const auto collect = [&](std::vector<Segment>& segments) {
    for (Segment& segment : segments) {
      if (std::exchange(segment.unsynced, false)) unsynced.emplace_back(segment.id, path_of(segment));
    }
  };
  if (marked) collect(garbage_);  // segments that were cut since the mark are still part of it
  collect(segments_);
  op->left += unsynced.size();
  for (auto& [id, path] : unsynced) sync_segment(op, id, std::move(path));
  if (--op->left == 0) sync_directory(op);
}

void PartitionLog::Impl::sync_segment(const std::shared_ptr<Sync>& op, std::uint64_t id, std::string path) {
  UniqueFunction<void(Result<void>)> one_less = [self = shared_from_this(), op, id](Result<void> result) {
    Segment* segment = self->find_segment(id);
    if (!result && segment != nullptr) {  // a segment whose file is gone is not part of any later state
      segment->unsynced = true;
      if (op->result) op->result = std::move(result);
    }
    if (--op->left == 0) self->sync_directory(op);
  };
  files_->acquire(std::move(path), false, alive(),
                  [one_less = std::move(one_less)](Result<FilePool::Lease> file) mutable {
                    if (!file) return one_less(fail(std::move(file.error())));
                    std::move(*file).sync(std::move(one_less));
                  });
}

void PartitionLog::Impl::sync_directory(const std::shared_ptr<Sync>& op) {
  if (!op->result || !directory_unsynced_) return sync_end(op);
  directory_unsynced_ = false;  // the next sync covers the files that a spill makes from here on
  const auto failed = [self = shared_from_this(), op](Result<void> result) {
    self->directory_unsynced_ = true;
    op->result = fail(failed_sync(std::move(result.error())));
    self->sync_end(op);
  };
  disk().sync_dir(directory_, [self = shared_from_this(), op, failed](Result<void> result) {
    if (!result) return failed(std::move(result));
    if (!self->parent_unsynced_) return self->sync_end(op);
    self->disk().sync_dir(self->parent_directory(), [self, op, failed](Result<void> parent) {
      if (!parent) return failed(std::move(parent));
      self->parent_unsynced_ = false;
      self->sync_end(op);
    });
  });
}

void PartitionLog::Impl::sync_end(const std::shared_ptr<Sync>& op) {
  syncing_ = false;
  if (!alive_) return;
  auto waiting = std::exchange(waiting_syncs_, {});
  if (op->result) {
    op->done(std::move(op->state));
  } else {
    op->done(fail(op->result.error()));
  }
  for (SyncCallback& next : waiting) {
    if (alive_) sync(std::move(next));
  }
}

}  // namespace sluice::storage
