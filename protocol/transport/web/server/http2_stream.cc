#include "protocol/transport/web/server/http2_stream.h"

#include <nghttp2/nghttp2.h>

#include <charconv>

#include "protocol/transport/web/url.h"

namespace sluice::web {
namespace {

/// nghttp2 copies the field, and turns its name into lower case.
nghttp2_nv pair_of(Field field) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.begin()));
  };
  return {bytes(field.name), bytes(field.value), field.name.size(), field.value.size(), NGHTTP2_NV_FLAG_NONE};
}

}  // namespace

Http2Stream::Http2Stream(Http2Link& link, std::int32_t id)
    : link_(link),
      id_(id),
      input_stall_(link.connection.clock(),
                   [this] {
                     if (state_ == State::serving)
                       std::exchange(pulled_, nullptr)(fail(Errc::timed_out, "the body did not come in time"));
                   }),
      output_stall_(link.connection.clock(), [this] { reset(is_sent_ ? NGHTTP2_NO_ERROR : NGHTTP2_CANCEL); }) {}

void Http2Stream::take_field(Field field) {
  const auto [name, value] = field;
  if (has_head()) return;
  head_bytes_ += name.size() + value.size() + 4;
  if (head_bytes_ > kMostHeadBytes) return;
  if (name == ":method") {
    request_.method = value;
  } else if (name == ":path") {
    request_.target = percent_encoded(value, is_beyond_ascii);
  } else if (name == ":authority" || name == "host") {
    if (request_.fields.get("host") != value) request_.fields.add("host", value);
  } else if (name == "cookie") {
    cookies_.append(cookies_.empty() ? "" : "; ").append(value);  // HTTP/1 has them in one field
  } else if (name == "content-length") {
    std::from_chars(value.begin(), value.end(), request_.length.emplace());  // nghttp2 holds the client to it
  } else if (!name.starts_with(':')) {
    request_.fields.add(name, value);
  }
}

/// nghttp2 compares the data with Content-Length only at the end of a frame. So the handler never gets more than that.
void Http2Stream::take_data(std::string_view data) {
  received_bytes_ += data.size();
  if (received_bytes_ > request_.length.value_or(UINT64_MAX)) return reset(NGHTTP2_PROTOCOL_ERROR);
  input_ += data;
  if (is_sent_ && link_.connection.clock().steady() < linger_until_) output_stall_.set(kLastCall);
}

void Http2Stream::end_frame(bool ends_request) {
  if (!has_head()) {
    state_ = State::arrived;
    if (!cookies_.empty()) request_.fields.add("cookie", std::exchange(cookies_, {}));
    if (ends_request) request_.length = 0;
  }
  is_received_ = ends_request;
  link_.due.push_back(id_);
}

void Http2Stream::mark_closed() {
  state_ = State::closed;
  link_.due.push_back(id_);
}

void Http2Stream::advance() {
  if (state_ == State::arrived) {
    state_ = State::serving;
    if (head_bytes_ > kMostHeadBytes)
      return link_.connection.handler().refuse(*this, 431, "a request's head is at most 32 KiB here");
    link_.connection.serve(*this);
  }
  if (state_ == State::serving) deliver();
  if (drained_ && !is_full()) std::exchange(drained_, nullptr)();
  if (state_ == State::sending) take_input();
}

void Http2Stream::pull(Pulled pulled) {
  if (state_ != State::serving) return;
  if (std::exchange(may_continue_, false) && !is_received_ && request_.fields.lists("expect", "100-continue")) {
    const nghttp2_nv status = pair_of({":status", "100"});
    nghttp2_submit_headers(link_.session, NGHTTP2_FLAG_NONE, id_, nullptr, &status, 1, nullptr);
    link_.wake();
  }
  pulled_ = std::move(pulled);
  if (input_.empty() && !is_received_ && !link_.connection.is_local_grpc()) return input_stall_.set(kLongestStall);
  deliver();
}

void Http2Stream::expect_long_body() {
  if (state_ != State::serving || is_received_) return;
  nghttp2_session_set_local_window_size(link_.session, NGHTTP2_FLAG_NONE, id_, 1 << 20);
  link_.wake();
}

std::string Http2Stream::take_input() {
  if (!input_.empty() && !is_received_) {
    nghttp2_session_consume_stream(link_.session, id_, input_.size());
    link_.wake();
  }
  return std::exchange(input_, {});
}

