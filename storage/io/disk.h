// The Disk seam: everything that the broker asks of a disk. It has three engines: UringDisk, ThreadDisk
// and the simulated disk of the tests. One conformance suite (tests/storage/io) runs on all of them.
//
// There are two kinds of calls:
//  - data and durability (read, write, sync, sync_dir, remove) are asynchronous: `done` is called
//    exactly once, on the owner's loop, from `poll()`, never inside the call that started it;
//  - names (open, list, make_dirs, rename, exists, size) are immediate: they use cached metadata, and are
//    called at start-up, when a segment rolls and in a checkpoint. They make nothing durable; `sync_dir` does.
//
// Rules that every engine keeps:
//  - a write completes only when all of its bytes are written, so engines continue after a short write themselves;
//  - a short *dsync* write is the exception: it fails, since it is never durable as
//    a whole. The engine tries the rest once, only to learn which error to report;
//  - completions may come in any order; a completion of `sync` covers the writes that completed before it was started;
//  - the buffer of a read or write belongs to the engine until `done` is called;
//  - direct files CHECK that offset, size and memory are aligned to kDiskBlock;
//  - closing a File while operations on it are in flight is a bug of the caller (CHECK);
//  - destroying a Disk ends its operations in flight without calling `done`.
//    Files may be destroyed after their Disk, but not used after it.
// Thread safety: a Disk and its Files belong to one shard's thread.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"

namespace sluice::storage {

class FileShrinker;
class MemoryWarmer;

using IoDone = UniqueFunction<void(Result<void>)>;
/// The number of bytes read. It is less than requested only at the end of the file.
using ReadDone = UniqueFunction<void(Result<std::size_t>)>;

inline constexpr std::size_t kDiskBlock = 4096;  ///< direct files need offset, size and memory aligned to this

/// Zeroed memory, aligned to kDiskBlock. From 2 MiB up it is aligned to 2 MiB and huge pages are advised. Cut pools of
/// flush buffers out of such large buffers: a direct write of 1 MiB took 75 us of CPU from huge pages and 160 us from
/// small ones. (io_uring's registered buffers gained 40 % on small pages and 5 % on huge ones, so this code uses none.)
class AlignedBuffer {
 public:
  AlignedBuffer() = default;
  explicit AlignedBuffer(std::size_t size);
  AlignedBuffer(AlignedBuffer&& other) noexcept;
  AlignedBuffer& operator=(AlignedBuffer&& other) noexcept;
  ~AlignedBuffer();
  std::byte* data() const { return data_; }
  std::size_t size() const { return size_; }
  MutableByteSpan span() const { return {data_, size_}; }

 private:
  void unmap();
  std::byte* data_ = nullptr;
  std::size_t size_ = 0;
};

enum class WriteSync : std::uint8_t {
  none,   ///< in the page cache or the device's cache
  dsync,  ///< `done` says that the bytes are on stable storage (RWF_DSYNC)
};

class File {
 public:
  virtual ~File() = default;
  /// Reads into `into` at `offset` (bytes).
  virtual void read(std::uint64_t offset, MutableByteSpan into, ReadDone done) = 0;
  virtual void write(std::uint64_t offset, ByteSpan from, WriteSync sync, IoDone done) = 0;
  /// fdatasync: everything written before is on stable storage, and so is the file size that is needed to read it.
  virtual void sync(IoDone done) = 0;
  /// Cuts or extends the file at once. The new size is durable with the next sync.
  virtual Result<void> truncate(std::uint64_t size) = 0;
  /// Extends the file to `size` bytes unless it is already that long, and allocates disk
  /// space for them where the file system can. The bytes are zeros until they are written.
  /// Writes to them leave the file's length alone; direct writes that change the length wait
  /// for each other. Immediate, and not durable before the next sync. Errors: no_space.
  virtual Result<void> allocate(std::uint64_t size) = 0;
  virtual Result<std::uint64_t> size() = 0;
  /// Whether O_DIRECT is in force: it was requested and the file system accepted it.
  virtual bool direct() const = 0;
  virtual const std::string& path() const = 0;
};

struct OpenOptions {
  bool create = false;     ///< creates the file if it is missing; without it the error is not_found
  bool exclusive = false;  ///< with create: the file must not exist
  bool writable = false;
  bool direct = false;  ///< O_DIRECT; if it is refused: buffered, with one warning for each process
};

struct DirEntry {
  std::string name;
  bool is_directory = false;
  std::uint64_t size_bytes = 0;
};

struct DiskSpace {
  std::uint64_t free_bytes = 0;  ///< free for an ordinary user
  std::uint64_t total_bytes = 0;
  /// Inodes: the number of files and directories that can still be
  /// made. It is the largest number if the file system has no limit.
  std::uint64_t free_files = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t reserved_bytes = 0;  ///< unused, but not free for an ordinary user
};

class Disk {
 public:
  virtual ~Disk() = default;

