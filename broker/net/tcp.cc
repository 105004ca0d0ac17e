#include "broker/net/tcp.h"

#include <fmt/core.h>
#include <sys/socket.h>
#include <unistd.h>

#include <asio/ip/tcp.hpp>
#include <asio/ip/v6_only.hpp>
#include <cerrno>
#include <utility>

#include "broker/net/address.h"
#include "broker/net/event_loop_impl.h"
#include "broker/net/resolve.h"
#include "broker/net/tcp_stream.h"
#include "protocol/base/log.h"

namespace sluice::broker {

namespace {

using asio::ip::tcp;

/// SO_REUSEPORT, for which Asio has no option of its own.
using ReusePort = asio::detail::socket_option::boolean<SOL_SOCKET, SO_REUSEPORT>;

/// Errors of accept() that pass when others release resources.
bool lacks_resources(const std::error_code& error) {
  const int code = error.value();
  return code == EMFILE || code == ENFILE || code == ENOBUFS || code == ENOMEM;
}

/// Gives `socket` a descriptor, or says why there is none. The descriptor is closed on exec from the start. Otherwise a
/// program that this process starts would keep the connection open. Asio opens its own descriptors without this flag.
template <class Socket>
void own(Socket& socket, const tcp& protocol, int fd, std::error_code& error) {
  if (fd < 0) {
    error.assign(errno, std::system_category());
    return;
  }
  socket.assign(protocol, fd, error);
  if (error) ::close(fd);
}
template <class Socket>
void open(Socket& socket, const tcp& protocol, std::error_code& error) {
  own(socket, protocol, ::socket(protocol.family(), SOCK_STREAM | SOCK_CLOEXEC, IPPROTO_TCP), error);
}

class TcpListener final : public Listener {
 public:
  TcpListener(EventLoop& loop, tcp::acceptor acceptor, const TcpListenOptions& options)
      : state_(std::make_shared<State>(loop, std::move(acceptor), options.retry_accept_after)),
        host_(options.host.empty() ? "0.0.0.0" : options.host) {
    std::error_code error;
    port_ = state_->acceptor.local_endpoint(error).port();
  }
  ~TcpListener() override {
    state_->gone = true;
    std::error_code ignored;
    state_->acceptor.close(ignored);
    state_->loop.cancel(state_->retry_timer);
    const auto dropped = std::exchange(state_->accepted, nullptr);
  }

  void start(UniqueFunction<void(std::unique_ptr<Stream>)> accepted) override {
    CHECK(!state_->accepted, "a listener is started once");
    state_->accepted = std::move(accepted);
    if (!state_->paused) accept(state_);
  }

  void pause(bool paused) override {
    if (std::exchange(state_->paused, paused) == paused || !state_->accepted) return;
    if (paused) {
      std::error_code ignored;
      state_->acceptor.cancel(ignored);
    } else {
      accept(state_);
    }
  }

  const std::string& host() const override { return host_; }
  int port() const override { return port_; }

 private:
  struct State {
    State(EventLoop& on, tcp::acceptor listening, Millis retry)
        : loop(on), acceptor(std::move(listening)), retry_after(retry) {}
    EventLoop& loop;
    tcp::acceptor acceptor;
    const tcp protocol = acceptor.local_endpoint().protocol();
    const Millis retry_after;
    UniqueFunction<void(std::unique_ptr<Stream>)> accepted;
    bool accepting = false;  // an accept is under way, or waits for its retry
    bool paused = false;
    bool gone = false;
    bool starved = false;  // the warning is logged once each time that resources run out
    Clock::TimerId retry_timer = 0;
  };

  static void accept(std::shared_ptr<State> state) {
    if (state->accepting) return;
    state->accepting = true;
    auto& acceptor = state->acceptor;
    acceptor.async_wait(tcp::acceptor::wait_read, [state = std::move(state)](std::error_code error) {
      state->accepting = false;
      if (state->gone) return;
      tcp::socket socket(state->loop.impl().context);
      if (!error) {
        const int fd = ::accept4(state->acceptor.native_handle(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
        own(socket, state->protocol, fd, error);
      }
      if (!error) {
        state->starved = false;
        // The callback may destroy the listener, so it is moved out during this call.
        auto accepted = std::move(state->accepted);
        accepted(std::make_unique<TcpStream>(state->loop, std::move(socket)));
        if (state->gone) return;
        state->accepted = std::move(accepted);
      } else if (lacks_resources(error)) {
        return retry_later(state, error);
      }
      // Other errors concern one connection that ended before it was accepted, or mean that the listener pauses.
      if (!state->paused) accept(state);
    });
  }

  static void retry_later(const std::shared_ptr<State>& state, const std::error_code& error) {
    if (!std::exchange(state->starved, true)) {
      log_warn(
          "cannot accept connections: {}; trying again every {} ms. Raise the limit of open files (ulimit -n) or lower "
          "the connection limit.",
          error.message(), state->retry_after.count());
    }
    state->accepting = true;
    state->retry_timer = state->loop.call_after(state->retry_after, [state] {
      state->accepting = false;
      if (!state->gone && !state->paused) accept(state);
    });
  }

  std::shared_ptr<State> state_;
  std::string host_;
  int port_ = 0;
};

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
  return std::make_unique<TcpListener>(loop, std::move(acceptor), options);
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
