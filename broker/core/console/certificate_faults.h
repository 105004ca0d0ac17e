// The faults of the node's certificate, apart from its expiry. A plain value, which NodeCertificates gives to
// find_problems().
#pragma once

#include <cstdint>
#include <string>

namespace sluice::broker {

struct CertificateFaults {
  std::string failure;                    ///< why the last check could not use the files; empty: it could
  std::string missing_names;              ///< advertised hosts that the certificate in use lacks
  bool not_yet_valid = false;             ///< of the certificate in use
  bool ca_is_in_doubt = false;            ///< it can't agree with the other members on a CA
  std::uint64_t rejected_handshakes = 0;  ///< of a series that still goes on
};

}  // namespace sluice::broker
