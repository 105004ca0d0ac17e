// The cursors of searches, in base64 for URLs. They hold all state between two steps, so any node can continue. Pure.
//
//   back   topic id 16, from i64, to i64, KiB u32, partition i32, offset i64      little endian
//   live   topic id 16, the end of each partition as a varint
#pragma once

#include <string>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

struct BackCursor {
  static constexpr std::int64_t kEndOfLog = INT64_MAX;
  TopicId topic;
  std::int64_t from_ms = 0, to_ms = kEndOfLog;  ///< the window
  std::uint32_t kib = 0;                        ///< that were read in it
  std::int32_t partition = 0;
  std::int64_t offset = -1;  ///< -1: nothing of the window was read

  friend bool operator==(const BackCursor&, const BackCursor&) = default;
};

struct LiveCursor {
  static constexpr std::size_t kMostPartitions = 1'000;
  TopicId topic;
  std::vector<std::int64_t> ends = {};

  friend bool operator==(const LiveCursor&, const LiveCursor&) = default;
};

std::string cursor_text(const BackCursor& cursor);
std::string cursor_text(const LiveCursor& cursor);
/// Errors: invalid_argument.
Result<BackCursor> parse_back_cursor(std::string_view text);
Result<LiveCursor> parse_live_cursor(std::string_view text);

}  // namespace sluice::broker
