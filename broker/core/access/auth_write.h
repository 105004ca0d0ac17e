// Completes a client's write of `_auth`. Each row is checked according to its kind and encoded anew, so the table holds
// nothing that the node does not understand. Pure.
//
// Invariants after the write: secrets and roles belong to users that exist. No two users have the same secret. A removed
// user leaves no rows that a later user with its name would inherit.
#pragma once

#include "broker/core/access/auth_view.h"
#include "broker/core/commands.h"

namespace sluice::broker {

/// `view` must have all earlier writes. Errors: invalid_argument, not_found, limit_reached, too_large.
Result<void> complete_auth_write(WriteTableCommand& command, const AuthView& view, std::int64_t now_ms);

}  // namespace sluice::broker
