// Checks the certificates that a TLS client has shown (RFC 5280). Certificates are DER. There are no revocation lists.
// Owner: protocol/sasl. No I/O and no clock. All functions may be called from any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/sasl/claim_set.h"

namespace sluice::sasl {

/// Returns the certificates in PEM text, and skips keys. Errors: invalid_argument.
base::Result<std::vector<std::string>> certificates_of_pem(std::string_view pem);
std::string pem_of_certificates(std::span<const std::string> certificates);

struct AuthorityFacts {
  std::string subject;  ///< as RFC 2253 writes it
  std::int64_t expires_ms = 0;
  bool may_sign = false;  ///< it is a CA's
};
/// Errors: invalid_argument.
base::Result<AuthorityFacts> inspect_authority(std::string_view certificate);

class ClientChain {
 public:
  static constexpr std::size_t kMostCertificates = 8;

  /// The client's own certificate comes first. Errors: unauthenticated.
  static base::Result<ClientChain> read(std::span<const std::string> certificates);

  struct Verdict {
    std::size_t length = 0;       ///< of the way to the CA; 0: none of the CAs has issued the chain
    std::string fault = {};       ///< empty: the certificate is valid for a client
    std::int64_t expires_ms = 0;  ///< of the first certificate on that way that expires
  };
  /// Each of `authorities` is trusted, also an intermediate one.
  Verdict verify(std::span<const std::string> authorities, std::int64_t now_ms) const;
  /// `dn` (RFC 2253), `cn`, `o` and `ou` of the subject, and `uri` and `dns` of its other names.
  ClaimSet claims() const;

 private:
  struct Parsed;
  std::shared_ptr<Parsed> parsed_;
};

}  // namespace sluice::sasl
