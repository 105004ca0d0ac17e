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
#include "client/cli/backup/bucket_contents.h"
#include "client/cli/base/crew.h"

namespace sluice::cli {

/// Invariant: the partitions of `backup` have the start and end from the time when the backup began.
/// copy() replaces them by the values of the written files. Thread safety: one call runs at a time.
class BackupCopy {
 public:
  using IsGarbage = std::function<bool(const Record&)>;

  BackupCopy(Client client, std::filesystem::path directory, Backup& backup, std::chrono::milliseconds timeout,
             Crew& crew)
      : client_(std::move(client)), directory_(std::move(directory)), backup_(backup), timeout_(timeout), crew_(crew) {}

  /// Copies the topics at these places. After a failure or a signal the files are unusable.
  Outcome copy(const std::set<std::size_t>& topics);
  /// Drops the files of a topic, and copies it as it is now.
  Outcome copy_anew(std::size_t topic);
  /// Extends the files of a bucket's data up to the present ends, and enters the new chunks. It reads nothing back.
  Outcome copy_on(std::size_t topic, ChunkCensus& census, const IsGarbage& is_garbage);
  /// The topics that were deleted meanwhile, or can't be read. They are not in the backup.
  const std::set<std::string>& gone() const { return gone_; }
  /// The reasons why topics can't be read.
  const std::map<std::string, std::string>& unreadable() const { return unreadable_; }
  /// The number of records that were deleted meanwhile, by topic. They are not in the backup either.
  const std::map<std::string, std::uint64_t>& deleted() const { return deleted_; }

 private:
  struct Part;
  struct Share;
  struct Parts;
  std::vector<Share> shares(const std::set<std::size_t>& topics) const;
  /// `into` stays empty if the topic is gone.
  Outcome ask_ends(const BackupTopic& topic, std::vector<std::int64_t>& into);
  Outcome copy_shares(const std::vector<Share>& all);
  Outcome copy_share(const Share& share);
  Outcome subscribe(Parts& parts, Subscriber& into);
  Outcome look_at_silent(Parts& parts, const Subscriber& subscriber);
  Outcome take(Part& part, const Batch& batch, const Batch::Extent& extent);
  Outcome begin_again(Part& part, const Subscriber& subscriber) const;
  Outcome skip_to(Part& part, std::int64_t offset) const;
  Outcome end_of(Parts& parts, Part& part);
  void end_gone(Parts& parts, Part& part);
  Outcome end_unserved(Parts& parts);
  void fail(Problem problem);

  const Client client_;
  const std::filesystem::path directory_;
  Backup& backup_;
  const std::chrono::milliseconds timeout_;
  Crew& crew_;
  std::mutex mutex_;
  Outcome problem_;  ///< the first problem
  std::set<std::string> gone_;
  std::map<std::string, std::string> unreadable_;
  std::map<std::string, std::uint64_t> deleted_;
};

}  // namespace sluice::cli
