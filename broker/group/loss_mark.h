// The last entry that a replica has acknowledged and then lost. The empty file `lost-TERM-INDEX` in the group's directory
// keeps it over restarts and copies. It needs no free block, and older releases ignore it.
//
// Invariant: the entry only rises until the mark is cleared. Owner: GroupLog. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "protocol/base/ids.h"
#include "storage/io/disk.h"

namespace sluice::broker {

/// An entry of a Raft log. Elections compare logs in this order.
using TermAndIndex = std::pair<Term, LogIndex>;

class LossMark {
 public:
  LossMark(storage::Disk& disk, std::string directory) : disk_(disk), directory_(std::move(directory)) {}

  /// Takes the marks among the files of the directory.
  void find(std::span<const storage::DirEntry> files);
  bool is_set() const { return !marks_.empty(); }
  /// Whether a log that ends with this entry is at least as new as the lost one.
  bool is_covered_by(TermAndIndex last) const { return marks_.empty() || last >= *marks_.rbegin(); }
  /// Calls `then` when the mark is durable, or when the disk has refused it. It drops `then` while an earlier call waits.
  void raise(TermAndIndex lost, UniqueFunction<void()> then);
  /// The replica's durable log has this entry. That clears the mark if it covers the loss.
  void regain(TermAndIndex entry);

 private:
  storage::Disk& disk_;
  const std::string directory_;
  std::set<TermAndIndex> marks_;
  const std::shared_ptr<bool> syncs_ = std::make_shared<bool>(false);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
