// The rights of the user who runs a verb.
#pragma once

#include <sluice/admin.h>

namespace sluice::cli {

/// Whether no read is denied to this client. The broker records denials, so a mere hint must not cause one.
bool may_read_everything(const Admin& admin, std::chrono::milliseconds timeout);

}  // namespace sluice::cli
