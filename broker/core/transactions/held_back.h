// Whether a consumer group waits for the oldest open transaction of a partition. Pure.
#pragma once

#include <cstdint>

namespace sluice::broker {

/// `next` is the group's next offset. A group beyond the last stable offset reads uncommitted records.
///
/// Consumers commit the offset behind a record, so markers and aborted records may lie between a position and the stable
/// offset. Only a read could tell them from work. So a position that has `stalled` counts as waiting, too.
constexpr bool is_held_back(std::int64_t next, std::int64_t stable, std::int64_t committed_end, bool stalled) {
  return next <= stable && (next + 1 >= stable || next >= committed_end || stalled);
}

}  // namespace sluice::broker
