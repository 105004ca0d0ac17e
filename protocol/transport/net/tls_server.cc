// The server's side of TLS: the contexts of one loop, the node's limit, and the order of handshakes.
#include <fmt/format.h>
#include <openssl/err.h>

#include <algorithm>
#include <deque>
#include <list>
#include <utility>

#include "protocol/transport/net/certificates.h"
#include "protocol/transport/net/handshake_thread.h"
#include "protocol/transport/net/tls.h"
#include "protocol/transport/net/tls_stream.h"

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
  Shared(EventLoop& on, std::shared_ptr<TlsNode> of, TlsServerOptions chosen)
      : loop(on), node(std::move(of)), asks_for_certificate(std::move(chosen.asks_for_certificate)) {
    for (const std::string& protocol : chosen.protocols) {
      CHECK(!protocol.empty() && protocol.size() <= UINT8_MAX);
      protocols.push_back(static_cast<unsigned char>(protocol.size()));
      protocols.insert(protocols.end(), protocol.begin(), protocol.end());
    }
  }

  static int choose_protocol(SSL*, const unsigned char** chosen, unsigned char* size, const unsigned char* offered,
                             unsigned offered_size, void* shared) {
    const std::vector<unsigned char>& own = static_cast<Shared*>(shared)->protocols;
    const int outcome = SSL_select_next_proto(const_cast<unsigned char**>(chosen), size, own.data(),
                                              static_cast<unsigned>(own.size()), offered, offered_size);
    return outcome == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
  }

  static int choose_identity(SSL* ssl, int*, void* shared) {
    Shared& self = *static_cast<Shared*>(shared);
    const char* const sent = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
    const std::string name = certificate_name(sent != nullptr ? sent : "");
    const auto identity = name.empty() ? nullptr : self.node->identity_for(name);
    if (!identity) return SSL_TLSEXT_ERR_NOACK;
    const auto context = self.context_of(identity);
    return context && SSL_set_SSL_CTX(ssl, *context) != nullptr ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
  }

  /// Only the one step that is under way calls this, on the loop or on the thread. So it needs no lock.
  Result<SSL_CTX*> context_of(const std::shared_ptr<const TlsIdentity>& identity) {
    const auto known = std::ranges::find(contexts, identity, [](const Context& one) { return one.identity.lock(); });
    if (known != contexts.end()) {
      contexts.splice(contexts.begin(), contexts, known);
      return known->ssl.get();
    }
    openssl::initialise();
    if (!library) library.reset(OSSL_LIB_CTX_new());
    auto made = openssl::make_server_context(library.get(), identity->chain_pem, identity->key_pem);
    if (!made) return fail(std::move(made.error()));
    SSL_CTX* const context = made->get();
    SSL_CTX_callback_ctrl(context, SSL_CTRL_SET_TLSEXT_SERVERNAME_CB, reinterpret_cast<void (*)()>(choose_identity));
    SSL_CTX_set_tlsext_servername_arg(context, this);
    if (!protocols.empty()) SSL_CTX_set_alpn_select_cb(context, choose_protocol, this);
    // The handshake proves only that a client has the key of its certificate. The owner of the stream checks the chain.
    SSL_CTX_set_cert_verify_callback(context, [](X509_STORE_CTX*, void*) { return 1; }, nullptr);
    // Open connections hold their contexts themselves.
    contexts.remove_if([](const Context& one) { return one.identity.expired(); });
    if (contexts.size() >= kMostContexts) contexts.pop_back();
    contexts.push_front({identity, std::move(*made)});
    return context;
  }

  Result<openssl::Owned<SSL>> open() {
    const auto identity = node->identity();
    if (!identity) return fail(identity.error());
    const auto context = context_of(*identity);
    if (!context) return fail(context.error());
    openssl::Owned<SSL> ssl(SSL_new(*context));
    if (!ssl) return fail(Errc::internal, "starting TLS: " + openssl::take_error());
    if (asks_for_certificate && asks_for_certificate()) SSL_set_verify(ssl.get(), SSL_VERIFY_PEER, nullptr);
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
  struct Context {
    std::weak_ptr<const TlsIdentity> identity;
    openssl::Owned<SSL_CTX> ssl;
  };
  EventLoop& loop;
  const std::shared_ptr<TlsNode> node;
  const std::function<bool()> asks_for_certificate;
  std::vector<unsigned char> protocols;  // each behind its length
  openssl::Owned<OSSL_LIB_CTX> library;
  std::list<Context> contexts;  // the latest first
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
    if (outcome || outcome.error().code != Errc::malformed) return;  // a client that only goes away rejects nothing
    constexpr Nanos kSeriesLapsesAfter = std::chrono::minutes(1);
    TlsNode& counts = *shared_->node;
    const SteadyTime now = shared_->loop.steady();
    if (counts.rejections_lapse_ns.exchange((now + kSeriesLapsesAfter).count()) <= now.count()) counts.rejections = 0;
    ++counts.rejections;
  }

 private:
  const std::shared_ptr<Shared> shared_;
};

TlsServer::TlsServer(EventLoop& loop, std::shared_ptr<TlsNode> node, TlsServerOptions options)
    : shared_(std::make_shared<Shared>(loop, std::move(node), std::move(options))) {}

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
