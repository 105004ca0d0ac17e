#include "protocol/transport/net/tcp.h"

#include <fmt/format.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <asio/ip/tcp.hpp>
#include <asio/ip/v6_only.hpp>
#include <cerrno>
#include <utility>

#include "protocol/transport/net/address.h"
#include "protocol/transport/net/event_loop_impl.h"
#include "protocol/transport/net/resolve.h"
#include "protocol/transport/net/socket_listener.h"
#include "protocol/transport/net/tcp_stream.h"

namespace sluice::broker {

namespace {

using asio::ip::tcp;

/// SO_REUSEPORT, for which Asio has no option of its own.
using ReusePort = asio::detail::socket_option::boolean<SOL_SOCKET, SO_REUSEPORT>;

template <class Socket>
void open(Socket& socket, const tcp& protocol, std::error_code& error) {
  own_descriptor(socket, protocol, ::socket(protocol.family(), SOCK_STREAM | SOCK_CLOEXEC, IPPROTO_TCP), error);
}

/// Several listeners as one.
class TcpListeners final : public Listener {
 public:
  explicit TcpListeners(std::vector<std::unique_ptr<Listener>> all) : all_(std::move(all)) {}

  void start(UniqueFunction<void(std::unique_ptr<Stream>)> accepted) override {
    // The callback is shared, because it may destroy the listeners while it runs.
    const auto shared = std::make_shared<UniqueFunction<void(std::unique_ptr<Stream>)>>(std::move(accepted));
    for (auto& listener : all_)
      listener->start([shared](std::unique_ptr<Stream> stream) { (*shared)(std::move(stream)); });
  }
  void pause(bool paused) override {
    for (auto& listener : all_) listener->pause(paused);
  }
  const std::string& host() const override { return all_.front()->host(); }
  int port() const override { return all_.front()->port(); }

 private:
  std::vector<std::unique_ptr<Listener>> all_;
};

Result<std::unique_ptr<Listener>> listen_on(EventLoop& loop, const std::string& address,
                                            const TcpListenOptions& options) {
  std::error_code error;
  const char* doing = "reading the address of";
  const tcp::endpoint endpoint(asio::ip::make_address(address, error), static_cast<unsigned short>(options.port));
  tcp::acceptor acceptor(loop.impl().context);
  if (!error) {
    doing = "opening a socket for";
    open(acceptor, endpoint.protocol(), error);
  }
  if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error && options.reuse_port) acceptor.set_option(ReusePort(true), error);
  // Otherwise the socket for all IPv6 interfaces would also take the IPv4 ones.
  if (!error && options.addresses.size() > 1 && endpoint.protocol() == tcp::v6())
    acceptor.set_option(asio::ip::v6_only(true), error);
  if (!error) {
    doing = "binding to";
    acceptor.bind(endpoint, error);
  }
  if (!error) {
    doing = "listening on";
    acceptor.listen(options.backlog, error);
  }
  if (error) {
    const Errc code = error == asio::error::address_in_use ? Errc::in_use : Errc::io_error;
    return fail(code, fmt::format("{} {}: {}", doing, host_port_text(address, options.port), error.message()));
  }
  const int port = acceptor.local_endpoint(error).port();
  auto adopt = [&loop](TcpStream::Socket socket) -> std::unique_ptr<Stream> {
    return std::make_unique<TcpStream>(loop, std::move(socket));
  };
  return std::make_unique<SocketListener>(
      loop, SocketListener::Acceptor(std::move(acceptor)),
      SocketListener::Options{.host = options.host.empty() ? "0.0.0.0" : options.host,
                              .port = port,
                              .retry_after = options.retry_accept_after,
                              .adopt = std::move(adopt)});
}

/// If no port is given, the first address picks it.
Result<std::unique_ptr<Listener>> listen_on_all(EventLoop& loop, TcpListenOptions options) {
  std::vector<std::unique_ptr<Listener>> all;
  for (const std::string& address : options.addresses) {
    auto listener = listen_on(loop, address, options);
    if (!listener) return fail(std::move(listener.error()));
    options.port = (*listener)->port();
    all.push_back(std::move(*listener));
  }
  if (all.size() == 1) return std::move(all.front());
  return std::make_unique<TcpListeners>(std::move(all));
}

}  // namespace

