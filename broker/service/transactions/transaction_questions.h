// Both sides of the questions that partitions and tools ask the coordinators of transactions, on any node. Any thread may
// ask. It gets the answer, and never inside the call. records/verification.h has the asking side of partitions.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/api/transaction_api.h"
#include "broker/core/transactions/transaction_row.h"
#include "broker/service/cluster/question_handlers.h"

namespace sluice::broker {

class TransactionCoordinator;

struct TransactionRows {
  std::optional<Error> error = {};  ///< some rows are missing
  std::vector<std::pair<std::string, TransactionRow>> rows = {};
};

void ask_for_rows(ServiceContext& context, const TransactionFilter& filter, UniqueFunction<void(TransactionRows)> done);
/// Errors of both: invalid_argument, unknown_transaction, not_ready.
void ask_for_row(ServiceContext& context, const std::string& id, UniqueFunction<void(Result<TransactionRow>)> done);
void ask_to_abort(ServiceContext& context, const std::string& id, UniqueFunction<void(Result<void>)> done);
/// Counts the ids of all coordinators. One that does not answer soon counts as `assumed`.
void ask_for_id_count(ServiceContext& context, std::size_t assumed, UniqueFunction<void(std::size_t)> done);

void answer_transaction_question(TransactionCoordinator& coordinator, const pb::Question::Transaction& question,
                                 WallTime now, QuestionHandlers::Reply done);

}  // namespace sluice::broker
