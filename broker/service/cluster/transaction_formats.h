// Older releases can't read compacted logs, fillers or markers, and ignore the condition of an append. So the first
// use of these shuts such releases out: a cluster must have kLevelOfTransactions, and a single node marks its directory.
// Any thread with a ServiceContext may call these functions.
#pragma once

#include <string_view>

#include "broker/core/levels.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

/// Whether allow_transaction_formats() has nothing left to do. It is cheap enough for the path of a record.
inline bool has_transaction_formats(const ServiceContext& context) {
  return context.marked_for_transactions || context.view.level() >= kLevelOfTransactions;
}

/// The check alone, on a shard's thread. `what` names the feature, such as "compacted topics".
/// Errors: `refusal`, with a text that says how to finish the upgrade; not_ready.
Result<void> check_transaction_formats(const ServiceContext& context, Errc refusal, std::string_view what);

/// Checks and marks. `done` is called on this thread, never inside the call. `what` must be a literal.
/// Errors: those of the check and of the disk.
void allow_transaction_formats(ServiceContext& context, Errc refusal, std::string_view what,
                               UniqueFunction<void(Result<void>)> done);

}  // namespace sluice::broker
