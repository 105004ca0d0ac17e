#include "broker/connection/connection.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/connection/awaited_logins.h"
#include "protocol/base/log.h"
#include "protocol/transport/net/tls.h"

namespace sluice::broker {
namespace {

/// A sender that goes on gets this many times the time of one that stops. The broker may have caused some of the delay.
constexpr int kSlowFactor = 10;
/// A slow but honest client that sends or takes a lot gets one more second for this many bytes, on top of the time-out.
constexpr std::size_t kLeastBytesPerSecond = 64 << 10;

/// The time between the last bytes to a client and the end of its connection.
constexpr Nanos kLinger = std::chrono::milliseconds(500);
constexpr std::size_t kLingerBuffer = 4 << 10;

/// A client's system takes this much by itself, even if the client reads nothing: the largest receive buffer allowed.
constexpr std::size_t kTakenUnread = 512 << 10;
/// A consumer of a quiet topic would need hours for that. So a client has also proved itself after so many whole replies.
constexpr std::uint64_t kProvingReplies = 8;
/// This much may be on its way to a client that has taken everything. The
/// broker's system also buffers this much for a client that takes nothing.
constexpr std::size_t kOnTheWay = 16 << 10;
constexpr Nanos kPrompt = std::chrono::seconds(1);

Nanos grace(std::size_t bytes) { return std::chrono::seconds(bytes / kLeastBytesPerSecond); }

}  // namespace

Connection::Connection(std::string_view what, Seams seams, FrameReader frames, const ConnectionLimits& limits,
                       ConnectionStats& stats)
    : what_(what),
      stream_(std::move(seams.stream)),
      clock_(seams.clock),
      memory_(std::move(seams.memory)),
      on_closed_(std::move(seams.closed)),
      frames_(std::move(frames)),
      limits_(limits),
      stats_(stats),
      last_activity_(clock_.steady()),
      write_since_(last_activity_) {}

Connection::~Connection() { stream_->close(); }

void Connection::start(std::shared_ptr<TlsServer> tls, AwaitedLogins* logins) {
  tls_ = std::move(tls);
  logins_ = logins;
  if (awaits_login_ && logins_ != nullptr) logins_->add(*this);
  if (spares_reserve_) spare_reserve();
  advance();
}

void Connection::drain() {
  if (phase_ != Phase::open) return;
  phase_ = Phase::draining;
  draining();
  advance();
}

void Connection::close_when_written() {
  phase_ = std::max(phase_, Phase::closing);
  if (!advancing_) advance();
}

void Connection::close() {
  if (std::exchange(phase_, Phase::closed) == Phase::closed) return;
  stream_->close();
  if (linger_timer_ != 0) clock_.cancel(linger_timer_);
  if (pause_timer_ != 0) clock_.cancel(pause_timer_);
  if (awaits_login_ && logins_ != nullptr) logins_->remove(*this);
  logins_ = nullptr;
  leave_place();
  memory_->leave(*this);
  memory_->holds(*this, {});
  waiting_.reset();
  while_open_.reset();
  ended();
  auto on_closed = std::exchange(on_closed_, nullptr);
  if (on_closed) on_closed(*this);
}

void Connection::await_login() {
  if (!std::exchange(awaits_login_, true) && logins_ != nullptr) logins_->add(*this);
}

void Connection::spare_reserve() {
  spares_reserve_ = true;
  if (logins_ != nullptr && logins_->limit().uses_reserve(encrypted())) await_login();
}

void Connection::logged_in() {
  spares_reserve_ = false;
  if (std::exchange(awaits_login_, false) && logins_ != nullptr) logins_->remove(*this);
}

Result<void> Connection::take_place(const PlaceClaim& claim) {
  if (logins_ == nullptr || place_) return {};
  auto taken = logins_->limit().take_place(claim, encrypted());
  if (!taken) {
    ++stats_.connections_refused;
    return fail(taken.error());
  }
  place_ = std::move(*taken);
  return {};
}

/// Bytes that get no answer don't count. Otherwise a client could keep its place by sending one now and then.
std::optional<SteadyTime> Connection::owes_bytes_since() const {
  const bool brokers_turn =
      writing_ ? stream_->unsent_bytes() == 0 : !reading_ || has_work_under_way() || stream_->has_unread();
  if (brokers_turn) return std::nullopt;
  return std::max(write_since_, stream_->answered_at());
}

void Connection::end_unauthenticated(const std::string& reason) {
  const auto self = shared_from_this();
  hang_up(reason);
}

void Connection::pause_reading(Nanos time) {
  const SteadyTime until = clock_.steady() + time;
  if (is_closed() || time <= Nanos(0) || until <= paused_until_) return;
  paused_until_ = until;
  frame_since_.reset();
  if (pause_timer_ != 0) clock_.cancel(pause_timer_);
  pause_timer_ = clock_.call_at(until, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    self->pause_timer_ = 0;
    self->last_activity_ = self->clock_.steady();
    self->advance();
  });
}

