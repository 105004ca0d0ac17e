// Makes and inspects X.509 certificates (RFC 5280), as PEM. All keys are P-256. The certificates have the
// extensions that strict verifiers demand. Each call takes about a millisecond, so a shard's turn is no place for it.
// Thread safety: any thread. No I/O, no clock. Owner: protocol/transport/net.
#pragma once

#include <string>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/transport/net/tls.h"

namespace sluice::broker {

struct Validity {
  WallTime from{0}, until{0};
};

/// The content of the first certificate of a chain.
struct CertificateFacts {
  Validity valid;
  Validity chain_valid;            ///< the time in which all certificates of the chain are valid
  std::vector<std::string> names;  ///< as certificate_name() writes them
  std::string pin;                 ///< of this certificate, see TlsTrust
  std::string last_pin;            ///< of the chain's last certificate
  bool for_servers = true;         ///< the key usages of the chain allow a TLS server
};

/// A host name in lower case, or an address in its shortest form. Empty if a certificate can't have `host` as a name.
std::string certificate_name(std::string_view host);

/// A new CA, which signs only servers' certificates. Errors: internal.
Result<TlsIdentity> make_authority(Validity valid);
/// A server's certificate with a new key. Its chain ends with `authority`. `names` come
/// from certificate_name(). Errors: config (`authority` can't be read), internal.
Result<TlsIdentity> issue_certificate(const TlsIdentity& authority, const std::vector<std::string>& names,
                                      Validity valid);
/// Checks that a server can use `identity`. Errors: config.
Result<CertificateFacts> inspect_identity(const TlsIdentity& identity);
/// Whether a client that connects to `host` accepts the names of the first certificate. Wildcards count.
bool certificate_covers(const TlsIdentity& identity, const std::string& host);

}  // namespace sluice::broker
