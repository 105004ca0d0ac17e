#include "protocol/transport/net/socket_listener.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "protocol/base/log.h"
#include "protocol/transport/net/event_loop_impl.h"

namespace sluice::broker {

bool lacks_resources(const std::error_code& error) {
  const int code = error.value();
  return code == EMFILE || code == ENFILE || code == ENOBUFS || code == ENOMEM;
}

SocketListener::~SocketListener() {
  state_->gone = true;
  std::error_code ignored;
  state_->acceptor.close(ignored);
  state_->loop.cancel(state_->retry_timer);
  if (state_->options.ended) state_->options.ended();
  const auto dropped = std::exchange(state_->accepted, nullptr);
}

void SocketListener::start(UniqueFunction<void(std::unique_ptr<Stream>)> accepted) {
  CHECK(!std::exchange(state_->started, true), "a listener is started once");
  state_->accepted = std::move(accepted);
  if (!state_->paused) accept(state_);
}

void SocketListener::pause(bool paused) {
  // While `accepted` runs, it is moved out, and accept() looks at `paused` afterwards.
  if (std::exchange(state_->paused, paused) == paused || !state_->accepted) return;
  if (paused) {
    std::error_code ignored;
    state_->acceptor.cancel(ignored);
  } else {
    accept(state_);
  }
}

void SocketListener::accept(std::shared_ptr<State> state) {
  if (state->accepting) return;
  state->accepting = true;
  auto& acceptor = state->acceptor;
  acceptor.async_wait(Acceptor::wait_read, [state = std::move(state)](std::error_code error) {
    state->accepting = false;
    if (state->gone || state->paused) return;
    TcpStream::Socket socket(state->loop.impl().context);
    if (!error) {
      const int fd = ::accept4(state->acceptor.native_handle(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
      own_descriptor(socket, state->protocol, fd, error);
    }
    if (!error) {
      state->starved = false;
      // The callback may destroy the listener, so it is moved out during this call.
      auto accepted = std::move(state->accepted);
      if (auto stream = state->options.adopt(std::move(socket))) accepted(std::move(stream));
      if (state->gone) return;
      state->accepted = std::move(accepted);
    } else if (lacks_resources(error)) {
      return retry_later(state, error);
    }
    // Other errors concern one connection that ended before it was accepted, or mean that the listener paused.
    if (!state->paused) accept(state);
  });
}

void SocketListener::retry_later(const std::shared_ptr<State>& state, const std::error_code& error) {
  if (!std::exchange(state->starved, true)) {
    log_warn(
        "cannot accept connections: {}; trying again every {} ms. Raise the limit of open files (ulimit -n) or lower "
        "the connection limit.",
        error.message(), state->options.retry_after.count());
  }
  state->accepting = true;
  state->retry_timer = state->loop.call_after(state->options.retry_after, [state] {
    state->accepting = false;
    if (!state->gone && !state->paused) accept(state);
  });
}

}  // namespace sluice::broker