void Connection::refuse(const std::string& reason) {
  if (is_closed()) return;
  ++stats_.connections_failed;
  log_failure(LogLevel::warn, reason);
  close();
}

void Connection::hang_up(const std::string& reason) {
  if (is_closed()) return;
  ++stats_.connections_failed;
  log_failure(LogLevel::info, reason);
  close();
}

void Connection::log_failure(LogLevel level, const std::string& reason) {
  const auto left_out = stats_.failure_lines.take(clock_.steady());
  if (!left_out) return;
  log(level, "closing the {} connection of {}: {}{}", what_, peer(), reason,
      *left_out == 0 ? "" : fmt::format(" (and {} more that are not logged)", *left_out));
}

void Connection::check_deadlines() {
  if (is_closed()) return;
  const SteadyTime now = clock_.steady();
  traffic_.sample(now);
  if (frame_since_ && now - *frame_since_ > limits_.frame_timeout + grace(frames_.pending())) {
    return refuse(fmt::format("a frame is incomplete after {} s, {} bytes of it have come",
                              std::chrono::duration_cast<std::chrono::seconds>(now - *frame_since_).count(),
                              frames_.pending()));
  }
  // If the connection had to wait for memory itself, the time counts from the end
  // of that wait. A frame has not stopped if received bytes of it wait to be read.
  if (memory_->anybody_waits_to_send() && frame_since_ &&
      now - std::max(last_activity_, *frame_since_) > limits_.stalled_under_pressure && !stream_->has_unread())
    return refuse("a frame stopped coming half way, and others wait for its memory");
  if (memory_->anybody_waits_to_send() && frame_since_ && !stream_->has_unread() &&
      now - *frame_since_ > kSlowFactor * limits_.stalled_under_pressure + grace(frames_.pending()))
    return refuse("a frame comes too slowly, and others wait for its memory");
  if (memory_->anybody_waits_to_answer() && (writing_ || memory_->waits_to_answer(*this))) {
    standing();
    if (writing_ && (now - std::max(taken_at_, write_since_) > limits_.stalled_under_pressure ||
                     now - write_since_ > limits_.stalled_under_pressure + grace(writing_bytes_)))
      return hang_up("it does not take what it is sent, and others wait for that memory");
  }
  if (writing_ && now - write_since_ > limits_.idle_timeout)
    return hang_up("it has not taken what it is sent for too long");
  const bool idle = !has_work_under_way() && !writing_ && !waiting_ && pause_timer_ == 0;
  if (idle && now - last_activity_ > limits_.idle_timeout) {
    log_debug("closing the {} connection of {}: idle", what_, peer());
    close();
  }
}

