// The client's side of TLS: whom it trusts, and what it says about a certificate that it does not accept.
#include <fmt/format.h>
#include <openssl/err.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "protocol/transport/net/event_loop_impl.h"
#include "protocol/transport/net/tls.h"
#include "protocol/transport/net/tls_stream.h"

namespace sluice::broker {

struct TlsClient::Context {
  TlsTrust trust;
  openssl::Owned<SSL_CTX> ssl;
};

namespace {

bool is_pin(std::string_view text) {
  constexpr std::string_view kStart = "sha256:";
  return text.starts_with(kStart) && text.size() == kStart.size() + 64 &&
         text.find_first_not_of("0123456789abcdef", kStart.size()) == std::string_view::npos;
}

/// OpenSSL looks for CAs where the system that built it keeps them. On another system, the usual bundles take that place.
void trust_system(SSL_CTX* context) {
  SSL_CTX_set_default_verify_paths(context);
  if (std::getenv(X509_get_default_cert_file_env()) != nullptr ||
      std::getenv(X509_get_default_cert_dir_env()) != nullptr || ::access(X509_get_default_cert_file(), F_OK) == 0 ||
      ::access(X509_get_default_cert_dir(), F_OK) == 0)
    return;
  for (const char* const bundle : {"/etc/ssl/certs/ca-certificates.crt",                 // Debian, Alpine, Arch
                                   "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, RHEL
                                   "/etc/pki/tls/certs/ca-bundle.crt",                   // their older name
                                   "/etc/ssl/ca-bundle.pem",                             // SUSE
                                   "/etc/ssl/cert.pem"})
    if (SSL_CTX_load_verify_file(context, bundle) == 1) return;
}

/// Verifies the chain as usual, with the pinned certificate as the only one that is trusted.
int verify_with_pin(X509_STORE_CTX* store, void* pin) {
  const STACK_OF(X509)* sent = X509_STORE_CTX_get0_untrusted(store);
  for (int i = 0; i < sk_X509_num(sent); ++i) {
    if (openssl::pin_of(sk_X509_value(sent, i)) != *static_cast<const std::string*>(pin)) continue;
    STACK_OF(X509)* trusted = sk_X509_new_null();
    if (trusted == nullptr) break;
    sk_X509_push(trusted, sk_X509_value(sent, i));
    X509_STORE_CTX_set0_trusted_stack(store, trusted);
    const int verified = X509_verify_cert(store);
    X509_STORE_CTX_set0_trusted_stack(store, nullptr);
    sk_X509_free(trusted);
    return verified == 1 ? 1 : 0;
  }
  X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_UNTRUSTED);
  return 0;
}

bool is_about_the_ca(long verdict) {
  switch (verdict) {
    case X509_V_ERR_CERT_UNTRUSTED:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE: return true;
    default: return false;
  }
}

std::string why_not_accepted(long verdict, const X509* certificate, const TlsTrust& trust, const std::string& host) {
  switch (verdict) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return fmt::format("does not name '{}'. Use a name that it has, or {}", host,
                         openssl::is_from_own_ca(certificate) ? "add this one to the broker's tls.names"
                                                              : "get a certificate with this name");
    case X509_V_ERR_CERT_HAS_EXPIRED: return "has expired. Renew it, or correct this machine's clock";
    case X509_V_ERR_CERT_NOT_YET_VALID: return "is not valid yet. Compare the clocks of both machines";
    case X509_V_ERR_INVALID_PURPOSE: return "is not for servers. Get one with the extended key usage serverAuth";
    default: break;
  }
  if (!is_about_the_ca(verdict))
    return fmt::format("is not valid: {}. Replace it", X509_verify_cert_error_string(verdict));
  // A chain that ends with a root lacks nothing.
  const bool has_root =
      verdict == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT || verdict == X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN;
  const std::string other_cause =
      has_root ? ""
               : ". The server may also lack an intermediate certificate: a broker needs the whole chain in tls.cert";
  if (trust.kind == TlsTrust::Kind::pin)
    return fmt::format("is not from the CA {}. Check the address, or get the hash of this server's CA", trust.value);
  if (trust.kind == TlsTrust::Kind::file)
    return fmt::format("is not from a CA in {}. Check the address, or add this server's CA to the file{}", trust.value,
                       other_cause);
  if (trust.kind == TlsTrust::Kind::pem) return "is not from the given CA. Check the address, or give this server's CA";
  return "is not from a CA that this system trusts. Name the server's CA, or add it to the system's store" +
         other_cause;
}

