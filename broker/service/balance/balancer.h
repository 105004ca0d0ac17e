// The requests of operators to the balancer, which runs on the controller (docs/internals/balancer.md).
// Thread safety: any thread with a ServiceContext. `done` is called once on that thread, and never inside the call.
#pragma once

#include "broker/core/balance/balance_report.h"
#include "broker/core/tables/row_attributes.h"
#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct ServiceContext;

/// A single node, and a cluster below level 2, get an empty report that is balanced.
/// Errors: not_ready, leadership_lost and busy, which all pass.
void ask_balance(ServiceContext& context, UniqueFunction<void(Result<BalanceReport>)> done);

/// Repairs, removals and the moves under way go on during a pause.
/// Errors: invalid_argument (a single node, or a cluster below level 2), and those of a table's write.
void pause_balance(ServiceContext& context, bool paused, RowAttributes author, UniqueFunction<void(Result<void>)> done);

/// Makes a node leave, if its replicas have a place.
/// Errors: invalid_argument (it names the missing space or zone), and those of Members::remove().
void remove_member(ServiceContext& context, NodeId node, RowAttributes author, UniqueFunction<void(Result<void>)> done);

}  // namespace sluice::broker
