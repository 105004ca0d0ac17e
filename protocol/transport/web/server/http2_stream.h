// One stream of HTTP/2, as an exchange.
//
// Invariants: the handler never runs inside a call of nghttp2. Those calls only note what has happened, and the session
// then calls advance(). The client gets room for more of its body only when the handler has pulled a piece.
// Thread safety: the loop's thread. Owner: the session in http2_session.cc.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "protocol/transport/web/server/server_connection.h"

struct nghttp2_session;

namespace sluice::web {

/// The parts of a session that its streams use.
struct Http2Link {
  ServerConnection& connection;
  Deadline next_turn;  ///< advances the streams in `due`, and sends frames
  nghttp2_session* session = nullptr;
  std::vector<std::int32_t> due = {};

  void wake() {
    if (!next_turn.is_set()) next_turn.set({});
  }
};

class Http2Stream final : Exchange {
 public:
  Http2Stream(Http2Link& link, std::int32_t id);
  ~Http2Stream() { task_.reset(); }

  // nghttp2 calls these.
  void take_field(Field field);
  void take_data(std::string_view data);
  /// A head, a piece of data or the trailers are complete.
  void end_frame(bool ends_request);
  void mark_closed();

  bool has_head() const { return state_ != State::head; }
  bool is_closed() const { return state_ == State::closed; }
  /// The size of a head that the handler has not seen yet; otherwise 0.
  std::size_t new_head_bytes() const { return state_ == State::arrived ? head_bytes_ : 0; }
  void advance();

 private:
  enum class State : std::uint8_t { head, arrived, serving, sending, closed };

  const Head& request() const override { return request_; }
  const Peer& peer() const override { return link_.connection.peer(); }
  void pull(Pulled pulled) override;
  void expect_long_body() override;
  void answer(int status, const Fields& fields, Length length) override;
  void write(std::string_view piece, bool last) override;
  void write_last(std::string_view piece, const Fields& trailers) override;
  bool is_full() const override { return state_ != State::serving || output_.size() >= kFullBytes; }
  void abort() override;

  /// Returns the received data, and lets the client send as much again.
  std::string take_input();
  void deliver();
  ssize_t fill_frame(std::uint8_t* into, std::size_t room, std::uint32_t& flags);
  void linger();
  void reset(std::uint32_t code);

  Http2Link& link_;
  const std::int32_t id_;
  State state_ = State::head;
  Head request_{.version = Version::http2, .length = std::nullopt};
  std::string cookies_;
  std::size_t head_bytes_ = 0;
  std::string input_, output_;
  Fields trailers_;
  std::uint64_t received_bytes_ = 0;
  std::size_t sent_bytes_ = 0;  ///< of output_
  bool is_received_ = false, may_continue_ = true, is_sent_ = false;
  SteadyTime linger_until_{0};
  Pulled pulled_;
  Deadline input_stall_, output_stall_;
};

}  // namespace sluice::web