/// The client's system acknowledges bytes until its receive buffer
/// is full. The client itself has taken everything beyond that.
ConnectionMemory::Standing Connection::standing() {
  using Standing = ConnectionMemory::Standing;
  const std::size_t sent = stream_->untaken_bytes();
  const std::size_t untaken = sent + output_bytes_ - writing_bytes_;
  const std::uint64_t taken = handed_bytes_ - std::min<std::uint64_t>(handed_bytes_, sent);
  const SteadyTime now = clock_.steady();
  if (untaken <= kOnTheWay || taken > taken_bytes_) taken_at_ = now;
  if (untaken == 0 && taken > taken_bytes_) ++times_emptied_;
  taken_bytes_ = taken;
  Standing standing = untaken <= kOnTheWay ? Standing::unproven : Standing::stuck;
  if ((taken >= kTakenUnread || times_emptied_ >= kProvingReplies) && now - taken_at_ <= kPrompt)
    standing = Standing::prompt;
  memory_->stands(*this, standing);
  return standing;
}

void Connection::own_output() {
  own_waiting_output();
  stream_->own_unsent();
}

void Connection::output_changed() {
  if (advancing_ || is_closed()) return;
  const auto self = shared_from_this();
  write();
  advance();
}

void Connection::output_changes_soon() {
  if (advancing_ || std::exchange(output_due_, true)) return;
  clock_.call_after(Nanos(0), [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    self->output_due_ = false;
    self->output_changed();
  });
}

void Connection::memory_freed() {
  const auto self = shared_from_this();
  room_grew();
  advance();
}

void Connection::advance() {
  if (advancing_ || is_closed()) return;
  advancing_ = true;
  bool started = false, again = true;
  while (std::exchange(again, false)) {
    while (phase_ < Phase::closing && pause_timer_ == 0 && next_to_start() && may_start(*waiting_)) {
      ++traffic_.total.requests;
      start_frame(*std::exchange(waiting_, std::nullopt));
      started = again = true;
      if (!is_closed()) memory_->frame_over(*this);
    }
    write();
    again = again && waiting_;  // written answers may have made room for this frame
  }
  advancing_ = false;
  if (is_closed()) return;
  if (started && !reading_ && memory_->tight()) frames_.leave_large_buffer();
  account();
  if (phase_ == Phase::closing) {
    frame_since_.reset();
    if (!writing_) linger();
  } else if (phase_ == Phase::draining && !in_large_frame_) {
    frame_since_.reset();
    if (!writing_ && !has_work_under_way()) {
      close();
    } else if (waits_for_client() && !waiting_) {
      read();
    }
  } else if (!waiting_) {
    read();
  } else {
    frame_since_.reset();  // the broker makes the rest of the stream wait
  }
}

/// While the connection drains, it drops frames that end no work: the client was told that the broker ends.
bool Connection::next_to_start() {
  if (in_large_frame_) return next_frame();  // its first pieces may have taken effect, so it needs its answer
  if (phase_ == Phase::draining && !waits_for_client()) return false;
  while (next_frame()) {
    if (phase_ != Phase::draining || ends_work(*waiting_)) return true;
    waiting_.reset();
  }
  return false;
}

bool Connection::next_frame() {
  if (waiting_) return true;
  if (reading_) return false;
  Result<std::optional<SharedBytes>> frame = in_large_frame_ ? next_of_large_frame(frames_) : frames_.next();
  if (!frame && !in_large_frame_ && frame.error().code == Errc::too_large) {
    in_large_frame_ = begin_large_frame(frames_.pass_length());
    if (in_large_frame_) frame = next_of_large_frame(frames_);
  }
  if (!frame) {
    frame_broken(frame.error());
    return false;
  }
  if (*frame) frame_since_.reset();
  waiting_ = std::move(*frame);
  return waiting_.has_value();
}

/// Tells ConnectionMemory what this connection holds, without its requests under way.
void Connection::account() {
  if (is_closed()) return;
  const std::size_t waiting = waiting_ ? waiting_->size() : 0;
  const std::size_t buffer = frames_.capacity() - std::min(frames_.capacity(), ConnectionMemory::kLeastBuffer);
  memory_->holds(*this, {.request_bytes = buffer + waiting, .reply_bytes = output_bytes_ + expected_bytes_});
}

