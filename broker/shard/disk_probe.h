// DiskProbe writes and syncs a small file each second. So a member notices a disk that hangs while the journal is
// idle, and one that has only segments. Owner: Shard. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "broker/shard/sync_watch.h"
#include "storage/io/disk.h"

namespace sluice::broker {

class DiskProbe {
 public:
  DiskProbe(std::string path, UniqueFunction<std::string()> content)
      : path_(std::move(path)), content_(std::move(content)) {}

  /// As SyncWatch::is_slow(). Call it several times a second.
  bool is_slow(storage::Disk& disk, SteadyTime now);

 private:
  struct Target {
    std::unique_ptr<storage::File> file;
    std::string content;
    bool busy = false;
    std::uint64_t syncs = 0;
  };
  void write(storage::Disk& disk);

  std::string path_;
  UniqueFunction<std::string()> content_;
  std::shared_ptr<Target> target_ = std::make_shared<Target>();  ///< a write under way holds it
  SteadyTime due_{0};
  SyncWatch watch_;
};

}  // namespace sluice::broker