Result<std::unique_ptr<Listener>> listen_tcp(EventLoop& loop, const TcpListenOptions& given) {
  constexpr int kMostTries = 20;
  if (given.port < 0 || given.port > 65535) {
    return fail(Errc::config, fmt::format("{} is no port: expected 0 to 65535", given.port));
  }
  TcpListenOptions options = given;
  if (options.addresses.empty()) {
    auto found = resolve_to_listen(options.host);
    if (!found) return fail(std::move(found.error()));
    options.addresses = std::move(*found);
  }
  for (int nth = 1;; ++nth) {
    auto listener = listen_on_all(loop, options);
    // A port that is free on the first address may be in use on another.
    const bool again = !listener && listener.error().code == Errc::in_use && options.port == 0 && nth < kMostTries;
    if (!again) return listener;
  }
}

LooseSocket::~LooseSocket() {
  if (fd_ >= 0) ::close(fd_);
}

LooseSocket detach_tcp(Stream& stream) {
  std::error_code error;
  const int fd = static_cast<TcpStream&>(stream).socket().release(error);
  return LooseSocket(error ? -1 : fd);
}

std::unique_ptr<Stream> attach_tcp(EventLoop& loop, LooseSocket socket) {
  const int fd = socket.release();
  int family = AF_INET;
  socklen_t size = sizeof family;
  if (fd < 0) return nullptr;
  ::getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &family, &size);
  std::error_code error;
  TcpStream::Socket adopted(loop.impl().context);
  own_descriptor(adopted, asio::generic::stream_protocol(family, IPPROTO_TCP), fd, error);
  return error ? nullptr : std::make_unique<TcpStream>(loop, std::move(adopted));
}

void keep_tcp_prompt(Stream& stream) {
  const int fd = static_cast<TcpStream&>(stream).socket().native_handle();
  const int unsent_bytes = 128 << 10, timeout_ms = 2'000;
  ::setsockopt(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent_bytes, sizeof unsent_bytes);
  ::setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms);
}

UniqueFunction<void()> connect_tcp(EventLoop& loop, std::string_view address, int port,
                                   UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done) {
  const std::string text = host_port_text(address, port);
  std::error_code error;
  const auto parsed = asio::ip::make_address(std::string(address), error);
  auto socket = std::make_shared<tcp::socket>(loop.impl().context);
  std::optional<Error> refused;
  if (error || port < 1 || port > 65535) {
    refused = Error{Errc::config, fmt::format("'{}' is no address and port", text)};
  } else {
    open(*socket, parsed.is_v6() ? tcp::v6() : tcp::v4(), error);
    if (error)
      refused = Error{lacks_resources(error) ? Errc::busy : Errc::io_error,
                      fmt::format("opening a socket for {}: {}", text, error.message())};
  }
  if (refused) {
    loop.defer([done = std::move(done), why = std::move(*refused)]() mutable { done(fail(std::move(why))); });
    return {};
  }
  UniqueFunction<void()> give_up = [attempt = std::weak_ptr(socket)] {
    std::error_code ignored;
    if (const auto open = attempt.lock()) open->close(ignored);
  };
  socket->async_connect(tcp::endpoint(parsed, static_cast<unsigned short>(port)),
                        [&loop, socket, done = std::move(done), text](std::error_code failed) mutable {
                          if (failed == asio::error::operation_aborted) return;  // it was given up
                          if (failed)
                            done(fail(Errc::io_error, fmt::format("connecting to {}: {}", text, failed.message())));
                          else
                            done(std::make_unique<TcpStream>(loop, std::move(*socket)));
                        });
  return give_up;
}

}  // namespace sluice::broker
