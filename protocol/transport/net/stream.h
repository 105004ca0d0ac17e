// The Stream and Listener seams: the bytes of a connection, and the source of connections. Real ones use TCP
// (tcp.h), and simulated ones are in tests/sim. All calls and callbacks are on the owning shard's thread.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// A connection. At most one read and one write are under way at a time. Callbacks are never called inside the call
/// that started them. After close(), or destruction, no callback is called any more.
class Stream {
 public:
  virtual ~Stream() = default;
  /// Calls `done` with the number of bytes that were put into `into` (>= 1), or with 0 if the peer has closed its side.
  virtual void read_some(MutableByteSpan into, UniqueFunction<void(Result<std::size_t>)> done) = 0;
  /// Whether received bytes wait to be read. Costs a system call.
  virtual bool has_unread() const = 0;
  /// Writes all pieces in order, and keeps each alive until `done`.
  virtual void write(std::vector<SharedBytes> pieces, UniqueFunction<void(Result<void>)> done) = 0;
  /// The bytes of the current write that the system has not taken.
  virtual std::size_t unsent_bytes() const = 0;
  /// The written bytes that the peer's system has not acknowledged, including unsent ones. Costs a system call.
  virtual std::size_t untaken_bytes() const = 0;
  /// Copies unsent bytes out of shared buffers. Otherwise a peer
  /// that takes nothing would keep these buffers from being used.
  virtual void own_unsent() = 0;
  virtual void close() = 0;
  /// `host:port` of the peer, for logs.
  virtual const std::string& peer() const = 0;
  /// Whether the bytes travel inside TLS.
  virtual bool encrypted() const { return false; }
  /// The certificates that a client has shown (DER), its own first. It has proved its key. No CA has been checked.
  virtual std::span<const std::string> peer_certificates() const { return {}; }
  /// Whether the peer is on this machine: it uses loopback or a Unix socket, or both ends have the same address.
  virtual bool local() const {
    const std::string& name = peer();
    return name.starts_with("127.") || name.starts_with("[::1]:") || name.starts_with("[::ffff:127.");
  }
  /// Whether the peer came through the admin socket, as root or as the owner of the data directory.
  virtual bool owner() const { return false; }
  /// When the stream itself last answered the peer, as TLS does in its handshake; 0 if it never did.
  virtual SteadyTime answered_at() const { return SteadyTime(0); }
};

/// Connects to a numeric address, as connect_tcp() does.
using Dial = UniqueFunction<UniqueFunction<void()>(const std::string& address, int port,
                                                   UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done)>;

class Listener {
 public:
  virtual ~Listener() = default;
  /// Calls `accepted` for each new connection until the listener is destroyed.
  virtual void start(UniqueFunction<void(std::unique_ptr<Stream>)> accepted) = 0;
  /// Stops and resumes accepting, for example at the connection limit.
  virtual void pause(bool paused) = 0;
  virtual const std::string& host() const = 0;
  virtual int port() const = 0;
};

}  // namespace sluice::broker
