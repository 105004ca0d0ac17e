// The Datagram seam: a socket that answers each message with at most one other. The real one is UDP.
// Thread safety: the loop's thread. Sockets never outlive their loop. Owner: protocol/transport/net.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {

class DatagramSocket {
 public:
  /// Sends the answer to a message, at once or later; empty: it has none.
  using Reply = UniqueFunction<void(std::vector<std::byte>)>;
  /// The message is valid only inside the call.
  using Answer = UniqueFunction<void(ByteSpan, Reply)>;
  virtual ~DatagramSocket() = default;
  /// Messages wait in the system's buffer until this call. An answer that the system does not take at once is lost.
  virtual void start(Answer answer) = 0;
};

/// Listens on a numeric address. Errors: in_use, io_error.
Result<std::unique_ptr<DatagramSocket>> listen_udp(EventLoop& loop, const std::string& address, int port);

}  // namespace sluice::broker
