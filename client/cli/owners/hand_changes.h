// Tells people that an apply will undo their change. Owner: the verbs that change rights and policies.
#pragma once

#include "client/cli/base/session.h"

namespace sluice::cli {

/// Takes `User:NAME`, `Role:NAME` and `Policy:SERVICE`.
/// Only an administrator gets the warning, because a mere hint must not cause a denial.
void warn_if_applied(const Session& session, const Admin& admin, const std::vector<std::string>& principals);

}  // namespace sluice::cli
