// Copies the records of many partitions into the files of a backup, while the broker goes on working.
#pragma once

#include <sluice/client.h>

#include <chrono>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/crew.h"

namespace sluice::cli {

/// Invariant: the partitions of `backup` have the start and end from the time when the backup began.
/// copy() replaces them by the values of the written files. Thread safety: copy() runs alone.
class BackupCopy {
 public:
  BackupCopy(Client client, std::filesystem::path directory, Backup& backup, std::chrono::milliseconds timeout,
             Crew& crew)
      : client_(std::move(client)), directory_(std::move(directory)), backup_(backup), timeout_(timeout), crew_(crew) {}

  /// Copies all partitions that have records. After a failure or a signal the files are unusable.
  Outcome copy();
  /// The topics that were deleted meanwhile. They are not in the backup.
  const std::set<std::string>& gone() const { return gone_; }
  /// The number of records that were deleted meanwhile, by topic. They are not in the backup either.
  const std::map<std::string, std::uint64_t>& deleted() const { return deleted_; }

 private:
  struct Part;
  struct Share;
  struct Parts;
  std::vector<Share> shares() const;
  Outcome copy_share(const Share& share);
  Outcome subscribe(Parts& parts, Subscriber& into);
  Outcome look_at_silent(Parts& parts, const Subscriber& subscriber);
  Outcome take(Part& part, const Batch& batch, const Batch::Extent& extent) const;
  Outcome begin_again(Part& part, const Subscriber& subscriber) const;
  Outcome skip_to(Part& part, std::int64_t offset) const;
  Outcome end_of(Parts& parts, Part& part);
  void end_gone(Parts& parts, Part& part);
  void fail(Problem problem);

  const Client client_;
  const std::filesystem::path directory_;
  Backup& backup_;
  const std::chrono::milliseconds timeout_;
  Crew& crew_;
  std::mutex mutex_;
  Outcome problem_;  ///< the first problem
  std::set<std::string> gone_;
  std::map<std::string, std::uint64_t> deleted_;
};

}  // namespace sluice::cli
