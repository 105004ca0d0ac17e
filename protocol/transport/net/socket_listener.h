// Accepts the connections of one listening socket, for TCP and for Unix sockets. Only the .cc files
// of this folder include this, because it includes Asio. Thread safety: the loop's thread.
#pragma once

#include <unistd.h>

#include <asio/basic_socket_acceptor.hpp>
#include <cerrno>
#include <memory>
#include <string>

#include "protocol/transport/net/tcp_stream.h"

namespace sluice::broker {

/// Errors of accept() and socket() that pass when others release resources.
bool lacks_resources(const std::error_code& error);

/// Gives `socket` a descriptor, or says why there is none. The descriptor is closed on exec from the start. Otherwise a
/// program that this process starts would keep the connection open. Asio opens its own descriptors without this flag.
template <class Socket, class Protocol>
void own_descriptor(Socket& socket, const Protocol& protocol, int fd, std::error_code& error) {
  if (fd < 0) {
    error.assign(errno, std::system_category());
    return;
  }
  socket.assign(protocol, fd, error);
  if (error) ::close(fd);
}

class SocketListener final : public Listener {
 public:
  using Acceptor = asio::basic_socket_acceptor<asio::generic::stream_protocol>;
  struct Options {
    std::string host;
    int port = 0;
    Millis retry_after{100};
    /// Makes the stream of an accepted socket. Returns null to refuse the connection.
    UniqueFunction<std::unique_ptr<Stream>(TcpStream::Socket)> adopt;
    UniqueFunction<void()> ended = {};  ///< called after the socket is closed
  };
  SocketListener(EventLoop& loop, Acceptor acceptor, Options options)
      : state_(std::make_shared<State>(loop, std::move(acceptor), std::move(options))) {}
  ~SocketListener() override;

  void start(UniqueFunction<void(std::unique_ptr<Stream>)> accepted) override;
  void pause(bool paused) override;
  const std::string& host() const override { return state_->options.host; }
  int port() const override { return state_->options.port; }

 private:
  struct State {
    State(EventLoop& on, Acceptor listening, Options chosen)
        : loop(on), acceptor(std::move(listening)), options(std::move(chosen)) {}
    EventLoop& loop;
    Acceptor acceptor;
    const asio::generic::stream_protocol protocol = acceptor.local_endpoint().protocol();
    Options options;
    UniqueFunction<void(std::unique_ptr<Stream>)> accepted;
    bool started = false;
    bool accepting = false;  // an accept is under way, or waits for its retry
    bool paused = false;
    bool gone = false;
    bool starved = false;  // the warning is logged once each time that resources run out
    Clock::TimerId retry_timer = 0;
  };

  static void accept(std::shared_ptr<State> state);
  static void retry_later(const std::shared_ptr<State>& state, const std::error_code& error);

  std::shared_ptr<State> state_;
};

}  // namespace sluice::broker
