// The words about a transaction that holds back readers. Pure.
#pragma once

#include <optional>
#include <string>

#include "broker/core/console/figures.h"
#include "broker/core/console/problem.h"

namespace sluice::broker {

/// `the transaction 'flink-0-412' of User:flink, open for 14 min`
std::string transaction_text(const TransactionFigures& transaction);
/// One problem stands for all stuck transactions that the reader may see, and names the oldest.
std::optional<Problem> problem_of_transactions(const Figures& figures, const Access& rights);

}  // namespace sluice::broker
