#include "broker/http/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <iterator>
#include <utility>

#include "protocol/base/log.h"
#include "protocol/base/words.h"
#include "protocol/transport/net/tls.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kHeadBufferBytes = 2U << 10, kBodyBufferBytes = 64U << 10;

SharedBytes bytes_of(std::string_view text) { return SharedBytes::copy_of(as_bytes(text)); }

std::size_t bytes_in(const std::vector<SharedBytes>& pieces) {
  std::size_t size = 0;
  for (const SharedBytes& piece : pieces) size += piece.size();
  return size;
}

/// RFC 9110, 5.6.7. The broker keeps the locale "C", which has the English names.
std::string date_field(WallTime now) {
  const std::time_t seconds = std::chrono::duration_cast<std::chrono::seconds>(now).count();
  std::tm parts{};
  std::array<char, 48> text{};
  if (::gmtime_r(&seconds, &parts) == nullptr) return {};
  return {text.data(), std::strftime(text.data(), text.size(), "Date: %a, %d %b %Y %H:%M:%S GMT\r\n", &parts)};
}

}  // namespace

// ---- States ----

void HttpSession::enter(State state, Nanos timeout) {
  state_ = state;
  moved_at_ = shared_.clock.steady();
  shared_.clock.cancel(deadline_);
  deadline_ = shared_.clock.call_after(timeout, [this] {
    deadline_ = 0;
    if (state_ == State::reading || state_ == State::waiting_for_memory) log("its request is not whole in time");
    if (state_ == State::handling || state_ == State::writing) log("its reply is not made and taken in time");
    close();
  });
}

void HttpSession::log(std::string_view what) {
  if (shared_.lines.take(shared_.clock.steady())) log_info("the HTTP connection of {} ends: {}", stream_->peer(), what);
}

void HttpSession::close() {
  if (std::exchange(state_, State::closed) == State::closed) return;
  const auto self = shared_from_this();
  shared_.clock.cancel(std::exchange(deadline_, 0));
  stream_->close();
  if (wait_) *wait_ = {};
  body_memory_.reset();
  pieces_.clear();
  shared_.changed(*this, Doing::closed);
}

void HttpSession::close_soon() {
  const auto self = shared_from_this();
  last_ = true;
  if (state_ == State::idle) return close();
  if (state_ == State::handling && wait_->hurry) std::exchange(wait_->hurry, nullptr)();
}

void HttpSession::close_if_stalled() {
  const bool holds = state_ == State::reading ? body_memory_ != nullptr : state_ == State::writing && large_reply_;
  if (!holds || shared_.clock.steady() - moved_at_ < shared_.settings.stalled_under_pressure) return;
  log("it has stalled, and others wait for its memory");
  close();
}

// ---- Requests ----

void HttpSession::await_request() {
  enter(State::idle, shared_.settings.idle_timeout);
  shared_.changed(*this, Doing::nothing);
  take_unread();
}

void HttpSession::read() {
  if (reading_ || client_ended_ || !unread_.empty()) return;
  const std::size_t size = state_ == State::draining || (state_ == State::reading && body_memory_ != nullptr)
                               ? kBodyBufferBytes
                               : kHeadBufferBytes;
  if (buffer_.size() != size) buffer_ = std::vector<char>(size);
  reading_ = true;
  stream_->read_some(std::as_writable_bytes(std::span(buffer_)),
                     [this](const Result<std::size_t>& got) { on_read(got); });
}

void HttpSession::on_read(const Result<std::size_t>& size) {
  const auto self = shared_from_this();
  reading_ = false;
  const bool answers = state_ == State::handling || state_ == State::writing;
  if (!size || *size == 0) {
    if (!size && size.error().code == Errc::malformed) log(size.error().message);
    // A client may close its side and still read its reply.
    client_ended_ = last_ = true;
    if (!size || !answers || (state_ == State::handling && wait_->held)) close();
    return;
  }
  if (state_ == State::draining || refused_) return read();
  unread_ = {buffer_.data(), *size};
  if (answers) return;
  moved_at_ = shared_.clock.steady();
  if (tls_) switch_to_tls();
  take_unread();
}

