// A connection of HTTP/1. It has one exchange at a time, so it is that exchange itself.
//
//   head -> serving -> sending -> skipping the unread body -> head
//                              -> lingering -> closed
//
// Closing a socket with unread bytes sends a reset, which can destroy the answer. So the session lingers while bytes come.
#include <fmt/format.h>

#include "protocol/transport/web/message_reader.h"
#include "protocol/transport/web/server/server_connection.h"

namespace sluice::web {
namespace {

class Http1Session final : public Session, Exchange {
 public:
  explicit Http1Session(ServerConnection& connection) : connection_(connection), wire_(connection.wire()) {}
  ~Http1Session() override { task_.reset(); }

  void on_input() override {
    if (state_ == State::skipping) skip_body();
    if (state_ == State::head) {
      read_head();
    } else if (state_ == State::serving) {
      deliver();
    } else if (state_ == State::lingering) {
      linger();
    }
    // A read at once would mostly find nothing, and cost a system call. During an exchange it shows only a client that has gone.
    if (state_ == State::head || (reader_.is_complete() && !pulled_))
      next_read_.set(state_ == State::serving ? kWatchAfter : Nanos(0));
    else
      wire_.receive();
  }

  /// Some clients close their side behind the request. That looks like a client that has gone, so the answer must begin soon.
  void on_half_close() override {
    now_.closes = true;
    if (!reader_.is_complete() || request().fields.lists("upgrade", "websocket") ||
        (state_ != State::sending && (state_ != State::serving || now_.is_answered)))
      return connection_.close();
    if (!now_.is_answered) connection_.deadline().set(kLastCall);
  }

  void on_drained() override {
    if (state_ == State::sending) return finish();
    if (drained_) std::exchange(drained_, nullptr)();
  }

  void on_deadline() override {
    if (state_ == State::sending) return finish();
    if (state_ == State::serving && pulled_) return fail_pull({Errc::timed_out, "the body did not come in time"});
    if (state_ == State::head && reader_.has_begun()) return refuse(408, "the head did not come in time");
    connection_.close();
  }

  void wind_down() override {
    if (state_ == State::head && !reader_.has_begun()) connection_.deadline().set(kLastCall);
  }

 private:
  enum class State : std::uint8_t { head, serving, sending, skipping, lingering };
  /// The state of one exchange.
  struct Progress {
    bool is_timed = true;  ///< the time for the head runs
    bool owes_continue = false, closes = false;
    bool is_answered = false, is_bodiless = false, is_chunked = false, is_tunnel = false;
  };
  static constexpr std::uint64_t kMostSkippedBytes = 64U << 10;
  static constexpr std::size_t kLongBodyReadBytes = 256U << 10;
  static constexpr Nanos kWatchAfter = std::chrono::milliseconds(20);
  static constexpr Nanos kQuiet = std::chrono::milliseconds(500), kLongestLinger = std::chrono::seconds(10);

  const Head& request() const override { return reader_.head(); }
  const Peer& peer() const override { return connection_.peer(); }
  bool is_full() const override {
    return state_ != State::serving || connection_.is_closed() || wire_.unsent_bytes() >= kFullBytes;
  }
  void abort() override {
    if (state_ == State::serving) connection_.close();
  }

  void read_head() {
    if (const auto read = reader_.read_head(wire_.input()); !read) {
      const Errc code = read.error().code;
      const int unsupported = reader_.has_head() ? 501 : 505;
      return refuse(code == Errc::too_large     ? 431
                    : code == Errc::unsupported ? unsupported
                                                : 400,
                    read.error().message);
    }
    if (!reader_.has_head()) {
      if (reader_.has_begun() && !std::exchange(now_.is_timed, true)) connection_.deadline().set(kLongestHead);
      return;
    }
    now_.owes_continue = !reader_.is_complete() && request().version == Version::http11 &&
                         request().fields.lists("expect", "100-continue");
    begin_exchange();
    connection_.serve(*this);
  }

  void begin_exchange() {
    state_ = State::serving;
    connection_.deadline().clear();
    connection_.set_busy(true);
  }

  void refuse(int status, std::string_view why) {
    now_.closes = true;
    begin_exchange();
    connection_.handler().refuse(*this, status, why);
  }

  void expect_long_body() override { wire_.read_up_to(kLongBodyReadBytes); }

