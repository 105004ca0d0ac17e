// A whole broker in this process, with a real socket and a directory of its own, for tests of the client as its users
// have it. Owner: each test.
#pragma once

#include <gtest/gtest.h>
#include <sluice/client.h>

#include <memory>
#include <string>

namespace sluice::client {

class LiveBroker {
 public:
  /// The largest frame that it takes, its memory, the producers that it remembers, and the free space below which its
  /// disk counts as full; 0 is the default.
  struct Bounds {
    std::uint64_t max_frame_bytes = 0, memory_bytes = 0, max_producers = 0, min_free_bytes = 0;
    bool guarded = false;
  };
  explicit LiveBroker(Bounds bounds);
  explicit LiveBroker(std::uint64_t max_frame_bytes = 0) : LiveBroker(Bounds{.max_frame_bytes = max_frame_bytes}) {}
  ~LiveBroker();
  /// Stops the broker; it may be started again with its data, at the same address.
  void stop();
  void start();
  const std::string& address() const;
  const std::string& directory() const;
  /// Connected to it, or to a proxy before it; fails the test where that does not work.
  Client client(ClientOptions options = {}, const std::string& through = {}) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace sluice::client
