// The directory of one log: its way to the shard's open files, the durability of its names, and its removal.
//
// Operations in flight have a Hold on the whole log, so that they end safely after the PartitionLog is gone. alive() is
// false then, and no callback of a user is called any more. Each operation belongs to its own callbacks, and the log has
// only weak pointers to it. So a disk that drops its callbacks frees the operation.
// Thread safety: one shard's thread. Owner: LogParts.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "storage/log/file_pool.h"
#include "storage/log/segment.h"

namespace sluice::storage {

inline Error partition_deleted() { return {Errc::unknown_topic, "the partition was deleted"}; }

class LogDirectory {
 public:
  /// Keeps all parts of the log in memory, and points to alive().
  using Hold = std::shared_ptr<const bool>;
  /// The Hold of an operation that changes files. remove_all() waits until there is none.
  class Busy {
   public:
    explicit Busy(LogDirectory& directory) : directory_(directory.hold(), &directory) { ++directory.busy_; }
    Busy(Busy&&) noexcept = default;
    Busy& operator=(Busy&&) = delete;
    ~Busy() {
      if (directory_ && --directory_->busy_ == 0) directory_->became_idle();
    }

   private:
    std::shared_ptr<LogDirectory> directory_;
  };

  LogDirectory(std::shared_ptr<FilePool> pool, std::string path) : pool_(std::move(pool)), path_(std::move(path)) {}
  /// `log` has this object and the other parts.
  void set_owner(const std::shared_ptr<void>& log) { owner_ = log; }
  Hold hold() const { return {owner_.lock(), &alive_}; }
  bool alive() const { return alive_; }
  bool busy() const { return busy_ > 0; }
  /// The PartitionLog is gone.
  void close();

  FilePool& pool() const { return *pool_; }
  Disk& disk() const { return pool_->disk(); }
  const std::string& path() const { return path_; }
  std::string path_of(const Segment& segment) const { return segment_path(path_, segment.base, segment.generation); }
  std::string index_path_of(const Segment& segment) const {
    return index_path(path_, segment.base, segment.generation);
  }
  /// See FilePool::acquire().
  void acquire(std::string file, bool create, FilePool::Acquired acquired,
               FilePool::Access access = FilePool::Access::buffered) {
    pool_->acquire(std::move(file), create, hold(), std::move(acquired), access);
  }

  Result<void> make();
  void note_found() { exists_ = true; }
  void note_lost() { exists_ = own_name_synced_ = false; }
  /// A checkpoint names files in it, so its own name is durable.
  void note_checkpointed() { own_name_synced_ = true; }
  void note_new_name() { has_new_names_ = true; }
  bool has_new_names() const { return has_new_names_; }
  /// Makes the directory's own name durable, unless it is. Errors: failed_sync().
  void sync_own_name(IoDone done);
  /// Makes the new names durable, if there are some, and then the own one. Errors: failed_sync().
  void sync_new_names(IoDone done);

  void remove_files(const std::vector<std::string>& paths, IoDone done);
  /// The partition was deleted.
  void abandon() { abandoned_ = true; }
  bool abandoned() const { return abandoned_; }
  void remove_all(IoDone done);

 private:
  std::string parent_path() const;
  void became_idle();
  void remove_directory(IoDone done);

  const std::shared_ptr<FilePool> pool_;
  const std::string path_;
  std::weak_ptr<void> owner_;
  IoDone removed_;  ///< the callback of remove_all(), until no operation is in flight
  std::size_t busy_ = 0;
  bool alive_ = true, abandoned_ = false;
  bool exists_ = false, own_name_synced_ = false, has_new_names_ = false;
};

}  // namespace sluice::storage
