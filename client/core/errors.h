// Errors as callers get them, from those within the project and those that nodes tell.
#pragma once

#include <sluice/error.h>

#include "protocol/base/error.h"
#include "protocol/native/error_codes.h"
#include "protocol/native/kinds.h"

namespace sluice {

Error to_public(const base::Error& error);
Error to_public(const native::pb::Error& told);
inline Error make_error(ErrorCode code, std::string message, bool retriable = false) {
  return Error{code, std::move(message), retriable, 0};
}

inline Error unknown_partition(std::string message) {
  return make_error(ErrorCode::unknown_topic, std::move(message)).with_detail({ErrorCause::unknown_partition});
}

/// Returns `why` under another code, with its details. `before` precedes its message.
inline Error caused_by(const Error& why, ErrorCode code, bool retriable, const std::string& before = "") {
  return {code, before + why.message, retriable, 0, why.detail};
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
