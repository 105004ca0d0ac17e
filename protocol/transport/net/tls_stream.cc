#include "protocol/transport/net/tls_stream.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "protocol/transport/net/event_loop_impl.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kRecordBytes = 16U << 10;
/// The most that a record adds to its content, with our ciphers.
constexpr std::size_t kRecordOverhead = 32;
/// A smaller piece shares a record with its neighbours.
constexpr std::size_t kLeastOwnRecord = 4U << 10;
constexpr std::size_t kMostAhead = 128U << 10;
constexpr std::size_t kTlsSlice = 64U << 10;
constexpr Nanos kAskForIdentityAfter = std::chrono::milliseconds(5);

/// On the server's side, OpenSSL keeps the client's own certificate apart from the others.
std::vector<std::string> client_chain_of(const SSL* ssl) {
  std::vector<std::string> chain;
  if (SSL_is_server(ssl) != 1 || SSL_get0_peer_certificate(ssl) == nullptr) return chain;
  const auto add = [&chain](const X509* certificate) {
    std::string& der = chain.emplace_back(static_cast<std::size_t>(std::max(i2d_X509(certificate, nullptr), 0)), '\0');
    auto* into = reinterpret_cast<unsigned char*>(der.data());
    if (!der.empty()) i2d_X509(certificate, &into);
  };
  add(SSL_get0_peer_certificate(ssl));
  const STACK_OF(X509)* const others = SSL_get_peer_cert_chain(ssl);
  for (int nth = 0; nth < sk_X509_num(others); ++nth) add(sk_X509_value(others, nth));
  return chain;
}

/// In TLS 1.3 a client's handshake ends before the server has checked its certificate. So a read gets the refusal.
bool is_alert_about_certificate(unsigned long error) {
  constexpr int kAlerts[] = {SSL_AD_BAD_CERTIFICATE,     SSL_AD_UNSUPPORTED_CERTIFICATE, SSL_AD_CERTIFICATE_REVOKED,
                             SSL_AD_CERTIFICATE_EXPIRED, SSL_AD_CERTIFICATE_UNKNOWN,     SSL_AD_UNKNOWN_CA};
  return std::ranges::count(kAlerts, ERR_GET_REASON(error) - SSL_AD_REASON_OFFSET) != 0;
}

}  // namespace

/// Wraps `work` for a queue. It is left out if the stream is closed by then.
template <class Work>
auto TlsStream::State::later(Work work) {
  return [weak = weak_from_this(), work] {
    const auto self = weak.lock();
    using Value = decltype(work(*self));
    return self && !self->closed ? work(*self) : Value();
  };
}

TlsStream::TlsStream(EventLoop& loop, std::unique_ptr<Stream> inner, std::unique_ptr<TlsSide> side, ByteSpan received)
    : state_(std::make_shared<State>(loop)) {
  State& state = *state_;
  state.inner = std::move(inner);
  state.side = std::move(side);
  std::ranges::copy(received, state.records().prepare(received.size()).begin());
  state.records().commit(received.size());
  state.handshake_bytes = received.size();
  if (state.side->handshake_timeout > Nanos(0)) {
    state.deadline = loop.call_after(state.side->handshake_timeout, state.later([](State& late) {
      late.end_handshake(fail(Errc::malformed, "its TLS handshake has not ended in time"));
    }));
  }
  state.queue_step();
}

TlsStream::~TlsStream() { close(); }

void TlsStream::close() {
  const std::shared_ptr<State> keep = state_;
  State& state = *keep;
  if (std::exchange(state.closed, true)) return;
  if (!state.shaking && !state.failure && !state.flushing && state.plain_left == 0) {
    SSL_shutdown(state.ssl());  // close_notify; it is lost if the socket has no room
    ERR_clear_error();
    state.flush();
  }
  state.inner->close();
  if (state.deadline != 0) state.loop.cancel(state.deadline);
  if (state.retry != 0) state.loop.cancel(state.retry);
  state.engine.reset();
  state.plain_left = 0;
  // The destruction of a callback may destroy the owner of this stream. So callbacks are destroyed last.
  const auto read_done = std::exchange(state.read_done, nullptr);
  const auto write_done = std::exchange(state.write_done, nullptr);
  const auto pieces = std::exchange(state.pieces, {});
  const auto side = std::move(state.side);
}

Error TlsStream::State::broken(std::string_view doing) const {
  if (ssl() != nullptr && SSL_is_server(ssl()) != 1 && is_alert_about_certificate(ERR_peek_error()))
    return {Errc::unauthenticated,
            fmt::format("{} does not accept this client's certificate: {}", inner->peer(), openssl::take_error())};
  return {Errc::io_error, fmt::format("{} {} over TLS: {}", doing, inner->peer(), openssl::take_error())};
}

// ---- The handshake ----

