// The server's side of TLS: the contexts of one loop, the node's limit, and the order of handshakes.
#include <fmt/core.h>
#include <openssl/err.h>

#include <deque>
#include <utility>

#include "broker/net/handshake_thread.h"
#include "broker/net/tls.h"
#include "broker/net/tls_stream.h"

namespace sluice::broker {
namespace {

Error explain_to_server(const SSL* ssl) {
  std::string_view cure;
  switch (ERR_GET_REASON(ERR_peek_error())) {
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
      cure = openssl::is_from_own_ca(SSL_get_certificate(ssl))
                 ? ". The client must trust the node's CA, and use a name that the certificate has (see tls.names)"
                 : ". The client must trust the CA that has issued tls.cert, and use a name that the certificate has";
      break;
    case SSL_R_UNSUPPORTED_PROTOCOL: cure = ". The client must use TLS 1.2 or 1.3"; break;
    case SSL_R_NO_SHARED_CIPHER: cure = ". The client must offer ECDHE with AES-GCM or ChaCha20"; break;
    default: break;
  }
  return {Errc::malformed, fmt::format("its TLS handshake failed: {}{}", openssl::take_error(), cure)};
}

}  // namespace

struct TlsServer::Shared : std::enable_shared_from_this<Shared> {
  Shared(EventLoop& on, std::shared_ptr<TlsNode> of) : loop(on), node(std::move(of)) {}

  Result<openssl::Owned<SSL>> open() {
    auto current = node->identity();
    if (!current) return fail(std::move(current.error()));
    if (*current != identity) {
      openssl::initialise();
      if (!library) library.reset(OSSL_LIB_CTX_new());
      auto made = openssl::make_server_context(library.get(), (*current)->chain_pem, (*current)->key_pem);
      if (!made) return fail(std::move(made.error()));
      context = std::move(*made);  // open connections hold the old one
      identity = std::move(*current);
    }
    openssl::Owned<SSL> ssl(SSL_new(context.get()));
    if (!ssl) return fail(Errc::internal, "starting TLS: " + openssl::take_error());
    SSL_set_accept_state(ssl.get());
    return ssl;
  }

  /// Steps wait on the loop, where those of closed streams cost nothing. One at a time goes to the thread.
  void take_turn(UniqueFunction<bool()> step) {
    steps.push_back(std::move(step));
    if (std::exchange(busy, true)) return;
    loop.defer([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->begin_next();
    });
  }
  void begin_next() {
    while (!steps.empty()) {
      auto step = std::move(steps.front());
      steps.pop_front();
      if (step()) return;
    }
    busy = false;
  }
  void shake(std::shared_ptr<TlsEngine> engine, UniqueFunction<void(Result<bool>)> done) {
    thread.run([weak = weak_from_this(), engine = std::move(engine), done = std::move(done)]() mutable {
      return [weak, done = std::move(done), complete = engine->shake(explain_to_server)]() mutable {
        const auto self = weak.lock();
        if (!self) return;
        done(std::move(complete));
        self->begin_next();
      };
    });
  }

  class Side;
  EventLoop& loop;
  const std::shared_ptr<TlsNode> node;
  openssl::Owned<OSSL_LIB_CTX> library;
  openssl::Owned<SSL_CTX> context;
  std::shared_ptr<const TlsIdentity> identity;  // of `context`
  std::deque<UniqueFunction<bool()>> steps;
  bool busy = false;             // a step waits or runs
  HandshakeThread thread{loop};  // ends before `library`, in which OpenSSL keeps a state for each thread
};

/// Holds one of the node's places for TLS connections.
class TlsServer::Shared::Side final : public TlsSide {
 public:
  explicit Side(std::shared_ptr<Shared> shared) : shared_(std::move(shared)) {
    most_handshake_bytes = 32U << 10;
    handshake_timeout = std::chrono::seconds(30);
  }
  ~Side() override { shared_->node->connections.fetch_sub(1, std::memory_order_relaxed); }

  Result<openssl::Owned<SSL>> open() override { return shared_->open(); }
  void take_turn(UniqueFunction<bool()> step) override { shared_->take_turn(std::move(step)); }
  void shake(std::shared_ptr<TlsEngine> engine, UniqueFunction<void(Result<bool>)> done) override {
    shared_->shake(std::move(engine), std::move(done));
  }
  void shaken(const Result<void>& outcome) override {
    (outcome ? shared_->node->handshakes : shared_->node->failed_handshakes).fetch_add(1, std::memory_order_relaxed);
  }

 private:
  const std::shared_ptr<Shared> shared_;
};

TlsServer::TlsServer(EventLoop& loop, std::shared_ptr<TlsNode> node)
    : shared_(std::make_shared<Shared>(loop, std::move(node))) {}

bool TlsServer::busy() const { return shared_->busy; }

Result<void> TlsServer::upgrade(std::unique_ptr<Stream>& stream, ByteSpan received) {
  TlsNode& node = *shared_->node;
  const bool has_room = node.connections.fetch_add(1, std::memory_order_relaxed) < node.max_connections;
  auto side = std::make_unique<Shared::Side>(shared_);
  if (!has_room) {
    node.refused_connections.fetch_add(1, std::memory_order_relaxed);
    return fail(Errc::limit_reached,
                fmt::format("{} TLS connections are open, as many as an eighth of the machine's memory holds. Give "
                            "the node more memory, or use fewer connections",
                            node.max_connections));
  }
  stream = std::make_unique<TlsStream>(shared_->loop, std::move(stream), std::move(side), received);
  return {};
}

}  // namespace sluice::broker
