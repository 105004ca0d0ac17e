// Makes a node remember over restarts which partitions of a replica are damaged. The marks are empty files in the group's
// directory: `damaged`, and `damaged-PARTITION` for each one. The first file alone stands for all partitions.
//
// A lost mark only delays the repair until a read or the scrubber meets the damage again.
// Owner: Healer. Thread safety: the shard's thread.
#pragma once

#include <set>
#include <string>

#include "broker/group/replica.h"

namespace sluice::broker {

class DamageMarks {
 public:
  /// Tells the replica of the marks that it finds.
  DamageMarks(Replica& replica, storage::Disk& disk);

  /// Makes the marks equal to the replica's damage.
  void update(const Replica& replica);

 private:
  storage::Disk& disk_;
  std::set<std::string> files_;
};

}  // namespace sluice::broker
