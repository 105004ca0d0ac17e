// Passes on the bytes between two other nodes, whose own link is broken. They run an ordinary Link over it, so entries,
// reports and questions all get through. It holds one piece for each direction.
// Thread safety: the shard's thread. Owner: Links.
#pragma once

#include <array>
#include <memory>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

class Relay {
 public:
  Relay(std::unique_ptr<Stream> caller, const Clock& clock);
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  /// `give_up` ends the attempt to connect to the other node.
  void await(UniqueFunction<void()> give_up) { give_up_ = std::move(give_up); }
  /// Sends the caller's HELLO to the node that it has called, and then all that either side sends.
  void begin(Result<std::unique_ptr<Stream>> called, std::vector<SharedBytes> hello);
  /// Whether a side has ended, or has been silent for so long.
  bool is_over(Nanos silence) const;

 private:
  struct Side {
    std::vector<std::byte> piece;
    std::unique_ptr<Stream> stream;
    SteadyTime heard{0};
  };
  void read(Side& from, Side& to);
  void write(Side& from, Side& to, std::vector<SharedBytes> bytes);

  const Clock& clock_;
  std::array<Side, 2> sides_;
  UniqueFunction<void()> give_up_;
  bool failed_ = false;
};

}  // namespace sluice::broker
