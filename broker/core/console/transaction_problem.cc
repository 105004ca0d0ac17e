#include "broker/core/console/transaction_problem.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/console/phrases.h"

namespace sluice::broker {

std::string transaction_text(const TransactionFigures& transaction) {
  const std::string age = phrase::duration(transaction.age_ms);
  if (transaction.id.empty()) return "a transaction, open for " + age;
  return fmt::format("the transaction '{}' of {}, open for {}", phrase::shortened(transaction.id), transaction.owner,
                     age);
}

std::optional<Problem> problem_of_transactions(const Figures& figures, const Access& rights) {
  const TransactionFigures* oldest = nullptr;
  std::uint64_t stuck = 0;
  for (const auto& [producer, one] : figures.transactions) {
    if (!one->stuck || one->held_back == 0) continue;
    if (!may_see_cluster(rights) && !rights.allows(kToDescribeTransactions, one->id)) continue;
    ++stuck;
    if (oldest == nullptr || one->age_ms > oldest->age_ms) oldest = one.get();
  }
  if (oldest == nullptr) return std::nullopt;
  // The transaction may be open in any partition that has not answered.
  const bool is_whole = std::ranges::all_of(figures.topics, &TopicFigures::known);
  std::string text = fmt::format("{}, holds back {}{}", transaction_text(oldest->seen_by(rights)),
                                 is_whole ? "" : "at least ", phrase::count(oldest->held_back, "record"));
  if (stuck > 1) text += fmt::format(". It is the oldest of {}", phrase::count(stuck, "such transaction"));
  return Problem{"transaction_stuck",
                 Problem::Severity::warning,
                 std::move(text),
                 "look at its writer, and start that again. `sluice transaction list` shows the open ones, and "
                 "`sluice transaction abort ID` discards the records of one",
                 true,
                 "transactions"};
}

}  // namespace sluice::broker
