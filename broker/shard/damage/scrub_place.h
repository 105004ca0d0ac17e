// The scrubber's place, and its file DATA/shard-K/scrub. Little endian:
//
//   0 crc u32 of the rest   4 began i64 ms   12 ended u8   13 group u32   17 topic id 16   33 partition i32   37 offset i64
//
// The file is never synced. Without a valid one, a new round begins. Pure. Owner: Scrubber.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

struct ScrubPlace {
  static constexpr std::size_t kFileBytes = 45;

  std::int64_t began_ms = 0;  ///< the wall time of the round's start
  bool has_ended = true;
  RaftGroupId group{0};
  PartitionId partition = {};
  Offset offset{0};  ///< everything before these three is checked

  std::vector<std::byte> encode() const;
  static std::optional<ScrubPlace> decode(ByteSpan file);
};

}  // namespace sluice::broker