base::Cause cause_of_refusal(const SSL* ssl, const TlsTrust& trust) {
  if (!is_about_the_ca(SSL_get_verify_result(ssl)) || trust.kind == TlsTrust::Kind::pem)
    return base::Cause::bad_certificate;
  return trust.kind == TlsTrust::Kind::pin ? base::Cause::other_ca : base::Cause::unknown_ca;
}

/// A handshake that nobody owns yet. Its stream's side holds it, until the handshake ends or is given up.
struct TlsAttempt {
  std::unique_ptr<Stream> stream;
  UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done;
};

class TlsClientSide final : public TlsSide {
 public:
  TlsClientSide(EventLoop& loop, std::shared_ptr<TlsClient::Context> context, std::string host, std::string peer,
                std::shared_ptr<TlsAttempt> attempt)
      : loop_(loop),
        context_(std::move(context)),
        host_(std::move(host)),
        peer_(std::move(peer)),
        attempt_(std::move(attempt)) {
    most_handshake_bytes = 256U << 10;
    if (host_.ends_with('.')) host_.pop_back();
  }

  Result<openssl::Owned<SSL>> open() override {
    openssl::Owned<SSL> ssl(SSL_new(context_->ssl.get()));
    if (!ssl) return fail(Errc::internal, "starting TLS: " + openssl::take_error());
    SSL_set_connect_state(ssl.get());
    X509_VERIFY_PARAM* const check = SSL_get0_param(ssl.get());
    X509_VERIFY_PARAM_set_hostflags(check, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
    X509_VERIFY_PARAM_set_flags(check, X509_V_FLAG_PARTIAL_CHAIN);
    if (X509_VERIFY_PARAM_set1_ip_asc(check, host_.substr(0, host_.find('%')).c_str()) == 1) return ssl;
    // OpenSSL would check nothing for an empty name, and accept every subdomain for one that begins with a dot.
    if (host_.empty() || host_.front() == '.' || host_.find('\0') != std::string::npos ||
        X509_VERIFY_PARAM_set1_host(check, host_.data(), host_.size()) != 1 ||
        SSL_ctrl(ssl.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host_.data()) != 1) {
      ERR_clear_error();
      return fail(Errc::config, fmt::format("TLS needs a valid host name for {}", peer_));
    }
    return ssl;
  }
  /// A step counts as a whole slice of the loop's bulk queue.
  void take_turn(UniqueFunction<bool()> step) override {
    constexpr std::size_t kStepBytes = 64U << 10;
    loop_.impl().bulk.emplace_back([step = std::move(step)]() mutable { return step() ? kStepBytes : 0; });
  }
  void shake(std::shared_ptr<TlsEngine> engine, UniqueFunction<void(Result<bool>)> done) override {
    done(engine->shake([this](const SSL* ssl) { return explain(ssl); }));
  }
  void shaken(const Result<void>& outcome) override {
    const auto attempt = std::move(attempt_);
    auto stream = std::move(attempt->stream);
    auto done = std::move(attempt->done);
    if (outcome) return done(std::move(stream));
    stream.reset();  // destroys this object
    done(fail(outcome.error()));
  }

 private:
  Error explain(const SSL* ssl) const {
    const int code = ERR_GET_REASON(ERR_peek_error());
    const std::string reason = openssl::take_error();
    if (SSL_get_verify_result(ssl) != X509_V_OK && context_->trust.kind != TlsTrust::Kind::anybody)
      return {Errc::config,
              fmt::format("the certificate of {} {}", peer_,
                          why_not_accepted(SSL_get_verify_result(ssl), sk_X509_value(SSL_get_peer_cert_chain(ssl), 0),
                                           context_->trust, host_)),
              base::shared({cause_of_refusal(ssl, context_->trust)})};
    const auto detail = base::shared({base::Cause::tls_handshake});
    if (code == SSL_R_WRONG_VERSION_NUMBER || code == SSL_R_PACKET_LENGTH_TOO_LONG)
      return {Errc::unsupported,
              fmt::format("{} does not answer with TLS. Check the port, and that the server has TLS", peer_), detail};
    return {Errc::unsupported, fmt::format("the TLS handshake with {} failed: {}", peer_, reason), detail};
  }

  EventLoop& loop_;
  const std::shared_ptr<TlsClient::Context> context_;
  std::string host_;
  const std::string peer_;
  std::shared_ptr<TlsAttempt> attempt_;
};

}  // namespace

