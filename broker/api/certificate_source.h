// The facts about the node's certificate, for clients. Thread safety: any thread. Owner: the Node; a simulated
// node has none.
#pragma once

#include <string>

#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct CertificateInfo {
  /// The node's own CA: its certificate, and `sha256:` with the hash of its DER.
  /// Both are empty if the node uses the operator's files, or has no TLS.
  std::string ca_pem, ca_pin;
  WallTime expires{0};  ///< of the node's certificate; 0: the node has no TLS
};

class CertificateSource {
 public:
  virtual ~CertificateSource() = default;
  /// Makes the node's own CA and certificate if there are none. Blocks, so it is not for a shard's turn.
  /// Errors: io_error, corrupt, config.
  virtual Result<CertificateInfo> ensure() = 0;
  /// The same without blocking. `done` is called on the thread of `clock`, and never inside this call.
  /// `clock` belongs to the calling thread. Errors: also busy.
  virtual void describe(Clock& clock, UniqueFunction<void(Result<CertificateInfo>)> done) = 0;
};

}  // namespace sluice::broker