  // Names, immediate. Errors: not_found, no_space, io_error; messages carry the path and the system's reason.
  virtual Result<std::unique_ptr<File>> open(const std::string& path, OpenOptions options) = 0;
  virtual Result<std::vector<DirEntry>> list(const std::string& path) = 0;          ///< sorted by name
  virtual Result<void> make_dirs(const std::string& path) = 0;                      ///< with parents; may exist
  virtual Result<void> rename(const std::string& from, const std::string& to) = 0;  ///< replaces `to`
  virtual Result<bool> exists(const std::string& path) = 0;
  virtual Result<DiskSpace> space(const std::string& path) = 0;

  // Asynchronous.
  virtual void sync_dir(const std::string& path, IoDone done) = 0;
  /// Removes a file or an empty directory; not_found is success. With a FileShrinker, the space may return later.
  virtual void remove(const std::string& path, IoDone done) = 0;

  /// Submits the operations that were queued since the last call, and
  /// calls `done` for those that have completed. Returns how many have.
  virtual std::size_t poll() = 0;
  /// Becomes readable when a completion waits; the loop then
  /// calls poll(). It is -1 for an engine that needs no watching.
  virtual int wake_fd() const = 0;
  /// Submits, blocks until at least one operation completes, and polls.
  /// For start-up and shut-down. CHECKs that an operation is in flight.
  virtual void wait() = 0;
  /// The number of operations that were started and have not completed.
  virtual std::size_t in_flight() const = 0;
  /// "io_uring", "threads" or "simulated".
  virtual std::string_view name() const = 0;
  /// The thread that prepares the memory of buffer pools ahead of its use (memory_warmer.h), or nullptr.
  virtual MemoryWarmer* warmer() const { return nullptr; }
};

/// Turns the error of a failed sync into io_error, after which the process has to exit. That includes a
/// lack of space: the kernel may have dropped the pages, and the next sync would then succeed without them.
Error failed_sync(Error error);

// Blocking forms for start-up and shut-down, when no other operation on this Disk is in flight.
Result<std::vector<std::byte>> read_file(Disk& disk, const std::string& path, std::size_t max_bytes);
/// Reads up to `into.size()` bytes at `offset`.
Result<std::size_t> read_blocking(Disk& disk, File& file, std::uint64_t offset, MutableByteSpan into);
Result<void> write_blocking(Disk& disk, File& file, std::uint64_t offset, ByteSpan from, WriteSync sync);
Result<void> sync_blocking(Disk& disk, File& file);
Result<void> sync_dir_blocking(Disk& disk, const std::string& path);
/// Replaces the content of `path` durably: temporary file, sync, rename, sync of the directory.
Result<void> replace_file(Disk& disk, const std::string& path, ByteSpan content);

struct DiskOptions {
  unsigned queue_depth = 256;
  unsigned threads = 4;              ///< the most that ThreadDisk uses; it starts them when there is work for them
  MemoryWarmer* warmer = nullptr;    ///< outlives the disk
  FileShrinker* shrinker = nullptr;  ///< the same
};
/// A disk may be made on another thread than the one that will use it, and so may its files before its first
/// poll() or wait(). Errors: unsupported, with the cause (for example "io_uring_setup: Operation not permitted").
Result<std::unique_ptr<Disk>> make_uring_disk(const DiskOptions& options);
std::unique_ptr<Disk> make_thread_disk(const DiskOptions& options);

}  // namespace sluice::storage
