// Users and roles need an administrator, also on an open broker. A developer's own broker has no login for that, so apply
// looks for its admin socket. Invariant: a login is never replaced, and neither is the broker. Owner: `sluice apply`.
#pragma once

#include "client/cli/base/session.h"

namespace sluice::cli::applying {

/// Returns a client of the admin socket, if `client` is anonymous at an open broker whose directory is near. That is the
/// sandbox's, or `data` in or above the working directory. Otherwise it returns `client`.
Client as_local_administrator(const Session& session, const Client& client);

}  // namespace sluice::cli::applying
