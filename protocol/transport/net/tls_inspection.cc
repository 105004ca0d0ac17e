#include "protocol/transport/net/tls_inspection.h"

#include "protocol/base/check.h"
#include "protocol/transport/net/openssl.h"

namespace sluice::broker {
namespace {

Result<openssl::Owned<SSL_CTX>> inspecting_context(const TlsInspection::Options& options) {
  openssl::initialise();
  auto context = openssl::make_context(nullptr, TLS_client_method());
  if (!context) return context;
  const auto used = openssl::use_identity(context->get(), nullptr, options.certificate_pem, options.key_pem);
  if (!used) return fail(used.error());
  const auto bundle = openssl::read_certificates(options.bundle_pem, nullptr);
  if (!bundle) return fail(bundle.error());
  for (const auto& authority : *bundle) X509_STORE_add_cert(SSL_CTX_get_cert_store(context->get()), authority.get());
  return context;
}

int note_certificate_request(SSL*, void* facts) {
  static_cast<TlsInspection::Facts*>(facts)->asks_for_certificate = true;
  return 1;
}

}  // namespace

struct TlsInspection::Session {
  openssl::Owned<SSL> ssl;
};

TlsInspection::TlsInspection(const Options& options) : session_(std::make_unique<Session>()) {
  const auto context = inspecting_context(options);
  if (!context) {
    facts_.ended = true;
    facts_.failure = context.error().message;
    return;
  }
  session_->ssl.reset(SSL_new(context->get()));
  SSL* const ssl = session_->ssl.get();
  CHECK(ssl != nullptr, "there is memory for OpenSSL");
  constexpr unsigned char kProtocols[] = "\x08http/1.1\x02h2";
  SSL_set_alpn_protos(ssl, kProtocols, sizeof kProtocols - 1);
  SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  std::string name = options.server_name;
  SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
  X509_VERIFY_PARAM* const check = SSL_get0_param(ssl);
  if (X509_VERIFY_PARAM_set1_ip_asc(check, name.c_str()) != 1) X509_VERIFY_PARAM_set1_host(check, name.c_str(), 0);
  SSL_set_verify(ssl, SSL_VERIFY_NONE, nullptr);  // OpenSSL still verifies, and keeps the result
  SSL_set_cert_cb(ssl, note_certificate_request, &facts_);
  take_input("");
}

TlsInspection::~TlsInspection() = default;

std::string TlsInspection::take_output() {
  if (!session_->ssl) return {};
  BIO* const written = SSL_get_wbio(session_->ssl.get());
  std::string output(BIO_ctrl_pending(written), '\0');
  BIO_read(written, output.data(), static_cast<int>(output.size()));
  return output;
}

void TlsInspection::take_input(std::string_view bytes) {
  if (facts_.ended) return;
  SSL* const ssl = session_->ssl.get();
  BIO_write(SSL_get_rbio(ssl), bytes.data(), static_cast<int>(bytes.size()));
  const int outcome = SSL_connect(ssl);
  facts_.ended = SSL_get_error(ssl, outcome) != SSL_ERROR_WANT_READ;
  if (facts_.ended && outcome != 1) facts_.failure = openssl::take_error();
  look_at_certificate();
  if (outcome == 1) SSL_shutdown(ssl);
}

void TlsInspection::look_at_certificate() {
  const SSL* const ssl = session_->ssl.get();
  const X509* const presented = SSL_get0_peer_certificate(ssl);
  if (presented == nullptr) return;
  facts_.has_certificate = true;
  if (const long verified = SSL_get_verify_result(ssl); verified != X509_V_OK)
    facts_.distrust = X509_verify_cert_error_string(verified);
  facts_.is_ours = X509_cmp(presented, SSL_CTX_get0_certificate(SSL_get_SSL_CTX(ssl))) == 0;
  int days = 0, seconds = 0;
  ASN1_TIME_diff(&days, &seconds, nullptr, X509_get0_notAfter(presented));
  facts_.valid_for = std::chrono::days(days) + std::chrono::seconds(seconds);
}

}  // namespace sluice::broker
