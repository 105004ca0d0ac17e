#include "client/agent/mesh/local_socket.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <poll.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

namespace sluice::agent {
namespace {

constexpr std::size_t kMostReceivedBytes = 4U << 20, kPieceBytes = 16U << 10;
constexpr std::chrono::milliseconds kHangUpPatience{100};

/// A host that is neither numeric nor a path has no family, so socket() fails.
class SocketAddress {
 public:
  SocketAddress(const std::string& host, int port) {
    addrinfo hints{}, *found = nullptr;
    hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    if (host.starts_with('/')) {
      sockaddr_un local{AF_UNIX, {}};
      host.copy(local.sun_path, sizeof local.sun_path - 1);
      std::memcpy(&storage_, &local, size_ = sizeof local);
    } else if (getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found) == 0) {
      std::memcpy(&storage_, found->ai_addr, size_ = found->ai_addrlen);
      freeaddrinfo(found);
    }
  }
  int make_socket() const { return socket(storage_.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0); }
  const sockaddr* data() const { return reinterpret_cast<const sockaddr*>(&storage_); }
  socklen_t size() const { return size_; }

 private:
  sockaddr_storage storage_{};
  socklen_t size_ = 0;
};

void allow_reuse(int fd) {
  const int yes = 1;
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
}

/// The kernel can give a client the very port that it calls, if nobody listens there.
bool is_connected_to_itself(int fd) {
  std::array<char, sizeof(sockaddr_storage)> own{}, peer{};
  socklen_t own_size = own.size(), peer_size = peer.size();
  return getsockname(fd, reinterpret_cast<sockaddr*>(own.data()), &own_size) == 0 &&
         getpeername(fd, reinterpret_cast<sockaddr*>(peer.data()), &peer_size) == 0 && own == peer;
}

}  // namespace

std::vector<std::string> outer_addresses() {
  std::vector<std::string> addresses;
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return addresses;
  for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
    if (one->ifa_addr == nullptr || (one->ifa_flags & (IFF_UP | IFF_LOOPBACK)) != IFF_UP) continue;
    std::array<char, NI_MAXHOST> text{};
    const socklen_t size = one->ifa_addr->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    if (getnameinfo(one->ifa_addr, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) == 0 &&
        std::strchr(text.data(), '%') == nullptr)
      addresses.emplace_back(text.data());
  }
  freeifaddrs(all);
  return addresses;
}

int bind_error(const std::string& host, int port) {
  if (host.starts_with('/')) return EINVAL;
  const SocketAddress address(host, port);
  const Descriptor server(address.make_socket());
  if (server.fd() < 0) return errno;
  allow_reuse(server.fd());
  return bind(server.fd(), address.data(), address.size()) == 0 ? 0 : errno;
}

LocalSocket::LocalSocket(const std::string& host, int port, Patience patience) : patience_(patience) {
  const SocketAddress address(host, port);
  const int fd = address.make_socket();
  if (fd < 0) {
    error_ = errno;
    return;
  }
  socket_.reset(fd);
  allow_reuse(fd);  // our own port must not keep a server from binding
  if (connect(fd, address.data(), address.size()) != 0 && errno != EINPROGRESS) error_ = errno;
  socklen_t size = sizeof error_;
  if (await(POLLOUT)) getsockopt(fd, SOL_SOCKET, SO_ERROR, &error_, &size);
  if (error_ == 0 && is_connected_to_itself(fd)) error_ = ECONNREFUSED;
}

bool LocalSocket::await(short event) {
  while (error_ == 0) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(patience_.until - Steady::now()).count();
    std::array<pollfd, 2> both{{{socket_.fd(), event, 0}, {patience_.cancel_fd, POLLIN, 0}}};
    const int ready = left > 0 ? poll(both.data(), both.size(), static_cast<int>(left)) : 0;
    if (ready == 0 || both[1].revents != 0)
      error_ = ETIMEDOUT;
    else if (ready > 0)
      return true;
  }
  return false;
}

void LocalSocket::send(std::string_view bytes) {
  while (!bytes.empty() && await(POLLOUT)) {
    const ssize_t size = ::send(socket_.fd(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (size >= 0)
      bytes.remove_prefix(static_cast<std::size_t>(size));
    else if (errno != EAGAIN)
      error_ = errno;
  }
}

std::string LocalSocket::receive() {
  std::string piece(kPieceBytes, '\0');
  while (received_bytes_ < kMostReceivedBytes && await(POLLIN)) {
    if (const ssize_t size = recv(socket_.fd(), piece.data(), piece.size(), 0); size >= 0) {
      piece.resize(static_cast<std::size_t>(size));
      received_bytes_ += piece.size();
      return piece;
    }
    if (errno != EAGAIN) error_ = errno;
  }
  return {};
}

void LocalSocket::hang_up() {
  if (error_ != 0) return;
  patience_.until = std::min(patience_.until, Steady::now() + kHangUpPatience);
  while (!receive().empty()) continue;
  error_ = 0;
}

}  // namespace sluice::agent
