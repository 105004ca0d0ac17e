// One connection of TCP or of a Unix socket. Only the .cc files of this folder include this, because it includes Asio.
#pragma once

#include <asio/generic/stream_protocol.hpp>
#include <memory>
#include <string>
#include <vector>

#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

class TcpStream final : public Stream {
 public:
  using Socket = asio::generic::stream_protocol::socket;
  /// Takes a connected TCP socket. If an option can't be set (the peer may be gone), the first read fails.
  TcpStream(EventLoop& loop, Socket socket);
  /// Takes a connected Unix socket.
  TcpStream(EventLoop& loop, Socket socket, std::string peer, bool owner);
  ~TcpStream() override;

  void read_some(MutableByteSpan into, UniqueFunction<void(Result<std::size_t>)> done) override;
  void write(std::vector<SharedBytes> pieces, UniqueFunction<void(Result<void>)> done) override;
  bool has_unread() const override;
  std::size_t unsent_bytes() const override { return state_->unsent; }
  std::size_t untaken_bytes() const override;
  void own_unsent() override;
  void close() override;
  const std::string& peer() const override { return state_->peer; }
  bool local() const override { return state_->local; }
  bool owner() const override { return state_->owner; }
  Socket& socket() { return state_->socket; }

 private:
  /// The socket's handlers also hold it, so that they notice when the stream is gone.
  struct State {
    State(EventLoop& on, Socket connected) : loop(on), socket(std::move(connected)) {}
    EventLoop& loop;
    Socket socket;
    std::string peer;
    bool local = false, owner = false;
    bool closed = false;
    UniqueFunction<void(Result<std::size_t>)> read_done;
    MutableByteSpan into;  // of a large read, which waits for its turn or for bytes
    UniqueFunction<void(Result<void>)> write_done;
    std::vector<SharedBytes> pieces;  // in the current write; empty ones are skipped
    std::size_t first_piece = 0;      // the first that is not sent in full
    std::size_t first_offset = 0;     // sent bytes of that piece
    std::size_t unsent = 0;           // of all pieces
  };
  using StatePtr = std::shared_ptr<State>;
  enum class Sent { all, some, failed };

  static void finish_read(State& state, std::error_code error, std::size_t size);
  static void queue_bulk(StatePtr state);
  static std::size_t receive_slice(const StatePtr& state);
  static Sent send_now(State& state, int& error);
  static void advance(State& state, std::size_t sent);
  static void wait_writable(StatePtr state);
  static void continue_write(StatePtr state);
  static void finish_write(const StatePtr& state, Result<void> outcome);

  StatePtr state_;
};

}  // namespace sluice::broker
