#include "storage/log/file_pool.h"

#include <utility>

#include "protocol/base/check.h"
#include "storage/log/partition_log.h"

namespace sluice::storage {

std::shared_ptr<FilePool> make_file_pool(Disk& disk, std::size_t max_open_files, std::size_t max_tail_bytes) {
  return std::make_shared<FilePool>(disk, max_open_files, max_tail_bytes);
}

void drop_tails(FilePool& pool) { pool.tails().let_all_go(); }
void let_go(FilePool& pool) { pool.let_go(); }
void bound_spills(FilePool& pool, std::size_t bytes) { pool.spills().set_bound(bytes); }

LogStats log_stats(const FilePool& pool) {
  LogStats stats = pool.counted();
  stats.open_files = pool.open_files();
  stats.tail_bytes = pool.tails().total_bytes();
  stats.spilling_bytes = pool.spills().bytes();
  stats.spilling_bound_bytes = pool.spills().bound();
  return stats;
}

FilePool::Lease& FilePool::Lease::operator=(Lease&& other) noexcept {
  if (this != &other) {
    drop();
    pool_ = std::move(other.pool_);
    entry_ = other.entry_;
  }
  return *this;
}

File& FilePool::Lease::file() const {
  CHECK(pool_ != nullptr, "a released lease is used");
  return *entry_->file;
}

bool FilePool::Lease::write(std::uint64_t offset, ByteSpan from, IoDone done) && {
  Entry& entry = *entry_;
  File& file = *entry.file;
  const bool buffered = !file.direct();
  const bool alone = buffered && !entry.unsynced && 4 * (pool_->unsynced_ + 1) > 3 * pool_->max_open_files_;
  const bool waits = buffered && !alone;
  if (waits) pool_->set_unsynced(entry, true);
  file.write(offset, from, alone ? WriteSync::dsync : WriteSync::none,
             [lease = std::move(*this), waits, done = std::move(done)](Result<void> result) mutable {
               // A sync that began during this write does not cover it.
               if (waits) lease.pool_->set_unsynced(*lease.entry_, true);
               lease.release();
               done(std::move(result));
             });
  return alone;
}

void FilePool::Lease::sync(IoDone done) && {
  Entry& entry = *entry_;
  entry.file->sync(
      [lease = std::move(*this), covered = entry.writes, done = std::move(done)](Result<void> result) mutable {
        if (result && lease.entry_->writes == covered) lease.pool_->set_unsynced(*lease.entry_, false);
        lease.release();
        if (!result) return done(fail(failed_sync(std::move(result.error()))));
        done({});
      });
}

void FilePool::Lease::drop() {
  if (const auto pool = std::move(pool_)) pool->unpin(entry_);
}

void FilePool::Lease::release() {
  if (const auto pool = std::move(pool_)) {
    pool->unpin(entry_);
    pool->serve_waiters();
  }
}

FilePool::FilePool(Disk& disk, std::size_t max_open_files, std::size_t max_tail_bytes)
    : disk_(disk),
      max_open_files_(max_open_files),
      staging_ahead_(disk.warmer(), kStagingBytes),
      tails_(max_tail_bytes) {
  CHECK(max_open_files > 0);
  staging_ahead_.order();
}

void FilePool::acquire(std::string path, bool create, std::shared_ptr<const bool> alive, Acquired acquired,
                       Access access) {
  Waiter waiter{std::move(path), create, std::move(alive), std::move(acquired), access};
  serve_waiters();
  if (!waiters_.empty() || !try_acquire(waiter)) waiters_.push_back(std::move(waiter));
}

bool FilePool::try_acquire(Waiter& waiter) {
  if (!*waiter.alive) return true;
  if (direct_refused_) waiter.access = Access::buffered;
  auto found = by_path_.find({waiter.path, waiter.access});
  if (found == by_path_.end()) {
    if (!make_room()) return false;
    auto file =
        disk_.open(waiter.path, {.create = waiter.create, .writable = true, .direct = waiter.access == Access::direct});
    if (!file) {
      waiter.acquired(fail(std::move(file.error())));
      return true;
    }
    if (waiter.access == Access::direct && !(*file)->direct()) {
      direct_refused_ = true;
      file->reset();
      return try_acquire(waiter);
    }
    open_.push_front({waiter.path, waiter.access, std::move(*file)});
    if (brief_opens_left_ > 0) {
      --brief_opens_left_;
      open_.front().brief = true;
    }
    found = by_path_.emplace(Key(open_.front().path, waiter.access), open_.begin()).first;
  }
  const auto entry = found->second;
  open_.splice(open_.begin(), open_, entry);
  ++entry->leases;
  entry->used = true;
  waiter.acquired(Lease(shared_from_this(), entry));
  return true;
}

bool FilePool::make_room() {
  if (open_.size() < max_open_files_) return true;
  for (auto entry = open_.end(); entry != open_.begin();) {
    --entry;
    if (entry->leases == 0 && !entry->unsynced) {
      close(entry);
      return true;
    }
  }
  return false;
}

void FilePool::close(std::list<Entry>::iterator entry) {
  CHECK(entry->leases == 0);
  if (!entry->forgotten) by_path_.erase({entry->path, entry->access});
  set_unsynced(*entry, false);
  open_.erase(entry);
}

void FilePool::unpin(std::list<Entry>::iterator entry) {
  CHECK(entry->leases > 0);
  if (--entry->leases == 0 && (entry->forgotten || (entry->brief && !entry->unsynced))) close(entry);
}

void FilePool::set_unsynced(Entry& entry, bool unsynced) {
  if (unsynced) ++entry.writes;
  if (std::exchange(entry.unsynced, unsynced) == unsynced) return;
  unsynced ? ++unsynced_ : --unsynced_;
}

/// A waiter's callback may end its own lease, which calls this function again. The waiter has left the queue by then.
void FilePool::serve_waiters() {
  while (!waiters_.empty()) {
    Waiter waiter = std::move(waiters_.front());
    waiters_.pop_front();
    if (!try_acquire(waiter)) {
      waiters_.push_front(std::move(waiter));
      return;
    }
  }
}

void FilePool::forget(std::list<Entry>::iterator entry) {
  by_path_.erase({entry->path, entry->access});
  entry->forgotten = true;
  if (entry->leases == 0) close(entry);
}

void FilePool::forget(const std::string& path) {
  for (const Access access : {Access::buffered, Access::direct}) {
    const auto found = by_path_.find({path, access});
    if (found != by_path_.end()) forget(found->second);
  }
}

void FilePool::forget_directory(std::string_view directory) {
  for (auto entry = open_.begin(); entry != open_.end();) {
    const auto here = entry++;
    const std::string_view path = here->path;
    if (!here->forgotten && path.size() > directory.size() && path[directory.size()] == '/' &&
        path.starts_with(directory))
      forget(here);
  }
}

void FilePool::drop_dead_waiters() {
  std::deque<Waiter> alive, dead;  // the dead waiters are destroyed last: their callbacks own operations
  for (Waiter& waiter : waiters_) (*waiter.alive ? alive : dead).push_back(std::move(waiter));
  waiters_ = std::move(alive);
  spills_->drop_dead();
}

void FilePool::let_go() {
  staging_.clear();
  indexes_.clear();
  for (auto entry = open_.begin(); entry != open_.end();) {
    const auto here = entry++;
    if (here->leases == 0 && !here->unsynced) close(here);
  }
}

void FilePool::close_unused() {
  brief_opens_left_ = kBriefOpens;
  for (auto entry = open_.begin(); entry != open_.end();) {
    const auto here = entry++;
    if (!std::exchange(here->used, false) && here->leases == 0 && !here->unsynced) close(here);
  }
}

AlignedBuffer FilePool::take_staging() {
  ++staging_taken_;
  if (staging_.empty()) {
    std::optional<AlignedBuffer> ready = staging_ahead_.take_ready();
    if (staging_taken_ < kIdleStaging) staging_ahead_.order();
    return ready ? std::move(*ready) : AlignedBuffer(kStagingBytes);
  }
  AlignedBuffer buffer = std::move(staging_.back());
  staging_.pop_back();
  return buffer;
}

std::shared_ptr<std::byte> FilePool::carve_staging(std::size_t bytes) {
  bytes = (bytes + kDiskBlock - 1) / kDiskBlock * kDiskBlock;
  if (bytes > kStagingBytes) {
    const auto own = std::make_shared<AlignedBuffer>(bytes);
    return {own, own->data()};
  }
  std::shared_ptr<AlignedBuffer> buffer = carving_.lock();
  if (!buffer || carved_bytes_ + bytes > kStagingBytes) {
    buffer.reset(new AlignedBuffer(take_staging()), [weak = weak_from_this()](AlignedBuffer* used) {
      const std::unique_ptr<AlignedBuffer> owned(used);
      if (const auto pool = weak.lock()) pool->return_staging(std::move(*owned));
    });
    carving_ = buffer;
    carved_bytes_ = 0;
  }
  return {buffer, buffer->data() + std::exchange(carved_bytes_, carved_bytes_ + bytes)};
}

void FilePool::return_staging(AlignedBuffer buffer) {
  --staging_taken_;
  if (staging_.size() < kIdleStaging) staging_.push_back(std::move(buffer));
}

}  // namespace sluice::storage