/// No request begins with the first byte of a ClientHello, so that byte decides.
void HttpSession::switch_to_tls() {
  const auto tls = std::exchange(tls_, nullptr);
  if (as_bytes(unread_).front() != kHandshakeRecord) return;
  const auto switched = tls->upgrade(stream_, as_bytes(std::exchange(unread_, {})));
  if (switched) return;
  if (shared_.lines.take(shared_.clock.steady()))
    log_warn("closing the HTTP connection of {}: {}", stream_->peer(), switched.error().message);
  close();
}

void HttpSession::take_unread() {
  while ((state_ == State::idle || state_ == State::reading) && !unread_.empty()) {
    if (state_ == State::idle) {
      enter(State::reading, shared_.settings.request_timeout);
      shared_.changed(*this, Doing::work);
    }
    const bool had_head = reader_.has_head();
    const auto got = reader_.feed(unread_);
    if (!got) {
      const Errc code = got.error().code;
      const int too_large = reader_.has_head() ? 413 : 431, unsupported = reader_.has_head() ? 501 : 505;
      log(got.error().message);
      refuse(http_error(code == Errc::too_large     ? too_large
                        : code == Errc::unsupported ? unsupported
                                                    : 400,
                        got.error().message));
      break;
    }
    if (!had_head && reader_.has_head()) take_head();
    if (*got == HttpRequestReader::Got::request && state_ == State::reading) handle();
  }
  if (state_ != State::closed) read();
}

void HttpSession::take_head() {
  const HttpRequest& request = reader_.request();
  chunked_ = request.minor_version >= 1;
  head_only_ = request.method == "HEAD";
  if (shared_.settings.only_get && request.method != "GET" && !head_only_) {
    HttpReply reply = http_error(405, "only GET and HEAD are served here");
    reply.headers = "Allow: GET, HEAD\r\n";
    return refuse(std::move(reply));
  }
  const std::size_t bytes = reader_.most_body_bytes();
  if (bytes == 0) return;
  enter(State::waiting_for_memory, shared_.settings.body_timeout);
  if (shared_.memory->has_room(bytes)) return begin_body();
  body_memory_ = shared_.memory->wait_for(bytes, [this] {
    const auto self = shared_from_this();
    begin_body();
    take_unread();
  });
}

void HttpSession::begin_body() {
  body_memory_ = shared_.memory->charge(reader_.most_body_bytes());
  const auto go_on = [](HttpSession& session) {
    session.state_ = State::reading;
    session.moved_at_ = session.shared_.clock.steady();
  };
  if (!chunked_ || !same_word(reader_.request().header("Expect").value_or(""), "100-continue")) return go_on(*this);
  stream_->write({bytes_of("HTTP/1.1 100 Continue\r\n\r\n")}, [this, go_on](const Result<void>& written) {
    const auto self = shared_from_this();
    if (!written) return close();
    go_on(*this);
    take_unread();
  });
}

void HttpSession::handle() {
  HttpRequest request = reader_.take();
  last_ |= !request.keep_alive || !shared_.settings.keep_alive;
  request.peer = stream_->peer();
  request.confidential = stream_->encrypted() || stream_->local();
  request.wait = wait_ = std::make_shared<HttpWait>();
  enter(State::handling, shared_.settings.handler_timeout);
  // The body is counted for as long as its handler may have a copy.
  shared_.handler(request, [weak = weak_from_this(), memory = std::move(body_memory_)](HttpReply reply) mutable {
    memory.reset();
    if (const auto session = weak.lock(); session && session->state_ == State::handling)
      session->answer(std::move(reply));
  });
  if (state_ == State::handling && wait_->held) shared_.changed(*this, Doing::long_wait);
}

// ---- Replies ----

void HttpSession::refuse(HttpReply reply) {
  refused_ = last_ = true;
  unread_ = {};
  body_memory_.reset();
  answer(std::move(reply));
}

