// DamageMark makes a member remember over restarts that its replica of a group is damaged. The mark is the empty file
// `damaged` in the group's directory. After a start with a mark, the member reads all records of the group. The mark goes if
// they are sound, because somebody may have repaired the disk. Owner: Shard. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/group/replica.h"
#include "storage/io/disk.h"

namespace sluice::broker {

class DamageMark {
 public:
  DamageMark(const Replica& replica, storage::Disk& disk);

  /// Call it several times a second. Each call begins at most one read.
  bool is_damaged(Replica& replica);

 private:
  struct Scan {
    std::vector<PartitionId> unread;
    Offset next{0};  ///< in the last of them
    bool reads = false;
  };
  void read_more(Replica& replica);

  storage::Disk& disk_;
  const std::string path_;
  bool marked_;
  std::shared_ptr<Scan> scan_;  ///< a read under way holds it
};

}  // namespace sluice::broker
