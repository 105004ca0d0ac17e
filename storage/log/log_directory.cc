#include "storage/log/log_directory.h"

namespace sluice::storage {

void LogDirectory::close() {
  alive_ = false;
  removed_ = nullptr;
  pool_->drop_dead_waiters();
  pool_->forget_directory(path_);
}

Result<void> LogDirectory::make() {
  if (exists_) return {};
  if (auto made = disk().make_dirs(path_); !made) return made;
  exists_ = true;
  return {};
}

std::string LogDirectory::parent_path() const {
  const std::size_t slash = path_.find_last_of('/');
  if (slash == std::string::npos) return ".";
  return slash == 0 ? "/" : path_.substr(0, slash);
}

void LogDirectory::sync_own_name(IoDone done) {
  if (own_name_synced_) return done({});
  disk().sync_dir(parent_path(), [this, held = hold(), done = std::move(done)](const Result<void>& result) mutable {
    if (result) own_name_synced_ = true;
    done(result.map_error(failed_sync));
  });
}

void LogDirectory::sync_new_names(IoDone done) {
  // The next sync covers the files that a spill makes from here on.
  if (!std::exchange(has_new_names_, false)) return done({});
  auto ended = [this, held = hold(), done = std::move(done)](Result<void> result) mutable {
    if (!result) has_new_names_ = true;
    done(std::move(result));
  };
  disk().sync_dir(path_, [this, held = hold(), ended = std::move(ended)](const Result<void>& result) mutable {
    result ? sync_own_name(std::move(ended)) : ended(result.map_error(failed_sync));
  });
}

void LogDirectory::remove_files(const std::vector<std::string>& paths, IoDone done) {
  struct Removal {
    std::size_t left = 1;  // one for this function itself
    Result<void> result;
    IoDone done;
  };
  const auto removal = std::make_shared<Removal>();
  removal->done = std::move(done);
  const auto one_less = [this, held = hold(), removal](Result<void> result) {
    if (!result && removal->result) removal->result = std::move(result);
    if (--removal->left == 0 && alive_) removal->done(std::move(removal->result));
  };
  for (const std::string& path : paths) {
    ++removal->left;
    pool_->forget(path);
    disk().remove(path, one_less);
  }
  one_less({});
}

void LogDirectory::remove_all(IoDone done) {
  removed_ = std::move(done);
  const Busy idle_at_once(*this);  // calls became_idle() if no other operation is in flight
}

void LogDirectory::became_idle() {
  if (alive_ && removed_) remove_directory(std::move(removed_));
}

void LogDirectory::remove_directory(IoDone done) {
  pool_->forget_directory(path_);
  const auto entries = disk().list(path_);
  if (!entries) {
    if (entries.error().code == Errc::not_found) return done({});
    return done(fail(entries.error()));
  }
  std::vector<std::string> paths;
  for (const DirEntry& entry : *entries) paths.push_back(path_ + "/" + entry.name);
  remove_files(paths, [this, held = hold(), done = std::move(done)](Result<void> result) mutable {
    if (!result) return done(std::move(result));
    disk().remove(path_, [this, held, done = std::move(done)](Result<void> removed) mutable {
      if (alive_) done(std::move(removed));
    });
  });
}

}  // namespace sluice::storage
