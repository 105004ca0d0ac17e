// The keys and certificates of the mesh. They follow SPIFFE's rules for X.509 documents, and all keys are on P-256.
// Each call takes up to a millisecond. Thread safety: any thread. No I/O, no clock. Owner: protocol/transport/net.
#pragma once

#include <memory>
#include <span>

#include "protocol/transport/net/certificates.h"

namespace sluice::broker {

struct MeshKey {
  std::string key_pem;     ///< PKCS #8
  std::string public_key;  ///< a SubjectPublicKeyInfo in DER
};
/// Reads a key, or makes one if `key_pem` is empty. Errors: invalid_argument, internal.
Result<MeshKey> mesh_key_of(std::string_view key_pem);
/// Checks only the form, which takes no time. Errors: invalid_argument.
Result<void> check_mesh_public_key(std::string_view public_key);

/// Errors: internal.
Result<TlsIdentity> make_mesh_authority(std::string_view domain, std::string_view id, Validity valid);

/// A CA with its key, ready to sign.
class MeshSigner {
 public:
  /// Errors: config.
  static Result<MeshSigner> read(std::string_view certificate_pem, std::string_view key_pem);
  /// Returns PEM. `services` have passed check_mesh_services(). Errors: invalid_argument (the key), internal.
  Result<std::string> sign(std::string_view public_key, std::string_view spiffe_id,
                           std::span<const std::string> services, Validity valid) const;

 private:
  struct Parsed;
  std::shared_ptr<Parsed> parsed_;
};

}  // namespace sluice::broker
