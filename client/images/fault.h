// The registry's own reasons for a refusal. They travel in an Error's `service_code`. Pure.
#pragma once

#include <sluice/error.h>

namespace sluice::images {

/// Most names are the error codes of the OCI distribution specification.
enum class Fault : std::int32_t {
  none,  ///< an error of the library or the broker
  name_invalid,
  tag_invalid,
  digest_invalid,
  manifest_invalid,
  manifest_blob_unknown,
  manifest_too_large,  ///< ErrorCode::too_large; those above have invalid_argument
  name_unknown,        ///< not_found
  blob_unknown,        ///< not_found
  manifest_unknown,    ///< not_found
  tag_immutable,       ///< name_taken
  manifest_in_use,     ///< in_use
  image_running,       ///< in_use
};

Error fault(Fault kind, std::string message);
inline Fault fault_of(const Error& error) { return static_cast<Fault>(error.service_code); }

}  // namespace sluice::images
