#include "storage/io/file_shrinker.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <utility>

#include "protocol/base/start_thread.h"

namespace sluice::storage {
namespace {

/// Some file systems discard only with their next commit, so a quick step needs a pause, too.
constexpr std::chrono::nanoseconds kLeastPause = std::chrono::microseconds(1500),
                                   kLongestPause = std::chrono::milliseconds(50);
constexpr int kPausesAStep = 3;

/// Linux grants a write lease only to the one descriptor of a file.
bool is_last_reference(int fd) {
  struct stat status{};
  if (::fstat(fd, &status) != 0 || status.st_nlink != 0) return false;
  // An open() during the lease sends a signal, and processes ignore this one.
  return ::fcntl(fd, F_SETSIG, SIGURG) == 0 && ::fcntl(fd, F_SETLEASE, F_WRLCK) == 0 &&
         ::fcntl(fd, F_SETLEASE, F_UNLCK) == 0;
}

bool is_cached(int fd, off_t position) {
  void* const page = ::mmap(nullptr, 1, PROT_READ, MAP_SHARED, fd, position);
  if (page == MAP_FAILED) return true;
  unsigned char flags = 0;
  const bool is_known = ::mincore(page, 1, &flags) == 0;
  ::munmap(page, 1);
  return !is_known || (flags & 1) != 0;
}

}  // namespace

struct FileShrinker::Held {
  Held(FileShrinker& shrinker, int descriptor, std::uint64_t size) : owner(shrinker), fd(descriptor), bytes(size) {
    ++owner.held_files_;
    owner.held_bytes_ += bytes;
  }
  Held(const Held&) = delete;
  Held& operator=(const Held&) = delete;
  ~Held() {
    ::close(fd);
    --owner.held_files_;
    owner.held_bytes_ -= bytes;
  }

  FileShrinker& owner;
  const int fd;
  const std::uint64_t bytes;
};

FileShrinker::~FileShrinker() {
  {
    const std::lock_guard lock(mutex_);
    over_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

IoDone FileShrinker::hold(const std::string& path, IoDone done) {
  struct stat status{};
  if (::lstat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return done;
  const auto bytes = static_cast<std::uint64_t>(status.st_size);
  if (bytes <= 4 * options_.step_bytes) return done;
  const int fd = ::open(path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
  if (fd < 0) return done;
  auto file = std::make_shared<Held>(*this, fd, bytes);
  if (held_files_ > options_.most_files || !has_room(*file)) return done;
  return [this, file = std::move(file), done = std::move(done)](Result<void> removed) mutable {
    take(std::move(file));
    done(std::move(removed));
  };
}

bool FileShrinker::has_room(const Held& file) const {
  struct statvfs space{};
  return ::fstatvfs(file.fd, &space) == 0 &&
         std::uint64_t{space.f_frsize} * space.f_bavail >= options_.least_free_bytes + 4 * held_bytes_;
}

void FileShrinker::take(std::shared_ptr<Held> file) {
  const std::lock_guard lock(mutex_);
  if (!thread_.joinable()) {
    auto started = start_thread([this] { run(); });
    if (!started) return;  // the file goes at once
    thread_ = std::move(*started);
  }
  removed_.push_back(std::move(file));
  changed_.notify_one();
}

void FileShrinker::run() {
  while (true) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return over_ || !removed_.empty(); });
    if (over_) return;
    std::shared_ptr<Held> file = std::move(removed_.front());
    removed_.pop_front();
    lock.unlock();
    if (is_last_reference(file->fd)) shrink(*file);
    file.reset();
    if (options_.witness) options_.witness(0);
  }
}

void FileShrinker::shrink(Held& file) {
  static_cast<void>(::posix_fadvise(file.fd, 0, 0, POSIX_FADV_DONTNEED));
  for (std::uint64_t steps = (file.bytes - 1) / options_.step_bytes; steps > 0 && has_room(file); --steps) {
    const auto size = static_cast<off_t>(steps * options_.step_bytes);
    // A backup may still be sending a page that has stayed, and a cut would zero the rest of its folio.
    if (is_cached(file.fd, size)) continue;
    const auto began = std::chrono::steady_clock::now();
    if (::ftruncate(file.fd, size) != 0) return;
    const auto pause =
        std::clamp(kPausesAStep * (std::chrono::steady_clock::now() - began), kLeastPause, kLongestPause);
    if (options_.witness) options_.witness(steps * options_.step_bytes);
    std::unique_lock lock(mutex_);
    if (changed_.wait_for(lock, pause, [this] { return over_; })) return;
  }
}

}  // namespace sluice::storage
