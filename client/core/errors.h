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

/// The error for a node that lacks the bit of the configuration, of discovery or of access in its features.
inline Error too_old_for(std::uint64_t feature) {
  const std::string what = feature == native::kFeatureConfig     ? "configuration"
                           : feature == native::kFeatureAuth     ? "users"
                           : feature == native::kFeatureRollouts ? "rollouts"
                           : feature == native::kFeaturePolicies ? "policies"
                                                                 : "instances";
  return make_error(ErrorCode::unsupported, "this broker is too old to keep " + what + "; upgrade the broker");
}

/// The error of every call in the child of a fork().
Error inherited_error();

}  // namespace sluice
