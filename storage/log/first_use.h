// The first use of a log's files after open(). A crash may have left more than the checkpoint states,
// which is cut or removed. Less than that is corruption.
// Thread safety: one shard's thread. Owner: LogParts.
#pragma once

#include <memory>

#include "storage/log/run_book.h"
#include "storage/log/segment_set.h"

namespace sluice::storage {

class FirstUse {
 public:
  FirstUse(const LogOptions& options, LogDirectory& directory, SegmentSet& segments, const RunBook& runs)
      : options_(options), directory_(directory), segments_(segments), runs_(runs) {}

  /// Calls `then` when the files may be used. After an error, the next call tries again.
  void prepare(IoDone then);
  bool has_begun() const { return prepared_ || !preparing_.expired(); }

 private:
  class Preparation;
  Result<std::vector<std::string>> check_files();
  std::vector<std::string> leftovers_among(const std::vector<DirEntry>& entries) const;

  const LogOptions& options_;
  LogDirectory& directory_;
  SegmentSet& segments_;
  const RunBook& runs_;
  std::weak_ptr<Preparation> preparing_;
  bool prepared_ = false;
};

}  // namespace sluice::storage
