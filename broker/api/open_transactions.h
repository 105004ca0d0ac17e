// The transactions that readers wait for, as the tools of operators ask for them. Pure.
#pragma once

#include <algorithm>
#include <cstdint>

#include "broker/api/transaction_api.h"

namespace sluice::broker {

/// Lets the transactions of the whole cluster pass that are open or ending.
inline TransactionFilter unfinished_transactions() {
  using enum TransactionState;
  return {.states = {ongoing, prepare_commit, prepare_abort}, .of_all_nodes = true};
}

/// The coordinator's clock may be ahead of this node's.
inline std::int64_t age_ms_of(const TransactionDescription& transaction, WallTime now) {
  return std::max<std::int64_t>(now.count() - transaction.start_ms, 0);
}

}  // namespace sluice::broker
