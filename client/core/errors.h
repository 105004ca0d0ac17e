// Errors as callers get them, from those within the project and those that nodes tell.
#pragma once

#include <sluice/error.h>

#include "protocol/base/error.h"
#include "protocol/native/error_codes.h"
#include "protocol/native/kinds.h"

namespace sluice {

inline Error to_public(const base::Error& error) {
  const native::ErrorCode code = native::to_native(error.code);
  return {static_cast<ErrorCode>(code), error.message, native::is_retriable(code), 0};
}
Error to_public(const native::pb::Error& told);
inline Error make_error(ErrorCode code, std::string message, bool retriable = false) {
  return Error{code, std::move(message), retriable, 0};
}

/// The error for a node that lacks the bit of the configuration or of discovery in its features.
inline Error too_old_for(std::uint64_t feature) {
  return make_error(ErrorCode::unsupported, std::string("this broker is too old to keep ") +
                                                (feature == native::kFeatureConfig ? "configuration" : "instances") +
                                                "; upgrade the broker");
}

/// The error of every call in the child of a fork().
Error inherited_error();

}  // namespace sluice
