// The work of a processor's thread: it polls records, calls the function, and commits.
//
// A record that always fails must not undo the work on other records for ever. So after an abort, its partitions are
// suspects until they have passed the aborted records. A suspect gets transactions of its own, and each abort shortens
// them. In the end only the bad record is repeated, and its partition rests as after Batch::redeliver().
//
// Invariant: each record that the function has got is consumed by the transaction that has its output.
// Thread safety: the processor's thread, except for statistics(). Owner: Processor::Impl.
#pragma once

#include <map>

#include "client/core/transactions/transaction.h"
#include "protocol/base/line_budget.h"

namespace sluice {

class ProcessLoop {
 public:
  ProcessLoop(TransactionWriter::Impl& writer, const ProcessOptions& options,
              sluice_transactions::AnyProcessHandler function)
      : writer_(writer), options_(options), handler_(std::move(function)) {}

  /// Returns when the poller is halted or has ended. Errors: those of the last commit.
  Result<void> run(Poller& poller);
  ProcessorStatistics statistics() const { return {records_, commits_, aborts_}; }

 private:
  struct Suspect {
    std::int64_t until = 0;
    std::size_t most_records = 1;  ///< of a transaction
  };

  SteadyTime now() const { return writer_.core->runtime->any_steady(); }
  void take(Poller::Held& held);
  void call_function(Poller::Held& held, std::size_t most_records);
  Result<void> commit();

  TransactionWriter::Impl& writer_;
  const ProcessOptions& options_;
  sluice_transactions::AnyProcessHandler handler_;
  std::shared_ptr<Transaction::Impl> open_;
  SteadyTime commit_at_{0};
  const Inbox::Part* failed_in_ = nullptr;  ///< the function has failed at the last record of this partition
  std::map<std::pair<std::string, std::int32_t>, Suspect> suspects_;
  LineBudget warnings_{10, std::chrono::seconds(10)};
  std::atomic<std::uint64_t> records_{0}, commits_{0}, aborts_{0};
};

}  // namespace sluice
