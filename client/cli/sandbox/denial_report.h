// Says what a sandbox's broker has denied, and which line in the file of `sluice apply` permits it. Pure.
// Owner: `sluice sandbox`.
#pragma once

#include <sluice/auth_types.h>

#include <string>

namespace sluice::cli {

/// Two lines, without a final line break.
std::string denial_report(const sluice_auth::DeniedOperation& denial);

}  // namespace sluice::cli
