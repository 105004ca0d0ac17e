// Paces the uploads to a cluster. Chunks share journals and links with other records, which wait behind each queued chunk.
// So an upload keeps only as many chunks in flight as the distance to the cluster needs.
//
// The write of a row takes a round trip, and a chunk also takes its transfer. The window is the number of transfers that
// fit into a chunk's time. The round trip is the shortest one so far, so a queue only shrinks the window.
// Pure. Owner: Bucket::Impl.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace sluice::objects {

class ChunkWindow {
 public:
  using Time = std::chrono::nanoseconds;

  void note_row(Time taken) { row_ = row_ == Time::zero() ? taken : std::min(taken, row_); }
  /// The time falls at once, and rises slowly.
  void note_chunk(Time taken) { chunk_ = chunk_ == Time::zero() ? taken : std::min(taken, chunk_ + chunk_ / 16); }

  /// Returns 1 to `most`.
  std::uint32_t chunks(std::uint32_t most) const {
    if (chunk_ == Time::zero()) return 1;
    if (chunk_ <= row_) return most;
    return static_cast<std::uint32_t>(std::min<std::int64_t>(chunk_ / (chunk_ - row_), most));
  }

 private:
  Time row_{0}, chunk_{0};  ///< 0 = unknown
};

}  // namespace sluice::objects
