// Turns a client's write into a command, or refuses it. Pure.
#pragma once

#include "broker/api/table_api.h"
#include "broker/core/commands.h"

namespace sluice::broker {

/// Whether a client may write this key and value. Errors: invalid_argument, too_large.
Result<void> check_row(const RowChange& row);
/// The caller's name and address.
RowAttributes attributes_of(const Caller& caller);
/// The rows get the attributes of the caller. Errors: not_found, invalid_argument, too_large.
Result<WriteTableCommand> command_of(const Caller& caller, WriteRowsRequest request);
/// Errors: not_found, invalid_argument.
Result<void> check_read(const ReadRowsRequest& request);

}  // namespace sluice::broker
