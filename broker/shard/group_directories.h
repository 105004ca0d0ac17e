// The directories of replicas that come and go. `group-G` is made as `group-G.new`, so a start never finds half of it.
// It ends as `group-G.removed-INDEX`, whose files are deleted in the background.
// Owner: Shard. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/ids.h"
#include "storage/io/disk.h"

namespace sluice::broker {

class GroupDirectories {
 public:
  GroupDirectories(storage::Disk& disk, std::string data_directory, ShardId shard, std::uint32_t shards)
      : disk_(disk), data_directory_(std::move(data_directory)), shard_(shard), shards_(shards) {}

  std::string path_of(RaftGroupId group) const;
  std::string unfinished_path_of(RaftGroupId group) const;
  /// The groups of this shard that have a directory. Their names are durable afterwards. Blocking.
  Result<std::vector<RaftGroupId>> find() const;
  /// Makes the directory with its first file. The caller makes its name durable. Blocking. Errors: conflict (it exists),
  /// those of the disk.
  Result<void> make(RaftGroupId group, std::string_view file, ByteSpan content);
  /// Renames the directory durably, and begins to delete it. Blocking.
  Result<void> discard(RaftGroupId group, LogIndex left_at) { return discard(path_of(group), group, left_at); }
  /// The same for the directory of one partition.
  Result<void> discard(RaftGroupId group, const PartitionId& partition) {
    return discard(path_of(group) + "/" + partition.text(), group, LogIndex());
  }
  /// Renames the directory durably to `group-G.replaced`, which only an operator deletes. Blocking.
  Result<void> set_aside(RaftGroupId group);
  /// Begins to delete the directories that an earlier process has left behind. Blocking.
  Result<void> discard_leftovers();

 private:
  struct Named {
    RaftGroupId group;
    std::string suffix;
  };
  struct Doomed {
    std::string path;
    bool has_files = false;
  };
  Result<std::vector<Named>> list() const;
  Result<void> discard(const std::string& path, RaftGroupId group, LogIndex left_at);
  void delete_next();

  storage::Disk& disk_;
  const std::string data_directory_;
  const ShardId shard_;
  const std::uint32_t shards_;
  std::vector<Doomed> doomed_;  ///< the last one goes first
  bool deletes_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
