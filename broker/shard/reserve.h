// The disk space that a shard sets aside for a full disk, as the files `reserve-0` to `reserve-15`. Any program can take the
// space that is released, so the shard releases only the pieces that a write needs, just before that write. The pieces are
// separate files, because btrfs frees no part of an extent, and because the disk may lack inodes.
//
// Invariant: no piece is made while one is being removed. Owner: SpaceGuard. Thread safety: the shard's thread.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>

#include "storage/io/disk.h"

namespace sluice::broker {

class Reserve {
 public:
  Reserve(storage::Disk& disk, std::string directory, std::uint64_t bytes);

  /// Finds the pieces of an earlier process, and removes the files of another size. Errors: those of the disk.
  Result<void> find();
  /// Makes the missing pieces. Errors: no_space, io_error.
  Result<void> fill();
  /// Releases whole pieces until they have `bytes`.
  void release(std::uint64_t bytes);

  std::uint64_t held_bytes() const { return held_bytes_; }
  std::uint64_t missing_bytes() const { return pieces_ * piece_bytes_ - held_bytes_; }
  std::uint64_t piece_bytes() const { return piece_bytes_; }

 private:
  static constexpr std::size_t kMostPieces = 16;
  void remove(const std::string& name);

  storage::Disk& disk_;
  const std::string directory_;
  const std::uint64_t piece_bytes_, pieces_;
  std::array<bool, kMostPieces> held_{};
  std::uint64_t held_bytes_ = 0;
  const std::shared_ptr<std::size_t> removals_ = std::make_shared<std::size_t>(0);  ///< under way
};

}  // namespace sluice::broker