Result<std::shared_ptr<TlsClient>> TlsClient::make(const TlsTrust& trust, std::string_view protocol,
                                                   const TlsIdentity* identity) {
  if (trust.kind == TlsTrust::Kind::pin && !is_pin(trust.value))
    return fail(Errc::config, "the hash of a CA must be 'sha256:' and 64 hex digits in lower case");
  auto made = openssl::make_context(nullptr, TLS_client_method());
  if (!made) return fail(std::move(made.error()));
  auto context = std::make_shared<Context>(Context{trust, std::move(*made)});
  SSL_CTX* const ssl = context->ssl.get();
  if (identity != nullptr)
    if (auto used = openssl::use_identity(ssl, nullptr, identity->chain_pem, identity->key_pem); !used)
      return fail("the client's certificate and key", used.error());
  if (!protocol.empty()) {
    const std::string list = static_cast<char>(protocol.size()) + std::string(protocol);
    SSL_CTX_set_alpn_protos(ssl, reinterpret_cast<const unsigned char*>(list.data()),
                            static_cast<unsigned>(list.size()));
  }
  SSL_CTX_set_verify(ssl, trust.kind == TlsTrust::Kind::anybody ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
  switch (trust.kind) {
    case TlsTrust::Kind::system: trust_system(ssl); break;
    case TlsTrust::Kind::pin: SSL_CTX_set_cert_verify_callback(ssl, verify_with_pin, &context->trust.value); break;
    case TlsTrust::Kind::file:
      ERR_clear_error();
      if (SSL_CTX_load_verify_file(ssl, trust.value.c_str()) != 1) {
        const unsigned long error = ERR_peek_error();
        std::string reason = openssl::take_error();
        if (ERR_SYSTEM_ERROR(error)) reason = std::generic_category().message(ERR_GET_REASON(error));
        return fail(Errc::config, fmt::format("reading the CA's file {}: {}. Name a PEM file with certificates",
                                              trust.value, reason));
      }
      break;
    case TlsTrust::Kind::pem: {
      const auto authorities = openssl::read_certificates(trust.value, nullptr);
      if (!authorities) return fail("the CA", authorities.error());
      for (const auto& one : *authorities) X509_STORE_add_cert(SSL_CTX_get_cert_store(ssl), one.get());
      break;
    }
    case TlsTrust::Kind::anybody: break;
  }
  ERR_clear_error();
  return std::make_shared<TlsClient>(std::move(context));
}

bool TlsClient::lend_trust(void* ssl_context) const {
  auto* const other = static_cast<SSL_CTX*>(ssl_context);
  const SSL_CTX* const own = context_->ssl.get();
  SSL_CTX_set_security_level(other, SSL_CTX_get_security_level(own));
  SSL_CTX_set_options(other, SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
  return SSL_CTX_set_min_proto_version(other, TLS1_2_VERSION) == 1 &&
         X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(other), X509_V_FLAG_PARTIAL_CHAIN) == 1 &&
         SSL_CTX_ctrl(other, SSL_CTRL_SET_VERIFY_CERT_STORE, 1, SSL_CTX_get_cert_store(own)) == 1;
}

std::string TlsClient::objection(long verify_result, const std::string& host) const {
  return why_not_accepted(verify_result > X509_V_ERR_UNSPECIFIED ? verify_result : X509_V_ERR_HOSTNAME_MISMATCH,
                          nullptr, context_->trust, host);
}

UniqueFunction<void()> TlsClient::connect(EventLoop& loop, std::unique_ptr<Stream> stream, const std::string& host,
                                          UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done) const {
  const auto attempt = std::make_shared<TlsAttempt>();
  attempt->done = std::move(done);
  auto side = std::make_unique<TlsClientSide>(loop, context_, host, stream->peer(), attempt);
  attempt->stream = std::make_unique<TlsStream>(loop, std::move(stream), std::move(side), ByteSpan());
  return [weak = std::weak_ptr(attempt)] {
    if (const auto open = weak.lock()) open->stream.reset();
  };
}

}  // namespace sluice::broker
