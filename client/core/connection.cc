// See connection.h.
#include "client/core/connection.h"

#include <fmt/format.h>

#include "protocol/base/utf8.h"
#include "protocol/base/version.h"

namespace sluice {

using native::Frame;
using native::FrameKind;

namespace {
constexpr Nanos kSilence = std::chrono::seconds(5);
constexpr Nanos kPongTime = std::chrono::seconds(15);  // a node that reads nothing for want of memory is not dead

constexpr std::size_t kMostNameBytes = 255;

std::size_t frame_size(const ProtoMessage& header, std::span<const SharedBytes> payload) {
  std::size_t size = native::kCountedPrefixBytes + header.ByteSizeLong();
  for (const SharedBytes& part : payload) size += part.size();
  return size;
}
}  // namespace

Connection::Connection(Runtime& runtime, Owner& owner, std::unique_ptr<broker::Stream> stream,
                       ClientStatistics& statistics)
    : runtime_(runtime), owner_(owner), stream_(std::move(stream)), statistics_(statistics), peer_(stream_->peer()) {
  reader_.allow_bulk(true);
  ++statistics_.connections;
}

Connection::~Connection() {
  if (!closed_) --statistics_.connections;
}

void Connection::start(const std::string& name, const native::ConnectionLine& line, SteadyTime deadline) {
  read();
  native::pb::Hello hello;
  hello.set_min_version(native::kProtocolVersion);
  hello.set_max_version(native::kProtocolVersion);
  std::string text = to_utf8(name);
  if (text.size() > kMostNameBytes) {
    std::size_t end = kMostNameBytes;
    while (end > 0 && (text[end] & 0xc0) == 0x80) --end;  // a character is kept whole, or left out
    text.resize(end);
  }
  hello.set_client_name(text);
  hello.set_user(line.user);
  hello.set_credential(line.secret);
  token_file_ = line.token_file;
  if (!token_file_.empty()) token_ = line.secret;
  hello.set_client_software(fmt::format("libsluice/{}", kVersion));
  ask(FrameKind::hello, hello, {}, deadline, [this](Result<Frame> frame) {
    if (closed_) return;
    if (!frame) return give_up(frame.error());
    if (auto parsed = parse_header(*frame, welcome_); !parsed) return give_up(to_public(parsed.error()));
    welcomed_ = true;
    window_ = welcome_.publish_window_bytes();
    last_traffic_ = last_frame_ = runtime_.clock().steady();
    keep_alive();
    login_lasts(welcome_.login_lifetime_ms());
    owner_.welcomed(*this);
  });
}

/// A question that waits in silence, or a connection that is idle for a third of the time after which the node closes
/// it, is asked whether it lives: an answer that never comes would otherwise cost each question its whole deadline.
void Connection::keep_alive() {
  const Nanos third = welcome_.idle_timeout_ms() == 0 ? Nanos::max() : Nanos(Millis(welcome_.idle_timeout_ms() / 3));
  idle_timer_ = runtime_.clock().call_after(std::min(kSilence, std::max<Nanos>(third / 2, Millis(1))), [this, third] {
    const SteadyTime now = runtime_.clock().steady();
    const bool silent = !calls_.empty() && now - last_frame_ >= kSilence;
    const bool idle = now - last_traffic_ >= third;
    if ((silent || idle) && !std::exchange(pinged_, true)) {
      ask(FrameKind::ping, native::pb::Ping(), {}, now + kPongTime, [this](Result<Frame> pong) {
        pinged_ = false;
        if (!pong && !closed_)
          give_up(make_error(ErrorCode::connection_lost, fmt::format("{} does not answer PING", peer_), true));
      });
    }
    keep_alive();
  });
}

std::uint32_t Connection::new_id() {
  do {
    ++last_id_;
  } while (last_id_ == 0 || calls_.contains(last_id_) || listeners_.contains(last_id_));
  return last_id_;
}

void Connection::ask(FrameKind kind, const ProtoMessage& header, std::span<const SharedBytes> payload,
                     SteadyTime deadline, Answer done) {
  if (closed_) {
    runtime_.defer([done = std::move(done)]() mutable {
      done(make_error(ErrorCode::connection_lost, "the connection was lost before the question was sent", true));
    });
    return;
  }
  if (auto refused = too_large(kind, header, payload)) {
    runtime_.defer([done = std::move(done), why = std::move(*refused)]() mutable { done(std::move(why)); });
    return;
  }
  const std::uint32_t id = new_id();
  Call& call = calls_[id];
  runtime_.expect(1);
  call.done = std::move(done);
  call.timer = runtime_.clock().call_at(deadline, [this, id, kind] {
    calls_.at(id).timer = 0;
    finish(id, make_error(ErrorCode::timed_out,
                          fmt::format("{} got no answer of {} in time", native::kind_name(kind), peer_), true));
  });
  if (kind == FrameKind::request) {
    const std::size_t bytes = frame_size(header, payload);
    if (!held_.empty() || !takes_request(bytes))
      return held_.push_back({id, bytes, native::encode_frame(kind, id, header, payload)});
    request_goes(call, bytes);
  }
  send(kind, id, header, payload);
}

bool Connection::takes_request(std::size_t bytes) const {
  return requests_ == 0 || (requests_ < welcome_.max_requests_in_flight() && request_bytes_ + bytes <= window_);
}

void Connection::request_goes(Call& call, std::size_t bytes) {
  call.request_bytes = bytes;
  ++requests_;
  request_bytes_ += bytes;
}

/// Those whose time is over meanwhile are not sent.
void Connection::send_held() {
  while (!held_.empty()) {
    HeldRequest& next = held_.front();
    if (const auto call = calls_.find(next.id); call != calls_.end()) {
      if (!takes_request(next.bytes)) return;
      request_goes(call->second, next.bytes);
      writer_.add_whole(std::move(next.frame));
      sent(next.bytes);
    }
    held_.pop_front();
  }
}

std::optional<Error> Connection::too_large(FrameKind kind, const ProtoMessage& header,
                                           std::span<const SharedBytes> payload) const {
  if (!welcomed_) return std::nullopt;
  const std::size_t of_header = header.ByteSizeLong(), size = frame_size(header, payload);
  if (size > welcome_.max_frame_bytes())
    return make_error(ErrorCode::too_large,
                      fmt::format("a {} of {} bytes is more than the {} that {} takes", native::kind_name(kind), size,
                                  welcome_.max_frame_bytes(), peer_));
  if (of_header > welcome_.max_header_bytes())
    return make_error(ErrorCode::too_large,
                      fmt::format("a {} with a header of {} bytes is more than the {} that {} takes",
                                  native::kind_name(kind), of_header, welcome_.max_header_bytes(), peer_));
  return std::nullopt;
}

void Connection::send(FrameKind kind, std::uint32_t id, const ProtoMessage& header,
                      std::span<const SharedBytes> payload) {
  if (closed_) return;
  const std::size_t before = writer_.size_bytes();
  writer_.add(kind, id, header, payload);
  sent(writer_.size_bytes() - before);
}

void Connection::sent(std::size_t bytes) {
  ++statistics_.frames_sent;
  statistics_.bytes_sent += bytes;
  last_traffic_ = runtime_.clock().steady();
  flush_later();
}

void Connection::flush_later() {
  if (flush_due_ || writing_) return;
  flush_due_ = true;
  runtime_.defer([weak = weak_from_this()] {
    if (auto self = weak.lock()) {
      self->flush_due_ = false;
      self->flush();
    }
  });
}

void Connection::flush() {
  if (closed_ || writing_ || writer_.empty()) return;
  writing_ = true;
  stream_->write(writer_.take(), [this](base::Result<void> written) {
    writing_ = false;
    if (!written) return give_up(make_error(ErrorCode::connection_lost, written.error().message, true));
    flush();
    owner_.window_grew(*this);
  });
}

void Connection::read() {
  stream_->read_some(reader_.prepare(), [this](base::Result<std::size_t> got) {
    const auto self = shared_from_this();
    if (!got)
      return give_up(make_error(ErrorCode::connection_lost,
                                fmt::format("the connection to {} was lost: {}", peer_, got.error().message), true));
    if (*got == 0)
      return give_up(make_error(ErrorCode::connection_lost, fmt::format("{} closed the connection", peer_), true));
    reader_.commit(*got);
    statistics_.bytes_received += *got;
    last_traffic_ = runtime_.clock().steady();
    while (!closed_) {
      auto bytes = reader_.next();
      if (!bytes) return give_up(to_public(bytes.error()));
      if (!*bytes) break;
      auto frame = native::parse_frame(std::move(**bytes));
      if (!frame) return give_up(to_public(frame.error()));
      take(std::move(*frame));
    }
    if (!closed_) read();
  });
}

void Connection::take(Frame frame) {
  last_frame_ = runtime_.clock().steady();
  silent_ = false;
  ++statistics_.frames_received;
  switch (frame.kind) {
    case FrameKind::notice: {
      native::pb::Notice notice;
      if (parse_header(frame, notice)) owner_.noticed(notice);
      return;
    }
    case FrameKind::flow: {
      native::pb::Flow flow;
      if (!parse_header(frame, flow)) return;
      window_ = flow.publish_window_bytes();
      return owner_.window_grew(*this);
    }
    case FrameKind::ping: {
      const SharedBytes payload = frame.share(frame.payload);
      return send(FrameKind::pong, frame.id, native::pb::Pong(), std::span(&payload, 1));
    }
    case FrameKind::layout_changed:
      if (frame.id == 0) return owner_.cluster_grew();
      break;
    case FrameKind::go_away: {
      native::pb::GoAway bye;
      const bool parsed = parse_header(frame, bye).has_value();
      going_away_ = true;
      return owner_.going_away(*this, parsed ? bye.why() : std::string());
    }
    default: break;
  }
  if (frame.kind == FrameKind::error) {
    native::pb::Error told;
    Error error = make_error(ErrorCode::malformed, "an ERROR that is none");
    if (parse_header(frame, told)) error = to_public(told);
    // The login has ended. The next connection may have a new one.
    if (going_away_ && error.code == ErrorCode::unauthenticated) error.retriable = true;
    if (frame.id == 0) return give_up(std::move(error));
    if (calls_.contains(frame.id)) return finish(frame.id, std::move(error));
  }
  if (calls_.contains(frame.id)) {
    const std::uint32_t id = frame.id;
    return finish(id, std::move(frame));
  }
  if (const auto found = listeners_.find(frame.id); found != listeners_.end()) {
    const auto listener = found->second;
    listener->on_frame(frame);
  }
}

void Connection::finish(std::uint32_t id, Result<Frame> outcome) {
  auto call = calls_.extract(id);
  if (call.empty()) return;
  runtime_.expect(-1);
  if (call.mapped().timer != 0) runtime_.clock().cancel(call.mapped().timer);
  if (const std::size_t bytes = call.mapped().request_bytes; bytes > 0) {
    --requests_;
    request_bytes_ -= bytes;
    send_held();
  }
  call.mapped().done(std::move(outcome));
}

void Connection::listen(std::uint32_t id, UniqueFunction<void(const Frame&)> on_frame, bool awaited) {
  if (closed_) return;
  unlisten(id);
  listeners_[id] = std::make_shared<Listener>(std::move(on_frame), awaited);
  if (awaited) runtime_.expect(1);
}
void Connection::unlisten(std::uint32_t id) {
  const auto listener = listeners_.extract(id);
  if (!listener.empty() && listener.mapped()->awaited) runtime_.expect(-1);
}

void Connection::give_up(Error why) {
  if (closed_) return;
  const auto self = shared_from_this();
  close(why);
  owner_.lost(*this, std::move(why));
}

void Connection::close(const Error& why) {
  if (closed_) return;
  closed_ = true;
  --statistics_.connections;
  // Another thread may drop the last reference to a closed connection, so the stream ends here.
  writing_ = false;
  std::exchange(stream_, nullptr)->close();
  if (idle_timer_ != 0) runtime_.clock().cancel(idle_timer_);
  if (renewal_timer_ != 0) runtime_.clock().cancel(renewal_timer_);
  for (auto& [id, listener] : std::exchange(listeners_, {}))
    if (listener->awaited) runtime_.expect(-1);
  held_.clear();
  auto calls = std::exchange(calls_, {});
  runtime_.expect(-static_cast<int>(calls.size()));
  for (auto& [id, call] : calls) {
    if (call.timer != 0) runtime_.clock().cancel(call.timer);
    call.done(welcomed_ && why.code != ErrorCode::closed ? caused_by(why, ErrorCode::connection_lost, true) : why);
  }
}

}  // namespace sluice
