// Makes a log durable for a checkpoint. It spills until everything that was in memory at the mark is in segments. Then it
// syncs the segments that were written since the last sync, and the directories of new ones.
// Thread safety: one shard's thread. Owner: PartitionLog.
#pragma once

#include <vector>

#include "storage/log/write/spiller.h"

namespace sluice::storage {

class Syncer {
 public:
  using Synced = UniqueFunction<void(Result<LogState>)>;

  Syncer(LogParts& log, Spiller& spiller) : log_(log), spiller_(spiller) {}

  /// See PartitionLog::sync().
  void sync(Synced done);
  bool syncing() const { return syncing_; }
  bool needs_sync() const { return syncing_ || log_.directory.has_new_names() || log_.segments.has_unsynced(); }
  void drop_waiters() { waiting_.clear(); }

 private:
  class Sync;
  void begin(Synced done);

  LogParts& log_;
  Spiller& spiller_;
  std::vector<Synced> waiting_;
  bool syncing_ = false;
};

}  // namespace sluice::storage
