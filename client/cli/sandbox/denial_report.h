// Says what a sandbox's broker has denied, and which line in the file of `sluice apply` permits it. Pure.
// Owner: `sluice sandbox`.
#pragma once

#include <sluice/auth_types.h>

#include <string>

namespace sluice::cli {

/// The text has no final line break.
std::string denial_report(const sluice_auth::DeniedOperation& denial);

}  // namespace sluice::cli