void TlsStream::State::queue_step() {
  side->take_turn(later([](State& state) { return state.shaking && state.step(); }));
}

bool TlsStream::State::step() {
  if (ssl() == nullptr) {
    auto opened = side->open();
    if (!opened && opened.error().code == Errc::not_ready) {
      retry = loop.call_after(kAskForIdentityAfter, later([](State& state) { state.queue_step(); }));
      return false;
    }
    if (opened && !records().attach(opened->get())) opened = fail(broken("starting with"));
    if (!opened) {
      end_handshake(fail(std::move(opened.error())));
      return false;
    }
    engine->ssl = std::move(*opened);
  }
  stepping = true;
  side->shake(engine, [weak = weak_from_this()](const Result<bool>& complete) {
    if (const auto self = weak.lock(); self && !self->closed) self->on_stepped(complete);
  });
  return true;
}

void TlsStream::State::on_stepped(const Result<bool>& complete) {
  stepping = false;
  if (failure) return end_handshake(fail(*failure));
  if (complete.value_or(false) || records().output_bytes() > 0) answered_at = loop.steady();
  flush();
  if (!complete) return end_handshake(fail(complete.error()));
  if (*complete) return end_handshake({});
  if (handshake_bytes > side->most_handshake_bytes)
    return end_handshake(
        fail(Errc::malformed, fmt::format("its TLS handshake has more than {} bytes", side->most_handshake_bytes)));
  // The next step waits for this write. If it fails, the stream ends at once, so its alert must find the way free.
  if (!flushing) receive();
}

/// During a step, only the failure is noted. The handshake then ends with the step.
void TlsStream::State::end_handshake(const Result<void>& outcome) {
  if (deadline != 0) loop.cancel(std::exchange(deadline, 0));
  if (!outcome) failure = outcome.error();
  if (stepping) return;
  shaking = false;
  if (outcome) client_chain = client_chain_of(ssl());
  if (read_done) continue_read();
  if (write_done) continue_write();
  side->shaken(outcome);
}

// ---- Reading ----

void TlsStream::read_some(MutableByteSpan into, UniqueFunction<void(Result<std::size_t>)> done) {
  State& state = *state_;
  CHECK(!into.empty());
  CHECK(!state.read_done, "one read at a time");
  if (state.closed) return;
  state.read_done = std::move(done);
  state.into = into;
  if (!state.shaking) state.continue_read();
}

bool TlsStream::has_unread() const {
  return !state_->closed && (state_->stepping || state_->has_input() || state_->inner->has_unread());
}

/// Never calls `read_done` itself.
void TlsStream::State::continue_read() {
  if (!has_input() && !failure && !peer_ended) return receive();
  if (into.size() > kRecordBytes) {
    loop.impl().bulk.emplace_back(later([](State& state) { return state.decrypt(); }));
  } else {
    loop.defer(later([](State& state) { state.decrypt(); }));
  }
}

/// Only bytes that are there already get a large buffer, so a peer can't make a stream wait with one.
void TlsStream::State::receive() {
  const bool much = !shaking && (records().filled() || into.size() > kRecordBytes) && inner->has_unread();
  const std::size_t wanted = into.size() + (into.size() / kRecordBytes + 1) * kRecordOverhead;
  receiving = true;
  inner->read_some(records().prepare(much ? std::clamp(wanted, kRecordBytes, kTlsSlice) : 0),
                   [this](const Result<std::size_t>& size) { on_received(size); });
}

void TlsStream::State::on_received(const Result<std::size_t>& size) {
  const auto self = shared_from_this();
  receiving = false;
  if (failure && !shaking) {
    if (read_done) continue_read();
    return;
  }
  if (size) records().commit(*size);
  if (shaking) {
    if (!size) return end_handshake(fail("during the TLS handshake", size.error()));
    if (*size == 0)
      return end_handshake(
          fail(Errc::io_error, fmt::format("{} closed the connection during the TLS handshake", inner->peer())));
    handshake_bytes += *size;
    return queue_step();
  }
  if (!size) failure = size.error();
  peer_ended = size && *size == 0;
  decrypt();
}

/// Ends the read with the bytes that can be decrypted, or receives more. Returns the number of bytes for the reader.
std::size_t TlsStream::State::decrypt() {
  if (!read_done) return 0;
  std::size_t got = 0;
  if (has_input()) ERR_clear_error();
  while (got < into.size() && !failure && !peer_ended && has_input()) {
    std::size_t size = 0;
    if (SSL_read_ex(ssl(), into.data() + got, into.size() - got, &size) == 1) {
      got += size;
      continue;
    }
    const int why = SSL_get_error(ssl(), 0);
    if (why == SSL_ERROR_ZERO_RETURN) {
      peer_ended = true;
    } else if (why != SSL_ERROR_WANT_READ || records().unread() > 0) {
      failure = broken("reading from");
    }
    break;
  }
  flush();  // an alert
  if (got == 0 && !failure && !peer_ended) {
    receive();
    return 0;
  }
  if (!receiving && !records().filled()) records().release_input();
  auto finished = std::exchange(read_done, nullptr);
  if (got == 0 && failure) {
    finished(fail(*failure));
  } else {
    finished(got);
  }
  return got;
}

