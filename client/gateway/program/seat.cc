#include "client/gateway/program/seat.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "client/gateway/logins/caller.h"

namespace sluice::gateway {

/// An abstract socket needs no directory, and has the same scope as a port. It never listens.
std::string take_seat(std::string_view name) {
  constexpr int kMostSeats = 1'024;
  const int holder = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (holder < 0) return {};
  for (int seat = 0; seat < kMostSeats; ++seat) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    fmt::format("sluice-gateway/{:016x}/{}", id_of(name), seat).copy(address.sun_path + 1, sizeof address.sun_path - 1);
    if (::bind(holder, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return std::to_string(seat);
  }
  ::close(holder);
  return {};
}

}  // namespace sluice::gateway
