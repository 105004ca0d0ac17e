// Sockets on this machine: its addresses, their ports, and a blocking connection with a deadline.
// Thread safety: the functions work on any thread. One thread owns a LocalSocket.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "client/agent/process/descriptor.h"

namespace sluice::agent {

using Steady = std::chrono::steady_clock;

/// The numeric addresses of the interfaces, without loopback and link-local ones.
std::vector<std::string> outer_addresses();
/// The errno of a server that binds there, or 0. The host is numeric.
int bind_error(const std::string& host, int port);
inline bool is_own_address(const std::string& host) { return bind_error(host, 0) == 0; }

/// A wait ends at this time, or when the descriptor becomes readable.
struct Patience {
  Steady::time_point until;
  int cancel_fd = -1;
};

class LocalSocket {
 public:
  /// `host` is numeric, or the absolute path of a Unix socket.
  LocalSocket(const std::string& host, int port, Patience patience);

  /// The errno of the first failure, or 0. Further calls do nothing after it.
  int error() const { return error_; }
  void send(std::string_view bytes);
  /// Returns an empty text at the end, after a failure, and after 4 MiB.
  std::string receive();
  /// Gives the server a moment to close first. Servers log an error for a connection that is reset.
  void hang_up();

 private:
  bool await(short event);

  Descriptor socket_;
  Patience patience_;
  int error_ = 0;
  std::size_t received_bytes_ = 0;
};

}  // namespace sluice::agent
