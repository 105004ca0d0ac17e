// A connection of the simulated network: two ends, and a bounded pipe in each direction.
//
// Invariants: the bytes of a direction arrive in order and exactly once, or the connection
// breaks. A pipe holds at most one window of bytes that are in flight or unread, so the
// writer has to wait for a slow reader. Callbacks run as events of the process that owns the
// end, so they stop with a crash. Bytes in flight belong to the network and still arrive.
// Thread safety: one thread. Owner: tests/sim.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "protocol/transport/net/stream.h"
#include "tests/sim/clock/sim_clock.h"

namespace sluice::sim {

struct SimNetOptions {
  Nanos min_delay = std::chrono::microseconds(20);
  Nanos max_delay = std::chrono::microseconds(500);
  std::size_t window_bytes = 256 << 10;
  std::size_t receive_bytes = 256 << 10;            ///< the part of the window that is acknowledged while nobody reads
  std::size_t max_chunk_bytes = 16 << 10;           ///< the most bytes that arrive at once
  std::uint64_t short_read_one_in = 4;              ///< one read in this many gets less than is available; 0 = none
  Nanos connect_timeout = std::chrono::seconds(1);  ///< for a blocked route
};

class SimNetwork;

class SimConnection : public std::enable_shared_from_this<SimConnection> {
 public:
  struct End {
    OwnerId owner = 0;
    std::string peer;  ///< the other end's name in the stream
    bool closed = false;
    bool broken = false;
    // Reading.
    MutableByteSpan into;
    UniqueFunction<void(Result<std::size_t>)> read_done;
    bool delivery_due = false;
    // Writing.
    std::deque<SharedBytes> unsent;
    UniqueFunction<void(Result<void>)> write_done;
    bool write_done_due = false;
    // Incoming data.
    std::deque<std::vector<std::byte>> on_the_way;  ///< an empty chunk is the end of the stream
    std::size_t held_back = 0;                      ///< chunks in on_the_way that a blocked route holds back
    std::deque<std::byte> arrived;
    std::size_t bytes_on_the_way = 0;
    bool ended = false;
    SteadyTime last_arrival{0};
  };

  explicit SimConnection(SimNetwork& network) : network_(network) {}

  void read(int side, MutableByteSpan into, UniqueFunction<void(Result<std::size_t>)> done);
  void write(int side, std::vector<SharedBytes> pieces, UniqueFunction<void(Result<void>)> done);
  void close(int side);
  /// Breaks the connection. Bytes in flight are lost, and each end learns of it after its own delay.
  void cut();
  /// Call this when the route between the ends is open again.
  void unblock();
  const SimNetwork& network() const { return network_; }

  End ends[2];

 private:
  void pump(int side);
  void send_chunk(int side, std::vector<std::byte> chunk);
  void schedule_arrival(int side);
  void arrive(int side);
  void schedule_delivery(int side);
  void deliver(int side);
  void schedule_write_done(int side, Result<void> outcome);
  void break_end(int side);

  SimNetwork& network_;
  bool cut_ = false;
};

}  // namespace sluice::sim
