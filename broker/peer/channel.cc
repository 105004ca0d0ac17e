#include "broker/peer/channel.h"

#include <algorithm>
#include <utility>

#include "protocol/peer/peer.pb.h"

namespace sluice::broker {
namespace {

/// A header grows when it is decoded. That of an answer has a size for each small batch.
Result<native::Frame> parse_peer_frame(SharedBytes bytes) {
  return native::parse_frame(std::move(bytes), peer::kMostUrgentBytes);
}

}  // namespace

Channel::Channel(std::unique_ptr<Stream> stream, Clock& clock, Events& events)
    : stream_(std::move(stream)), clock_(clock), events_(events), heard_(clock.steady()) {
  read();
}

void Channel::greeted() {
  frames_.set_max_frame_bytes(peer::kMostUrgentBytes);
  frames_.allow_bulk(true);
  most_long_bytes_ = peer::kMostLongBytes;
}

bool Channel::is_silent_for(Nanos time) const {
  return clock_.steady() - heard_ > time && (closed_ || !stream_->has_unread());
}

void Channel::close() {
  if (std::exchange(closed_, true)) return;
  if (timer_ != 0) clock_.cancel(timer_);
  stream_->close();
  long_.clear();
}

std::unique_ptr<Stream> Channel::release() {
  closed_ = true;
  if (timer_ != 0) clock_.cancel(timer_);
  return std::move(stream_);
}

void Channel::fail_with(const Error& why) {
  if (closed_) return;
  close();
  events_.failed(why);
}

// ---- Reading ----

void Channel::read() {
  stream_->read_some(frames_.prepare(), [this](const Result<std::size_t>& size) {
    if (!size) return fail_with(size.error());
    if (*size == 0) return fail_with({Errc::io_error, "the other side has closed it"});
    heard_ = clock_.steady();
    frames_.commit(*size);
    if (const auto taken = take_frames(); !taken) return fail_with(taken.error());
    if (!closed_) read();
  });
}

Result<void> Channel::take_frames() {
  while (!closed_) {
    auto bytes = frames_.next();
    if (!bytes) return fail(std::move(bytes.error()));
    if (!*bytes) break;
    const auto frame = parse_peer_frame(std::move(**bytes));
    if (!frame) return fail(frame.error());
    if (auto taken = frame->kind == peer::kPiece ? take_piece(frame->payload) : events_.received(*frame); !taken)
      return taken;
  }
  return {};
}

Result<void> Channel::take_piece(ByteSpan piece) {
  while (!closed_ && !piece.empty()) {
    auto bytes = long_frames_.take(piece, most_long_bytes_);
    if (!bytes) return fail(std::move(bytes.error()));
    if (!*bytes) break;
    const auto frame = parse_peer_frame(std::move(**bytes));
    if (!frame) return fail(frame.error());
    if (auto taken = events_.received(*frame); !taken) return taken;
  }
  return {};
}

// ---- Writing ----

void Channel::want_to_write() {
  if (closed_ || writing_ || timer_ != 0) return;  // the end of a write begins the next
  timer_ = clock_.call_after(Nanos(0), [this] {
    timer_ = 0;
    write();
  });
}

void Channel::send_long(std::vector<SharedBytes> frame) {
  if (closed_) return;
  for (SharedBytes& part : frame) {
    long_bytes_ += part.size();
    long_.push_back(std::move(part));
  }
  want_to_write();
}

void Channel::write() {
  writing_ = true;
  native::FrameWriter out;
  events_.writable(out);
  if (closed_) return;
  if (long_bytes_ > 0) out.add(peer::kPiece, 0, peer::pb::Piece(), next_piece());
  writing_ = !out.empty();
  if (!writing_) return;
  stream_->write(out.take(), [this](const Result<void>& written) {
    if (!written) return fail_with(written.error());
    write();
  });
}

std::vector<SharedBytes> Channel::next_piece() {
  std::vector<SharedBytes> piece;
  for (std::size_t room = peer::kPieceBytes; room > 0 && !long_.empty();) {
    SharedBytes& first = long_.front();
    const std::size_t size = std::min(room, first.size());
    piece.push_back(first.slice(0, size));
    first = first.slice(size, first.size() - size);
    if (first.empty()) long_.pop_front();
    room -= size;
    long_bytes_ -= size;
  }
  return piece;
}

}  // namespace sluice::broker
