// Shares the library's requests in flight among their subjects. The library sends only some at once, and the others wait in
// one line. So a server that hangs would hold up the calls of all others.
//
// Invariants: a subject has at most half of the room that the others leave, but always one call. Its calls keep their order.
// Thread safety: the loop's thread. Owner: Requests.
#pragma once

#include <list>
#include <map>
#include <string>

#include "protocol/base/unique_function.h"

namespace sluice::gateway::nats {

class CallLanes {
 public:
  /// Calls `send` now, or when earlier calls of the subject have ended. end() must follow, but not inside `send`.
  void begin(const std::string& subject, std::size_t bytes, UniqueFunction<void()> send) {
    Lane& lane = lanes_[subject];
    lane.waiting.push_back({places_of(bytes), std::move(send)});
    advance(lane);
  }

  void end(const std::string& subject, std::size_t bytes) {
    const auto found = lanes_.find(subject);
    Lane& lane = found->second;
    lane.places -= places_of(bytes);
    places_ -= places_of(bytes);
    advance(lane);
    if (lane.places == 0) lanes_.erase(found);
  }

 private:
  /// A broker takes so many requests of a connection, and usually 16 MiB.
  static constexpr std::size_t kPlaces = 256, kBytesOfAPlace = 64U << 10;

  struct Call {
    std::size_t places = 0;
    UniqueFunction<void()> send;
  };
  struct Lane {
    std::size_t places = 0;  ///< of its calls in flight
    std::list<Call> waiting;
  };

  static std::size_t places_of(std::size_t bytes) { return 1 + bytes / kBytesOfAPlace; }

  void advance(Lane& lane) {
    for (; !lane.waiting.empty(); lane.waiting.pop_front()) {
      Call& next = lane.waiting.front();
      if (lane.places > 0 && lane.places + places_ + 2 * next.places > kPlaces) return;
      lane.places += next.places;
      places_ += next.places;
      next.send();
    }
  }

  std::map<std::string, Lane> lanes_;
  std::size_t places_ = 0;
};

}  // namespace sluice::gateway::nats
