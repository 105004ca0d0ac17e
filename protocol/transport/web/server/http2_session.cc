// A connection of HTTP/2. nghttp2 reads and writes the frames, and Http2Stream turns each stream into an exchange.
//
// The session reads nothing while its output is full. So a client that never reads can't make it queue frames.
#include <nghttp2/nghttp2.h>

#include <map>

#include "protocol/transport/web/server/http2_stream.h"

namespace sluice::web {
namespace {

class Http2Session final : public Session {
 public:
  explicit Http2Session(ServerConnection& connection)
      : link_{connection, {connection.clock(), [this] { turn(); }}},
        wire_(connection.wire()),
        last_call_(connection.clock(), [this] { say_goodbye(); }) {
    nghttp2_option* options = nullptr;
    CHECK(nghttp2_option_new(&options) == 0);
    nghttp2_option_set_no_auto_window_update(options, 1);
    nghttp2_option_set_no_http_messaging(options, connection.is_local_grpc() ? 1 : 0);
    nghttp2_option_set_max_send_header_block_length(options, 1U << 20);
    nghttp2_option_set_stream_reset_rate_limit(options, UINT32_MAX, UINT32_MAX);  // end_stream() has the limit
    CHECK(nghttp2_session_server_new2(&link_.session, callbacks().get(), this, options) == 0);
    nghttp2_option_del(options);
    const nghttp2_settings_entry settings[] = {{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, kMostStreams},
                                               {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kStreamWindow}};
    nghttp2_submit_settings(link_.session, NGHTTP2_FLAG_NONE, settings, std::size(settings));
    nghttp2_session_set_local_window_size(link_.session, NGHTTP2_FLAG_NONE, 0, 8 * kStreamWindow);
  }
  ~Http2Session() override {
    streams_.clear();
    nghttp2_session_del(link_.session);
  }

  void on_input() override {
    const std::string_view bytes = std::exchange(wire_.input(), {});
    if (nghttp2_session_mem_recv(link_.session, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()) < 0)
      return link_.connection.close();
    turn();
  }
  void on_half_close() override { link_.connection.close(); }
  void on_drained() override { turn(); }
  void on_deadline() override {
    if (is_over_) return link_.connection.close();
    nghttp2_session_terminate_session(link_.session, NGHTTP2_NO_ERROR);
    turn();
  }
  void wind_down() override {
    nghttp2_submit_shutdown_notice(link_.session);
    link_.wake();
    last_call_.set(kLastCall);
  }

 private:
  static constexpr std::uint32_t kMostStreams = 100, kStreamWindow = 128U << 10;
  static constexpr int kMostContinuations = 16;
  /// A client may cause a thousand resets at once, and then a hundred a second.
  static constexpr Nanos kCostOfAReset = std::chrono::milliseconds(10), kMostResetDebt = std::chrono::seconds(10);
  static constexpr Nanos kLinger = std::chrono::milliseconds(200);

  using Callbacks = std::unique_ptr<nghttp2_session_callbacks, void (*)(nghttp2_session_callbacks*)>;
  static Http2Session& of(void* self) { return *static_cast<Http2Session*>(self); }
  static std::string_view text_of(const std::uint8_t* bytes, std::size_t size) {
    return {reinterpret_cast<const char*>(bytes), size};
  }

  static Callbacks callbacks() {
    nghttp2_session_callbacks* all = nullptr;
    CHECK(nghttp2_session_callbacks_new(&all) == 0);
    nghttp2_session_callbacks_set_on_begin_frame_callback(
        all, [](auto*, auto* frame, void* self) { return of(self).begin_frame(*frame); });
    nghttp2_session_callbacks_set_on_begin_headers_callback(all, [](auto*, auto* frame, void* self) {
      if (frame->headers.cat == NGHTTP2_HCAT_REQUEST) of(self).begin_stream(frame->hd.stream_id);
      return 0;
    });
    nghttp2_session_callbacks_set_on_header_callback(
        all, [](auto*, auto* frame, auto* name, auto name_size, auto* value, auto value_size, auto, void* self) {
          if (Http2Stream* stream = of(self).find(frame->hd.stream_id))
            stream->take_field({text_of(name, name_size), text_of(value, value_size)});
          return 0;
        });
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
        all, [](auto* session, auto, auto id, auto* data, auto size, void* self) {
          if (Http2Stream* stream = of(self).find(id)) stream->take_data(text_of(data, size));
          return nghttp2_session_consume_connection(session, size);  // one waiting stream must not stop the others
        });
    nghttp2_session_callbacks_set_on_frame_recv_callback(
        all, [](auto*, auto* frame, void* self) { return of(self).end_frame(frame->hd); });
    nghttp2_session_callbacks_set_on_stream_close_callback(
        all, [](auto*, auto id, auto code, void* self) { return of(self).end_stream(id, code); });
    return {all, nghttp2_session_callbacks_del};
  }

