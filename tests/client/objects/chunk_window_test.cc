#include "client/core/objects/chunk_window.h"

#include <gtest/gtest.h>

namespace sluice::objects {
namespace {

/// Returns the window after many chunks. Each chunk waits for those before it, also for those of other uploads.
std::uint32_t settled_window(int round_trip_ms, int transfer_ms, int uploads = 1) {
  ChunkWindow window;
  window.note_row(std::chrono::milliseconds(round_trip_ms));
  for (int i = 0; i < 500; ++i) {
    const int queue_ms = static_cast<int>(window.chunks(8)) * uploads * transfer_ms;
    const int taken_ms = std::max(round_trip_ms + transfer_ms, queue_ms);
    window.note_chunk(std::chrono::milliseconds(taken_ms));
    window.note_row(std::chrono::milliseconds(taken_ms - transfer_ms));
  }
  return window.chunks(8);
}

TEST(ChunkWindow, ANearClusterGetsOneChunkAtATime) {
  EXPECT_EQ(ChunkWindow().chunks(8), 1U);
  EXPECT_EQ(settled_window(1, 4), 1U);
}

TEST(ChunkWindow, AFarClusterGetsEnoughToFillTheLink) {
  EXPECT_EQ(settled_window(12, 4), 4U);
  EXPECT_EQ(settled_window(100, 4), 8U);
  EXPECT_EQ(settled_window(100, 0), 8U);
}

TEST(ChunkWindow, TheQueueOfOtherUploadsDoesNotCountAsDistance) { EXPECT_EQ(settled_window(1, 4, 5), 1U); }

}  // namespace
}  // namespace sluice::objects
