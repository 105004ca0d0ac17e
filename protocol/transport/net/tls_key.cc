// TLS with a key that both sides have. The key's proof is checked before the key exchange, so a stranger costs little.
#include <algorithm>
#include <cstring>
#include <utility>

#include "protocol/transport/net/tls.h"
#include "protocol/transport/net/tls_stream.h"

namespace sluice::broker {

struct TlsKey::Context {
  std::string key;
  openssl::Owned<SSL_CTX> ssl;
};

namespace {

constexpr const char* kKeyIdentity = "sluice";

unsigned copy_key(SSL* ssl, unsigned char* into, unsigned room) {
  const std::string& key = static_cast<const TlsKey::Context*>(SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl)))->key;
  if (room < key.size()) return 0;
  std::ranges::copy(key, into);
  return static_cast<unsigned>(key.size());
}

class TlsKeySide final : public TlsSide {
 public:
  TlsKeySide(EventLoop& loop, std::shared_ptr<TlsKey::Context> context, TlsKey::Side side)
      : loop_(loop), context_(std::move(context)), side_(side) {
    most_handshake_bytes = 16U << 10;
  }

  Result<openssl::Owned<SSL>> open() override {
    openssl::Owned<SSL> ssl(SSL_new(context_->ssl.get()));
    if (!ssl) return fail(Errc::internal, "starting TLS: " + openssl::take_error());
    side_ == TlsKey::Side::dials ? SSL_set_connect_state(ssl.get()) : SSL_set_accept_state(ssl.get());
    return ssl;
  }
  void take_turn(UniqueFunction<bool()> step) override {
    loop_.defer([step = std::move(step)]() mutable { step(); });
  }
  void shake(std::shared_ptr<TlsEngine> engine, UniqueFunction<void(Result<bool>)> done) override {
    const auto refusal = [](const SSL*) {
      return Error{Errc::config, "the other side does not have this cluster's key (" + openssl::take_error() + ")"};
    };
    Result<bool> complete = engine->shake(refusal);
    // OpenSSL counts a handshake with a shared key as a resumption. Any other one has proved nothing.
    if (complete.value_or(false) && SSL_session_reused(engine->ssl.get()) != 1) complete = fail(refusal(nullptr));
    done(std::move(complete));
  }
  void shaken(const Result<void>&) override {}

 private:
  EventLoop& loop_;
  const std::shared_ptr<TlsKey::Context> context_;
  const TlsKey::Side side_;
};

}  // namespace

Result<std::shared_ptr<const TlsKey>> TlsKey::make(std::string key) {
  CHECK(key.size() == kBytes);
  auto made = openssl::make_context(nullptr, TLS_method());
  if (!made) return fail(std::move(made.error()));
  const auto context = std::make_shared<Context>(Context{std::move(key), std::move(*made)});
  SSL_CTX* const ssl = context->ssl.get();
  if (SSL_CTX_set_min_proto_version(ssl, TLS1_3_VERSION) != 1 ||
      SSL_CTX_set_ciphersuites(ssl, "TLS_AES_128_GCM_SHA256") != 1)
    return fail(Errc::internal, "setting up TLS: " + openssl::take_error());
  SSL_CTX_set_app_data(ssl, context.get());
  SSL_CTX_set_psk_server_callback(
      ssl, [](SSL* on, const char*, unsigned char* into, unsigned room) { return copy_key(on, into, room); });
  SSL_CTX_set_psk_client_callback(
      ssl, [](SSL* on, const char*, char* identity, unsigned most, unsigned char* into, unsigned room) {
        std::strncpy(identity, kKeyIdentity, most);
        return copy_key(on, into, room);
      });
  return std::make_shared<const TlsKey>(context);
}

std::unique_ptr<Stream> TlsKey::secure(EventLoop& loop, std::unique_ptr<Stream> stream, Side side) const {
  return std::make_unique<TlsStream>(loop, std::move(stream), std::make_unique<TlsKeySide>(loop, context_, side),
                                     ByteSpan());
}

}  // namespace sluice::broker