  void pull(Pulled pulled) override {
    if (state_ != State::serving) return;
    if (std::exchange(now_.owes_continue, false) && !now_.is_answered) {
      wire_.output() += "HTTP/1.1 100 Continue\r\n\r\n";
      wire_.flush();
    }
    pulled_ = std::move(pulled);
    if (!now_.is_tunnel) connection_.deadline().set(kLongestStall);
    deliver();
    wire_.receive();
  }

  void deliver() {
    if (!pulled_) return;
    const auto bytes = now_.is_tunnel ? std::exchange(wire_.input(), {}) : reader_.read_body(wire_.input());
    if (!bytes) return fail_pull(bytes.error());
    const bool last = !now_.is_tunnel && reader_.is_complete();
    if (bytes->empty() && !last) return;
    connection_.deadline().clear();
    std::exchange(pulled_, nullptr)(Piece{*bytes, last});
  }

  void fail_pull(const Error& why) {
    now_.closes = true;
    connection_.deadline().clear();
    std::exchange(pulled_, nullptr)(fail(why));
  }

  void answer(int status, const Fields& fields, Length length) override {
    if (state_ != State::serving) return;
    const bool is_old = request().version == Version::http10;
    const bool may_skip =
        reader_.is_complete() || (!now_.owes_continue && request().length.value_or(UINT64_MAX) <= kMostSkippedBytes);
    if (!pulled_) connection_.deadline().clear();
    now_.is_answered = true;
    now_.is_tunnel = status == 101;
    now_.is_bodiless = !now_.is_tunnel && (!allows_body(status) || request().method == "HEAD");
    now_.is_chunked = !length && !is_old && !now_.is_bodiless && !now_.is_tunnel;
    now_.closes |=
        !request().keep_alive || !may_skip || (is_old && !length) || now_.is_tunnel || connection_.winds_down();

    std::string& head = wire_.output();
    head.append("HTTP/1.1 ")
        .append(fmt::format_int(status).c_str())
        .append(" ")
        .append(status_phrase(status))
        .append("\r\n");
    head += fields.lines();
    if (!fields.get("date")) head.append("Date: ").append(connection_.date()).append("\r\n");
    if (now_.is_chunked || (length && allows_body(status))) wire_.frame_body(length);
    if (!now_.is_tunnel && (now_.closes || is_old))
      head += now_.closes ? "Connection: close\r\n" : "Connection: keep-alive\r\n";
    head += "\r\n";
  }

  void write(std::string_view piece, bool last) override {
    if (state_ != State::serving) return;
    if (now_.is_chunked) {
      wire_.append_chunk(piece, last);
    } else if (!now_.is_bodiless) {
      wire_.output() += piece;
    }
    wire_.flush();
    if (!last && !now_.is_bodiless) return;
    state_ = State::sending;
    wire_.is_sending() ? connection_.deadline().clear() : connection_.deadline().set({});
  }

  void write_shared(const SharedBytes& piece, bool last) override {
    if (state_ != State::serving || now_.is_chunked || now_.is_bodiless) return write(as_text(piece), last);
    wire_.flush(piece);
    write({}, last);
  }

  void finish() {
    pulled_ = nullptr;
    drained_ = nullptr;
    task_.reset();
    wire_.read_up_to(kFullBytes);
    connection_.set_busy(false);
    if (now_.closes && reader_.is_complete() && wire_.input().empty()) return connection_.close();
    state_ = now_.closes ? State::lingering : State::skipping;
    linger_until_ = connection_.clock().steady() + kLongestLinger;
    connection_.deadline().set(kLongestLinger);
    on_input();
  }

  void skip_body() {
    if (!reader_.read_body(wire_.input())) return connection_.close();
    if (!reader_.is_complete()) return;
    reader_.restart();
    now_ = {.is_timed = false};
    state_ = State::head;
    connection_.deadline().set(connection_.winds_down() ? kLastCall : kLongestIdle);
  }

  void linger() {
    wire_.input() = {};
    if (connection_.clock().steady() < linger_until_) connection_.deadline().set(kQuiet);
  }

  ServerConnection& connection_;
  Wire& wire_;
  MessageReader reader_{{.most_head_bytes = kMostHeadBytes, .any_method = true}};
  State state_ = State::head;
  Progress now_;
  Pulled pulled_;
  SteadyTime linger_until_{0};
  Deadline next_read_{connection_.clock(), [this] { wire_.receive(); }};
};

}  // namespace

std::unique_ptr<Session> make_http1_session(ServerConnection& connection) {
  return std::make_unique<Http1Session>(connection);
}

}  // namespace sluice::web
