// TCP behind the Stream and Listener seams.
//
// A write is tried at once, with one gathering sendmsg of up to 64 pieces. Only the part that did not
// fit waits for the socket. Asio's own async_write would send 16 buffers per call. Asio also tries a
// read at once, and waits if there is nothing. Invariants: callbacks run on the loop, never inside the
// call that started them, and never after close() or destruction. Sockets never outlive their loop.
// Thread safety: the loop's thread. Owner: protocol/transport/net.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

struct TcpListenOptions {
  std::string host;                         ///< a name or an address; empty = every IPv4 interface
  int port = 0;                             ///< 0 = any free port; see Listener::port()
  std::vector<std::string> addresses = {};  ///< of `host`; empty = as resolve_to_listen() finds them, which blocks
  bool reuse_port = true;  ///< one listener per shard; they share the port, and the kernel spreads connections
  int backlog = 1024;
  /// The wait before the next try if the process has no descriptor (or memory) for another connection.
  Millis retry_accept_after{100};
};

/// Listens on all addresses of the host, with one port.
/// Errors: config, not_ready (the host does not resolve, or not yet), in_use (another process listens there), io_error.
Result<std::unique_ptr<Listener>> listen_tcp(EventLoop& loop, const TcpListenOptions& options);

/// Connects to a numeric address. `done` is called once, on the loop, unless the loop is destroyed
/// first. The returned function, if any, gives the attempt up; `done` is then not called.
/// Errors: config (not an address), busy (the process has no descriptor left), io_error.
UniqueFunction<void()> connect_tcp(EventLoop& loop, std::string_view address, int port,
                                   UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done);
/// A connected socket that belongs to no loop, so it can move to another thread.
class LooseSocket {
 public:
  explicit LooseSocket(int fd) : fd_(fd) {}
  LooseSocket(LooseSocket&& other) noexcept : fd_(other.release()) {}
  LooseSocket& operator=(LooseSocket&&) = delete;
  ~LooseSocket();
  int release() { return std::exchange(fd_, -1); }

 private:
  int fd_;
};

// These take only streams that this header has made.

/// Takes the socket from a stream on which no read or write is under way.
LooseSocket detach_tcp(Stream& stream);
/// Returns nullptr if the socket can't be used.
std::unique_ptr<Stream> attach_tcp(EventLoop& loop, LooseSocket socket);
/// Keeps few unsent bytes in the system, so that urgent ones do not wait. Ends the connection if bytes are not
/// acknowledged for two seconds. TCP's back-off would keep a repaired link silent for much longer.
void keep_tcp_prompt(Stream& stream);

inline Dial dial_on(EventLoop& loop) {
  return [&loop](const std::string& address, int port, UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done) {
    return connect_tcp(loop, address, port, std::move(done));
  };
}

}  // namespace sluice::broker
