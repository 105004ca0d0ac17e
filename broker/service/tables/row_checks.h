// Turns a client's write into a command, or refuses it. Pure.
#pragma once

#include "broker/api/table_api.h"
#include "broker/core/commands.h"
#include "broker/core/registry/registry_view.h"
#include "broker/core/tables/table_view.h"

namespace sluice::broker {

/// Whether a client may write this key and value. Errors: invalid_argument, too_large.
Result<void> check_row(const RowChange& row);
/// The caller's name and address.
RowAttributes attributes_of(const Caller& caller);
/// The rows get the attributes of the caller. Errors: not_found, invalid_argument, too_large.
Result<WriteTableCommand> command_of(const Caller& caller, WriteRowsRequest request);
/// Replaces kSettleMeshJson by the stored policy with `on`. Errors: conflict (`mesh` is set, or an instance is outside).
Result<void> settle_mesh(WriteTableCommand& command, const RegistryView& registry);
/// Refuses to unset a policy's `on`. Other writes that leave `mesh` unset get the view's revision as their condition,
/// because an `on` may be under way. Their own conditions must hold in the view. Errors: invalid_argument.
Result<void> keep_mesh_on(WriteTableCommand& command, const TableView& discovery);
/// Errors: not_found, invalid_argument.
Result<void> check_read(const ReadRowsRequest& request);

}  // namespace sluice::broker
