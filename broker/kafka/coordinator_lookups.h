// Notices a client that keeps asking for a coordinator, although it always gets the same answer.
//
// librdkafka takes a coordinator's address only together with a new node id. After a recovery, the same id can belong to
// another machine, and the client would call the old one for ever. The answer 'not available' makes it forget both.
// Thread safety: the thread of its connection.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string_view>

#include "protocol/base/clock.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

class CoordinatorLookups {
 public:
  /// Counts a look-up that has found `node`. Returns true if the client should hear 'not available' instead.
  /// That happens only once for a series of look-ups, so a client that is merely slow still gets through.
  bool is_stuck(std::string_view group, NodeId node, SteadyTime now) {
    const std::size_t hash = std::hash<std::string_view>()(group);
    if (hash != group_hash_ || node != node_ || now - last_ > kLongestPause) {
      *this = {};
      group_hash_ = hash;
      node_ = node;
      first_ = now;
    }
    last_ = now;
    if (was_told_ || now - first_ < kStuckAfter) return false;
    return was_told_ = true;
  }

 private:
  /// A sound client asks a few times while it connects, and then once in ten minutes.
  static constexpr Nanos kStuckAfter = std::chrono::seconds(5), kLongestPause = std::chrono::minutes(1);

  std::size_t group_hash_ = 0;
  NodeId node_{-1};
  SteadyTime first_{0}, last_{0};
  bool was_told_ = false;
};

}  // namespace sluice::broker