std::string HttpSession::head_of(const HttpReply& reply) const {
  std::string head = fmt::format("HTTP/1.1 {} {}\r\nContent-Type: {}\r\n", reply.status,
                                 web::status_phrase(reply.status), reply.content_type);
  if (last_ || !chunked_) head += last_ ? "Connection: close\r\n" : "Connection: keep-alive\r\n";
  head += date_field(shared_.clock.wall());
  head += reply.headers;
  if (reply.status == 304) return head + "\r\n";
  if (!reply.body)
    head += fmt::format("Content-Length: {}\r\n", reply.text.size() + bytes_in(reply.pieces));
  else if (chunked_)
    head += "Transfer-Encoding: chunked\r\n";
  return head + "\r\n";
}

void HttpSession::answer(HttpReply reply) {
  enter(State::writing, shared_.settings.reply_timeout);
  if (wait_ && wait_->held) shared_.changed(*this, Doing::work);
  last_ |= reply.body && !chunked_;
  large_reply_ = bytes_in(reply.pieces) > HttpMemory::kSmallBytes;
  const std::string head = head_of(reply);
  if (head_only_) return write({bytes_of(head)}, &HttpSession::finish);
  body_ = std::move(reply.body);
  if (body_) return write({bytes_of(head)}, &HttpSession::write_next_piece);
  std::vector<SharedBytes> first = {bytes_of(head + reply.text)};
  if (!reply.pieces.empty()) {
    first.push_back(reply.pieces.front());
    pieces_.assign(reply.pieces.rbegin(), reply.pieces.rend() - 1);
  }
  write(std::move(first), &HttpSession::write_next_shared);
}

void HttpSession::write_next_shared() {
  if (pieces_.empty()) return finish();
  enter(State::writing, shared_.settings.reply_timeout);
  std::vector<SharedBytes> next = {std::move(pieces_.back())};
  pieces_.pop_back();
  write(std::move(next), &HttpSession::write_next_shared);
}

void HttpSession::write_next_piece() {
  const auto self = shared_from_this();  // keeps the body alive if `done` is called inside next()
  body_->next([weak = weak_from_this()](Result<HttpBody::Piece> piece) {
    const auto session = weak.lock();
    if (!session || session->state_ != State::writing) return;
    if (!piece) {
      log_warn("an HTTP reply to {} is cut: {}", session->stream_->peer(), piece.error().message);
      return session->close();
    }
    session->write_piece(std::move(*piece));
  });
}

void HttpSession::write_piece(HttpBody::Piece piece) {
  const std::size_t size = bytes_in(piece.bytes);
  if (size == 0 && !piece.last) return write_next_piece();  // an empty chunk would end the body
  std::vector<SharedBytes> out;
  if (size > 0 && chunked_) out.push_back(bytes_of(fmt::format("{:x}\r\n", size)));
  if (size > 0) std::ranges::move(piece.bytes, std::back_inserter(out));
  std::string_view end = piece.last ? "0\r\n\r\n" : "";
  if (chunked_) out.push_back(bytes_of(fmt::format("{}{}", size > 0 ? "\r\n" : "", end)));
  if (out.empty()) return finish();
  write(std::move(out), piece.last ? &HttpSession::finish : &HttpSession::write_next_piece);
}

void HttpSession::write(std::vector<SharedBytes> pieces, void (HttpSession::*then)()) {
  stream_->write(std::move(pieces), [this, then](const Result<void>& written) {
    const auto self = shared_from_this();
    if (!written) return close();
    (this->*then)();
  });
}

void HttpSession::finish() {
  if (wait_) *wait_ = {};
  if (!last_) {
    body_.reset();
    head_only_ = false;
    return await_request();
  }
  if (!refused_ || client_ended_) return close();
  // If the connection were closed while the client still sends, the client would lose the unread part of its reply.
  enter(State::draining, shared_.settings.drain_timeout);
  read();
}

}  // namespace sluice::broker
