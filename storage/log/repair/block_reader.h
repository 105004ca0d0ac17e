// Reads a file that may be damaged, past the page cache. It holds one window of the file at a time.
//
// Invariants: a missing file is empty. After a read error it reads the window's blocks one by one, and a block that
// fails again has zeros. So the caller's checksums find all kinds of damage. It may be destroyed during a read.
// Owner: its user, on one shard's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "storage/io/disk.h"

namespace sluice::storage {

class BlockReader {
 public:
  static constexpr std::size_t kWindowBytes = 256U << 10;

  /// `wake` is called when a read has ended. Errors: io_error, which says nothing about the content.
  static Result<BlockReader> open(Disk& disk, const std::string& path, std::function<void()> wake);

  std::uint64_t size() const { return size_; }
  /// Whether the window has these bytes, as far as the file has them. If not, call it again after `wake`.
  bool load(std::uint64_t position, std::size_t count);
  /// The window from a loaded position on.
  ByteSpan from(std::uint64_t position) const;
  std::uint64_t read_bytes() const { return read_bytes_; }

 private:
  struct Window;
  void read_more();

  std::shared_ptr<Window> window_;  ///< a read under way holds it
  std::shared_ptr<std::function<void()>> wake_;
  std::uint64_t size_ = 0, read_bytes_ = 0;
};

}  // namespace sluice::storage