  Http2Stream* find(std::int32_t id) {
    const auto found = streams_.find(id);
    return found == streams_.end() ? nullptr : &found->second;
  }

  int begin_frame(const nghttp2_frame_hd& frame) {
    continuations_ = frame.type == NGHTTP2_CONTINUATION ? continuations_ + 1 : 0;
    is_resetting_ = frame.type == NGHTTP2_RST_STREAM;
    return continuations_ > kMostContinuations ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
  }

  void begin_stream(std::int32_t id) {
    if (!link_.connection.add_stream()) {
      nghttp2_submit_rst_stream(link_.session, NGHTTP2_FLAG_NONE, id, NGHTTP2_REFUSED_STREAM);
      return;
    }
    nghttp2_session_set_stream_user_data(link_.session, id, &streams_.try_emplace(id, link_, id).first->second);
    link_.connection.deadline().set(kLongestHead);
  }

  int end_frame(const nghttp2_frame_hd& frame) {
    Http2Stream* const stream = find(frame.stream_id);
    if (stream != nullptr && (frame.type == NGHTTP2_HEADERS || frame.type == NGHTTP2_DATA))
      stream->end_frame((frame.flags & NGHTTP2_FLAG_END_STREAM) != 0);
    return 0;
  }

  /// A reset counts if the client has sent it, or has provoked it by a wrong frame.
  int end_stream(std::int32_t id, std::uint32_t code) {
    Http2Stream* const stream = find(id);
    if (stream == nullptr) return 0;
    stream->mark_closed();
    if (!std::exchange(is_resetting_, false) && code == NGHTTP2_NO_ERROR) return 0;
    const SteadyTime now = link_.connection.clock().steady();
    resets_paid_until_ = std::max(resets_paid_until_, now) + kCostOfAReset;
    if (resets_paid_until_ > now + kMostResetDebt)
      nghttp2_session_terminate_session(link_.session, NGHTTP2_ENHANCE_YOUR_CALM);
    return 0;
  }

  void say_goodbye() {
    nghttp2_submit_goaway(link_.session, NGHTTP2_FLAG_NONE, nghttp2_session_get_last_proc_stream_id(link_.session),
                          NGHTTP2_NO_ERROR, nullptr, 0);
    turn();
  }

  /// A few bytes can expand to many large heads, so other connections get their turn in between.
  void advance_streams() {
    std::size_t head_bytes = 0;
    for (const std::int32_t id : std::exchange(link_.due, {})) {
      Http2Stream* const stream = find(id);
      if (stream == nullptr) continue;
      if (stream->new_head_bytes() > 0 && head_bytes >= kFullBytes) {
        link_.due.push_back(id);
        continue;
      }
      head_bytes += stream->new_head_bytes();
      stream->advance();
      if (!stream->is_closed()) continue;
      nghttp2_session_set_stream_user_data(link_.session, id, nullptr);
      streams_.erase(id);
      link_.connection.remove_streams(1);
      if (streams_.empty()) link_.connection.deadline().set(kLongestIdle);
    }
    link_.connection.set_busy(!streams_.empty() && streams_.begin()->second.has_head());
    if (!streams_.empty() && streams_.rbegin()->second.has_head()) link_.connection.deadline().clear();
  }

  bool has_room() const { return wire_.unsent_bytes() < 4 * kFullBytes; }

  void send_frames() {
    while (has_room()) {
      const std::uint8_t* frames = nullptr;
      const ssize_t size = nghttp2_session_mem_send(link_.session, &frames);
      if (size < 0) link_.connection.close();
      if (size <= 0) break;
      wire_.output() += text_of(frames, static_cast<std::size_t>(size));
    }
    wire_.flush();
  }

  void turn() {
    if (is_over_ || link_.connection.is_closed()) return wire_.receive();
    advance_streams();
    if (has_room() && link_.due.empty()) wire_.receive();
    send_frames();
    link_.due.empty() ? link_.next_turn.clear() : link_.wake();
    is_over_ = !wire_.is_sending() && nghttp2_session_want_read(link_.session) == 0 &&
               nghttp2_session_want_write(link_.session) == 0;
    if (is_over_) link_.connection.deadline().set(kLinger);  // unread frames would turn the close into a reset
  }

  Http2Link link_;
  Wire& wire_;
  Deadline last_call_;
  std::map<std::int32_t, Http2Stream> streams_;
  int continuations_ = 0;
  bool is_resetting_ = false, is_over_ = false;
  SteadyTime resets_paid_until_{0};
};

}  // namespace

std::unique_ptr<Session> make_http2_session(ServerConnection& connection) {
  return std::make_unique<Http2Session>(connection);
}

}  // namespace sluice::web
