// The files of deleted partitions, until they are unlinked. A partition's files may go when a durable checkpoint names
// it as deleted: until then a start would look for them. If they must go earlier, a start takes them for lost until it
// has replayed the deletion. They are forgotten when their removal is durable; otherwise a power failure could bring
// them back after the checkpoints have stopped naming them. Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "protocol/base/ids.h"
#include "storage/io/disk.h"
#include "storage/log/partition_log.h"

namespace sluice::broker {

class DeletedLogs {
 public:
  /// `directory`: that the logs' directories are in.
  DeletedLogs(storage::Disk& disk, std::string directory) : disk_(disk), directory_(std::move(directory)) {}

  void add(const PartitionId& id, std::unique_ptr<storage::PartitionLog> log) { logs_[id] = std::move(log); }
  bool contains(const PartitionId& id) const { return logs_.contains(id); }
  /// For the next checkpoint.
  std::vector<PartitionId> ids() const;
  /// Removes their files, a few at a time. Files that can't be removed stay until the
  /// next checkpoint.
  void remove(const std::vector<PartitionId>& ids);
  bool removing() const { return !removing_.empty(); }

 private:
  void remove_next();
  void ended(const PartitionId& id);

  storage::Disk& disk_;
  const std::string directory_;
  std::map<PartitionId, std::unique_ptr<storage::PartitionLog>> logs_;
  std::set<PartitionId> to_remove_, removing_;
  bool in_loop_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
