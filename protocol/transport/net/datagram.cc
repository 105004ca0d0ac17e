#include "protocol/transport/net/datagram.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <asio/ip/udp.hpp>
#include <cerrno>

#include "protocol/transport/net/address.h"
#include "protocol/transport/net/event_loop_impl.h"

namespace sluice::broker {
namespace {

using asio::ip::udp;

constexpr std::size_t kMostDatagramBytes = 4096, kDatagramsATurn = 64;

/// The control data goes back with the answer. It makes the answer come from the address that the client has asked.
struct UdpSender {
  sockaddr_storage peer{};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in6_pktinfo)) + CMSG_SPACE(sizeof(in_pktinfo))> control{};
  socklen_t peer_bytes = sizeof peer;
  std::size_t control_bytes = sizeof control;

  msghdr message(iovec& bytes) { return {&peer, peer_bytes, &bytes, 1, control.data(), control_bytes, 0}; }
};

struct UdpState : std::enable_shared_from_this<UdpState> {
  explicit UdpState(EventLoop& on) : loop(on), socket(on.impl().context) {}

  /// Returns false if no message waits.
  bool answer_one() {
    UdpSender sender;
    iovec bytes{buffer.data(), buffer.size()};
    msghdr message = sender.message(bytes);
    const ssize_t size = ::recvmsg(socket.native_handle(), &message, MSG_DONTWAIT);
    if (size < 0) return false;
    sender.peer_bytes = message.msg_namelen;
    sender.control_bytes = message.msg_controllen;
    answer(ByteSpan(buffer).first(static_cast<std::size_t>(size)),
           [weak = weak_from_this(), sender](std::vector<std::byte> reply) mutable {
             const auto self = weak.lock();
             if (reply.empty() || !self || !self->socket.is_open()) return;
             iovec whole{reply.data(), reply.size()};
             const msghdr back = sender.message(whole);
             (void)::sendmsg(self->socket.native_handle(), &back, MSG_DONTWAIT | MSG_NOSIGNAL);
           });
    return true;
  }
  void serve() {
    if (!socket.is_open()) return;
    for (std::size_t nth = 0; nth < kDatagramsATurn; ++nth)
      if (!answer_one())
        return socket.async_wait(udp::socket::wait_read,
                                 [self = shared_from_this()](std::error_code) { self->serve(); });
    loop.call_after(Nanos(1), [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->serve();
    });
  }

  EventLoop& loop;
  udp::socket socket;
  DatagramSocket::Answer answer;
  std::array<std::byte, kMostDatagramBytes> buffer{};
};

class UdpSocket final : public DatagramSocket {
 public:
  explicit UdpSocket(std::shared_ptr<UdpState> state) : state_(std::move(state)) {}
  ~UdpSocket() override {
    std::error_code ignored;
    state_->socket.close(ignored);
  }
  void start(Answer answer) override {
    state_->answer = std::move(answer);
    state_->serve();
  }

 private:
  const std::shared_ptr<UdpState> state_;
};

}  // namespace

Result<std::unique_ptr<DatagramSocket>> listen_udp(EventLoop& loop, const std::string& address, int port) {
  using PacketInfo4 = asio::detail::socket_option::boolean<IPPROTO_IP, IP_PKTINFO>;
  using PacketInfo6 = asio::detail::socket_option::boolean<IPPROTO_IPV6, IPV6_RECVPKTINFO>;
  auto state = std::make_shared<UdpState>(loop);
  std::error_code error;
  const udp::endpoint endpoint(asio::ip::make_address(address, error), static_cast<unsigned short>(port));
  const int fd = error ? -1 : ::socket(endpoint.protocol().family(), SOCK_DGRAM | SOCK_CLOEXEC, IPPROTO_UDP);
  if (!error && fd < 0) error.assign(errno, std::system_category());
  if (!error) state->socket.assign(endpoint.protocol(), fd, error);
  if (!error && endpoint.address().is_unspecified()) {
    if (endpoint.address().is_v6())
      state->socket.set_option(PacketInfo6(true), error);
    else
      state->socket.set_option(PacketInfo4(true), error);
  }
  if (!error) state->socket.bind(endpoint, error);
  if (error)
    return fail(error == asio::error::address_in_use ? Errc::in_use : Errc::io_error,
                fmt::format("binding to {} for UDP: {}", host_port_text(address, port), error.message()));
  return std::make_unique<UdpSocket>(std::move(state));
}

}  // namespace sluice::broker