void Http2Stream::deliver() {
  if (!pulled_ || (input_.empty() && !is_received_)) return;
  input_stall_.clear();
  std::exchange(pulled_, nullptr)(Piece{take_input(), is_received_});
}

void Http2Stream::answer(int status, const Fields& fields, Length length) {
  if (state_ != State::serving) return;
  may_continue_ = false;
  const std::string status_text = std::to_string(status), length_text = std::to_string(length.value_or(0));
  std::vector<nghttp2_nv> pairs;
  pairs.reserve(fields.size() + 3);
  pairs.push_back(pair_of({":status", status_text}));
  for (const Field field : fields) pairs.push_back(pair_of(field));
  if (!fields.get("date")) pairs.push_back(pair_of({"date", link_.connection.date()}));
  if (length && allows_body(status)) pairs.push_back(pair_of({"content-length", length_text}));

  // nghttp2 may still ask for data after a reset, so the provider looks the stream up.
  const nghttp2_data_provider body{
      {},
      [](nghttp2_session* session, std::int32_t id, std::uint8_t* into, std::size_t room, std::uint32_t* flags,
         nghttp2_data_source*, void*) -> ssize_t {
        auto* const stream = static_cast<Http2Stream*>(nghttp2_session_get_stream_user_data(session, id));
        return stream != nullptr ? stream->fill_frame(into, room, *flags) : ssize_t{NGHTTP2_ERR_DEFERRED};
      }};
  is_sent_ = length == 0U || !allows_body(status) || request_.method == "HEAD";
  if (nghttp2_submit_response(link_.session, id_, pairs.data(), pairs.size(), is_sent_ ? nullptr : &body) != 0)
    return abort();
  if (!is_sent_) return;
  state_ = State::sending;
  if (!is_received_) output_stall_.set(kLongestHead);
  link_.wake();
}

void Http2Stream::write(std::string_view piece, bool last) {
  if (state_ != State::serving) return;
  if (output_.empty() && (last || !piece.empty())) output_stall_.set(kLongestStall);
  output_ += piece;
  if (last) state_ = State::sending;
  nghttp2_session_resume_data(link_.session, id_);
  link_.wake();
}

void Http2Stream::write_last(std::string_view piece, const Fields& trailers) {
  if (state_ == State::serving) trailers_ = trailers;
  write(piece, true);
}

ssize_t Http2Stream::fill_frame(std::uint8_t* into, std::size_t room, std::uint32_t& flags) {
  const std::size_t size = output_.copy(reinterpret_cast<char*>(into), room, sent_bytes_);
  sent_bytes_ += size;
  if (sent_bytes_ < output_.size()) {
    output_stall_.set(kLongestStall);
    return static_cast<ssize_t>(size);
  }
  std::string().swap(output_);
  sent_bytes_ = 0;
  output_stall_.clear();
  if (drained_ || !input_.empty()) link_.due.push_back(id_);
  if (state_ != State::sending) return size == 0 ? ssize_t{NGHTTP2_ERR_DEFERRED} : static_cast<ssize_t>(size);
  flags |= NGHTTP2_DATA_FLAG_EOF;
  if (trailers_.size() != 0) {
    std::vector<nghttp2_nv> pairs;
    for (const Field field : trailers_) pairs.push_back(pair_of(field));
    if (nghttp2_submit_trailer(link_.session, id_, pairs.data(), pairs.size()) != 0)
      return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
  }
  is_sent_ = true;
  if (!is_received_) linger();
  return static_cast<ssize_t>(size);
}

/// Some clients lose an answer if a reset ends their upload, and Java 17 then waits forever. So the reset waits while
/// bytes come, for a limited time.
void Http2Stream::linger() {
  linger_until_ = link_.connection.clock().steady() + kLongestHead;
  output_stall_.set(kLastCall);
}

void Http2Stream::abort() {
  if (state_ == State::serving) reset(NGHTTP2_INTERNAL_ERROR);
}

void Http2Stream::reset(std::uint32_t code) {
  if (is_closed()) return;
  nghttp2_submit_rst_stream(link_.session, NGHTTP2_FLAG_NONE, id_, code);
  mark_closed();
  link_.wake();
}

}  // namespace sluice::web