void Connection::write() {
  if (writing_ || is_closed()) return;
  std::vector<SharedBytes> pieces = take_output();
  if (pieces.empty()) return;
  writing_bytes_ = 0;
  for (const SharedBytes& piece : pieces) writing_bytes_ += piece.size();
  CHECK(writing_bytes_ <= output_bytes_, "what is sent was produced");
  writing_ = true;
  write_since_ = last_activity_ = clock_.steady();
  handed_bytes_ += writing_bytes_;
  stream_->write(std::move(pieces), [this](Result<void> outcome) { on_written(outcome); });
}

void Connection::on_written(const Result<void>& outcome) {
  const auto self = shared_from_this();
  writing_ = false;
  if (!outcome) {
    log_debug("a {} connection ended: {}", what_, outcome.error().message);
    return close();
  }
  stats_.sent_bytes += writing_bytes_;
  traffic_.total.sent_bytes += writing_bytes_;
  output_bytes_ -= std::exchange(writing_bytes_, 0);
  room_grew();
  if (waiting_) write();  // requests that have ended without an answer may hold the room that this frame needs
  advance();
}

void Connection::read() {
  if (reading_ || pause_timer_ != 0) return;
  frames_.allow_bulk(memory_->roomy());
  frames_.hold_least(memory_->tight());
  const std::size_t fresh = frames_.next_buffer();
  // Work that only the client ends would never end, and never free its memory, if the connection were not read.
  const bool idle = !has_work_under_way() || waits_for_client();
  if (fresh > 0 && !memory_->may_grow(*this, fresh, idle, frames_.claimed_size())) {
    frame_since_.reset();  // the broker makes the client wait
    return;
  }
  if (frames_.pending() == 0) {
    frame_since_.reset();
  } else if (!frame_since_) {
    frame_since_ = clock_.steady();
  }
  reading_ = true;
  const MutableByteSpan space = frames_.prepare();
  account();
  stream_->read_some(space, [this](Result<std::size_t> size) { on_read(std::move(size)); });
}

void Connection::linger() {
  if (linger_timer_ == 0) {
    linger_timer_ = clock_.call_after(kLinger, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->close();
    });
  }
  if (reading_) return;
  dropped_.resize(kLingerBuffer);
  reading_ = true;
  stream_->read_some(dropped_, [this](Result<std::size_t> size) {
    const auto self = shared_from_this();
    reading_ = false;
    if (!size || *size == 0) return close();
    linger();
  });
}

void Connection::on_read(Result<std::size_t> size) {
  const auto self = shared_from_this();
  reading_ = false;
  if (!size || *size == 0) {
    if (!size && size.error().code == Errc::malformed) return hang_up(size.error().message);
    log_debug("the {} connection of {} ended: {}", what_, peer(), size ? "closed by the client" : size.error().message);
    return close();
  }
  last_activity_ = clock_.steady();
  stats_.received_bytes += *size;
  traffic_.total.received_bytes += *size;
  if (phase_ == Phase::closing) return advance();
  if (std::exchange(shakes_hands_, false)) secured();
  frames_.commit(*size);
  if (tls_ && !switch_to_tls()) return;
  if (shakes_hands_ && spares_reserve_) spare_reserve();
  advance();
}

/// Looks at the connection's first bytes, and switches if they are a ClientHello. Returns false if that fails.
bool Connection::switch_to_tls() {
  if (frames_.pending() < kClientHelloSignBytes) return true;
  const auto tls = std::exchange(tls_, nullptr);
  // A copy of the reader shares its buffer, so the bytes stay where they are.
  if (!is_client_hello(FrameReader(frames_).take(kClientHelloSignBytes))) return true;
  stats_.received_bytes -= frames_.pending();
  const auto switched = tls->upgrade(stream_, frames_.take(frames_.pending()));
  if (!switched) refuse(switched.error().message);
  shakes_hands_ = switched.has_value();
  return shakes_hands_;
}

}  // namespace sluice::broker
