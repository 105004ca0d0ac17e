// TLS over another Stream, for either side. tls.h makes these streams; only the .cc files of this folder include this.
//
// The side decides when and on which thread the steps of the handshake run. A read and a write wait for its end.
// A write gathers small pieces into whole records, and encrypts at most 128 KiB ahead of the inner stream.
// Invariants: those of Stream. A stream that waits for bytes holds no large buffer. After the first failure, every
// read and write fails with the same error. Thread safety: the loop's thread.
#pragma once

#include <openssl/err.h>

#include <memory>
#include <optional>
#include <vector>

#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/stream.h"
#include "protocol/transport/net/tls_records.h"

namespace sluice::broker {

/// Everything that OpenSSL touches for one connection. One thread uses it at a time.
struct TlsEngine {
  /// Lets the handshake take the received bytes. Returns whether it is complete. `explain(ssl)` makes the error.
  template <class Explain>
  Result<bool> shake(const Explain& explain) {
    ERR_clear_error();
    const int result = SSL_do_handshake(ssl.get());
    if (result == 1 || SSL_get_error(ssl.get(), result) == SSL_ERROR_WANT_READ) return result == 1;
    return fail(explain(ssl.get()));
  }

  TlsRecords records;
  openssl::Owned<SSL> ssl;
};

/// The parts of one connection that differ between the client and the server.
class TlsSide {
 public:
  virtual ~TlsSide() = default;
  /// Makes the connection's state, which does not outlive this object. Errors: not_ready (ask again), others.
  virtual Result<openssl::Owned<SSL>> open() = 0;
  /// Calls `step` in a later turn of the loop. `step` returns true if it has called shake().
  virtual void take_turn(UniqueFunction<bool()> step) = 0;
  /// Calls TlsEngine::shake() on any thread, and then `done` on the loop, perhaps inside this call.
  virtual void shake(std::shared_ptr<TlsEngine> engine, UniqueFunction<void(Result<bool>)> done) = 0;
  /// Called at most once, when the handshake has ended. It may destroy the stream.
  virtual void shaken(const Result<void>& outcome) = 0;

  std::size_t most_handshake_bytes = SIZE_MAX;  ///< that the peer may send
  Nanos handshake_timeout{0};                   ///< 0: none
};

class TlsStream final : public Stream {
 public:
  /// Begins the handshake. `received` are bytes that were read from `inner`.
  TlsStream(EventLoop& loop, std::unique_ptr<Stream> inner, std::unique_ptr<TlsSide> side, ByteSpan received);
  ~TlsStream() override;

  void read_some(MutableByteSpan into, UniqueFunction<void(Result<std::size_t>)> done) override;
  void write(std::vector<SharedBytes> pieces, UniqueFunction<void(Result<void>)> done) override;
  bool has_unread() const override;
  std::size_t unsent_bytes() const override;
  std::size_t untaken_bytes() const override;
  void own_unsent() override;
  void close() override;
  const std::string& peer() const override { return state_->inner->peer(); }
  bool encrypted() const override { return true; }
  std::span<const std::string> peer_certificates() const override { return state_->client_chain; }
  bool local() const override { return state_->inner->local(); }
  bool owner() const override { return state_->inner->owner(); }
  SteadyTime answered_at() const override { return state_->answered_at; }

 private:
  /// Queued work holds it weakly. A callback holds it while it runs, because the callback may destroy the stream.
  struct State : std::enable_shared_from_this<State> {
    explicit State(EventLoop& on) : loop(on) {}

    TlsRecords& records() const { return engine->records; }
    SSL* ssl() const { return engine->ssl.get(); }
    void queue_step();
    bool step();
    void on_stepped(const Result<bool>& complete);
    void end_handshake(const Result<void>& outcome);
    void receive();
    void on_received(const Result<std::size_t>& size);
    bool has_input() const { return records().unread() > 0 || (ssl() != nullptr && SSL_pending(ssl()) > 0); }
    void continue_read();
    std::size_t decrypt();
    void continue_write();
    bool encrypt();
    ByteSpan next_plain(MutableByteSpan gather);
    void flush();
    void on_flushed(const Result<void>& outcome);
    void finish_write();
    Error broken(std::string_view doing) const;
    template <class Work>
    auto later(Work work);

    EventLoop& loop;
    std::unique_ptr<Stream> inner;
    std::unique_ptr<TlsSide> side;
    std::shared_ptr<TlsEngine> engine = std::make_shared<TlsEngine>();  // null once closed
    bool shaking = true;
    bool stepping = false;  // the side has `engine`, so the loop must not touch it
    bool closed = false;
    bool peer_ended = false;
    bool receiving = false, flushing = false;  // a read or a write of `inner` is under way
    std::optional<Error> failure;
    std::vector<std::string> client_chain;
    std::size_t handshake_bytes = 0;
    SteadyTime answered_at{0};
    Clock::TimerId deadline = 0, retry = 0;

    UniqueFunction<void(Result<std::size_t>)> read_done;
    MutableByteSpan into;
    UniqueFunction<void(Result<void>)> write_done;
    std::vector<SharedBytes> pieces;  // of the current write
    std::size_t first_piece = 0;      // the first that is not encrypted in full
    std::size_t first_offset = 0;     // encrypted bytes of that piece
    std::size_t plain_left = 0;       // of all pieces
  };

  const std::shared_ptr<State> state_;
};

}  // namespace sluice::broker
