// This folder uses OpenSSL through these parts: owners of its objects, its errors, PEM and the common settings.
// Only the .cc files of this folder include this. Thread safety: any thread; OpenSSL keeps errors by thread.
#pragma once

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"

namespace sluice::broker::openssl {

struct Free {
  void operator()(BIO* it) const { BIO_free(it); }
  void operator()(BIGNUM* it) const { BN_free(it); }
  void operator()(EVP_PKEY* it) const { EVP_PKEY_free(it); }
  void operator()(GENERAL_NAMES* it) const { GENERAL_NAMES_free(it); }
  void operator()(OSSL_LIB_CTX* it) const { OSSL_LIB_CTX_free(it); }
  void operator()(SSL* it) const { SSL_free(it); }
  void operator()(SSL_CTX* it) const { SSL_CTX_free(it); }
  void operator()(X509* it) const { X509_free(it); }
  void operator()(X509_EXTENSION* it) const { X509_EXTENSION_free(it); }
  void operator()(X509_NAME* it) const { X509_NAME_free(it); }
};
template <class T>
using Owned = std::unique_ptr<T, Free>;

/// Initialises OpenSSL without its handler for exit(), which would free what other threads still use.
void initialise();
/// The reason for the first error of this thread. Forgets all of its errors.
std::string take_error();

/// `library` may be null, for OpenSSL's default. Errors: config.
Result<std::vector<Owned<X509>>> read_certificates(std::string_view pem, OSSL_LIB_CTX* library);
Result<Owned<EVP_PKEY>> read_key(std::string_view pem, OSSL_LIB_CTX* library);
/// `sha256:` and the hash of the certificate's DER, in lower-case hex.
std::string pin_of(const X509* certificate);
/// The subject of a certificate that a node has issued to itself begins so.
inline constexpr std::string_view kNodeSubject = "Sluice node";
/// Whether it has that subject. Only for advice: anybody can choose a subject. `certificate` may be null.
bool is_from_own_ca(const X509* certificate);

/// A context with the versions, ciphers and modes of both sides. Errors: internal.
Result<Owned<SSL_CTX>> make_context(OSSL_LIB_CTX* library, const SSL_METHOD* side);
/// Gives a context its certificate and key. Errors: config.
Result<void> use_identity(SSL_CTX* context, OSSL_LIB_CTX* library, std::string_view chain_pem,
                          std::string_view key_pem);
/// A server's context. Errors: config (the certificate or the key can't be used, or they don't match), internal.
Result<Owned<SSL_CTX>> make_server_context(OSSL_LIB_CTX* library, std::string_view chain_pem, std::string_view key_pem);

}  // namespace sluice::broker::openssl
