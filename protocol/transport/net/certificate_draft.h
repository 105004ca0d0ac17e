// Signs one X.509 certificate. Only the .cc files of this folder include this. Thread safety: any thread.
#pragma once

#include "protocol/transport/net/certificates.h"
#include "protocol/transport/net/openssl.h"

namespace sluice::broker::openssl {

struct CertificateDraft {
  struct Extension {
    int id;
    std::string value;  ///< as in OpenSSL's configuration, so a name in it must have no comma
  };
  std::string common_name;
  Validity valid;
  std::vector<Extension> extensions;
  bool is_numbered = false;  ///< the name ends with a part of the serial number
};

/// On P-256. Null: OpenSSL has failed.
Owned<EVP_PKEY> make_key();
/// Both return an empty text if OpenSSL fails.
std::string pem_of(const X509* certificate);
std::string pem_of(const EVP_PKEY* private_key);
/// Returns the certificate of `key` as PEM. Without an `issuer`, it signs itself. Errors: internal.
Result<std::string> sign_draft(const CertificateDraft& draft, EVP_PKEY* key, X509* issuer, EVP_PKEY* issuer_key);
/// The same for a new key. The chain ends with `issuer`.
Result<TlsIdentity> sign_new_key(const CertificateDraft& draft, X509* issuer, EVP_PKEY* issuer_key);
/// The extensions of a CA that signs no other CA.
std::vector<CertificateDraft::Extension> authority_extensions();

}  // namespace sluice::broker::openssl
