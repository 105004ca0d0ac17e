#include "protocol/transport/net/tcp_stream.h"

#include <fmt/format.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <asio/buffer.hpp>
#include <asio/ip/tcp.hpp>
#include <cerrno>
#include <system_error>
#include <utility>

#include "protocol/base/check.h"
#include "protocol/transport/net/address.h"
#include "protocol/transport/net/event_loop_impl.h"

namespace sluice::broker {

namespace {

constexpr std::size_t kMaxPieces = 64;
/// A larger read takes turns with others, one slice at a time.
constexpr std::size_t kLargestSmallRead = 16U << 10;
constexpr std::size_t kSlice = 64U << 10;
/// After this many bytes without a pause, a writer gives way to other work of the loop.
constexpr std::size_t kMaxBurstBytes = 4U << 20;

Error connection_error(std::string_view doing, const std::string& peer, const std::error_code& error) {
  return {Errc::io_error, fmt::format("{} {}: {}", doing, peer, error.message())};
}

asio::ip::tcp::endpoint as_tcp(const asio::generic::stream_protocol::endpoint& any) {
  asio::ip::tcp::endpoint endpoint;
  std::memcpy(endpoint.data(), any.data(), std::min(any.size(), endpoint.capacity()));
  return endpoint;
}

}  // namespace

TcpStream::TcpStream(EventLoop& loop, Socket socket) : state_(std::make_shared<State>(loop, std::move(socket))) {
  std::error_code error;
  const auto remote = as_tcp(state_->socket.remote_endpoint(error));
  state_->peer = error ? std::string("unknown peer") : host_port_text(remote.address().to_string(), remote.port());
  state_->local =
      !error && (Stream::local() || as_tcp(state_->socket.local_endpoint(error)).address() == remote.address());
  state_->socket.set_option(asio::ip::tcp::no_delay(true), error);
  state_->socket.non_blocking(true, error);
}

TcpStream::TcpStream(EventLoop& loop, Socket socket, std::string peer, bool owner)
    : state_(std::make_shared<State>(loop, std::move(socket))) {
  state_->peer = std::move(peer);
  state_->local = true;
  state_->owner = owner;
  std::error_code ignored;
  state_->socket.non_blocking(true, ignored);
}

TcpStream::~TcpStream() { close(); }

void TcpStream::close() {
  State& state = *state_;
  if (std::exchange(state.closed, true)) return;
  std::error_code ignored;
  state.socket.close(ignored);
  // The destruction of a callback may destroy the owner of this stream. So callbacks are destroyed last, and from here.
  const StatePtr keep = state_;
  const auto read_done = std::exchange(state.read_done, nullptr);
  const auto write_done = std::exchange(state.write_done, nullptr);
  const auto pieces = std::exchange(state.pieces, {});
  state.unsent = 0;
}

void TcpStream::read_some(MutableByteSpan into, UniqueFunction<void(Result<std::size_t>)> done) {
  CHECK(!into.empty());
  CHECK(!state_->read_done, "one read at a time");
  if (state_->closed) return;
  state_->read_done = std::move(done);
  if (into.size() > kLargestSmallRead) {
    state_->into = into;
    return queue_bulk(state_);
  }
  state_->socket.async_read_some(asio::buffer(into.data(), into.size()),
                                 [state = state_](std::error_code error, std::size_t size) {
                                   if (!state->closed) finish_read(*state, error, size);
                                 });
}

void TcpStream::finish_read(State& state, std::error_code error, std::size_t size) {
  auto finished = std::exchange(state.read_done, nullptr);
  if (error == asio::error::eof) {
    finished(std::size_t{0});
  } else if (error) {
    finished(fail(connection_error("reading from", state.peer, error)));
  } else {
    finished(size);
  }
}

void TcpStream::queue_bulk(StatePtr state) {
  auto& bulk = state->loop.impl().bulk;
  bulk.emplace_back([state = std::move(state)] { return state->closed ? 0 : receive_slice(state); });
}

/// Reads the bytes that are there, up to a slice. If there are none, the stream gets another turn when some have come.
std::size_t TcpStream::receive_slice(const StatePtr& state) {
  const std::size_t most = std::min(state->into.size(), kSlice);
  ssize_t got = 0;
  do {
    got = ::recv(state->socket.native_handle(), state->into.data(), most, MSG_DONTWAIT);
  } while (got < 0 && errno == EINTR);
  if (got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) {
    state->socket.async_wait(Socket::wait_read, [state](std::error_code error) {
      if (state->closed) return;
      if (error) return finish_read(*state, error, 0);
      queue_bulk(state);
    });
    return 0;
  }
  if (got < 0) {
    finish_read(*state, {errno, std::system_category()}, 0);
    return 0;
  }
  const auto size = static_cast<std::size_t>(got);
  finish_read(*state, {}, size);
  return size;
}

void TcpStream::write(std::vector<SharedBytes> pieces, UniqueFunction<void(Result<void>)> done) {
  State& state = *state_;
  CHECK(!state.write_done, "one write at a time");
  if (state.closed) return;
  state.write_done = std::move(done);
  state.pieces = std::move(pieces);
  state.first_piece = 0;
  state.first_offset = 0;
  state.unsent = 0;
  for (const SharedBytes& piece : state.pieces) state.unsent += piece.size();
  int error = 0;
  switch (send_now(state, error)) {
    case Sent::some: wait_writable(state_); return;
    case Sent::all: state.loop.defer([keep = state_] { finish_write(keep, {}); }); return;
    case Sent::failed:
      state.loop.defer([keep = state_, error] {
        finish_write(keep, fail(connection_error("writing to", keep->peer, {error, std::system_category()})));
      });
      return;
  }
}

TcpStream::Sent TcpStream::send_now(State& state, int& error) {
  std::size_t burst = 0;
  while (state.first_piece < state.pieces.size()) {
    if (burst >= kMaxBurstBytes) return Sent::some;
    std::array<iovec, kMaxPieces> gather;
    std::size_t count = 0;
    std::size_t offset = state.first_offset;
    for (std::size_t i = state.first_piece; i < state.pieces.size() && count < kMaxPieces; ++i) {
      const ByteSpan rest = state.pieces[i].span().subspan(offset);
      offset = 0;
      if (rest.empty()) continue;
      gather[count++] = {const_cast<std::byte*>(rest.data()), rest.size()};
    }
    if (count == 0) break;  // only empty pieces are left
    msghdr message{};
    message.msg_iov = gather.data();
    message.msg_iovlen = count;
    const int fd = state.socket.native_handle(), flags = MSG_NOSIGNAL | MSG_DONTWAIT;
    // With send(), the kernel copies no list of pieces.
    const ssize_t sent =
        count == 1 ? ::send(fd, gather[0].iov_base, gather[0].iov_len, flags) : ::sendmsg(fd, &message, flags);
    if (sent < 0) {
      if (errno == EINTR) continue;
      if (errno == EAGAIN || errno == EWOULDBLOCK) return Sent::some;
      error = errno;
      return Sent::failed;
    }
    burst += static_cast<std::size_t>(sent);
    advance(state, static_cast<std::size_t>(sent));
  }
  return Sent::all;
}

bool TcpStream::has_unread() const {
  int unread = 0;
  return !state_->closed && ::ioctl(state_->socket.native_handle(), FIONREAD, &unread) == 0 && unread > 0;
}

std::size_t TcpStream::untaken_bytes() const {
  int queued = 0;
  if (state_->closed || ::ioctl(state_->socket.native_handle(), SIOCOUTQ, &queued) != 0) queued = 0;
  return state_->unsent + static_cast<std::size_t>(queued);
}

void TcpStream::own_unsent() {
  State& state = *state_;
  std::size_t offset = state.first_offset;
  for (std::size_t i = state.first_piece; i < state.pieces.size(); ++i) {
    SharedBytes& piece = state.pieces[i];
    if (piece.charge() > piece.size()) {
      piece = SharedBytes::copy_of(piece.span().subspan(offset));
      if (i == state.first_piece) state.first_offset = 0;
    }
    offset = 0;
  }
}

void TcpStream::advance(State& state, std::size_t sent) {
  state.unsent -= sent;
  while (sent > 0) {
    SharedBytes& piece = state.pieces[state.first_piece];
    const std::size_t rest = piece.size() - state.first_offset;
    if (sent < rest) {
      state.first_offset += sent;
      return;
    }
    sent -= rest;
    piece = {};  // sent bytes need not stay in memory for a slow reader
    state.first_offset = 0;
    ++state.first_piece;
  }
}

void TcpStream::wait_writable(StatePtr state) {
  auto& socket = state->socket;
  socket.async_wait(Socket::wait_write, [state = std::move(state)](std::error_code error) {
    if (state->closed) return;
    if (error) return finish_write(state, fail(connection_error("writing to", state->peer, error)));
    continue_write(state);
  });
}

void TcpStream::continue_write(StatePtr state) {
  int error = 0;
  switch (send_now(*state, error)) {
    case Sent::some: wait_writable(std::move(state)); return;
    case Sent::all: finish_write(state, {}); return;
    case Sent::failed:
      finish_write(state, fail(connection_error("writing to", state->peer, {error, std::system_category()})));
      return;
  }
}

void TcpStream::finish_write(const StatePtr& state, Result<void> outcome) {
  if (state->closed) return;
  auto finished = std::exchange(state->write_done, nullptr);
  state->pieces.clear();
  finished(std::move(outcome));
}

}  // namespace sluice::broker