// ---- Writing ----

void TlsStream::write(std::vector<SharedBytes> pieces, UniqueFunction<void(Result<void>)> done) {
  State& state = *state_;
  CHECK(!state.write_done, "one write at a time");
  if (state.closed) return;
  state.write_done = std::move(done);
  state.pieces = std::move(pieces);
  state.first_piece = state.first_offset = state.plain_left = 0;
  for (const SharedBytes& piece : state.pieces) state.plain_left += piece.size();
  if (!state.shaking) state.continue_write();
}

/// Never calls `write_done` itself.
void TlsStream::State::continue_write() {
  if (flushing && !failure) return;
  if (!failure && !encrypt()) failure = broken("writing to");
  flush();
  if (failure || !flushing) loop.defer(later([](State& state) { state.finish_write(); }));
}

bool TlsStream::State::encrypt() {
  if (plain_left == 0) return true;
  const std::size_t most = std::min(plain_left, kMostAhead);
  records().reserve(most + (most / kLeastOwnRecord + 1) * kRecordOverhead);
  std::array<std::byte, kRecordBytes> gather;
  ERR_clear_error();
  for (std::size_t ahead = 0; plain_left > 0 && ahead + std::min(plain_left, kRecordBytes) <= kMostAhead;) {
    const std::size_t before = first_piece;
    ByteSpan plain = next_plain(gather);
    ahead += plain.size();
    plain_left -= plain.size();
    // The peer may have asked for smaller records.
    for (std::size_t size = 0; !plain.empty(); plain = plain.subspan(size))
      if (SSL_write_ex(ssl(), plain.data(), plain.size(), &size) != 1) return false;
    // Encrypted bytes need not stay in memory for a slow reader.
    for (std::size_t i = before; i < first_piece; ++i) pieces[i] = {};
  }
  return true;
}

/// Returns the content of the next record: a part of a large piece, or a copy of several pieces in `gather`.
ByteSpan TlsStream::State::next_plain(MutableByteSpan gather) {
  const auto take = [this](std::size_t most) {
    const ByteSpan rest = pieces[first_piece].span().subspan(first_offset);
    const ByteSpan part = rest.first(std::min(most, rest.size()));
    first_offset += part.size();
    if (part.size() == rest.size()) {
      ++first_piece;
      first_offset = 0;
    }
    return part;
  };
  const std::size_t first_size = pieces[first_piece].size() - first_offset;
  if (first_size >= kLeastOwnRecord || first_size == plain_left) return take(kRecordBytes);
  std::size_t size = 0;
  while (size < gather.size() && first_piece < pieces.size()) {
    const ByteSpan part = take(gather.size() - size);
    if (!part.empty()) std::memcpy(gather.data() + size, part.data(), part.size());
    size += part.size();
  }
  return gather.first(size);
}

void TlsStream::State::flush() {
  if (flushing || records().output_bytes() == 0) return;
  flushing = true;
  std::vector<SharedBytes> output;
  output.push_back(records().take_output());
  inner->write(std::move(output), [this](const Result<void>& outcome) { on_flushed(outcome); });
}

void TlsStream::State::on_flushed(const Result<void>& outcome) {
  const auto self = shared_from_this();
  flushing = false;
  if (!outcome) {
    if (shaking) return end_handshake(fail("during the TLS handshake", outcome.error()));
    if (!failure) failure = outcome.error();
    return finish_write();
  }
  if (shaking) return receive();
  if (!write_done) return flush();
  if (failure || (plain_left == 0 && records().output_bytes() == 0)) return finish_write();
  continue_write();
}

void TlsStream::State::finish_write() {
  if (!write_done || (!failure && (flushing || plain_left > 0))) return;
  auto finished = std::exchange(write_done, nullptr);
  pieces.clear();
  plain_left = 0;
  finished(failure ? Result<void>(fail(*failure)) : Result<void>());
}

std::size_t TlsStream::unsent_bytes() const { return state_->plain_left + state_->inner->unsent_bytes(); }

std::size_t TlsStream::untaken_bytes() const { return state_->plain_left + state_->inner->untaken_bytes(); }

void TlsStream::own_unsent() {
  State& state = *state_;
  for (std::size_t i = state.first_piece; i < state.pieces.size(); ++i) {
    SharedBytes& piece = state.pieces[i];
    if (piece.charge() <= piece.size()) continue;
    piece =
        SharedBytes::copy_of(piece.span().subspan(i == state.first_piece ? std::exchange(state.first_offset, 0) : 0));
  }
}

}  // namespace sluice::broker
