// Returns the space of large removed files in small steps. A file system frees a whole file at once, and a disk that is
// mounted with `discard` then serves no sync for up to a second a GiB.
//
// An engine holds the file open while it removes the name. A thread then cuts the file from its end, with pauses. It
// never cuts a file that has another name, or that somebody else has open. If space is short, files go at once.
// Owner: the process; it outlives the disks. Thread safety: any thread.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "storage/io/disk.h"

namespace sluice::storage {

struct ShrinkOptions {
  std::uint64_t step_bytes = 512U << 10;                    ///< whole pages
  std::uint64_t least_free_bytes = std::uint64_t{4} << 30;  ///< beyond four times the bytes that wait
  std::size_t most_files = 1024;                            ///< each takes a descriptor
  /// For tests. The thread calls it with the size that a step has left, and with 0 when it lets the file go.
  std::function<void(std::uint64_t)> witness = {};
};

class FileShrinker {
 public:
  explicit FileShrinker(ShrinkOptions options = {}) : options_(std::move(options)) {}
  ~FileShrinker();

  /// Call it before `path` is removed. Returns the callback for that removal, which calls `done`.
  IoDone hold(const std::string& path, IoDone done);

 private:
  struct Held;
  bool has_room(const Held& file) const;
  void take(std::shared_ptr<Held> file);
  void run();
  void shrink(Held& file);

  const ShrinkOptions options_;
  std::atomic<std::uint64_t> held_files_{0}, held_bytes_{0};
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::shared_ptr<Held>> removed_;
  bool over_ = false;
  std::thread thread_;  ///< it starts with the first file
};

}  // namespace sluice::storage
