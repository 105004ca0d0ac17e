// The verifiers of users' secrets leave a node only here, for a backup. Thread safety: the connection's shard.
#pragma once

#include "broker/api/access_api.h"
#include "broker/core/tables/row_cursor.h"

namespace sluice::broker {

/// Gives the users' secrets in a page of `_auth` their values. The caller needs the right to replace these secrets.
/// The private keys for tokens stay empty. Errors: unauthorized, conflict (a secret is just changing).
Result<RowPage> add_verifiers(AccessApi& access, const Caller& caller, RowPage page);

}  // namespace sluice::broker
