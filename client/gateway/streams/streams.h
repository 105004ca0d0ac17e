// Makes the targets of routes with --stream, and has what they share: the feeds, and the turns to catch up.
// Thread safety: the loop's thread. It outlives its targets. Owner: Routes.
#pragma once

#include <memory>

#include "client/gateway/streams/catch_up.h"
#include "client/gateway/visits/live_route.h"

namespace sluice::gateway {

class Streams {
 public:
  explicit Streams(const Context& context) : context_(context), queue_(context) {}
  std::unique_ptr<Target> make(const Route& route);
  /// Divides the memory of all rings among the feeds. Call this after routes have changed.
  void divide_memory();

 private:
  const Context& context_;
  std::size_t ring_bytes_ = 0;
  CatchUpQueue queue_;
  SharedByName<Feed> feeds_;
};

}  // namespace sluice::gateway
