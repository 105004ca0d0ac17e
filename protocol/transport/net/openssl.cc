#include "protocol/transport/net/openssl.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>

#include <array>

namespace sluice::broker::openssl {
namespace {

constexpr const char* kCiphers13 = "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";
constexpr const char* kCiphers12 = "ECDHE+AES128+AESGCM:ECDHE+AES256+AESGCM:ECDHE+CHACHA20";
/// Keys and signatures of at least 112 bits of security: RSA-2048, and no SHA-1.
constexpr int kSecurityLevel = 2;

/// Without this callback, OpenSSL would ask for a passphrase on the terminal.
int no_passphrase(char*, int, int, void*) { return -1; }

/// Refuses the finite-field groups of TLS 1.3, which OpenSSL offers by default. With them, one ClientHello could cost
/// the server a tenth of a second. Every client has elliptic curves, too. The system's choice among those holds.
void refuse_finite_fields(SSL_CTX* context) {
  static const auto usual = SSL_CTX_get_security_callback(context);
  SSL_CTX_set_security_callback(context, [](const SSL* ssl, const SSL_CTX* of, int question, int bits, int id,
                                            void* other, void* data) {
    const bool is_group = (question & SSL_SECOP_OTHER_TYPE) == SSL_SECOP_OTHER_CURVE;
    return is_group && id >= NID_ffdhe2048 && id <= NID_ffdhe8192 ? 0 : usual(ssl, of, question, bits, id, other, data);
  });
}

Owned<BIO> reader_of(std::string_view text) {
  return Owned<BIO>(BIO_new_mem_buf(text.empty() ? "" : text.data(), static_cast<int>(text.size())));
}

}  // namespace

void initialise() { OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT, nullptr); }

std::string take_error() {
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason != nullptr ? reason : "OpenSSL names no reason";
}

Result<std::vector<Owned<X509>>> read_certificates(std::string_view pem, OSSL_LIB_CTX* library) {
  initialise();
  ERR_clear_error();
  const Owned<BIO> input = reader_of(pem);
  std::vector<Owned<X509>> all;
  for (;;) {
    X509* next = X509_new_ex(library, nullptr);
    const bool read = PEM_read_bio_X509(input.get(), &next, no_passphrase, nullptr) != nullptr;
    Owned<X509> owned(next);
    if (!read) break;
    all.push_back(std::move(owned));
  }
  const bool at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const std::string reason = take_error();
  if (!at_end) return fail(Errc::config, fmt::format("certificate {} is damaged ({})", all.size() + 1, reason));
  if (all.empty()) return fail(Errc::config, "there is no certificate; expected PEM with 'BEGIN CERTIFICATE'");
  return all;
}

Result<Owned<EVP_PKEY>> read_key(std::string_view pem, OSSL_LIB_CTX* library) {
  initialise();
  Owned<EVP_PKEY> key(
      PEM_read_bio_PrivateKey_ex(reader_of(pem).get(), nullptr, no_passphrase, nullptr, library, nullptr));
  ERR_clear_error();
  if (key) return key;
  if (pem.find("ENCRYPTED") != std::string_view::npos)
    return fail(Errc::config, "the key has a passphrase; remove it with `openssl pkey`");
  return fail(Errc::config, "there is no private key; expected PEM with 'BEGIN PRIVATE KEY'");
}

bool is_from_own_ca(const X509* certificate) {
  if (certificate == nullptr) return false;
  const X509_NAME* const subject = X509_get_subject_name(certificate);
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0) return false;
  const ASN1_STRING* const name = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at));
  const std::string_view text(reinterpret_cast<const char*>(ASN1_STRING_get0_data(name)),
                              static_cast<std::size_t>(ASN1_STRING_length(name)));
  return text.starts_with(kNodeSubject);
}

std::string pin_of(const X509* certificate) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> hash{};
  unsigned size = 0;
  if (X509_digest(certificate, EVP_sha256(), hash.data(), &size) != 1) size = 0;
  std::string pin = "sha256:";
  for (unsigned i = 0; i < size; ++i) pin += fmt::format("{:02x}", hash[i]);
  return pin;
}

Result<Owned<SSL_CTX>> make_context(OSSL_LIB_CTX* library, const SSL_METHOD* side) {
  initialise();
  Owned<SSL_CTX> owned(SSL_CTX_new_ex(library, nullptr, side));
  SSL_CTX* const context = owned.get();
  if (!owned || SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) != 1 ||
      SSL_CTX_set_ciphersuites(context, kCiphers13) != 1 || SSL_CTX_set_cipher_list(context, kCiphers12) != 1)
    return fail(Errc::internal, "setting up TLS: " + take_error());
  if (SSL_CTX_get_security_level(context) < kSecurityLevel) SSL_CTX_set_security_level(context, kSecurityLevel);
  // The frames inside reveal a truncation, so a peer may end without close_notify.
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION |
                                   SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_IGNORE_UNEXPECTED_EOF);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
                                SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 0);
  return owned;
}

Result<void> use_identity(SSL_CTX* context, OSSL_LIB_CTX* library, std::string_view chain_pem,
                          std::string_view key_pem) {
  const auto chain = read_certificates(chain_pem, library);
  if (!chain) return fail(chain.error());
  const auto key = read_key(key_pem, library);
  if (!key) return fail(key.error());
  if (X509_check_private_key(chain->front().get(), key->get()) != 1) {
    ERR_clear_error();
    return fail(Errc::config, "the key does not match the first certificate");
  }
  bool usable =
      SSL_CTX_use_certificate(context, chain->front().get()) == 1 && SSL_CTX_use_PrivateKey(context, key->get()) == 1;
  for (std::size_t i = 1; usable && i < chain->size(); ++i)
    usable = SSL_CTX_add1_chain_cert(context, (*chain)[i].get()) == 1;
  if (!usable) return fail(Errc::config, fmt::format("the certificate can't be used ({})", take_error()));
  return {};
}

Result<Owned<SSL_CTX>> make_server_context(OSSL_LIB_CTX* library, std::string_view chain_pem,
                                           std::string_view key_pem) {
  auto context = make_context(library, TLS_server_method());
  if (!context) return context;
  refuse_finite_fields(context->get());
  if (auto used = use_identity(context->get(), library, chain_pem, key_pem); !used)
    return fail(std::move(used.error()));
  return context;
}

}  // namespace sluice::broker::openssl
