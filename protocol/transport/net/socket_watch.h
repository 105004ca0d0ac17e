// Tells a library with sockets of its own when these are ready. The watch never reads, writes or closes them.
// Thread safety: the loop's thread. It never outlives its loop. Owner: protocol/transport/net.
#pragma once

#include "protocol/base/unique_function.h"

namespace sluice::broker {

class EventLoop;

class SocketWatch {
 public:
  /// `ready` is called again and again while a socket is ready. It must not destroy the watch. An error counts as both.
  SocketWatch(EventLoop& loop, UniqueFunction<void(int fd, bool readable, bool writable)> ready);
  ~SocketWatch();
  SocketWatch(const SocketWatch&) = delete;
  SocketWatch& operator=(const SocketWatch&) = delete;

  /// False: the process had no descriptor left.
  bool works() const { return epoll_ >= 0; }
  /// With neither wish, the socket is forgotten.
  void set(int fd, bool reads, bool writes) const;

 private:
  void report();

  EventLoop& loop_;
  UniqueFunction<void(int, bool, bool)> ready_;
  const int epoll_;
};

}  // namespace sluice::broker
